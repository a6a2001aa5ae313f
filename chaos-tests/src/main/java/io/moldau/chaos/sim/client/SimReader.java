package io.moldau.chaos.sim.client;

import io.moldau.chaos.sim.cluster.SimCluster;
import io.moldau.chaos.sim.cluster.SimNode;
import io.moldau.chaos.sim.world.Fault;
import io.moldau.chaos.sim.world.Luck;
import io.moldau.chaos.sim.world.Mix;
import io.moldau.chaos.sim.world.Violation;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.clients.FetchSessionHandler;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.utils.internals.LogContext;
import org.jspecify.annotations.Nullable;

/// A consumer without a group that reads all partitions of the topic from the beginning. Its fetch
/// size limits are often smaller than a batch. Some instances have a rack and fetch from followers.
/// Fetch sessions use Kafka's [FetchSessionHandler].
public final class SimReader {
    private static final short FETCH_VERSION = 17;
    private static final short LIST_OFFSETS_VERSION = 7;
    private static final int LEADER = -1;
    private static final int SMALL_BYTES = 300;
    private static final int LARGE_BYTES = 20_000;

    private final int id;
    private final SimCluster cluster;
    private final Luck luck;
    private final String rack;
    private final ReadJudge judge;
    private final Map<Integer, FetchSessionHandler> sessions = new HashMap<>();
    private final long[] positions;

    /// By partition: the preferred read replica, or [#LEADER].
    private final int[] nearer;

    private Uuid topic = Uuid.ZERO_UUID;
    private int turn;
    private int attempt;

    /// The size limits of one fetch request.
    ///
    /// @param partitionBytesMax the limit for each partition
    record Limits(int bytesMax, int partitionBytesMax) {}

    public SimReader(int id, SimCluster cluster) {
        this.id = id;
        this.cluster = cluster;
        luck = new Luck(cluster.mix().seed(), 700 + id);
        rack = luck.chance(0.5) ? SimNode.rackOf(1 + luck.below(cluster.mix().nodes())) : "";
        judge = new ReadJudge(cluster);
        positions = new long[cluster.mix().partitions()];
        nearer = new int[positions.length];
        Arrays.fill(nearer, LEADER);
        again();
    }

    /// Describes a partition that the consumer has not read to the end, or returns null if there is
    /// none.
    public @Nullable String unfinished() {
        for (int partition = 0; partition < positions.length; partition++) {
            int leader = cluster.partition(partition).leader();
            long end = leader < 0 ? -1 : cluster.node(leader).replica(partition).highWatermark();
            if (positions[partition] != end || !isOfToday()) {
                return "consumer %s is at offset %s, not at the high watermark %s of partition %s"
                        .formatted(id, positions[partition], end, partition);
            }
        }
        return null;
    }

    private boolean isOfToday() {
        var known = cluster.metadata().newest().topic(Mix.TOPIC);
        return known != null && known.id().equals(topic);
    }

    private void again() {
        int number = ++attempt;
        cluster.timeline()
                .in(
                        luck.between(1, 60),
                        () -> {
                            if (number == attempt) {
                                poll();
                            }
                        });
    }

    /// Sends one node a fetch for all partitions that are read from it.
    private void poll() {
        var known = cluster.metadata().newest().topic(Mix.TOPIC);
        if (known == null) {
            again();
            return;
        }
        if (!known.id().equals(topic)) {
            topic = known.id();
            Arrays.fill(positions, 0);
            Arrays.fill(nearer, LEADER);
        }
        turn = (turn + 1) % positions.length;
        boolean guesses = luck.chance(0.05);
        int nodeId = guesses ? 1 + luck.below(cluster.mix().nodes()) : sourceOf(turn);
        if (nodeId < 0) {
            again();
            return;
        }
        var limits = new Limits(limit(), limit());
        var session = sessions.computeIfAbsent(nodeId, SimReader::newSession);
        var asked = session.newBuilder();
        for (int i = 0; i < positions.length; i++) {
            int partition = (turn + i) % positions.length;
            if (partition == turn || sourceOf(partition) == nodeId) {
                asked.add(
                        new TopicPartition(Mix.TOPIC, partition),
                        wanted(partition, limits.partitionBytesMax()));
            }
        }
        fetch(cluster.node(nodeId), session, asked.build(), limits);
    }

    private static FetchSessionHandler newSession(int node) {
        return new FetchSessionHandler(new LogContext(), node);
    }

    private int limit() {
        return (int)
                (luck.chance(0.3) ? luck.between(1, SMALL_BYTES) : luck.between(1, LARGE_BYTES));
    }

    private int sourceOf(int partition) {
        return nearer[partition] == LEADER
                ? cluster.partition(partition).leader()
                : nearer[partition];
    }

    private FetchRequest.PartitionData wanted(int partition, int bytesMax) {
        int epoch = cluster.partition(partition).leaderEpoch();
        return new FetchRequest.PartitionData(
                topic,
                positions[partition],
                FetchResponse.INVALID_LOG_START_OFFSET,
                bytesMax,
                luck.chance(0.8) ? Optional.of(epoch) : Optional.empty());
    }

    private void fetch(
            SimNode node,
            FetchSessionHandler session,
            FetchSessionHandler.FetchRequestData asked,
            Limits limits) {
        int waitMs = luck.below(300);
        var request =
                FetchRequest.Builder.forConsumer(
                                FETCH_VERSION, waitMs, luck.below(200), asked.toSend())
                        .isolationLevel(IsolationLevel.READ_UNCOMMITTED)
                        .setMaxBytes(limits.bytesMax())
                        .metadata(asked.metadata())
                        .removed(asked.toForget())
                        .replaced(asked.toReplace())
                        .rackId(rack)
                        .build(FETCH_VERSION)
                        .data();
        int number = ++attempt;
        Consumer<FetchResponseData> reply =
                answer -> {
                    judge.onAnswer(answer, limits, asked.sessionPartitions());
                    onAnswer(session, answer, asked);
                };
        send(
                node,
                () -> serve(node, request, answer -> deliver(number, () -> reply.accept(answer))));
        cluster.timeline()
                .in(
                        waitMs + luck.between(400, 900),
                        () -> {
                            if (number == attempt) {
                                session.handleError(DisconnectException.INSTANCE);
                                Arrays.fill(nearer, LEADER);
                                again();
                            }
                        });
    }

    /// Serves the fetch, and drops the response if a bit flipped on the node's disk in the
    /// meantime. On a real disk, bit rot appears only when pages are read again, and not between
    /// the node's validation of them and its response.
    private static void serve(
            SimNode node, FetchRequestData request, Consumer<FetchResponseData> reply) {
        int flips = node.disk().flips();
        node.endpoint()
                .fetch(
                        request,
                        FETCH_VERSION,
                        answer -> {
                            if (node.disk().flips() == flips) {
                                reply.accept(answer);
                            }
                        });
    }

    private void send(SimNode node, Runnable request) {
        if (!cluster.network().strikes(Fault.DROP, 0.03)) {
            cluster.timeline()
                    .in(
                            cluster.network().delayMs(),
                            () ->
                                    node.deliver(
                                            node.life(),
                                            () -> {
                                                if (node.endpoint() != null) {
                                                    request.run();
                                                    node.drive();
                                                }
                                            }));
        }
    }

    private void deliver(int number, Runnable answer) {
        if (!cluster.network().strikes(Fault.DROP, 0.03)) {
            cluster.timeline()
                    .in(
                            cluster.network().delayMs(),
                            () -> {
                                if (number == attempt) {
                                    answer.run();
                                }
                            });
        }
    }

    private void onAnswer(
            FetchSessionHandler session,
            FetchResponseData answer,
            FetchSessionHandler.FetchRequestData asked) {
        if (session.handleResponse(FetchResponse.of(answer), FETCH_VERSION)) {
            for (var ofTopic : answer.responses()) {
                for (var found : ofTopic.partitions()) {
                    var name = new TopicPartition(Mix.TOPIC, found.partitionIndex());
                    var wanted = asked.sessionPartitions().get(name);
                    if (wanted != null
                            && ofTopic.topicId().equals(topic)
                            && wanted.fetchOffset == positions[found.partitionIndex()]) {
                        onPartition(found);
                    }
                }
            }
        }
        again();
    }

    private void onPartition(PartitionData found) {
        int partition = found.partitionIndex();
        long position = positions[partition];
        var error = Errors.forCode(found.errorCode());
        cluster.timeline()
                .note(
                        17,
                        id,
                        position,
                        error.code(),
                        () ->
                                "consumer %s fetches offset %s of partition %s: %s, %s bytes"
                                        .formatted(
                                                id,
                                                position,
                                                partition,
                                                error,
                                                FetchResponse.recordsSize(found)));
        switch (error) {
            case NONE -> {
                if (found.preferredReadReplica() >= 0) {
                    nearer[partition] = found.preferredReadReplica();
                }
                positions[partition] = judge.read(found, topic, position);
            }
            case OFFSET_OUT_OF_RANGE -> {
                judge.onOutOfRange(partition, topic, position);
                nearer[partition] = LEADER;
                beginAnew(partition);
            }
            case UNKNOWN_SERVER_ERROR ->
                    throw new Violation(
                            "a fetch from partition %s failed with UNKNOWN_SERVER_ERROR".formatted(partition));
            default -> nearer[partition] = LEADER;
        }
    }

    /// Resets the position as `auto.offset.reset=earliest` does. If the response is lost, the next
    /// fetch is out of range again and repeats the reset.
    private void beginAnew(int partition) {
        int leader = cluster.partition(partition).leader();
        if (leader < 0) {
            return;
        }
        var node = cluster.node(leader);
        var query =
                new ListOffsetsPartition()
                        .setPartitionIndex(partition)
                        .setTimestamp(ListOffsetsRequest.EARLIEST_TIMESTAMP);
        var request =
                new ListOffsetsRequestData()
                        .setTopics(
                                List.of(
                                        new ListOffsetsTopic()
                                                .setName(Mix.TOPIC)
                                                .setPartitions(List.of(query))));
        var askedTopic = topic;
        long position = positions[partition];
        send(
                node,
                () ->
                        node.endpoint()
                                .listOffsets(
                                        request,
                                        LIST_OFFSETS_VERSION,
                                        answer ->
                                                cluster.timeline()
                                                        .in(
                                                                cluster.network().delayMs(),
                                                                () -> {
                                                                    if (askedTopic.equals(topic)
                                                                            && positions[partition]
                                                                                    == position) {
                                                                        onBeginning(answer);
                                                                    }
                                                                })));
    }

    private void onBeginning(ListOffsetsResponseData answer) {
        var found = answer.topics().getFirst().partitions().getFirst();
        if (found.errorCode() == Errors.NONE.code()) {
            positions[found.partitionIndex()] = found.offset();
        }
    }
}
