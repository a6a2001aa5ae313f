package io.moldau.chaos.sim.group;

import static io.moldau.metadata.MetadataCommand.ANY_COORDINATOR;

import io.moldau.chaos.sim.world.Scenario;
import io.moldau.metadata.MetadataCommand.CommitOffsets;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.PartitionCommit;
import io.moldau.metadata.TopicCommits;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Sends the `OffsetFetch` and `OffsetCommit` requests of a member of either protocol.
record OffsetRequestSender(SimGroup<?> group, SimGroupMember member) {
    private static final long TIMEOUT_MS = 2 * CoordinatorConnector.TIMEOUT_MS;

    /// @param callback receives the offsets by partition, or null if the member must rediscover the
    ///   coordinator
    void fetch(@Nullable Consumer<Map<Integer, Long>> callback) {
        var connection = member.connector.connection();
        if (connection == null) {
            callback.accept(null);
            return;
        }
        var minOrders = group.checker().acknowledgedOrders(group.name());
        var pending = member.connector.trackRequest(connection, TIMEOUT_MS);
        connection.sendRequest(() ->
                group.coordinator(connection.node())
                        .fetchOffsets(
                                group.name(),
                                offsets -> {
                                    var fetched =
                                            offsets == null
                                                    ? null
                                                    : group.checkFetchedOffsets(offsets, minOrders);
                                    member.connector.deliverResponse(
                                            connection, pending, () -> callback.accept(fetched));
                                }));
    }

    /// @param positions the offsets to commit, by partition
    void commit(Uuid topicId, Map<Integer, Long> positions, Consumer<Errors> callback) {
        var connection = member.connector.connection();
        if (connection == null) {
            callback.accept(Errors.COORDINATOR_NOT_AVAILABLE);
            return;
        }
        int generation = member.generation();
        var memberId = member.memberId();
        var topics = List.of(commits(topicId, positions));
        var pending = member.connector.trackRequest(connection, TIMEOUT_MS);
        connection.sendRequest(() -> {
            var coordinator = group.coordinator(connection.node());
            BiConsumer<Errors, EpochState> respond =
                    (error, epochState) -> {
                        group.onMemberResponse(
                                coordinator, epochState, memberId, generation, error);
                        member.connector.deliverResponse(
                                connection, pending, () -> callback.accept(error));
                    };
            long nowMs = connection.node().nowMs();
            var command = new CommitOffsets(group.name(), nowMs, -1, topics, ANY_COORDINATOR);
            var committer = group.committer(coordinator, memberId, generation);
            coordinator.<Outcome>call(
                    group.name(),
                    groupCoordinator ->
                            groupCoordinator.commit(
                                    command,
                                    committer.memberId(),
                                    member.instanceId(),
                                    committer.generation(),
                                    member.usesMemberEpochs()),
                    (outcome, epochState) ->
                            respond.accept(group.onCommitCompleted(command, outcome), epochState),
                    failure -> respond.accept(Errors.forException(failure), null));
        });
    }

    private TopicCommits commits(Uuid topicId, Map<Integer, Long> positions) {
        var partitions = new ArrayList<PartitionCommit>();
        positions.forEach((partition, offset) -> {
            var origin =
                    new CommitOrigin(member.generation(), group.nextSerial(), member.memberId());
            partitions.add(
                    new PartitionCommit(
                            partition, offset, Scenario.COUNTER_EPOCH, origin.metadata()));
        });
        return new TopicCommits(topicId, Scenario.TOPIC, partitions);
    }
}
