package io.moldau.chaos.sim.backup;

import static io.moldau.chaos.sim.world.InvariantViolation.require;

import io.moldau.broker.backup.restore.InheritingStore;
import io.moldau.broker.partition.AppendJob;
import io.moldau.broker.partition.append.AppendOptions;
import io.moldau.chaos.sim.cluster.SimCluster;
import io.moldau.chaos.sim.cluster.SimNode;
import io.moldau.chaos.sim.world.SimRandom;
import io.moldau.chaos.sim.world.Waiter;
import io.moldau.log.AppendResult;
import io.moldau.log.PartitionLog;
import io.moldau.log.batch.BatchLayout;
import io.moldau.metadata.MetadataCommand.AlterConfigs;
import io.moldau.metadata.MetadataCommand.AlterReassignments;
import io.moldau.metadata.MetadataCommand.ConfigChange;
import io.moldau.metadata.MetadataCommand.Reassignment;
import io.moldau.metadata.PartitionImage;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.Nullable;

/// Produces to a partition of a restored topic, while it is moved and its leaders are killed. The
/// cluster must have recovered from the other faults.
///
/// The producers are those of the restored batches, and each begins with the sequence numbers of
/// its last one. Every batch must be stored once on every replica, at the offset with which it and
/// its retries were acknowledged.
final class RestoredWrites {
    private static final int STEPS = 10;
    private static final int TIMEOUT_MS = 500;
    private static final long TIMESTAMP_MS = 1_000;
    private static final Set<Errors> PRODUCER_ERRORS =
            Set.of(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER, Errors.INVALID_PRODUCER_EPOCH);

    private record Batch(long producerId, short epoch, int sequence, int count) {
        static Batch of(ByteBuffer bytes) {
            return new Batch(
                    BatchLayout.producerId(bytes, 0),
                    BatchLayout.producerEpoch(bytes, 0),
                    BatchLayout.baseSequence(bytes, 0),
                    BatchLayout.lastOffsetDelta(bytes, 0) + 1);
        }

        Batch next() {
            return new Batch(producerId, epoch, sequence + count, count);
        }

        ByteBuffer encode() {
            var records =
                    Stream.generate(() -> new SimpleRecord(TIMESTAMP_MS, new byte[1], new byte[1]))
                            .limit(count)
                            .toArray(SimpleRecord[]::new);
            return MemoryRecords.withIdempotentRecords(
                            Compression.NONE, producerId, epoch, sequence, records)
                    .buffer();
        }
    }

    private final SimCluster cluster;
    private final TopicPartition name;
    private final SimRandom random;
    private final Waiter waiter;

    /// The next batch of each producer.
    private final List<Batch> pending = new ArrayList<>();

    private final Map<Batch, Long> acknowledged = new HashMap<>();
    private long restoredEnd;

    RestoredWrites(SimCluster cluster, String topic) {
        this.cluster = cluster;
        random = new SimRandom(cluster.scenario().seed(), 6060);
        int partitions = cluster.latestImage().topic(topic).partitions().size();
        name = new TopicPartition(topic, random.below(partitions));
        waiter = new Waiter(cluster.scheduler());
    }

    void run() {
        var topic = new ConfigResource(ConfigResource.Type.TOPIC, name.topic());
        var clean = ConfigChange.set(TopicConfig.UNCLEAN_LEADER_ELECTION_ENABLE_CONFIG, "false");
        cluster.metadata().commit(new AlterConfigs(topic, List.of(clean), false));
        awaitReplicas();
        findProducers(read(cluster.node(partition().leader())));
        for (int step = 0; step < STEPS; step++) {
            int choice = random.below(10);
            if (choice < 3) {
                move();
            } else if (choice == 3) {
                killLeader();
            } else {
                produce(random.below(pending.size()));
            }
        }
        awaitReplicas();
        partition().replicas().forEach(id -> check(cluster.node(id)));
    }

    private PartitionImage partition() {
        return cluster.latestImage().partition(name.topic(), name.partition());
    }

    private void findProducers(RestoredLog restored) {
        restoredEnd = restored.log().logEndOffset();
        var last = new TreeMap<Long, Batch>();
        last.put(1L, new Batch(1, (short) 0, 0, 1));
        for (var bytes : restored.batches()) {
            if (BatchLayout.producerId(bytes, 0) >= 0 && !BatchLayout.isControl(bytes, 0)) {
                last.put(BatchLayout.producerId(bytes, 0), Batch.of(bytes));
            }
        }
        pending.addAll(last.values());
    }

    /// May return before the move is complete.
    private void move() {
        var image = cluster.latestImage();
        var target = new ArrayList<Integer>();
        for (var node : cluster.nodes()) {
            if (!image.balancer().isDraining(node.id())) {
                target.add(random.below(target.size() + 1), node.id());
            }
        }
        var replicas = List.copyOf(target.subList(0, 1 + random.below(target.size())));
        var move = new Reassignment(name.topic(), name.partition(), replicas);
        cluster.metadata().commit(new AlterReassignments(List.of(move), false));
        if (random.chance(0.7)) {
            awaitReplicas();
        }
    }

    /// After a lasting fault, the checker of impairments expects no other fault of a node.
    private void killLeader() {
        int leader = partition().leader();
        if (cluster.scenario().lastingFault().isEmpty()
                && leader != PartitionImage.NO_LEADER
                && cluster.node(leader).isAlive()) {
            cluster.node(leader).crash();
        }
    }

    /// First repeats the producer's previous batch, as if its acknowledgement had been lost.
    private void produce(int producer) {
        var batch = pending.get(producer);
        acknowledged.keySet().stream()
                .filter(previous -> previous.next().equals(batch))
                .findAny()
                .ifPresent(this::send);
        send(batch);
        pending.set(producer, batch.next());
    }

    private void send(Batch batch) {
        var results = new ArrayList<AppendResult>();
        waiter.await(
                "the restored %s does not acknowledge a batch".formatted(name),
                () -> results.isEmpty() ? partition() : null,
                () -> append(batch, results));
        long offset =
                switch (results.getFirst()) {
                    case AppendResult.Appended appended -> appended.baseOffset();
                    case AppendResult.Duplicate duplicate -> duplicate.baseOffset();
                    case AppendResult.Rejected _ -> -1;
                };
        require(
                offset >= restoredEnd,
                "the restored %s knows a producer of its source: %s has the result %s",
                name,
                batch,
                results.getFirst());
        long first = acknowledged.computeIfAbsent(batch, _ -> offset);
        require(
                offset == first,
                "the restored %s has acknowledged %s at the offsets %s and %s",
                name,
                batch,
                first,
                offset);
    }

    /// @param results receives the result, unless a client would retry
    private void append(Batch batch, List<AppendResult> results) {
        int leader = partition().leader();
        var broker = leader == PartitionImage.NO_LEADER ? null : cluster.node(leader).broker();
        if (broker == null) {
            return;
        }
        var item = new AppendJob.Item(broker.replicaManager().findLeader(name, -1), batch.encode());
        var _ =
                new AppendJob(
                                broker.replicaManager().appendScheduler(),
                                List.of(item),
                                new AppendOptions(true, TIMEOUT_MS, true))
                        .start()
                        .thenRun(() -> {
                            if (isFinal(item.result())) {
                                results.add(item.result());
                            }
                        });
        broker.drive();
    }

    private static boolean isFinal(@Nullable AppendResult result) {
        return result instanceof AppendResult.Rejected rejected
                ? PRODUCER_ERRORS.contains(rejected.error())
                : result != null;
    }

    private void awaitReplicas() {
        waiter.await(
                "the replicas of the restored %s are not in sync".formatted(name),
                () -> isInSync() ? null : partition());
    }

    private boolean isInSync() {
        var partition = partition();
        return !partition.reassigning()
                && partition.isr().containsAll(partition.replicas())
                && partition.replicas().stream().allMatch(id -> log(cluster.node(id)) != null);
    }

    private @Nullable PartitionLog log(SimNode node) {
        var broker = node.broker();
        var partition = broker == null ? null : broker.replicaManager().partition(name);
        return partition == null ? null : partition.<@Nullable PartitionLog>query(log -> log, null);
    }

    private RestoredLog read(SimNode node) {
        var store = cluster.store().withoutFaults();
        return RestoredLog.read(
                Objects.requireNonNull(log(node)),
                cluster.latestImage(),
                new InheritingStore(store, cluster::latestImage, _ -> store));
    }

    private void check(SimNode node) {
        var expected = new TreeMap<Long, Batch>();
        acknowledged.forEach((batch, offset) -> expected.put(offset, batch));
        var stored = new TreeMap<Long, Batch>();
        read(node)
                .batches()
                .forEach(bytes -> stored.put(BatchLayout.baseOffset(bytes, 0), Batch.of(bytes)));
        require(
                stored.tailMap(restoredEnd).equals(expected),
                "node %s has the batches %s of the restored %s, but %s were acknowledged",
                node.id(),
                stored.tailMap(restoredEnd),
                name,
                expected);
    }
}
