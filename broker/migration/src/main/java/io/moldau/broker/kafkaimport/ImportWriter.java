package io.moldau.broker.kafkaimport;

import io.moldau.broker.config.NodeDirectories;
import io.moldau.broker.kafkaimport.KafkaPartition.SourceFile;
import io.moldau.env.Disk;
import io.moldau.env.DurableFiles;
import io.moldau.env.FreeSpace;
import io.moldau.log.directory.LogDirectoryWriter;
import io.moldau.log.layout.PartitionDirectoryName;
import io.moldau.metadata.codec.ImportFileCodec;
import io.moldau.quorum.ratis.QuorumIdentity;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileStore;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/// Writes the directories of an import; see [PendingImport] for the order.
///
/// Closed segments are hard-linked. Each side may delete its link, and Moldau replaces a linked
/// file with a copy before it modifies it. Active segments are copied, because Kafka appends to
/// them if it is started again.
public final class ImportWriter {
    /// Concurrent fsyncs share the file system's journal commits.
    private static final int THREADS = 8;

    /// The bytes that were, or would be, hard-linked and copied.
    public record Totals(long linkedBytes, long copiedBytes) {}

    private final ImportPlan plan;
    private final ImportTargets targets;
    private final boolean copiesAll;
    private final Map<Path, FileStore> stores = new HashMap<>();
    private final AtomicLong linkedBytes = new AtomicLong();
    private final AtomicLong copiedBytes = new AtomicLong();

    /// @param copiesAll true to create no hard links
    public ImportWriter(ImportPlan plan, ImportTargets targets, boolean copiesAll)
            throws IOException {
        this.plan = plan;
        this.targets = targets;
        this.copiesAll = copiesAll;
        for (var directory : plan.node().directories()) {
            stores.put(directory.root(), Files.getFileStore(directory.root()));
        }
        for (var directory : targets.all()) {
            var existing = directory;
            while (!Files.exists(existing)) {
                existing = existing.getParent();
            }
            stores.put(directory, Files.getFileStore(existing));
        }
    }

    /// Returns the expected totals, and reports a lack of disk space to the plan's findings.
    public Totals estimate() throws IOException {
        long linked = 0;
        var copied = new HashMap<Path, Long>();
        for (var replica : plan.replicas()) {
            var source = replica.source().directory();
            var target = targets.targetOf(source);
            boolean isSameFileSystem = stores.get(source.root()).equals(stores.get(target));
            for (var file : replica.files()) {
                if (isSameFileSystem && mayLink(file)) {
                    linked += file.sizeBytes();
                } else {
                    copied.merge(target, file.sizeBytes(), Long::sum);
                }
            }
        }
        for (var target : copied.entrySet()) {
            long usable = stores.get(target.getKey()).getUsableSpace();
            var shortage = new FreeSpace("its disk", usable).shortage(target.getValue());
            // Repeating an import frees the space of its earlier copies.
            if (shortage.isPresent() && !PendingImport.isMarked(target.getKey())) {
                plan.findings()
                        .reject(
                                "directory " + target.getKey(),
                                shortage.get()
                                        + " for copies: free some space, or choose another directory");
            }
        }
        return new Totals(linked, copied.values().stream().mapToLong(Long::longValue).sum());
    }

    /// A node opens its segments for writing, which the permissions of a link would not allow.
    private boolean mayLink(SourceFile file) {
        return !copiesAll && file.isImmutable() && Files.isWritable(file.path());
    }

    /// @param progress receives the bytes imported so far, on any thread
    public Totals write(LongConsumer progress) throws IOException {
        if (!plan.findings().errors().isEmpty()) {
            throw new IllegalStateException("the plan has errors: " + plan.findings().errors());
        }
        targets.prepare();
        writeReplicas(progress);
        var directoryIds = new ArrayList<Uuid>();
        var quorum =
                QuorumIdentity.readOrCreate(
                        targets.metadataDir().resolve(NodeDirectories.QUORUM_DIR_NAME));
        for (var directory : targets.logDirs()) {
            var id =
                    directory.equals(targets.metadataDir())
                            ? quorum.directoryId()
                            : Uuid.randomUuid();
            writeCheckpoints(directory);
            DurableFiles.write(
                    directory.resolve("meta.properties"),
                    "version=1\ncluster.id=%s\nnode.id=%s\ndirectory.id=%s\n"
                            .formatted(plan.node().clusterId(), plan.node().nodeId(), id));
            directoryIds.add(id);
        }
        ImportedProtection.write(
                targets.metadataDir().resolve(NodeDirectories.QUORUM_DIR_NAME), plan.protection());
        plan.node().checkStopped();
        PendingImport.write(
                targets.metadataDir(),
                new ImportFileCodec.Header(
                        directoryIds,
                        plan.offer(),
                        plan.node().state(plan.readAtMs()),
                        plan.initialNodes()),
                plan.parts());
        return new Totals(linkedBytes.get(), copiedBytes.get());
    }

    private void writeReplicas(LongConsumer progress) throws IOException {
        List<Callable<Path>> tasks = new ArrayList<>();
        plan.replicas().forEach(replica -> tasks.add(() -> writeReplica(replica, progress)));
        try (var executor = Executors.newFixedThreadPool(THREADS)) {
            try {
                for (var result : tasks.stream().map(executor::submit).toList()) {
                    result.get();
                }
            } finally {
                executor.shutdownNow();
            }
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException cause
                    ? cause
                    : new IOException(e.getCause().getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ImportException("the import was interrupted: repeat it", e);
        }
    }

    private Path writeReplica(ImportPlan.Replica replica, LongConsumer progress)
            throws IOException {
        var source = replica.source();
        var directory = createDirectory(targets.targetOf(source.directory()), source.partition());
        for (var file : replica.files()) {
            var target = directory.resolve(file.path().getFileName());
            if (mayLink(file) && link(file.path(), target)) {
                linkedBytes.addAndGet(file.sizeBytes());
            } else {
                copy(file.path(), file.sizeBytes(), target);
                copiedBytes.addAndGet(file.sizeBytes());
            }
            progress.accept(linkedBytes.get() + copiedBytes.get());
        }
        LogDirectoryWriter.writeTopicId(
                Disk.system(), directory, replica.topicId()); // Syncs the directory.
        return directory;
    }

    /// The root was empty and no partition is imported twice, so a name exists only if the file
    /// system ignores case.
    private static Path createDirectory(Path root, TopicPartition partition) throws IOException {
        var name = PartitionDirectoryName.of(partition);
        for (int number = 1; ; number++) {
            try {
                return Files.createDirectory(root.resolve(name));
            } catch (FileAlreadyExistsException _) {
                name = PartitionDirectoryName.numbered(partition, number);
            }
        }
    }

    /// Returns false if the file system cannot link the file, or the target is on another one.
    private static boolean link(Path source, Path target) throws IOException {
        var file = source.toRealPath();
        try {
            Files.createLink(target, file);
            return true;
        } catch (FileSystemException | UnsupportedOperationException _) {
            return false;
        }
    }

    private static void copy(Path source, long sizeBytes, Path target) throws IOException {
        var permissions = Files.getPosixFilePermissions(source);
        permissions.add(PosixFilePermission.OWNER_WRITE);
        Files.createFile(target, PosixFilePermissions.asFileAttribute(permissions));
        try (var in = FileChannel.open(source, StandardOpenOption.READ);
                var out = FileChannel.open(target, StandardOpenOption.WRITE)) {
            for (long position = 0; position < sizeBytes; ) {
                long count = in.transferTo(position, sizeBytes - position, out);
                if (count == 0 && in.size() < sizeBytes) {
                    throw new IOException("%s was truncated during the import".formatted(source));
                }
                position += count;
            }
        }
        // Retention uses this time for records without a timestamp.
        Files.setLastModifiedTime(target, Files.getLastModifiedTime(source));
        DurableFiles.sync(target);
    }

    private void writeCheckpoints(Path directory) {
        var checkpoints = new HashMap<TopicPartition, LogDirectoryWriter.Checkpoints>();
        for (var replica : plan.replicas()) {
            if (targets.targetOf(replica.source().directory()).equals(directory)) {
                checkpoints.put(replica.source().partition(), replica.checkpoints());
            }
        }
        LogDirectoryWriter.writeCheckpoints(
                Disk.system(), directory, checkpoints, plan.node().hadCleanShutdown());
    }
}
