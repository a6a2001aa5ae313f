package io.moldau.broker.app;

import io.moldau.broker.app.ClusterPart.PeerLink;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.peer.PeerChannels;
import io.moldau.peer.PeerSecret;
import io.moldau.peer.PeerServer;
import io.moldau.peer.PeerTls;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Opens the port between nodes with the protection that the settings ask for.
final class PeerPort {
    private static final Logger LOGGER = LoggerFactory.getLogger(PeerPort.class);

    private PeerPort() {}

    static PeerLink open(BrokerConfig config, OwnAddress own) {
        var settings = config.cluster();
        var tls =
                settings.tls()
                        .map(files ->
                                new PeerTls(files.certificate(), files.key(), files.trusted()));
        var secret = settings.secret().map(word -> new PeerSecret(word.read(), word.required()));
        if (tls.isEmpty() && secret.isEmpty() && own.isOpenToOtherMachines()) {
            LOGGER.atWarn()
                    .addKeyValue("address", settings.listen())
                    .log(
                            "whoever reaches the port between nodes can join the cluster and read"
                                    + " everything: give all nodes a cluster.secret");
        }
        var server = PeerServer.open(own.toBind(), tls, secret);
        var channels = PeerChannels.open(tls, secret);
        return new PeerLink(server, channels);
    }
}
