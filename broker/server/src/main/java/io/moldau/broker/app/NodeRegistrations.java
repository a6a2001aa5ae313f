package io.moldau.broker.app;

import io.moldau.broker.app.directory.StartVerdict;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.NodeRole;
import io.moldau.broker.net.BoundListener;
import io.moldau.env.HostPort;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.NodeEndpoint;
import io.moldau.metadata.election.SyncedTopics;
import io.moldau.quorum.session.NodeRegistration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/// Builds this node's registration once its ports are bound.
final class NodeRegistrations {
    private NodeRegistrations() {}

    /// @param directoryId the id of the node's metadata directory
    /// @param isLogMissing see [io.moldau.broker.storage.LogManager#wasMissingAtStart]
    static NodeRegistration of(
            BrokerConfig config,
            List<BoundListener> listeners,
            Uuid incarnation,
            Uuid directoryId,
            HostPort clusterAddress,
            StartVerdict verdict,
            BiPredicate<TopicPartition, Uuid> isLogMissing,
            List<MetadataCommand> beforeSession) {
        var synced = verdict.isUpToDate() ? SyncedTopics.NONE : verdict.syncedTopics();
        return new NodeRegistration(
                config.nodeId(),
                incarnation,
                directoryId,
                config.role() == NodeRole.CONTROLLER
                        ? List.of(controllerEndpoint(config, clusterAddress))
                        : endpoints(config, listeners),
                clusterAddress,
                config.rack().orElse(null),
                verdict.isUpToDate(),
                verdict.intactReplicas(),
                synced,
                // A synced log that is missing had no acknowledged records.
                (name, topicId) -> !synced.contains(topicId) && isLogMissing.test(name, topicId),
                beforeSession);
    }

    private static NodeEndpoint controllerEndpoint(BrokerConfig config, HostPort address) {
        return new NodeEndpoint(
                NodeEndpoint.CONTROLLER_ONLY,
                address.host(),
                address.port(),
                config.controllerListeners().getFirst().securityProtocol());
    }

    /// Returns the advertised endpoint of each listener. A listener that is bound to all interfaces
    /// and has no advertised address gets an empty host. This node then advertises the address that
    /// the client connected to, and other nodes advertise the host by which they know this node.
    private static List<NodeEndpoint> endpoints(
            BrokerConfig config, List<BoundListener> listeners) {
        List<NodeEndpoint> endpoints = new ArrayList<>();
        for (int i = 0; i < config.listeners().size(); i++) {
            var spec = config.listeners().get(i);
            var bound = listeners.get(i);
            var advertised = spec.advertised();
            var boundHost = HostPort.isWildcard(spec.host()) ? "" : spec.host();
            var host = advertised.map(HostPort::host).orElse(boundHost);
            int port = advertised.map(HostPort::port).orElse(bound.port());
            endpoints.add(new NodeEndpoint(spec.name(), host, port, spec.securityProtocol()));
        }
        return List.copyOf(endpoints);
    }
}
