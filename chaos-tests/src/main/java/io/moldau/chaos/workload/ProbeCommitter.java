package io.moldau.chaos.workload;

import io.moldau.broker.client.ClusterClient;
import io.moldau.env.HostPort;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Commits the offsets of one group of the [AvailabilityProbe]. After each failure, it asks another
/// node for the coordinator. Kafka's admin client does not: it can wait for the handshake with a
/// paused node for as long as the pause lasts.
///
/// Not thread-safe, except for [#abort()].
@NullMarked
final class ProbeCommitter implements AutoCloseable {
    /// The last version with a single key.
    private static final int FIND_COORDINATOR_VERSION = 3;

    /// A version with topic names.
    private static final int OFFSET_COMMIT_VERSION = 8;

    private final ClusterClient client;
    private final String group;

    /// All nodes that any response has named, in the order in which they are asked.
    private final SequencedSet<HostPort> nodes = new LinkedHashSet<>();

    private @Nullable HostPort coordinator;

    ProbeCommitter(WorkloadConfig config, String group) {
        this.client = new ClusterClient(ClientSettings.probeCommitter(config, group));
        this.group = group;
    }

    /// Makes one attempt.
    ///
    /// @throws IOException if a node does not respond in time, or responds with an error
    void commit(long offset) throws IOException {
        var node = coordinator == null ? findCoordinator() : coordinator;
        coordinator = null;
        nodes.addLast(node);
        var topic =
                new OffsetCommitRequestTopic()
                        .setName(AvailabilityProbe.TOPIC)
                        .setPartitions(
                                List.of(
                                        new OffsetCommitRequestPartition()
                                                .setCommittedOffset(offset)));
        var request = new OffsetCommitRequestData().setGroupId(group).setTopics(List.of(topic));
        var response =
                client.send(node, request, OFFSET_COMMIT_VERSION, OffsetCommitResponseData.class);
        check(node, response.topics().getFirst().partitions().getFirst().errorCode());
        coordinator = node;
    }

    private HostPort findCoordinator() throws IOException {
        var node = nodes.isEmpty() ? client.anyBroker() : nodes.getFirst();
        nodes.addLast(node);
        nodes.addAll(client.metadata(node, List.of()).brokers());
        var response =
                client.send(
                        node,
                        new FindCoordinatorRequestData().setKey(group),
                        FIND_COORDINATOR_VERSION,
                        FindCoordinatorResponseData.class);
        check(node, response.errorCode());
        return new HostPort(response.host(), response.port());
    }

    private static void check(HostPort node, short errorCode) throws IOException {
        if (errorCode != Errors.NONE.code()) {
            throw new IOException(
                    "%s responded with %s".formatted(node, Errors.forCode(errorCode)));
        }
    }

    /// Makes the attempt in progress and all later ones fail.
    void abort() {
        client.abort();
    }

    @Override
    public void close() {
        client.close();
    }
}
