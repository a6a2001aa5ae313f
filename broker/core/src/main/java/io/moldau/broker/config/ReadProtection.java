package io.moldau.broker.config;

import io.moldau.broker.acl.AclEvaluator;
import io.moldau.broker.acl.AuthorizationRequest;
import io.moldau.broker.acl.Resource;
import io.moldau.broker.config.definition.AccessSettings;
import io.moldau.metadata.Acls;
import io.moldau.metadata.ClusterImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.security.auth.SecurityProtocol;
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

    private static final String OTHER_HOST = "0.0.0.0";

    /// Returns the protection of the cluster in which this node runs.
    public static ReadProtection of(ClusterImage image, BrokerConfig config) {
        return new ReadProtection(
                requiresLogin(image),
                config.hasAuthorizer() ? image.acls() : null,
                config.getBoolean(AccessSettings.ALLOW_EVERYONE_IF_NO_ACL_FOUND));
    }

    /// Returns the protection that the nodes had reported in the metadata of a backup.
    public static ReadProtection reportedIn(ClusterImage image, boolean allowsIfNoAcl) {
        return new ReadProtection(
                requiresLogin(image),
                CommonSettings.anyNodeHasAuthorizer(image) ? image.acls() : null,
                allowsIfNoAcl);
    }

    private static boolean requiresLogin(ClusterImage image) {
        for (var node : image.brokers()) {
            for (var endpoint : node.endpoints()) {
                var protocol = endpoint.securityProtocol();
                if (protocol == SecurityProtocol.PLAINTEXT
                        || (protocol == SecurityProtocol.SSL
                                && !CommonSettings.requiresCertificate(node.id(), image))) {
                    return false;
                }
            }
        }
        return !image.brokers().isEmpty();
    }

    /// Describes a client that may read `copy` in this cluster, but not `topic` in the `original`.
    public Optional<String> exposureOf(String copy, ReadProtection original, String topic) {
        if (acls == null && original.acls != null) {
            return Optional.of(
                    "every client could read %s, because this cluster has no authorizer (authorizer.class.name)"
                            .formatted(copy));
        }
        var entries = new ArrayList<>(entriesFor(copy));
        entries.addAll(original.entriesFor(topic));
        var principals = new TreeSet<>(List.of(OTHER_USER, ANONYMOUS));
        var hosts = new TreeSet<>(List.of(OTHER_HOST));
        for (var entry : entries) {
            principals.add(entry.principal());
            if (!entry.host().equals("*")) {
                hosts.add(entry.host().split("/", 2)[0]);
            }
        }
        for (var principal : principals) {
            for (var host : hosts) {
                if (allows(principal, host, copy) && !original.allows(principal, host, topic)) {
                    return Optional.of(describe(principal, host, copy));
                }
            }
        }
        return Optional.empty();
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
                        allowsIfNoAcl && acls != null && entriesFor(topic).isEmpty()
                                ? ", because this cluster has allow.everyone.if.no.acl.found=true"
                                : "");
    }

    private List<AccessControlEntry> entriesFor(String topic) {
        return acls == null
                ? List.of()
                : new AclEvaluator(acls, allowsIfNoAcl).entriesFor(Resource.topic(topic));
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
