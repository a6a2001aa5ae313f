package io.moldau.broker.storage;

import io.moldau.env.AtomicFile;
import io.moldau.env.DaemonThreads;
import io.moldau.env.DurableFiles;
import io.moldau.env.RepetitionLimiter;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The replicas that this node's metadata has assigned to it and whose directories it has not
/// deleted yet. A replica that is listed here and absent from later metadata was deleted or moved.
/// A replica is not listed while it waits for its directory to be created, because a listed one
/// without a directory counts as [missing][MissingReplicas].
///
/// The file is stored next to the metadata log, so that both are copied, restored and lost
/// together. It is written in the background; a missing entry only causes a directory to be marked
/// as stray instead of deleted. New replicas are appended, and removals rewrite it. Thread-safe.
///
/// ```
/// 0000000000000001742         index in the metadata log that the list is based on
/// 5Qm7w0aXQ1m3cyGqT5a2Gw 0    topic id and partition
/// ```
public final class AssignedReplicas implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(AssignedReplicas.class);
    private static final String FILE = "assigned-replicas";
    private static final long CLOSE_TIMEOUT_MS = 5_000;

    /// Changes within the delay share one write. It grows with the list, because an fsync also
    /// waits for the directories that are being created.
    private static final long WRITE_DELAY_MS_MIN = 20;

    private static final long WRITE_DELAY_MS_MAX = 500;

    /// A removal waits for one more delay per this many replicas, because it rewrites all of them.
    private static final int REPLICAS_PER_DELAY = 10_000;

    /// A virtual thread that waits for a disk would block a carrier thread, which others need.
    private static final ThreadFactory WRITER = DaemonThreads.named("assigned-replicas").factory();

    /// Identifies a partition by topic id, independently of the topic name.
    record Id(Uuid topicId, int partition) {}

    /// The metadata log on disk, before this process has appended to it.
    public interface MetadataLog {
        boolean reaches(long index) throws IOException;
    }

    private final Set<Id> replicas = ConcurrentHashMap.newKeySet();
    private final @Nullable Path file;
    private final CoalescedWrite writes = new CoalescedWrite(this::runAfterDelay, this::write);
    private volatile Runnable syncDirectories = () -> {};
    private volatile long metadataIndex;
    private volatile boolean hasRemovals;
    private volatile boolean closed;

    /// Completes when the delay of the next write ends.
    private volatile CompletableFuture<Boolean> isDue = new CompletableFuture<>();

    private final Queue<Id> unwritten = new ConcurrentLinkedQueue<>();

    // Used by one write at a time. Only a file that this process has written has an index of the
    // fixed width.
    private boolean mayAppend;
    private int postponedRewrites;

    private AssignedReplicas(@Nullable Path file) {
        this.file = file;
    }

    /// Returns an empty list that is not persisted.
    public static AssignedReplicas inMemory() {
        return new AssignedReplicas(null);
    }

    /// Reads the list. It is discarded if it is corrupt or newer than the metadata log: a topic
    /// that is missing from a truncated log was not deleted.
    ///
    /// @param directory the directory of the metadata log
    public static AssignedReplicas open(Path directory, MetadataLog log) throws IOException {
        var file = directory.resolve(FILE);
        var assigned = new AssignedReplicas(file);
        try {
            var content = Files.readString(file, StandardCharsets.ISO_8859_1);
            // A crash may have torn the last append.
            var lines = content.substring(0, content.lastIndexOf('\n') + 1).lines().toList();
            if (lines.isEmpty() || !log.reaches(Long.parseLong(lines.getFirst()))) {
                return discard(file, "it is newer than the metadata log");
            }
            lines.stream().skip(1).map(AssignedReplicas::parse).forEach(assigned.replicas::add);
            return assigned;
        } catch (NoSuchFileException _) {
            return assigned;
        } catch (IllegalArgumentException e) {
            return discard(file, "it is corrupt: " + e.getMessage());
        }
    }

    private static Id parse(String line) {
        var fields = line.split(" ", -1);
        if (fields.length != 2) {
            throw new IllegalArgumentException("a line does not have two fields");
        }
        return new Id(Uuid.fromString(fields[0]), Integer.parseInt(fields[1]));
    }

    /// Deletes the file durably, because the metadata log will grow past the list's index again.
    private static AssignedReplicas discard(Path file, String reason) throws IOException {
        LOGGER.atWarn()
                .addKeyValue("file", file)
                .addKeyValue("reason", reason)
                .log("discarded the list of assigned replicas");
        Files.delete(file);
        DurableFiles.sync(file.toAbsolutePath().getParent());
        return new AssignedReplicas(file);
    }

    /// Must be called before any replica of the image at `index` is added.
    void onMetadata(long index) {
        metadataIndex = index;
    }

    /// @param sync makes the directories of the added replicas durable before they are written, so
    ///   that a power failure cannot remove the directory of a listed replica
    void beforeWrite(Runnable sync) {
        syncDirectories = sync;
    }

    /// Returns true if an earlier process has written the replica to the list, and it is still in
    /// it. Must be called before any replica is added.
    boolean wasStored(Id replica) {
        return file != null && replicas.contains(replica);
    }

    public boolean contains(Uuid topicId, int partition) {
        return contains(new Id(topicId, partition));
    }

    boolean contains(Id replica) {
        return replicas.contains(replica);
    }

    void add(Id replica) {
        if (replicas.add(replica) && file != null) {
            unwritten.add(replica);
            requestWrite();
        }
    }

    void remove(Id replica) {
        if (replicas.remove(replica)) {
            hasRemovals = true;
            requestWrite();
        }
    }

    void retain(Set<Id> kept) {
        if (replicas.retainAll(kept)) {
            hasRemovals = true;
            requestWrite();
        }
    }

    private void requestWrite() {
        if (file != null && !closed) {
            writes.request(() -> {});
        }
    }

    private void runAfterDelay(Runnable write) {
        long delayMs = Math.clamp(replicas.size() / 2, WRITE_DELAY_MS_MIN, WRITE_DELAY_MS_MAX);
        var due = new CompletableFuture<Boolean>();
        isDue = due;
        var _ =
                due.completeOnTimeout(true, closed ? 0 : delayMs, TimeUnit.MILLISECONDS)
                        .thenRunAsync(write, task -> WRITER.newThread(task).start());
    }

    private void write() {
        if (file == null || (unwritten.isEmpty() && !hasRemovals)) {
            return;
        }
        var added = Stream.generate(unwritten::poll).takeWhile(Objects::nonNull).toList();
        try {
            if (!mayAppend || (hasRemovals && isRewriteDue())) {
                rewrite(file);
            } else if (!added.isEmpty()) {
                append(file, added);
            }
            if (hasRemovals) {
                requestWrite();
            }
        } catch (IOException e) {
            mayAppend = false;
            hasRemovals = true; // The next change, or closing, writes the whole list.
            RepetitionLimiter.atWarn(LOGGER, "failed to write the list of assigned replicas", file)
                    .addKeyValue("file", file)
                    .setCause(e)
                    .log();
        }
    }

    private boolean isRewriteDue() {
        return closed || ++postponedRewrites > replicas.size() / REPLICAS_PER_DELAY;
    }

    private void rewrite(Path target) throws IOException {
        hasRemovals = false;
        postponedRewrites = 0;
        var lines = linesOf(replicas);
        syncDirectories.run();
        // The index is read last, so that it covers every replica in the list.
        DurableFiles.write(target, indexLine() + lines);
        mayAppend = true;
    }

    /// The index is durable first, so that it covers every replica in the list.
    private void append(Path target, List<Id> added) throws IOException {
        var lines = linesOf(added.stream().filter(replicas::contains).toList());
        syncDirectories.run();
        try (var channel = FileChannel.open(target, StandardOpenOption.WRITE)) {
            AtomicFile.writeFully(channel, StandardCharsets.ISO_8859_1.encode(indexLine()), 0);
            channel.force(false);
            AtomicFile.writeFully(
                    channel, StandardCharsets.ISO_8859_1.encode(lines), channel.size());
            channel.force(false);
        }
    }

    private String indexLine() {
        return String.format(Locale.ROOT, "%019d\n", metadataIndex);
    }

    private static String linesOf(Collection<Id> ids) {
        var lines = new StringBuilder();
        for (var replica : ids) {
            lines.append(replica.topicId()).append(' ').append(replica.partition()).append('\n');
        }
        return lines.toString();
    }

    @Override
    public void close() {
        closed = true;
        awaitWritten();
    }

    /// Waits for pending changes to be written, unless the disk hangs.
    void awaitWritten() {
        if (file != null) {
            var written = new CompletableFuture<Boolean>();
            writes.request(() -> written.complete(true));
            isDue.complete(true);
            written.completeOnTimeout(false, CLOSE_TIMEOUT_MS, TimeUnit.MILLISECONDS).join();
        }
    }
}
