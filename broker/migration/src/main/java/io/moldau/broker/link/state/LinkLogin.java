package io.moldau.broker.link.state;

import io.moldau.broker.acl.AclEvaluator;
import io.moldau.broker.acl.AuthorizationRequest;
import io.moldau.broker.acl.Resource;
import io.moldau.broker.api.security.SaltedPasswords;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.definition.AccessSettings;
import io.moldau.broker.link.client.SourceConfig;
import io.moldau.broker.setting.SuperUsers;
import io.moldau.env.HostPort;
import io.moldau.metadata.Acls;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.UserImage;
import io.moldau.proto.link.LinkSettings;
import io.moldau.proto.link.PeerLogin;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.JaasContext;
import org.jspecify.annotations.NullMarked;

/// Decides whether the primary could still use its standby if that had the primary's users and
/// ACLs. The primary needs the standby to learn of a promotion, and to copy after a switchover.
///
/// @param login how the primary authenticates to this cluster
/// @param config the settings of this cluster
@NullMarked
record LinkLogin(PeerLogin login, BrokerConfig config) {
    private static final String USER = "User:";
    private static final List<AclOperation> OPERATIONS =
            List.of(AclOperation.CLUSTER_ACTION, AclOperation.ALTER);
    private static final ResourcePattern CLUSTER =
            new ResourcePattern(ResourceType.CLUSTER, Resource.CLUSTER.name(), PatternType.LITERAL);

    /// Describes the login with the client settings `settings` of the cluster that has `image`.
    ///
    /// @param fallback the principal if the settings name no user: that of the opposite direction,
    ///   which by default has the same settings
    static PeerLogin of(Map<String, String> settings, ClusterImage image, String fallback) {
        var options = jaasOptions(settings);
        if (!(options.get("username") instanceof String name) || options.containsKey("tokenauth")) {
            return PeerLogin.newBuilder().setPrincipal(fallback).build();
        }
        var login = PeerLogin.newBuilder().setPrincipal(USER + name);
        var mechanism =
                ScramMechanism.fromMechanismName(
                        settings.getOrDefault(SaslConfigs.SASL_MECHANISM, "").strip());
        if (mechanism != ScramMechanism.UNKNOWN) {
            var user = image.user(name);
            var stored = user == null ? null : user.credentials().get(mechanism);
            login.setScramUser(name)
                    .setHasCurrentPassword(
                            stored != null
                                    && options.get("password") instanceof String password
                                    && !password.isEmpty()
                                    && SaltedPasswords.matches(
                                            mechanism,
                                            stored,
                                            password.getBytes(StandardCharsets.UTF_8)));
        }
        return login.build();
    }

    private static Map<String, ?> jaasOptions(Map<String, String> settings) {
        var jaas = settings.get(SaslConfigs.SASL_JAAS_CONFIG);
        if (jaas == null || !protocolOf(settings).startsWith("SASL")) {
            return Map.of();
        }
        try {
            return JaasContext.loadClientContext(
                            Map.of(SaslConfigs.SASL_JAAS_CONFIG, new Password(jaas)))
                    .configurationEntries()
                    .getFirst()
                    .getOptions();
        } catch (KafkaException | IllegalArgumentException | SecurityException _) {
            return Map.of(); // The client that uses the settings reports this.
        }
    }

    private static String protocolOf(Map<String, String> settings) {
        return settings.getOrDefault("security.protocol", "").strip().toUpperCase(Locale.ROOT);
    }

    /// Returns true if connections with these settings use TLS or do not leave the machine.
    static boolean isConfidential(LinkSettings settings) {
        return protocolOf(settings.getClientConfigMap()).endsWith("SSL")
                || Arrays.stream(settings.getBootstrapServers().split(",", -1))
                        .allMatch(LinkLogin::isLoopback);
    }

    /// Returns true if sending `standby` over a connection with the settings `source` would reveal
    /// a secret that this connection's own login does not.
    static boolean revealsSecret(LinkSettings source, Map<String, String> standby) {
        var mechanism =
                standby.getOrDefault(SaslConfigs.SASL_MECHANISM, SaslConfigs.DEFAULT_SASL_MECHANISM)
                        .strip();
        boolean isLoginPublic =
                protocolOf(standby).startsWith("SASL")
                        && (mechanism.equals(SaslConfigs.GSSAPI_MECHANISM)
                                || (mechanism.equals("PLAIN")
                                        && standby.equals(source.getClientConfigMap())));
        return !isConfidential(source)
                && standby.keySet().stream()
                        .filter(name ->
                                !(isLoginPublic && name.equals(SaslConfigs.SASL_JAAS_CONFIG)))
                        .anyMatch(SourceConfig::isSecret);
    }

    private static boolean isLoopback(String address) {
        try {
            return HostPort.isLoopback(
                    HostPort.parse(address.strip().replaceFirst("^\\w+://", "")).host());
        } catch (IllegalArgumentException _) {
            return false;
        }
    }

    /// Returns the name of the user whose credential or rights decide, or an empty string.
    String user() {
        return login.getPrincipal().startsWith(USER)
                ? login.getPrincipal().substring(USER.length())
                : "";
    }

    /// Returns true if the primary's own credential would reject the link's password.
    boolean hasStalePassword() {
        return !login.getScramUser().isEmpty() && !login.getHasCurrentPassword();
    }

    /// Returns `wanted`, changed so that the principal keeps ClusterAction and Alter from the hosts
    /// that `current` allows. The added ACLs name only the principal, so other users lose what the
    /// primary has revoked for `User:*`. A new Deny ACL that would prevail over them is left out.
    Set<AclBinding> keepingAccess(Set<AclBinding> wanted, Acls current) {
        var result = new HashSet<>(wanted);
        result.removeIf(acl -> decides(acl, AclPermissionType.DENY) && !current.contains(acl));
        var allowing =
                current.sorted().stream()
                        .filter(acl -> decides(acl, AclPermissionType.ALLOW))
                        .toList();
        for (var operation : OPERATIONS) {
            var hosts =
                    allowing.stream()
                            .map(AclBinding::entry)
                            .filter(entry ->
                                    entry.operation() == operation
                                            || entry.operation() == AclOperation.ALL)
                            .map(AccessControlEntry::host)
                            .toList();
            // Without an ACL, `allow.everyone.if.no.acl.found` has allowed every host.
            for (var host : hosts.isEmpty() ? List.of("*") : hosts) {
                var entry =
                        new AccessControlEntry(
                                login.getPrincipal(), host, operation, AclPermissionType.ALLOW);
                result.add(new AclBinding(CLUSTER, entry));
            }
        }
        return result;
    }

    private boolean decides(AclBinding acl, AclPermissionType permission) {
        var entry = acl.entry();
        return acl.pattern().resourceType() == ResourceType.CLUSTER
                && entry.permissionType() == permission
                && (entry.operation() == AclOperation.ALL || OPERATIONS.contains(entry.operation()))
                && (entry.principal().equals(login.getPrincipal())
                        || entry.principal().equals(USER + "*"));
    }

    /// Returns true if the principal has ClusterAction and Alter on this cluster from some host.
    boolean isAuthorized(Map<String, UserImage> users, Collection<AclBinding> acls) {
        var user = users.get(user());
        var superUsers = SuperUsers.parse(config.find(AccessSettings.SUPER_USERS).orElse(""));
        if (!config.hasAuthorizer()
                || config.authorizerPlugin().isPresent()
                || superUsers.contains(login.getPrincipal())
                || (user != null && user.admin())) {
            return true;
        }
        var onCluster =
                acls.stream()
                        .filter(acl -> acl.pattern().resourceType() == ResourceType.CLUSTER)
                        .toList();
        var evaluator =
                new AclEvaluator(
                        Acls.EMPTY.plusAll(onCluster),
                        config.getBoolean(AccessSettings.ALLOW_EVERYONE_IF_NO_ACL_FOUND));
        return Stream.concat(Stream.of("*"), onCluster.stream().map(acl -> acl.entry().host()))
                .distinct()
                .anyMatch(host ->
                        OPERATIONS.stream()
                                .map(operation ->
                                        new AuthorizationRequest(
                                                login.getPrincipal(),
                                                host,
                                                operation,
                                                Resource.CLUSTER))
                                .allMatch(request -> evaluator.evaluate(request).isAllowed()));
    }
}
