package io.moldau.broker.link.source;

import io.moldau.broker.link.common.LinkContext;
import io.moldau.broker.link.common.LinkException;
import io.moldau.broker.quota.value.QuotaEntities;
import io.moldau.metadata.QuotaEntity;
import io.moldau.metadata.QuotaKey;
import io.moldau.proto.link.LinkedTopic;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/// Reads the source's ACLs, quotas and SCRAM users.
public final class SourceAccess {
    private SourceAccess() {}

    /// Returns the ACL with which `--fence-source` denies writes to a topic.
    public static AclBinding fenceOf(String topic) {
        return new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, topic, PatternType.LITERAL),
                new AccessControlEntry("User:*", "*", AclOperation.WRITE, AclPermissionType.DENY));
    }

    /// Returns the command that removes that ACL.
    public static String fenceRemoval(String topic) {
        return "kafka-acls --bootstrap-server HOST:PORT --remove --deny-principal 'User:*' --operation Write --topic "
                + topic;
    }

    /// Returns the ACLs other than the links' fences, or null if the source has no authorizer.
    public static @Nullable Set<AclBinding> acls(LinkContext link, SourceCluster source)
            throws LinkException {
        var described = source.admin().describeAcls(AclBindingFilter.ANY).values();
        if (SourceCluster.attempt(described).failure() instanceof SecurityDisabledException) {
            return null;
        }
        var acls = new HashSet<>(source.get(described, "read the source's ACLs"));
        link.image().links().topics().values().stream()
                .filter(LinkedTopic::getFenced)
                .forEach(topic -> acls.remove(fenceOf(topic.getName())));
        return acls;
    }

    /// Returns the mechanisms of each user.
    public static Map<String, Set<ScramMechanism>> users(SourceCluster source)
            throws LinkException {
        var described = source.admin().describeUserScramCredentials().all();
        var users = new TreeMap<String, Set<ScramMechanism>>();
        // KRaft has no SCRAM before Kafka 3.5.
        if (!(SourceCluster.attempt(described).failure() instanceof UnsupportedVersionException)) {
            source.get(described, "read the source's SCRAM users")
                    .forEach((name, user) ->
                            users.put(
                                    name,
                                    user.credentialInfos().stream()
                                            .map(ScramCredentialInfo::mechanism)
                                            .collect(Collectors.toSet())));
        }
        return users;
    }

    public static Map<QuotaEntity, Map<QuotaKey, Double>> quotas(SourceCluster source)
            throws LinkException {
        var quotas = new HashMap<QuotaEntity, Map<QuotaKey, Double>>();
        source.get(
                        source.admin().describeClientQuotas(ClientQuotaFilter.all()).entities(),
                        "read the source's quotas")
                .forEach(
                        (entity, values) -> quotas.put(QuotaEntities.of(entity), valuesOf(values)));
        quotas.values().removeIf(Map::isEmpty);
        return quotas;
    }

    private static Map<QuotaKey, Double> valuesOf(Map<String, Double> values) {
        var known = new HashMap<QuotaKey, Double>();
        values.forEach(
                (name, value) -> QuotaKey.forName(name).ifPresent(key -> known.put(key, value)));
        return known;
    }
}
