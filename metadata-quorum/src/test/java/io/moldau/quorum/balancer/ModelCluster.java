package io.moldau.quorum.balancer;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.BalancerCommand;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.Images;
import io.moldau.metadata.Impairment;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.ChangeBalancer;
import io.moldau.metadata.MetadataCommand.CreateTopic;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.ReplicaHealth;
import io.moldau.metadata.balancer.BalancerStatus;
import io.moldau.metadata.balancer.BalancerStatus.State;
import io.moldau.metadata.balancer.NodeLoad;
import io.moldau.metadata.decision.ReplicaLoadCounter;
import io.moldau.metadata.decision.TopicPlacement;
import io.moldau.metadata.machine.MetadataMachine;
import io.moldau.quorum.balancer.plan.Thresholds;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.IntToLongFunction;
import org.jspecify.annotations.Nullable;

/// The real balancer and state machine, with nodes that copy a partition in a fixed time, or at the
/// rate of [#throttle].
final class ModelCluster {
    static final long MIB = 1 << 20;
    static final long INTERVAL_MS = 30_000;
    static final long RESTORE_AFTER_MS = 900_000;
    static final Thresholds THRESHOLDS = new Thresholds(10, 64 * MIB, 85);
    private static final long TICK_MS = 1_000;
    private static final long COPY_MS = 3_000;

    final Map<PartitionId, Long> sizes = new HashMap<>();
    final Map<Integer, Long> capacities = new HashMap<>();

    /// Reports that replace those of the model.
    final Map<Integer, NodeLoad> reports = new HashMap<>();

    /// The replicas in failed log directories, by node ID. A replica is forgotten when it is
    /// removed.
    final Map<Integer, Set<PartitionId>> offline = new HashMap<>();

    /// The partitions whose leader has corrupt records, at which all followers wait.
    final Set<PartitionId> corrupt = new HashSet<>();

    final Set<Integer> unresponsive = new HashSet<>();
    ClusterImage image =
            Images.after(new MetadataCommand.SetClusterId("model"), ClusterImage.empty());
    Optional<Boolean> enable = Optional.empty();
    boolean copies = true;

    /// The bytes per second that the copies from one leader share; 0 for none.
    long throttle;

    long throttledMs;
    long copiedBytes;
    int startedMoves;
    int concurrentMovesMax;

    private final Map<PartitionId, Long> copyingSinceMs = new HashMap<>();
    private final Map<PartitionId, Long> sentBytes = new HashMap<>();
    private BalancerCore core = new BalancerCore(settings());
    private long nowMs;

    /// @param racks the rack of each node, starting with node 1
    ModelCluster(@Nullable String... racks) {
        for (var rack : racks) {
            join(rack);
        }
        apply(new MetadataCommand.RaiseFeatureLevel("model", FeatureLevel.NEWEST));
    }

    static ModelCluster of(int nodes) {
        return new ModelCluster(new String[nodes]);
    }

    private BalancerSettings settings() {
        return new BalancerSettings(
                enable, true, RESTORE_AFTER_MS, INTERVAL_MS, 2, 32 * MIB, THRESHOLDS);
    }

    void join(@Nullable String rack) {
        int id = image.nodes().size() + 1;
        apply(Images.node(id, id, rack));
        apply(Images.unfence(id, image));
    }

    void fence(int nodeId) {
        apply(Images.fence(nodeId, image));
    }

    /// Fails the directory in which the node has all its replicas of the topic.
    void failDirectory(int nodeId, String topic) {
        var topicId = image.topic(topic).id();
        for (int i = 0; i < partitions(topic).size(); i++) {
            var partition = partitions(topic).get(i);
            if (partition.replicas().contains(nodeId)) {
                offline.computeIfAbsent(nodeId, _ -> new HashSet<>())
                        .add(new PartitionId(topicId, i));
                apply(
                        new MetadataCommand.LeaveIsr(
                                nodeId,
                                Images.epoch(nodeId, image),
                                topicId,
                                i,
                                partition.leaderEpoch(),
                                true));
            }
        }
    }

    void failOver() {
        core = new BalancerCore(settings());
    }

    void create(String name, int partitions, int replicas, IntToLongFunction size) {
        var command = Images.topic(name, 100 + image.topics().size(), partitions, replicas);
        create(
                (CreateTopic)
                        TopicPlacement.withAssignment(command, image, new ReplicaLoadCounter()),
                size);
    }

    void createManually(String name, List<List<Integer>> assignment, long size) {
        var id = Images.id(100 + image.topics().size());
        create(new CreateTopic(name, id, -1, (short) -1, assignment, Map.of(), 1, true), _ -> size);
    }

    private void create(CreateTopic command, IntToLongFunction size) {
        apply(command);
        for (int i = 0; i < partitions(command.name()).size(); i++) {
            sizes.put(new PartitionId(command.topicId(), i), size.applyAsLong(i));
        }
    }

    void apply(MetadataCommand command) {
        image = Images.after(command, image);
    }

    void request(BalancerCommand command) {
        apply(new ChangeBalancer(command));
    }

    List<PartitionImage> partitions(String topic) {
        return image.topic(topic).partitions();
    }

    BalancerStatus status() {
        return core.describe(false, nowMs);
    }

    BalancerStatus preview() {
        perform(core.step(new BalancerEvent.StatusRequested(), nowMs));
        return core.describe(true, nowMs);
    }

    void run(long ms) {
        for (long endMs = nowMs + ms; nowMs < endMs; ) {
            nowMs += TICK_MS;
            perform(core.step(new BalancerEvent.Tick(image, settings()), nowMs));
            if (throttle > 0) {
                sendWithinThrottles();
            }
            forEachPartition(this::replicate);
        }
    }

    private void sendWithinThrottles() {
        var byLeader = new HashMap<Integer, List<PartitionId>>();
        forEachPartition((id, partition) -> {
            if (!partition.addingReplicas().isEmpty()) {
                byLeader.computeIfAbsent(partition.leader(), _ -> new ArrayList<>()).add(id);
            }
        });
        for (var ids : byLeader.values()) {
            ids.forEach(
                    id -> sentBytes.merge(id, throttle * TICK_MS / 1000 / ids.size(), Long::sum));
        }
        throttledMs += byLeader.isEmpty() ? 0 : TICK_MS;
    }

    private boolean isCopied(PartitionId id) {
        return throttle > 0
                ? sentBytes.getOrDefault(id, 0L) >= sizes.getOrDefault(id, 0L)
                : nowMs - copyingSinceMs.computeIfAbsent(id, _ -> nowMs) >= COPY_MS;
    }

    /// Runs until no move has started for two intervals.
    void runUntilIdle() {
        for (int round = 0; ; round++) {
            assertThat(round).as("rounds until the moves end").isLessThan(200);
            int before = startedMoves;
            run(2 * INTERVAL_MS);
            if (startedMoves == before && status().state() != State.MOVING) {
                return;
            }
        }
    }

    private void perform(List<BalancerEffect> effects) {
        Map<Integer, NodeLoad> loads = null;
        for (var effect : effects) {
            switch (effect) {
                case BalancerEffect.RequestLoad(int nodeId) -> {
                    loads = loads == null ? loads() : loads;
                    var load = unresponsive.contains(nodeId) ? null : loads.get(nodeId);
                    core.step(new BalancerEvent.LoadReported(nodeId, load), nowMs);
                }
                case BalancerEffect.Submit(var command) -> {
                    if (command
                            instanceof ChangeBalancer(BalancerCommand.MoveReplicas(var moves))) {
                        startedMoves += moves.size();
                    }
                    image = MetadataMachine.decide(command, image).image();
                    core.step(new BalancerEvent.CommandCompleted(), nowMs);
                    countConcurrentMoves();
                }
            }
        }
    }

    private void countConcurrentMoves() {
        var received = new HashMap<Integer, Integer>();
        forEachPartition((id, partition) -> {
            if (sizes.getOrDefault(id, 0L) > MIB) {
                partition.addingReplicas().forEach(node -> received.merge(node, 1, Integer::sum));
            }
        });
        received.values()
                .forEach(count -> concurrentMovesMax = Math.max(concurrentMovesMax, count));
    }

    private void replicate(PartitionId id, PartitionImage partition) {
        offline.forEach((node, ids) -> {
            if (!partition.replicas().contains(node)) {
                ids.remove(id);
            }
        });
        var live =
                partition.replicas().stream()
                        .filter(node -> !image.node(node).fenced())
                        .filter(node -> !offline.getOrDefault(node, Set.of()).contains(id))
                        .filter(node ->
                                !new ReplicaHealth(image.nodes(), id)
                                                .has(node, Impairment.Cause.DISK_STALLED)
                                        || partition.isr().contains(node))
                        .toList();
        if (!copies
                || corrupt.contains(id)
                || partition.leader() < 0
                || partition.isr().containsAll(live)) {
            copyingSinceMs.remove(id);
        } else if (isCopied(id)) {
            sentBytes.remove(id);
            copiedBytes += (live.size() - partition.isr().size()) * sizes.getOrDefault(id, 0L);
            copyingSinceMs.remove(id);
            apply(Images.isr(id.topicId(), id.partition(), image, live.toArray(Integer[]::new)));
        }
    }

    private void forEachPartition(BiConsumer<PartitionId, PartitionImage> action) {
        for (var topic : new ArrayList<>(image.topics())) {
            for (int i = 0; i < topic.partitions().size(); i++) {
                action.accept(new PartitionId(topic.id(), i), topic.partitions().get(i));
            }
        }
    }

    Map<Integer, NodeLoad> loads() {
        var held = new TreeMap<Integer, Map<PartitionId, Long>>();
        image.nodes().keySet().forEach(nodeId -> held.put(nodeId, new HashMap<>()));
        forEachPartition((id, partition) ->
                partition
                        .isr()
                        .forEach(node -> held.get(node).put(id, sizes.getOrDefault(id, 0L))));
        var loads = new TreeMap<Integer, NodeLoad>();
        held.forEach((nodeId, replicas) -> {
            long capacity = capacities.getOrDefault(nodeId, 1L << 50);
            long used = replicas.values().stream().mapToLong(Long::longValue).sum();
            loads.put(
                    nodeId,
                    new NodeLoad(
                            replicas,
                            capacity,
                            Math.max(0, capacity - used),
                            List.of(),
                            List.of(),
                            Set.copyOf(offline.getOrDefault(nodeId, Set.of())),
                            Set.copyOf(corrupt)));
        });
        loads.putAll(reports);
        return loads;
    }
}
