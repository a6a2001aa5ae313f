package io.moldau.chaos.workload;

import io.moldau.broker.client.ClusterClient;
import io.moldau.env.HostPort;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Asks one node for coordinators, and another one once it has failed. Kafka's admin client can
/// instead wait for the handshake with a paused node for as long as the pause lasts. Not
/// thread-safe.
@NullMarked
final class CoordinatorFinder {
    /// The last version with a single key, which older brokers also support.
    private static final int VERSION = 3;

    private final ClusterClient client;

    /// All nodes that any response has named, in the order in which they are asked.
    private final SequencedSet<HostPort> nodes = new LinkedHashSet<>();

    private @Nullable HostPort lastAsked;

    CoordinatorFinder(ClusterClient client) {
        this.client = client;
    }

    /// @throws IOException if the node does not respond in time
    FindCoordinatorResponseData find(CoordinatorType type, String id) throws IOException {
        if (nodes.isEmpty()) {
            nodes.add(client.anyBroker());
        }
        var node = nodes.getFirst();
        try {
            if (!node.equals(lastAsked)) {
                nodes.addAll(client.metadata(node, List.of()).brokers());
                lastAsked = node;
            }
            var request = new FindCoordinatorRequestData().setKeyType(type.id()).setKey(id);
            return client.send(node, request, VERSION, FindCoordinatorResponseData.class);
        } catch (IOException e) {
            askLast(node);
            throw e;
        }
    }

    /// Lets the next lookup ask another node, because this one may have outdated metadata.
    void rotate() {
        nodes.addLast(nodes.getFirst());
    }

    void askLast(HostPort node) {
        nodes.addLast(node);
    }
}
