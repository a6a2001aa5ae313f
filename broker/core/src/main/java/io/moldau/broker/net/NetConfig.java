package io.moldau.broker.net;

import io.netty.util.internal.PlatformDependent;
import java.util.List;
import java.util.Map;

/// The configuration of the [SocketServer]. Values use the units of the corresponding Kafka
/// settings.
///
/// @param networkThreads the number of event loops that serve the connections
/// @param requestBytesMax `socket.request.max.bytes`: a larger frame closes its connection
/// @param queuedRequestBytesMax `queued.max.request.bytes`: the total memory of request frames; see
///   [RequestMemory]
/// @param connectionsMax `max.connections`: further connections wait in the listen backlog
/// @param connectionsPerIpMax `max.connections.per.ip`: further connections are closed immediately
/// @param connectionsPerIpOverrides `max.connections.per.ip.overrides`: by address or host name
/// @param idleMsMax `connections.max.idle.ms`; negative to disable the timeout
/// @param sendBufferBytes `socket.send.buffer.bytes`; -1 for the OS default
/// @param receiveBufferBytes `socket.receive.buffer.bytes`; -1 for the OS default
/// @param backlog `socket.listen.backlog.size`
public record NetConfig(
        List<ListenerConfig> listeners,
        int networkThreads,
        int requestBytesMax,
        long queuedRequestBytesMax,
        int connectionsMax,
        int connectionsPerIpMax,
        Map<String, Integer> connectionsPerIpOverrides,
        long idleMsMax,
        int sendBufferBytes,
        int receiveBufferBytes,
        int backlog,
        RequestLimits requestLimits) {
    public NetConfig {
        listeners = List.copyOf(listeners);
        connectionsPerIpOverrides = Map.copyOf(connectionsPerIpOverrides);
    }

    /// Returns the JVM's limit for direct buffers.
    public static long directBytesMax() {
        return PlatformDependent.estimateMaxDirectMemory();
    }
}
