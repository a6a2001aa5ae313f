package io.moldau.broker.storage;

import io.moldau.env.DaemonThreads;
import io.moldau.env.DurableFiles;
import io.moldau.env.RateLimitedLogger;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// The replicas that this node's metadata has assigned to it and whose directories it has not
/// deleted yet. A replica that is listed here and absent from later metadata was deleted or moved.
/// A replica is not listed while it waits for its directory to be created, because a listed one
/// without a directory counts as lost.
///
/// The file is stored next to the metadata log, so that both are copied, restored and lost
/// together. It is written in the background; a missing entry only causes a directory to be marked
/// as stray instead of deleted. Thread-safe.
///
/// ```
/// 1742                        index in the metadata log that the list is based on
/// 5Qm7w0aXQ1m3cyGqT5a2Gw 0    topic id and partition
/// ```
public final class AssignedReplicas implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(AssignedReplicas.class);
    private static final RateLimitedLogger FAILURES = new RateLimitedLogger(LOGGER, Level.WARN);
    private static final String FILE = "assigned-replicas";
    private static final long CLOSE_TIMEOUT_MS = 5_000;

    /// Changes within the delay share one write. It grows with the list, because each write has the
    /// whole list and an fsync, which also waits for the directories that are being created.
    private static final long WRITE_DELAY_MS_MIN = 20;

    private static final long WRITE_DELAY_MS_MAX = 500;

    /// Extends the delay of a very long list, whose writes would otherwise take a growing share of
    /// the CPU while topics are created.
    private static final long REPLICAS_PER_MS_MAX = 20;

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
    private volatile long metadataIndex;
    private volatile boolean dirty;
    private volatile boolean closed;

    /// Completes when the delay of the next write ends.
    private volatile CompletableFuture<Boolean> isDue = new CompletableFuture<>();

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
            var lines = Files.readAllLines(file, StandardCharsets.ISO_8859_1);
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

    public boolean contains(Uuid topicId, int partition) {
        return contains(new Id(topicId, partition));
    }

    boolean contains(Id replica) {
        return replicas.contains(replica);
    }

    void add(Id replica) {
        if (replicas.add(replica)) {
            onChanged();
        }
    }

    void remove(Id replica) {
        if (replicas.remove(replica)) {
            onChanged();
        }
    }

    void retain(Set<Id> kept) {
        if (replicas.retainAll(kept)) {
            onChanged();
        }
    }

    private void onChanged() {
        dirty = true;
        if (file != null && !closed) {
            writes.request(() -> {});
        }
    }

    private void runAfterDelay(Runnable write) {
        long delayMsMax = Math.max(WRITE_DELAY_MS_MAX, replicas.size() / REPLICAS_PER_MS_MAX);
        long delayMs = Math.clamp(replicas.size() / 2, WRITE_DELAY_MS_MIN, delayMsMax);
        var due = new CompletableFuture<Boolean>();
        isDue = due;
        var _ =
                due.completeOnTimeout(true, closed ? 0 : delayMs, TimeUnit.MILLISECONDS)
                        .thenRunAsync(write, task -> WRITER.newThread(task).start());
    }

    private void write() {
        if (file == null || !dirty) {
            return;
        }
        dirty = false;
        var lines = new StringBuilder();
        for (var replica : replicas) {
            lines.append(replica.topicId()).append(' ').append(replica.partition()).append('\n');
        }
        try {
            // The index is read last, so that it covers every replica in the list.
            DurableFiles.write(file, metadataIndex + "\n" + lines);
        } catch (IOException e) {
            dirty = true;
            FAILURES.event(file.toString())
                    .addKeyValue("file", file)
                    .setCause(e)
                    .log("failed to write the list of assigned replicas");
        }
    }

    /// Waits for pending changes to be written, unless the disk hangs.
    @Override
    public void close() {
        closed = true;
        if (file != null) {
            var written = new CompletableFuture<Boolean>();
            writes.request(() -> written.complete(true));
            isDue.complete(true);
            written.completeOnTimeout(false, CLOSE_TIMEOUT_MS, TimeUnit.MILLISECONDS).join();
        }
    }
}
