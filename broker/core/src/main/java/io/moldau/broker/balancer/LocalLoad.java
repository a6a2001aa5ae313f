package io.moldau.broker.balancer;

import io.moldau.broker.disk.DataDir;
import io.moldau.broker.disk.DiskSpaceLevel;
import io.moldau.broker.partition.LocalReplicaSizes;
import io.moldau.broker.partition.ReplicaManager;
import io.moldau.broker.storage.DirectoryRanking;
import io.moldau.broker.storage.LogDirMoveProgress;
import io.moldau.broker.storage.LogDirMover;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.balancer.BalancerStatus.LogDirMove;
import io.moldau.metadata.balancer.NodeLoad;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// Measures this node's replicas and log directories. Thread-safe.
public final class LocalLoad {
    private final ReplicaManager replicaManager;
    private final LocalReplicaSizes sizes;
    private final LogDirMover mover;
    private final Map<DataDir, SpaceRanking.Space> lastSpaces = new ConcurrentHashMap<>();

    /// @param executor may block on the disk
    public LocalLoad(ReplicaManager replicaManager, LogDirMover mover, Executor executor) {
        this.mover = mover;
        this.replicaManager = replicaManager;
        this.sizes = new LocalReplicaSizes(replicaManager, executor);
    }

    CompletableFuture<NodeLoad> measure() {
        return sizes.measure().thenApply(this::loadOf);
    }

    private NodeLoad loadOf(Map<PartitionId, Long> replicaSizes) {
        var moves = mover.moves();
        var byFileSystem = new LinkedHashMap<Object, List<SpaceRanking.Space>>();
        for (var space : spaces()) {
            byFileSystem.computeIfAbsent(space.fileSystem(), _ -> new ArrayList<>()).add(space);
        }
        long capacity = 0;
        long free = 0;
        var disks = new ArrayList<NodeLoad.Disk>();
        for (var shared : byFileSystem.values()) {
            var space = shared.getFirst();
            var directories = shared.stream().map(SpaceRanking.Space::directory).toList();
            long remaining =
                    moves.stream()
                            .filter(move -> directories.contains(move.target()))
                            .mapToLong(LocalLoad::remainingBytes)
                            .sum();
            capacity += space.capacityBytes();
            free += space.freeBytes();
            disks.add(
                    new NodeLoad.Disk(
                            space.capacityBytes(),
                            space.freeBytes() - remaining,
                            incoming(directories)));
        }
        return new NodeLoad(
                replicaSizes,
                capacity,
                free,
                moves.stream().map(this::describe).toList(),
                disks,
                offlineReplicas(),
                corruptReplicas());
    }

    private Set<PartitionId> corruptReplicas() {
        return replicaManager
                .index()
                .corrupt()
                .map(replica -> new PartitionId(replica.topicId(), replica.name().partition()))
                .collect(Collectors.toSet());
    }

    private Set<PartitionId> offlineReplicas() {
        var logs = replicaManager.logManager();
        return logs.directories().stream()
                .filter(directory -> !directory.isOnline())
                .flatMap(directory -> logs.partitionsIn(directory).stream())
                .map(replicaManager::partition)
                .filter(Objects::nonNull)
                .map(replica -> new PartitionId(replica.topicId(), replica.name().partition()))
                .collect(Collectors.toSet());
    }

    static long remainingBytes(LogDirMoveProgress move) {
        return Math.max(0, move.totalBytes() - move.copiedBytes());
    }

    /// Returns the replicas in the directories that a reassignment is adding.
    private Set<PartitionId> incoming(List<DataDir> directories) {
        var image = replicaManager.image();
        var incoming = new HashSet<PartitionId>();
        for (var replica : replicaManager.all()) {
            var name = replica.name();
            var state = image.partition(name.topic(), name.partition());
            var directory = replicaManager.logManager().directoryOf(name);
            if (state != null
                    && state.addingReplicas().contains(replicaManager.nodeId())
                    && directory != null
                    && directories.contains(directory)) {
                incoming.add(new PartitionId(replica.topicId(), name.partition()));
            }
        }
        return incoming;
    }

    private LogDirMove describe(LogDirMoveProgress move) {
        return new LogDirMove(
                replicaManager.nodeId(),
                move.partition().topic(),
                move.partition().partition(),
                move.source().root().toString(),
                move.target().root().toString(),
                move.copiedBytes(),
                Math.max(0, move.totalBytes()));
    }

    /// May block on the disk.
    List<SpaceRanking.Space> spaces() {
        var spaces = new ArrayList<SpaceRanking.Space>();
        for (var directory : replicaManager.logManager().directories()) {
            var logs = directory.logs();
            if (logs == null || !directory.isOnline() || directory.isCordoned()) {
                continue;
            }
            if (!directory.isResponsive()) { // On NFS, even the query of the free space hangs.
                Optional.ofNullable(lastSpaces.get(directory)).ifPresent(spaces::add);
                continue;
            }
            try {
                long usable = logs.usableBytes();
                long free =
                        directory.diskSpaceLevel() == DiskSpaceLevel.ENOUGH
                                ? Math.max(0, usable - directory.thresholds().low())
                                : 0;
                var space =
                        new SpaceRanking.Space(
                                directory, fileSystemOf(directory), logs.capacityBytes(), free);
                spaces.add(space);
                lastSpaces.put(directory, space);
            } catch (UncheckedIOException failure) {
                directory.requestProbe();
            }
        }
        return spaces;
    }

    private static Object fileSystemOf(DataDir directory) {
        try {
            return Files.getAttribute(directory.root(), "unix:dev");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Measures the directories once, which may block on the disk, and returns their ranking.
    ///
    /// @param image the quorum's image, because the replicas' image is published after they exist
    /// @param limitPercent `balancer.disk.limit.percent`
    public DirectoryRanking ranking(Supplier<ClusterImage> image, IntSupplier limitPercent) {
        if (replicaManager.logManager().directories().size() < 2) {
            return DirectoryRanking.NONE;
        }
        var _ = spaces();
        return new SpaceRanking(lastSpaces::values, image, limitPercent);
    }
}
