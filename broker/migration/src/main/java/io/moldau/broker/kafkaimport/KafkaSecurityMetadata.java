package io.moldau.broker.kafkaimport;

import com.google.protobuf.ByteString;
import io.moldau.metadata.ImportEntry;
import io.moldau.metadata.QuotaEntity;
import io.moldau.metadata.QuotaKey;
import io.moldau.metadata.SaltedCredential;
import io.moldau.metadata.TokenImage;
import io.moldau.metadata.UserImage;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.metadata.AccessControlEntryRecord;
import org.apache.kafka.common.metadata.ClientQuotaRecord;
import org.apache.kafka.common.metadata.DelegationTokenRecord;
import org.apache.kafka.common.metadata.RemoveAccessControlEntryRecord;
import org.apache.kafka.common.metadata.RemoveDelegationTokenRecord;
import org.apache.kafka.common.metadata.RemoveUserScramCredentialRecord;
import org.apache.kafka.common.metadata.UserScramCredentialRecord;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/// The SCRAM users, delegation tokens, ACLs and quotas in Kafka's metadata.
final class KafkaSecurityMetadata {
    private static final Set<String> ENTITY_TYPES =
            Set.of(ClientQuotaEntity.USER, ClientQuotaEntity.CLIENT_ID, ClientQuotaEntity.IP);

    private final Map<String, Map<ScramMechanism, SaltedCredential>> users = new TreeMap<>();
    private final Map<String, TokenImage> tokens = new TreeMap<>();
    private final Map<Uuid, AclBinding> acls = new LinkedHashMap<>();

    /// The quotas by name, for each entity. An entity maps each of its types to a name.
    private final Map<Map<String, QuotaEntity.Name>, Map<String, Double>> quotas =
            new LinkedHashMap<>();

    /// Ignores other records, which describe the liveness of Kafka's processes.
    void replay(ApiMessage record) {
        switch (record) {
            case UserScramCredentialRecord user ->
                    credentialsOf(user.name())
                            .put(
                                    ScramMechanism.fromType(user.mechanism()),
                                    new SaltedCredential(
                                            user.iterations(),
                                            ByteString.copyFrom(user.salt()),
                                            ByteString.copyFrom(user.storedKey()),
                                            ByteString.copyFrom(user.serverKey())));
            case RemoveUserScramCredentialRecord user ->
                    credentialsOf(user.name()).remove(ScramMechanism.fromType(user.mechanism()));
            case DelegationTokenRecord token -> tokens.put(token.tokenId(), toImage(token));
            case RemoveDelegationTokenRecord token -> tokens.remove(token.tokenId());
            case AccessControlEntryRecord acl -> acls.put(acl.id(), toBinding(acl));
            case RemoveAccessControlEntryRecord acl -> acls.remove(acl.id());
            case ClientQuotaRecord quota -> replay(quota);
            default -> {}
        }
    }

    private Map<ScramMechanism, SaltedCredential> credentialsOf(String user) {
        return users.computeIfAbsent(user, _ -> new EnumMap<>(ScramMechanism.class));
    }

    private void replay(ClientQuotaRecord quota) {
        var entity = new TreeMap<String, QuotaEntity.Name>();
        quota.entity()
                .forEach(part ->
                        entity.put(part.entityType(), new QuotaEntity.Name(part.entityName())));
        var values = quotas.computeIfAbsent(entity, _ -> new TreeMap<>());
        if (quota.remove()) {
            values.remove(quota.key());
        } else {
            values.put(quota.key(), quota.value());
        }
    }

    private static TokenImage toImage(DelegationTokenRecord token) {
        return new TokenImage(
                token.tokenId(),
                principal(token.owner()),
                principal(token.requester()),
                token.renewers().stream().map(KafkaSecurityMetadata::principal).toList(),
                token.issueTimestamp(),
                token.maxTimestamp(),
                token.expirationTimestamp());
    }

    private static KafkaPrincipal principal(String text) {
        int colon = text.indexOf(':');
        return new KafkaPrincipal(text.substring(0, Math.max(colon, 0)), text.substring(colon + 1));
    }

    private static AclBinding toBinding(AccessControlEntryRecord acl) {
        return new AclBinding(
                new ResourcePattern(
                        ResourceType.fromCode(acl.resourceType()),
                        acl.resourceName(),
                        PatternType.fromCode(acl.patternType())),
                new AccessControlEntry(
                        acl.principal(),
                        acl.host(),
                        AclOperation.fromCode(acl.operation()),
                        AclPermissionType.fromCode(acl.permissionType())));
    }

    List<ImportEntry> entries(ImportFindings findings) {
        var entries = new ArrayList<ImportEntry>();
        users.forEach((name, credentials) -> {
            if (credentials.remove(ScramMechanism.UNKNOWN) != null) {
                findings.omit("a credential of user " + name, "its SCRAM mechanism is unknown");
            }
            if (!credentials.isEmpty()) {
                entries.add(
                        new ImportEntry.User(new UserImage(name, Map.copyOf(credentials), false)));
            }
        });
        tokens.values().forEach(token -> entries.add(new ImportEntry.Token(token)));
        for (var acl : acls.values()) {
            if (acl.isUnknown()) {
                findings.reject(
                        "ACL " + acl,
                        "its operation or resource type is unknown: delete it in Kafka");
            } else {
                entries.add(new ImportEntry.Acl(acl));
            }
        }
        quotas.forEach((entity, values) -> addQuotas(entity, values, entries, findings));
        return entries;
    }

    private static void addQuotas(
            Map<String, QuotaEntity.Name> entity,
            Map<String, Double> values,
            List<ImportEntry> entries,
            ImportFindings findings) {
        var known = new HashMap<QuotaKey, Double>();
        values.forEach((name, value) ->
                QuotaKey.forName(name)
                        .filter(_ -> ENTITY_TYPES.containsAll(entity.keySet()))
                        .ifPresentOrElse(
                                key -> known.put(key, value),
                                () ->
                                        findings.omit(
                                                "quota %s of %s".formatted(name, entity),
                                                "Moldau has no such quota")));
        if (!known.isEmpty()) {
            var converted =
                    new QuotaEntity(
                            entity.get(ClientQuotaEntity.USER),
                            entity.get(ClientQuotaEntity.CLIENT_ID),
                            entity.get(ClientQuotaEntity.IP));
            entries.add(new ImportEntry.Quotas(converted, Map.copyOf(known)));
        }
    }
}
