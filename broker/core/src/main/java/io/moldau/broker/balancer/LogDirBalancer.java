package io.moldau.broker.balancer;

import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.disk.DataDir;
import io.moldau.broker.partition.ReplicaManager;
import io.moldau.broker.storage.LogDirMoveProgress;
import io.moldau.broker.storage.LogDirMover;
import io.moldau.env.Clock;
import io.moldau.env.DaemonThreads;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.NodeImage;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.balancer.NodeLoad;
import io.moldau.quorum.balancer.BalancerSettings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Evens out this node's log directories and relieves full ones, one replica at a time. It needs no
/// controller, but follows the balancer's settings, its pause and the pins.
public final class LogDirBalancer implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(LogDirBalancer.class);
    private static final long TICK_MS = 500;
    private static final long STALLED_MS = 1_000;
    private static final long TIMEOUT_S = 30;

    private final ReplicaManager replicaManager;
    private final LocalLoad load;
    private final LogDirMover mover;
    private final Supplier<BrokerConfig> config;
    private final ScheduledExecutorService thread = DaemonThreads.scheduler("log-dir-balancer");

    private final Map<TopicPartition, Long> movedAtMs = new HashMap<>();
    private long idleAtMs = Clock.system().monotonicMs();

    /// The last move that this class has requested.
    private @Nullable Request requested;

    private record Request(TopicPartition partition, DataDir target) {}

    public LogDirBalancer(
            ReplicaManager replicaManager,
            LocalLoad load,
            LogDirMover mover,
            Supplier<BrokerConfig> config) {
        this.replicaManager = replicaManager;
        this.load = load;
        this.mover = mover;
        this.config = config;
    }

    public void start() {
        if (replicaManager.logManager().directories().size() > 1) {
            DaemonThreads.repeat(
                    thread, TICK_MS, this::tick, LOGGER, "log directory balancing failed");
        }
    }

    private void tick() {
        var settings = BalancerConfig.read(config.get());
        long nowMs = Clock.system().monotonicMs();
        var moves = mover.moves();
        var own =
                moves.stream()
                        .filter(move ->
                                new Request(move.partition(), move.target()).equals(requested))
                        .findFirst();
        own.ifPresentOrElse(move -> cancelAtLimit(move, settings), () -> requested = null);
        if (nowMs - idleAtMs < settings.intervalMs() || !moves.isEmpty()) {
            return;
        }
        long lastIdleAtMs = idleAtMs;
        idleAtMs = nowMs;
        movedAtMs.values().removeIf(atMs -> nowMs - atMs > settings.cooldownMs());
        if (isActive(replicaManager.image(), settings) && startMove(settings)) {
            idleAtMs = lastIdleAtMs; // Check again as soon as the move has ended.
        }
    }

    /// The replica or the other replicas on the target may have grown since the move was planned.
    private void cancelAtLimit(LogDirMoveProgress move, BalancerSettings settings) {
        int limit = settings.thresholds().diskLimitPercent();
        for (var space : load.spaces()) {
            var disk = new NodeLoad.Disk(space.capacityBytes(), space.freeBytes(), Set.of());
            if (space.directory().equals(move.target())
                    && LocalLoad.remainingBytes(move) > disk.roomBytes(limit)) {
                LOGGER.atWarn()
                        .addKeyValue("partition", move.partition())
                        .addKeyValue("directory", move.target())
                        .log(
                                "cancelled a move to another log directory: it would exceed balancer.disk.limit.percent");
                var _ = mover.cancel(move.partition());
            }
        }
    }

    private boolean isActive(ClusterImage image, BalancerSettings settings) {
        return settings.isEnabled(image)
                && !image.balancer().paused()
                && !image.balancer().isDraining(replicaManager.nodeId());
    }

    private boolean startMove(BalancerSettings settings) {
        var sizes = load.measure().orTimeout(TIMEOUT_S, TimeUnit.SECONDS).join().sizes();
        var spaces = load.spaces();
        var directories = new ArrayList<LogDirPlanner.Directory>();
        spaces.forEach(space -> directories.add(describe(directories.size(), space, sizes)));
        var move = LogDirPlanner.next(directories, settings.thresholds(), isHealthy());
        if (move.isEmpty()) {
            return false;
        }
        var partition = move.get().partition();
        var directory = spaces.get(move.get().targetIndex()).directory();
        var target = directory.root().toAbsolutePath();
        requested = new Request(partition, directory);
        movedAtMs.put(partition, Clock.system().monotonicMs());
        var error =
                mover.move(
                                partition,
                                target,
                                () -> BalancerConfig.read(config.get()).bytesPerSecond())
                        .orTimeout(TIMEOUT_S, TimeUnit.SECONDS)
                        .join();
        LOGGER.atInfo()
                .addKeyValue("partition", partition)
                .addKeyValue("directory", target)
                .addKeyValue("outcome", error)
                .log("requested a move to another log directory");
        return error == Errors.NONE;
    }

    /// Returns false during an upgrade, and while a partition of this node lacks a replica.
    private boolean isHealthy() {
        var nodes = replicaManager.image().nodes().values();
        return nodes.stream().mapToInt(NodeImage::featureLevel).distinct().count() == 1
                && replicaManager.all().stream()
                        .noneMatch(partition -> partition.leadership().isUnderReplicated());
    }

    private LogDirPlanner.Directory describe(
            int index, SpaceRanking.Space space, Map<PartitionId, Long> sizes) {
        var state = replicaManager.image().balancer();
        var movable = new HashMap<TopicPartition, Long>();
        long bytes = 0;
        for (var partition : replicaManager.all()) {
            var name = partition.name();
            if (space.directory().equals(replicaManager.logManager().directoryOf(name))) {
                long size =
                        sizes.getOrDefault(
                                new PartitionId(partition.topicId(), name.partition()), 0L);
                bytes += size;
                if (!state.isPinned(partition.topicId(), name.partition())
                        && !partition.leadership().reassigning()
                        && !movedAtMs.containsKey(name)) {
                    movable.put(name, size);
                }
            }
        }
        return new LogDirPlanner.Directory(
                index,
                space.fileSystem(),
                space.capacityBytes(),
                space.freeBytes(),
                bytes,
                movable,
                isFilling(space.directory())
                        || space.directory().stalledMs() > STALLED_MS
                        || replicaManager.logManager().awaitsDisk(space.directory()));
    }

    /// Returns true if the directory has a replica that is still copying from its leader, so that
    /// its free space says too little.
    private boolean isFilling(DataDir directory) {
        var image = replicaManager.image();
        return replicaManager.logManager().partitionsIn(directory).stream()
                .map(name -> image.partition(name.topic(), name.partition()))
                .anyMatch(state ->
                        state != null
                                && state.leader() != PartitionImage.NO_LEADER
                                && !state.isr().contains(replicaManager.nodeId()));
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
