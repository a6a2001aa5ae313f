package io.moldau.broker.app.check;

import static io.moldau.broker.admin.model.Finding.Check.ADMIN_PORT;
import static io.moldau.broker.admin.model.Finding.Check.CLIENT_PORTS;
import static io.moldau.broker.admin.model.Finding.Check.CLUSTER_PORT;

import io.moldau.broker.admin.model.Finding;
import io.moldau.broker.admin.model.Finding.Check;
import io.moldau.broker.config.AdminSecurity;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.ClusterSecret;
import io.moldau.broker.config.ListenerSpec;
import io.moldau.broker.config.definition.AccessSettings;
import io.moldau.broker.config.definition.NetworkSettings;
import io.moldau.broker.internode.PeerProtectionPlan;
import io.moldau.broker.internode.PeerProtectionPolicy;
import io.moldau.env.HostPort;
import io.moldau.metadata.ClusterImage;
import io.moldau.peer.PeerProtection;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/// Checks who can use a node's ports. A port without authentication fails the check, unless only
/// the node's machine can reach it. The messages have no addresses, so that the findings of equally
/// configured nodes are equal.
public record PortChecks(BrokerConfig config, ClusterImage image) {

    public List<Finding> clientPorts() {
        if (config.listeners().isEmpty()) {
            return List.of(CLIENT_PORTS.ok("There is no client listener."));
        }
        var findings = new ArrayList<Finding>();
        config.listeners().forEach(listener -> findings.add(listener(listener)));
        if (!config.hasAuthorizer()) {
            findings.add(
                    CLIENT_PORTS.warning(
                            "There is no authorizer, so every client may do everything.",
                            "Set authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer on every node, and create ACLs."));
        } else if (config.getBoolean(AccessSettings.ALLOW_EVERYONE_IF_NO_ACL_FOUND)) {
            findings.add(
                    CLIENT_PORTS.warning(
                            "Every client may do everything with a resource that has no ACL.",
                            "Create the missing ACLs, and remove allow.everyone.if.no.acl.found."));
        }
        return findings;
    }

    private Finding listener(ListenerSpec listener) {
        var name = "Listener " + listener.name();
        boolean isLocal = isLocal(new HostPort(listener.host(), listener.port()));
        boolean usesSasl =
                listener.securityProtocol() == SecurityProtocol.SASL_SSL
                        || listener.securityProtocol() == SecurityProtocol.SASL_PLAINTEXT;
        if (!usesSasl && !AdminSecurity.requiresCertificate(config, listener)) {
            return open(
                    CLIENT_PORTS,
                    isLocal,
                    name + " accepts %s without authentication.",
                    "Use SASL_SSL, or SSL with ssl.client.auth=required.");
        }
        if (!listener.usesTls() && !isLocal) {
            return CLIENT_PORTS.warning(
                    name + " does not encrypt credentials and records.", "Use SASL_SSL.");
        }
        return CLIENT_PORTS.ok(name + " authenticates its clients.");
    }

    /// @param protection empty if the port is not open
    public Finding clusterPort(PeerProtectionPolicy policy, Optional<PeerProtection> protection) {
        if (protection.isEmpty() || policy.kind() == PeerProtectionPolicy.Kind.CLOSED) {
            return CLUSTER_PORT.ok("The port between nodes accepts no other node.");
        }
        boolean isLocal = isLocal(config.cluster().listen());
        if (protection.get().acceptsUnauthenticated()) {
            return open(
                    CLUSTER_PORT,
                    isLocal,
                    "The port between nodes lets %s join the cluster and read everything.",
                    "Restart each node with the same cluster.secret and cluster.secret.required=false, and then each without the latter.");
        }
        if (config.cluster().tls().filter(tls -> !tls.required()).isPresent()) {
            return CLUSTER_PORT.warning(
                    "The port between nodes still accepts connections without TLS.",
                    "Once every node runs with cluster.tls.*, restart each without cluster.tls.required=false.");
        }
        if (config.cluster().secret().flatMap(ClusterSecret::previous).isPresent()) {
            return CLUSTER_PORT.warning(
                    "The port between nodes still accepts the previous secret.",
                    "Once every node runs with the new cluster.secret, restart each without cluster.secret.previous.");
        }
        if (protection.get().tls().isEmpty() && !isLocal) {
            return CLUSTER_PORT.warning(
                    "The port between nodes does not encrypt records and metadata.",
                    "Set cluster.tls.certificate, cluster.tls.key and cluster.tls.trusted on every node.");
        }
        return CLUSTER_PORT.ok("The port between nodes authenticates other nodes.");
    }

    public Finding adminPort() {
        var address = config.cluster().admin();
        if (address.isEmpty()) {
            return ADMIN_PORT.ok("There is no admin endpoint.");
        }
        boolean isLocal = isLocal(address.get());
        boolean needsLogin = AdminSecurity.isLoginRequired(config, image);
        if (!isLocal && config.getBoolean(NetworkSettings.ADMIN_REMOTE_INSECURE)) {
            return ADMIN_PORT.failed(
                    needsLogin
                            ? "admin.remote.insecure allows logins to the admin API from other machines without TLS."
                            : "The admin API lets anyone read records and change the cluster without a login.",
                    "Remove admin.remote.insecure, and use a listener with authentication and admin.tls=true.");
        }
        if (!needsLogin) {
            return ADMIN_PORT.warning(
                    "The admin API lets any process on the node's machine change the cluster without a login%s."
                            .formatted(
                                    isLocal
                                            ? ""
                                            : ", and anyone can read the metrics and the names of topics"),
                    "Add a listener with authentication, whose users the admin API then requires.");
        }
        return ADMIN_PORT.ok("The admin API requires a login.");
    }

    private static boolean isLocal(HostPort address) {
        return PeerProtectionPlan.isLoopback(address);
    }

    /// @param message has `%s` for those who can connect
    private static Finding open(Check check, boolean isLocal, String message, String remedy) {
        return isLocal
                ? check.warning(message.replace("%s", "any process on the node's machine"), remedy)
                : check.failed(message.replace("%s", "anyone"), remedy);
    }
}
