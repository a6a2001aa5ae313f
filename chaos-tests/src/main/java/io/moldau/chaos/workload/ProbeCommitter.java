package io.moldau.chaos.workload;

import io.moldau.broker.client.ClusterClient;
import io.moldau.env.HostPort;
import java.io.IOException;
import java.util.List;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Commits the offsets of one group of the [AvailabilityProbe]. After each failure, it asks another
/// node for the coordinator.
///
/// Not thread-safe, except for [#abort()].
@NullMarked
final class ProbeCommitter implements AutoCloseable {
    /// A version with topic names.
    private static final int OFFSET_COMMIT_VERSION = 8;

    private final ClusterClient client;
    private final String group;

    private final CoordinatorFinder finder;
    private @Nullable HostPort coordinator;

    ProbeCommitter(WorkloadConfig config, String group) {
        this.client = new ClusterClient(ClientSettings.coordinatorLookup(config, group));
        this.group = group;
        this.finder = new CoordinatorFinder(client);
    }

    /// Makes one attempt.
    ///
    /// @throws IOException if a node does not respond in time, or responds with an error
    void commit(long offset) throws IOException {
        var node = coordinator == null ? findCoordinator() : coordinator;
        coordinator = null;
        finder.askLast(node);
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
        check(response.topics().getFirst().partitions().getFirst().errorCode());
        coordinator = node;
    }

    private HostPort findCoordinator() throws IOException {
        var response = finder.find(CoordinatorType.GROUP, group);
        finder.rotate();
        check(response.errorCode());
        return new HostPort(response.host(), response.port());
    }

    private static void check(short errorCode) throws IOException {
        if (errorCode != Errors.NONE.code()) {
            throw new IOException("the response has the error " + Errors.forCode(errorCode));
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
