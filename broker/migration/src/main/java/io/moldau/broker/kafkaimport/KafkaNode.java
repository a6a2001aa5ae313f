package io.moldau.broker.kafkaimport;

import io.moldau.metadata.codec.ImportFileCodec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// The directories of one stopped Kafka node.
///
/// Kafka locks `.lock` in each directory. A shared lock on that file needs no write access, fails
/// while Kafka runs, and prevents Kafka from starting. Kafka deletes the file at a clean shutdown,
/// and old controllers do not create it, so the directories are also checked for changes.
public final class KafkaNode implements AutoCloseable {
    private static final String LOCK = ".lock";

    /// A running controller appends to the metadata log every 500 ms by default.
    private static final long IDLE_METADATA_MS = 1_500;

    private final List<KafkaLogDirectory> directories = new ArrayList<>();
    private final Map<Path, FileChannel> locks = new HashMap<>();
    private Map<String, Long> metadataSizes = Map.of();

    private KafkaNode() {}

    /// @param roots all of the node's `log.dirs` and its `metadata.log.dir`
    /// @throws ImportException if Kafka is running, or the directories are not those of one node
    public static KafkaNode open(List<Path> roots) throws IOException {
        var node = new KafkaNode();
        try {
            for (var root : roots) {
                node.add(root);
            }
            node.metadataSizes = node.readMetadataSizes();
            node.awaitIdleMetadata();
            node.checkStopped();
            return node;
        } catch (IOException | RuntimeException e) {
            node.close();
            throw e;
        }
    }

    private void add(Path named) throws IOException {
        if (!Files.isDirectory(named)) {
            throw new ImportException(
                    "there is no directory %s: name the directories of Kafka's log.dirs and metadata.log.dir in --from"
                            .formatted(named));
        }
        var root = named.toRealPath();
        if (directories.stream().anyMatch(other -> other.root().equals(root))) {
            return; // metadata.log.dir may be one of log.dirs.
        }
        var directory = KafkaLogDirectory.read(root);
        lock(root);
        var first = directories.isEmpty() ? directory : directories.getFirst();
        if (!directory.clusterId().equals(first.clusterId())
                || directory.nodeId() != first.nodeId()) {
            throw new ImportException(
                    "%s belongs to node %s of cluster %s, but %s to node %s of cluster %s: import each node separately"
                            .formatted(
                                    root,
                                    directory.nodeId(),
                                    directory.clusterId(),
                                    first.root(),
                                    first.nodeId(),
                                    first.clusterId()));
        }
        directories.add(directory);
    }

    private void lock(Path root) throws IOException {
        try {
            var channel = FileChannel.open(root.resolve(LOCK), StandardOpenOption.READ);
            locks.put(root, channel);
            if (channel.tryLock(0, Long.MAX_VALUE, true) == null) {
                throw running(root);
            }
        } catch (OverlappingFileLockException _) {
            throw running(root);
        } catch (NoSuchFileException _) {
            // Kafka has shut down cleanly.
        }
    }

    private static ImportException running(Path root) {
        return new ImportException(
                "Kafka is running on %s: stop it, and repeat the import".formatted(root));
    }

    /// Waits until a controller that holds no lock would have written again.
    private void awaitIdleMetadata() throws IOException {
        var directory = metadataDirectory();
        if (directory.clean() || locks.containsKey(directory.root())) {
            return;
        }
        long modifiedMs = 0;
        for (var name : metadataSizes.keySet()) {
            var modified = Files.getLastModifiedTime(directory.metadataLog().resolve(name));
            modifiedMs = Math.max(modifiedMs, modified.toMillis());
        }
        try {
            long remainingMs = modifiedMs + IDLE_METADATA_MS - System.currentTimeMillis();
            TimeUnit.MILLISECONDS.sleep(Math.min(IDLE_METADATA_MS, remainingMs));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ImportException("the import was interrupted: repeat it", e);
        }
    }

    /// @throws ImportException if Kafka has run since the directories were opened
    void checkStopped() throws IOException {
        for (var directory : directories) {
            if (!locks.containsKey(directory.root())
                    && Files.exists(directory.root().resolve(LOCK))) {
                throw running(directory.root());
            }
        }
        if (!readMetadataSizes().equals(metadataSizes)) {
            throw running(metadataDirectory().root());
        }
    }

    private Map<String, Long> readMetadataSizes() throws IOException {
        return KafkaLogFiles.sizes(metadataDirectory().metadataLog());
    }

    /// Returns the state that [SourceCheck] compares at the first start.
    ImportFileCodec.Source state(long nowMs) {
        return new ImportFileCodec.Source(
                metadataDirectory().metadataLog().toString(), metadataSizes, nowMs);
    }

    /// Returns the directory that holds the metadata log.
    KafkaLogDirectory metadataDirectory() {
        var found =
                directories.stream()
                        .filter(directory -> Files.isDirectory(directory.metadataLog()))
                        .toList();
        if (found.isEmpty()
                && directories.stream().allMatch(KafkaLogDirectory::hasZooKeeperFormat)) {
            throw KafkaLogDirectory.zooKeeperMode(directories.getFirst().root());
        }
        if (found.isEmpty()) {
            throw new ImportException(
                    "none of the directories holds Kafka's metadata log %s: add the directory of metadata.log.dir to --from"
                            .formatted(KafkaLogDirectory.METADATA_LOG));
        }
        if (found.size() > 1) {
            throw new ImportException(
                    "%s and %s both hold a metadata log: move the one that Kafka did not use out of its directory"
                            .formatted(found.get(0).root(), found.get(1).root()));
        }
        return found.getFirst();
    }

    List<KafkaLogDirectory> directories() {
        return List.copyOf(directories);
    }

    /// Returns the directories of `log.dirs`.
    List<KafkaLogDirectory> logDirectories() {
        return directories.stream().filter(KafkaLogDirectory::holdsLogs).toList();
    }

    /// Returns true if the metadata log is in a directory without partitions, which suggests that
    /// Kafka's settings have a `metadata.log.dir`.
    public boolean hasSeparateMetadataDirectory() {
        return !metadataDirectory().holdsLogs();
    }

    public String clusterId() {
        return directories.getFirst().clusterId();
    }

    public int nodeId() {
        return directories.getFirst().nodeId();
    }

    /// Returns true if Kafka closed all of its partitions' logs.
    public boolean hadCleanShutdown() {
        return logDirectories().stream().allMatch(KafkaLogDirectory::clean);
    }

    @Override
    public void close() {
        try {
            for (var lock : locks.values()) {
                lock.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
