package io.moldau.broker.config;

import io.moldau.broker.acl.AclEvaluator;
import io.moldau.broker.acl.AuthorizationRequest;
import io.moldau.broker.acl.HostPattern;
import io.moldau.broker.acl.Resource;
import io.moldau.broker.config.definition.AccessSettings;
import io.moldau.metadata.Acls;
import io.moldau.metadata.ClusterImage;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Who may read the topics of a cluster, apart from its super users. A link and a restore compare
/// the protection of the original records with that of their copies.
///
/// @param acls null if the cluster has no authorizer
/// @param allowsIfNoAcl `allow.everyone.if.no.acl.found`
@NullMarked
public record ReadProtection(boolean requiresLogin, @Nullable Acls acls, boolean allowsIfNoAcl) {
    private static final String ANONYMOUS = "User:ANONYMOUS";

    /// Stand for the users and the hosts that no ACL names.
    private static final String OTHER_USER = "User:*";

    private static final String OTHER_HOST = HostPattern.ANY;

    /// Returns the protection of the cluster in which this node runs.
    public static ReadProtection of(ClusterImage image, BrokerConfig config) {
        return new ReadProtection(
                ClientProtectionRules.requiresLogin(image),
                config.hasAuthorizer() ? image.acls() : null,
                config.getBoolean(AccessSettings.ALLOW_EVERYONE_IF_NO_ACL_FOUND));
    }

    /// Returns the protection that the nodes had reported in the metadata of a backup.
    public static ReadProtection reportedIn(ClusterImage image, boolean allowsIfNoAcl) {
        return new ReadProtection(
                ClientProtectionRules.requiresLogin(image),
                CommonSettings.anyNodeHasAuthorizer(image) ? image.acls() : null,
                allowsIfNoAcl);
    }

    /// Describes a client that may read one of the topics in this cluster, but not in the
    /// `original`.
    public Optional<String> exposureOf(Collection<String> topics, ReadProtection original) {
        // Topics that the same patterns match have the same readers.
        var compared = new HashSet<List<List<ResourcePattern>>>();
        for (var topic : topics) {
            if (compared.add(List.of(patternsFor(topic), original.patternsFor(topic)))) {
                var exposure = exposureOf(topic, original, topic);
                if (exposure.isPresent()) {
                    return exposure;
                }
            }
        }
        return Optional.empty();
    }

    /// Describes a client that may read `copy` in this cluster, but not `topic` in the `original`.
    public Optional<String> exposureOf(String copy, ReadProtection original, String topic) {
        if (acls == null && original.acls != null) {
            return Optional.of(
                    "every client could read %s, because this cluster has no authorizer (authorizer.class.name)"
                            .formatted(copy));
        }
        var here = entriesFor(copy);
        var there = original.entriesFor(topic);
        // A range stands for those of its addresses that no narrower range contains.
        var hosts = new HashMap<String, Set<String>>();
        for (var entries : List.of(here, there)) {
            for (var entry : entries) {
                hosts.computeIfAbsent(entry.principal(), _ -> new HashSet<>()).add(entry.host());
            }
        }
        var principals = new TreeSet<>(List.of(OTHER_USER, ANONYMOUS));
        if (!original.isOpen(topic)) {
            var gaining = new HashSet<String>();
            addPrincipals(AclPermissionType.ALLOW, here, there, gaining);
            addPrincipals(AclPermissionType.DENY, there, here, gaining);
            principals.addAll(gaining.contains(OTHER_USER) ? hosts.keySet() : gaining);
        }
        for (var principal : principals) {
            var addresses = new TreeSet<>(List.of(OTHER_HOST));
            addresses.addAll(hosts.getOrDefault(principal, Set.of()));
            addresses.addAll(hosts.getOrDefault(OTHER_USER, Set.of()));
            for (var host : addresses) {
                if (allows(principal, host, copy) && !original.allows(principal, host, topic)) {
                    return Optional.of(describe(principal, host, copy));
                }
            }
        }
        return Optional.empty();
    }

    /// Adds the principals of the `entries` of one type that `others` lacks. An entry that both
    /// clusters have gives nobody more access.
    private static void addPrincipals(
            AclPermissionType type,
            Set<AccessControlEntry> entries,
            Set<AccessControlEntry> others,
            Set<String> principals) {
        for (var entry : entries) {
            if (entry.permissionType() == type && !others.contains(entry)) {
                principals.add(entry.principal());
            }
        }
    }

    /// Returns true if every user may read the topic, because no ACL applies.
    private boolean isOpen(String topic) {
        return acls == null || (allowsIfNoAcl && patternsFor(topic).isEmpty());
    }

    private String describe(String principal, String host, String topic) {
        var reader =
                switch (principal) {
                    case OTHER_USER -> "every user";
                    case ANONYMOUS -> "clients without a login";
                    default -> principal;
                };
        return "%s%s could read %s%s"
                .formatted(
                        reader,
                        host.equals(OTHER_HOST) ? "" : " from " + host,
                        topic,
                        acls != null && isOpen(topic)
                                ? ", because this cluster has allow.everyone.if.no.acl.found=true"
                                : "");
    }

    private List<ResourcePattern> patternsFor(String topic) {
        return acls == null
                ? List.of()
                : new AclEvaluator(acls, allowsIfNoAcl).patternsWithAcls(Resource.topic(topic));
    }

    /// Returns the entries that allow or deny reading.
    private Set<AccessControlEntry> entriesFor(String topic) {
        var entries = new HashSet<AccessControlEntry>();
        if (acls != null) {
            for (var pattern : patternsFor(topic)) {
                for (var entry : acls.entriesFor(pattern)) {
                    if (entry.operation() == AclOperation.READ
                            || entry.operation() == AclOperation.ALL) {
                        entries.add(entry);
                    }
                }
            }
        }
        return entries;
    }

    private boolean allows(String principal, String host, String topic) {
        if (requiresLogin && principal.equals(ANONYMOUS)) {
            return false;
        }
        var request =
                new AuthorizationRequest(principal, host, AclOperation.READ, Resource.topic(topic));
        return acls == null || new AclEvaluator(acls, allowsIfNoAcl).evaluate(request).isAllowed();
    }
}
