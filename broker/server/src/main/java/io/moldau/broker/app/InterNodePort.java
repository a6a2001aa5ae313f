package io.moldau.broker.app;

import io.moldau.broker.app.exit.StartupException;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.internode.PeerProtectionPlan;
import io.moldau.peer.PeerChannels;
import io.moldau.peer.PeerServer;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Opens the inter-node port with the protection that [PeerProtectionPolicy] decides.
final class InterNodePort {
    private static final Logger LOGGER = LoggerFactory.getLogger(InterNodePort.class);

    private InterNodePort() {}

    /// @throws io.moldau.broker.setting.InvalidSettingException if the node must not start
    static PeerProtectionPlan plan(BrokerConfig config) {
        try {
            return PeerProtectionPlan.of(config);
        } catch (IllegalStateException | UncheckedIOException unreadable) {
            throw StartupException.dataDirectory(unreadable.getMessage(), unreadable);
        }
    }

    static PeerLink open(PeerProtectionPlan plan, LocalPeerAddress localAddress) {
        var protection = plan.protection();
        var address = localAddress.bindAddress();
        if (plan.movesToLoopback()) {
            address = new InetSocketAddress(InetAddress.getLoopbackAddress(), address.getPort());
        }
        // Write the history before the node becomes a member: a member without this file counts as
        // unprotected.
        plan.policy().history().write(plan.quorumDirectory());
        LOGGER.atLevel(plan.policy().severity())
                .addKeyValue("address", address.getHostString() + ":" + address.getPort())
                .log(plan.policy().description());
        return new PeerLink(PeerServer.open(address, protection), PeerChannels.open(protection));
    }
}
