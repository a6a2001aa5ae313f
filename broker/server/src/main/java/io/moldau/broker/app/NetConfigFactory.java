package io.moldau.broker.app;

import io.moldau.broker.app.check.FileDescriptors;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.ListenerOptions;
import io.moldau.broker.config.ListenerSpec;
import io.moldau.broker.config.definition.NetworkSettings;
import io.moldau.broker.net.ListenerConfig;
import io.moldau.broker.net.NetConfig;
import io.moldau.broker.net.RequestLimits;
import io.moldau.broker.security.DynamicListenerSecurity;
import io.moldau.env.MemoryBudget;
import io.moldau.env.MemoryUse;
import java.util.ArrayList;
import java.util.List;

/// Derives the socket server's configuration from the broker settings.
final class NetConfigFactory {
    /// The heap of an idle connection without TLS.
    static final int CONNECTION_BYTES = 3 << 10;

    /// Fits into the file descriptors and the heap that connections and logs leave unused.
    private static final int RESERVED_CONNECTIONS = 16;

    private NetConfigFactory() {}

    /// @param security the security state of each listener, in the order of the `listeners` setting
    static NetConfig netConfig(
            BrokerConfig config, List<DynamicListenerSecurity> security, MemoryBudget memory) {
        int descriptors = FileDescriptors.forConnections(FileDescriptors.limit());
        long fitting = memory.account(MemoryUse.CONNECTIONS).limitBytes() / CONNECTION_BYTES;
        int configured = config.getInt(NetworkSettings.MAX_CONNECTIONS);
        int capacity = (int) Math.min(descriptors, fitting);
        int connectionsMax =
                configured == Integer.MAX_VALUE ? capacity : Math.min(configured, descriptors);
        int excess = Math.max(0, capacity - connectionsMax) + RESERVED_CONNECTIONS;
        var listeners = new ArrayList<ListenerConfig>();
        for (var spec : config.listeners()) {
            var options = new ListenerOptions(config, spec);
            listeners.add(
                    new ListenerConfig(
                            spec.name(),
                            spec.host(),
                            spec.port(),
                            options.maxConnections().orElse(Integer.MAX_VALUE),
                            staysOpen(spec, config) ? excess : 0,
                            options.networkThreads().orElse(0),
                            security.get(listeners.size())));
        }
        long queuedBytes = config.getLong(NetworkSettings.QUEUED_MAX_REQUEST_BYTES);
        return new NetConfig(
                listeners,
                config.shardCount(),
                config.getInt(NetworkSettings.SOCKET_REQUEST_MAX_BYTES),
                queuedBytes > 0 ? queuedBytes : memory.account(MemoryUse.REQUESTS).limitBytes(),
                connectionsMax,
                config.getInt(NetworkSettings.MAX_CONNECTIONS_PER_IP),
                config.connectionsPerIpOverrides(),
                config.getLong(NetworkSettings.CONNECTIONS_MAX_IDLE_MS),
                config.getInt(NetworkSettings.SOCKET_SEND_BUFFER_BYTES),
                config.getInt(NetworkSettings.SOCKET_RECEIVE_BUFFER_BYTES),
                config.getInt(NetworkSettings.SOCKET_LISTEN_BACKLOG_SIZE),
                RequestLimits.read(config));
    }

    /// As in Kafka, `max.connections` does not close the inter-broker listener, unless it is the
    /// only one.
    private static boolean staysOpen(ListenerSpec listener, BrokerConfig config) {
        return config.listeners().size() > 1
                && listener.name().equals(config.interBrokerListener().name());
    }
}
