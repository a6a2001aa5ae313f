package io.moldau.broker.internode;

import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.ClusterConfig;
import io.moldau.broker.config.NodeListener;
import io.moldau.broker.config.NodeRole;
import io.moldau.broker.config.definition.ClusterSettings;
import io.moldau.env.HostPort;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/// The inputs that determine how the inter-node port is protected.
///
/// @param listener the Kafka listener whose credentials apply, unless all are plaintext
/// @param hasPeers whether the quorum directory records another member
/// @param loopback whether the port is bound to a loopback address
/// @param needsPeers whether the node cannot operate without other nodes
/// @param controllersMayBeOpen whether this is a broker-only node with a plaintext controller
///   listener, whose controllers may lack the inter-broker listener's settings
public record PeerProtectionInputs(
        ClusterConfig cluster,
        Mode mode,
        Optional<NodeListener> listener,
        boolean authenticatesClients,
        boolean hasAuthorizer,
        boolean hasPeers,
        boolean loopback,
        boolean needsPeers,
        boolean controllersMayBeOpen,
        PeerProtectionHistory history) {

    /// The values of `cluster.protection`.
    public enum Mode {
        AUTO,
        REQUIRED,
        OPTIONAL,
        NONE
    }

    public static PeerProtectionInputs of(
            BrokerConfig config, PeerProtectionHistory stored, boolean hasPeers, boolean loopback) {
        var cluster = config.cluster();
        var listener = NodeListener.protecting(config);
        var roles = NodeRole.parse(config.originals().getOrDefault(NodeRole.SETTING, ""));
        // No other node can depend on the open port of the only member.
        var history =
                stored == PeerProtectionHistory.OPEN && !hasPeers && !namesPeers(cluster, roles)
                        ? PeerProtectionHistory.ALONE
                        : stored;
        return new PeerProtectionInputs(
                cluster,
                Mode.valueOf(config.getString(ClusterSettings.PROTECTION).toUpperCase(Locale.ROOT)),
                listener,
                NodeListener.anyAuthenticates(config),
                config.hasAuthorizer(),
                hasPeers,
                loopback,
                needsPeers(cluster, roles, history),
                roles.equals(Set.of("broker"))
                        && NodeListener.controller(config).isPresent()
                        && listener.filter(NodeListener::isController).isEmpty(),
                history);
    }

    private static boolean needsPeers(
            ClusterConfig cluster, Set<String> roles, PeerProtectionHistory history) {
        return switch (history) {
            case ALONE -> false;
            case OPEN, ENCRYPTED, AUTHENTICATED -> true;
            case NEW, CONFINED -> namesPeers(cluster, roles);
        };
    }

    private static boolean namesPeers(ClusterConfig cluster, Set<String> roles) {
        boolean onlyVoter = cluster.join().size() == 1 && roles.contains("controller");
        return roles.equals(Set.of("controller"))
                || !(onlyVoter || cluster.join().stream().allMatch(at -> isOwn(at, cluster)));
    }

    private static boolean isOwn(HostPort address, ClusterConfig cluster) {
        return address.port() == cluster.listen().port()
                && (address.host().equals(cluster.listen().host())
                        || cluster.host().equals(Optional.of(address.host())));
    }

    boolean isExplicit() {
        return cluster.tls().isPresent() || cluster.secret().isPresent();
    }

    boolean isTlsOptional() {
        return cluster.tls().filter(tls -> !tls.required()).isPresent();
    }

    /// Whether a client needs a login or an ACL.
    boolean protectsClients() {
        return authenticatesClients || hasAuthorizer;
    }

    /// Whether the settings call for the authentication of other nodes.
    boolean expectsAuthentication() {
        return listener.filter(NodeListener::authenticates).isPresent() || protectsClients();
    }

    /// Whether other nodes need credentials when `protecting` provides the protection.
    boolean authenticatesPeers(NodeListener protecting) {
        return protecting.usesSasl() || requiresCertificate(protecting);
    }

    /// Whether other nodes must present a certificate when `tls` provides the protection. Without
    /// SASL that can be necessary although `ssl.client.auth` is `none`: this port also carries the
    /// records that the client listeners protect.
    public boolean requiresCertificate(NodeListener tls) {
        if (tls.usesSasl()) {
            return tls.clientAuth().equals("required");
        }
        return tls.authenticates()
                || authenticatesClients
                // Nodes that already run without certificates may have none that this one accepts.
                || (hasAuthorizer && !(hasPeers && history == PeerProtectionHistory.ENCRYPTED))
                || mode == Mode.REQUIRED
                || history == PeerProtectionHistory.AUTHENTICATED;
    }
}
