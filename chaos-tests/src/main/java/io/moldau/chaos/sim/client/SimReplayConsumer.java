package io.moldau.chaos.sim.client;

import static io.moldau.chaos.sim.world.InvariantViolation.require;

import io.moldau.chaos.sim.cluster.SimCluster;
import io.moldau.chaos.sim.cluster.SimConsumerEndpoint;
import io.moldau.chaos.sim.world.Mark;
import io.moldau.chaos.sim.world.Scenario;
import io.moldau.chaos.sim.world.SimRandom;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/// A `read_committed` consumer of one partition. During the faults it seeks to old offsets again
/// and again. After [#replay], it reads once from the start offset to the end.
public final class SimReplayConsumer {
    private static final short FETCH_VERSION = 17;
    private static final short LIST_OFFSETS_VERSION = 7;
    private static final long TIMEOUT_MS = 700;
    private static final long UNKNOWN = -1;

    private enum Phase {
        SEEKING,
        STOPPED,
        REPLAYING,
        DONE
    }

    private final SimCluster cluster;
    private final int partition;
    private final SimRandom random;
    private final FetchResponseChecker checker;
    private final TransactionAtomicityChecker atomicityChecker;
    private final List<RecordBatch> batches = new ArrayList<>();
    private final Set<Long> visibleRecords = new HashSet<>();
    private final Set<Long> abortedRecords = new HashSet<>();
    private Phase phase = Phase.SEEKING;
    private Uuid topicId = Uuid.ZERO_UUID;

    /// Whether the replica that has received the last request has the current records.
    private BooleanSupplier isSourceCurrent = () -> false;

    private long position = UNKNOWN;
    private long replayEnd;
    private int attempt;

    public SimReplayConsumer(
            int partition, SimCluster cluster, TransactionAtomicityChecker atomicityChecker) {
        this.atomicityChecker = atomicityChecker;
        this.cluster = cluster;
        this.partition = partition;
        random = new SimRandom(cluster.scenario().seed(), 5510 + partition);
        checker = new FetchResponseChecker(cluster);
        pollIn(random.between(200, 600));
    }

    public void stop() {
        phase = Phase.STOPPED;
        attempt++;
    }

    /// Must be called after the cluster has recovered.
    public void replay() {
        phase = Phase.REPLAYING;
        replayEnd = cluster.leaderOf(partition).logEndOffset();
        position = UNKNOWN;
        pollIn(0);
    }

    public boolean isDone() {
        return phase == Phase.DONE;
    }

    /// Returns the batches of the replay, including markers and aborted ones.
    public List<RecordBatch> batches() {
        return batches;
    }

    /// Returns whether an application has received the record in the replay.
    boolean isVisible(long record) {
        return visibleRecords.contains(record);
    }

    /// Returns whether the replay has skipped the record as aborted.
    boolean isAborted(long record) {
        return abortedRecords.contains(record);
    }

    private void pollIn(long delayMs) {
        int attemptId = ++attempt;
        cluster.schedule(
                delayMs,
                () -> {
                    if (attemptId == attempt) {
                        poll();
                    }
                });
    }

    private void poll() {
        pollIn(TIMEOUT_MS);
        var topic = cluster.latestImage().topic(Scenario.TOPIC);
        if (!topic.id().equals(topicId)) {
            topicId = topic.id();
            position = UNKNOWN;
        }
        if (position == UNKNOWN) {
            var request = listOffsetsRequest();
            this.<ListOffsetsResponseData>send(
                    (node, reply) -> node.listOffsets(request, LIST_OFFSETS_VERSION, reply),
                    this::onStartOffset);
        } else {
            var request = fetchRequest();
            this.<FetchResponseData>send(
                    (node, reply) -> node.fetch(request, FETCH_VERSION, reply),
                    response -> onFetched(response.responses().getFirst().partitions().getFirst()));
        }
    }

    /// Drops the response after a bit flip, as [SimStandaloneConsumer] does.
    private <S> void send(BiConsumer<SimConsumerEndpoint, Consumer<S>> call, Consumer<S> handler) {
        int leader = cluster.partition(partition).leader();
        var node = leader < 0 ? cluster.randomNode(random) : cluster.node(leader);
        int attemptId = attempt;
        int flips = node.disk().flips();
        Consumer<S> reply =
                response ->
                        cluster.transmit(() -> {
                            if (attemptId == attempt && node.disk().flips() == flips) {
                                handler.accept(response);
                            }
                        });
        cluster.transmit(() ->
                node.deliverToBroker(_ -> {
                    if (attemptId == attempt) {
                        isSourceCurrent =
                                cluster.replicationChecker()
                                        .hasCurrentRecords(node.replica(partition));
                    }
                    call.accept(node.endpoint(), reply);
                    node.drive();
                }));
    }

    /// Every record is later than timestamp 0, so that search must find the start offset too.
    private ListOffsetsRequestData listOffsetsRequest() {
        var query =
                new ListOffsetsPartition()
                        .setPartitionIndex(partition)
                        .setTimestamp(
                                random.chance(0.5) ? 0 : ListOffsetsRequest.EARLIEST_TIMESTAMP);
        var topic = new ListOffsetsTopic().setName(Scenario.TOPIC).setPartitions(List.of(query));
        return new ListOffsetsRequestData().setTopics(List.of(topic));
    }

    private void onStartOffset(ListOffsetsResponseData response) {
        var result = response.topics().getFirst().partitions().getFirst();
        if (result.errorCode() == Errors.NONE.code() && result.offset() >= 0) {
            position = result.offset();
            if (phase == Phase.REPLAYING) {
                cluster.replicationChecker().onReplayStarted(partition, position);
            }
        }
        pollIn(random.between(1, 40));
    }

    private FetchRequestData fetchRequest() {
        boolean isSmall = phase == Phase.SEEKING && random.chance(0.3);
        var query =
                new FetchPartition()
                        .setPartition(partition)
                        .setFetchOffset(position)
                        .setPartitionMaxBytes((int) random.between(1, isSmall ? 300 : 20_000));
        return new FetchRequestData()
                .setMaxWaitMs(random.below(200))
                .setMinBytes(phase == Phase.SEEKING ? random.below(2) : 0)
                .setIsolationLevel(IsolationLevel.READ_COMMITTED.id())
                .setTopics(
                        List.of(
                                new FetchTopic()
                                        .setTopicId(topicId)
                                        .setPartitions(List.of(query))));
    }

    private void onFetched(PartitionData response) {
        var error = Errors.forCode(response.errorCode());
        long from = position;
        cluster.scheduler()
                .recordEvent(
                        52,
                        partition,
                        from,
                        error.code(),
                        () ->
                                "the replay fetches offset %s of partition %s: %s"
                                        .formatted(from, partition, error));
        require(
                error != Errors.UNKNOWN_SERVER_ERROR,
                "a fetch from partition %s failed with UNKNOWN_SERVER_ERROR",
                partition);
        if (error == Errors.OFFSET_OUT_OF_RANGE) {
            cluster.replicationChecker().onOutOfRange(partition, topicId, position);
            position = UNKNOWN;
        } else if (error == Errors.NONE) {
            position = checker.checkRecords(response, topicId, position);
            if (position > from) {
                filter(response, from);
            }
        }
        if (phase == Phase.SEEKING) {
            seek(response.lastStableOffset());
            pollIn(random.between(1, 150));
        } else if (error == Errors.NONE && position >= endOfReplay()) {
            phase = Phase.DONE;
            attempt++;
        } else {
            pollIn(position > from ? 0 : 50);
        }
    }

    /// The leader can still stop because of an earlier fault, and then reports an empty log.
    private long endOfReplay() {
        return Math.max(replayEnd, cluster.leaderOf(partition).logEndOffset());
    }

    private void seek(long endOffset) {
        if (random.chance(0.05)) {
            position = UNKNOWN;
        } else if (endOffset > 0 && (position >= endOffset || random.chance(0.15))) {
            position = random.between(0, endOffset - 1);
        }
    }

    /// Separates the aborted batches as Kafka's consumer does, which remembers nothing from earlier
    /// responses.
    private void filter(PartitionData response, long from) {
        var aborted =
                new PriorityQueue<>(Comparator.comparingLong(AbortedTransaction::firstOffset));
        if (response.abortedTransactions() != null) {
            aborted.addAll(response.abortedTransactions());
            cluster.context()
                    .mark(
                            Mark.PARTLY_DELETED_ABORT_IS_READ,
                            !aborted.isEmpty()
                                    && aborted.peek().firstOffset() < response.logStartOffset());
        }
        var abortedProducers = new HashSet<Long>();
        for (var batch : ((MemoryRecords) response.records()).batches()) {
            while (!aborted.isEmpty() && aborted.peek().firstOffset() <= batch.lastOffset()) {
                abortedProducers.add(aborted.poll().producerId());
            }
            if (batch.isControlBatch()
                    && ControlRecordType.parse(batch.iterator().next().key())
                            == ControlRecordType.ABORT) {
                abortedProducers.remove(batch.producerId());
            }
            if (batch.lastOffset() >= from) {
                onBatch(
                        batch,
                        batch.isTransactional() && abortedProducers.contains(batch.producerId()));
            }
            if (batch.nextOffset() >= position) {
                return; // Later batches are partial or corrupt.
            }
        }
    }

    private void onBatch(RecordBatch batch, boolean isAborted) {
        if (batch.isTransactional() && !batch.isControlBatch()) {
            long first = batch.iterator().next().value().getLong();
            if (!isAborted) {
                atomicityChecker.onVisible(partition, first);
            } else if (isSourceCurrent.getAsBoolean()) {
                atomicityChecker.onAborted(partition, first);
            }
            if (isSourceCurrent.getAsBoolean()) {
                cluster.replicationChecker()
                        .onTransactionalRead(
                                partition, batch.baseOffset(), batch.producerId(), isAborted);
            }
        }
        if (phase == Phase.REPLAYING) {
            batches.add(batch);
            if (!batch.isControlBatch()) {
                for (var record : batch) {
                    long value = record.value().getLong();
                    cluster.replicationChecker()
                            .onReplayed(
                                    partition,
                                    record.offset(),
                                    value,
                                    batch.partitionLeaderEpoch());
                    (isAborted ? abortedRecords : visibleRecords).add(value);
                }
            }
        }
    }

    @Override
    public String toString() {
        return "the replay of partition %s is at offset %s".formatted(partition, position);
    }
}
