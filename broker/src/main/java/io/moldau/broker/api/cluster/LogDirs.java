package io.moldau.broker.api.cluster;

import io.moldau.broker.api.Futures;
import io.moldau.broker.disk.DataDir;
import io.moldau.broker.disk.DiskSpaceLevel;
import io.moldau.broker.partition.Partition;
import io.moldau.broker.partition.ReplicaManager;
import io.moldau.broker.storage.LogManager;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// Describes the log directories of this node.
@FunctionalInterface
public interface LogDirs {
    /// @param failure the reason why the directory is offline; null if it is online
    /// @param full whether produce requests are rejected for lack of disk space
    /// @param totalBytes -1 if unknown, like `usableBytes`
    /// @param partitions the size of each partition in bytes
    record View(
            String path,
            @Nullable String failure,
            boolean full,
            long totalBytes,
            long usableBytes,
            Map<TopicPartition, Long> partitions) {}

    /// Describes every directory, with the partitions that match `filter`. Does not block the
    /// caller.
    CompletableFuture<List<View>> describe(Predicate<TopicPartition> filter);

    /// Describes the directories of `partitions`. Sizes are read from the segment files, so idle
    /// logs are not opened.
    static LogDirs of(ReplicaManager partitions) {
        return filter ->
                CompletableFuture.supplyAsync(
                        () -> views(partitions, filter), Futures.BACKGROUND_EXECUTOR);
    }

    private static List<View> views(ReplicaManager partitions, Predicate<TopicPartition> filter) {
        LogManager store = partitions.logManager();
        var sizes = new HashMap<DataDir, Map<TopicPartition, Long>>();
        for (Partition partition : partitions.all()) {
            var directory = store.directoryOf(partition.name());
            if (directory != null && directory.isOnline() && filter.test(partition.name())) {
                sizes.computeIfAbsent(directory, _ -> new HashMap<>())
                        .put(
                                partition.name(),
                                sizeOf(directory.root().resolve(partition.name().toString())));
            }
        }
        var views = new ArrayList<View>();
        for (var directory : store.directories()) {
            views.add(view(directory, sizes.getOrDefault(directory, Map.of())));
        }
        return views;
    }

    private static View view(DataDir directory, Map<TopicPartition, Long> sizes) {
        var path = directory.root().toString();
        var logs = directory.logs();
        if (logs == null || !directory.isOnline()) {
            return new View(path, directory.problem(), false, -1, -1, Map.of());
        }
        boolean full = directory.diskSpaceLevel() != DiskSpaceLevel.ENOUGH;
        try {
            return new View(path, null, full, logs.totalBytes(), logs.usableBytes(), sizes);
        } catch (UncheckedIOException failure) {
            return new View(path, failure.getMessage(), full, -1, -1, Map.of());
        }
    }

    /// Segments may be deleted concurrently; they are then not counted.
    private static long sizeOf(Path partitionDirectory) {
        long bytes = 0;
        try (var segments = Files.newDirectoryStream(partitionDirectory, "*.log")) {
            for (var segment : segments) {
                bytes += sizeOfSegment(segment);
            }
        } catch (NoSuchFileException deleted) {
            return bytes;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes;
    }

    private static long sizeOfSegment(Path segment) throws IOException {
        try {
            return Files.size(segment);
        } catch (NoSuchFileException deleted) {
            return 0;
        }
    }
}
