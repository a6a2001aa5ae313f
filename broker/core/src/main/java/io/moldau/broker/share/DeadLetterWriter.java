package io.moldau.broker.share;

import io.moldau.broker.partition.Partition;
import io.moldau.broker.share.core.ArchivingRange;
import io.moldau.broker.share.core.ShareError;
import io.moldau.broker.share.core.SharePartition;
import io.moldau.env.ExponentialBackoff;
import io.moldau.env.MemoryQueue;
import io.moldau.env.RepetitionLimiter;
import io.moldau.metadata.share.SharePartitionKey;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes the archiving records of one share partition to the group's dead-letter topic, one batch
/// at a time. Confined to the partition's shard thread.
///
/// A record is saved as archiving before its dead letter is written, and finished after that is
/// committed. A new leader repeats the write, so a dead letter can be duplicated but not lost.
/// While writes fail, the records stay unfinished.
final class DeadLetterWriter {
    private static final Logger LOGGER = LoggerFactory.getLogger(DeadLetterWriter.class);

    private static final int RECORDS_MAX = 1_000;
    private static final int READ_BYTES = 1024 * 1024;
    private static final long FIRST_BACKOFF_MS = 50;
    private static final long MAX_BACKOFF_MS = 2_000;

    private final SharePartitionKey key;
    private final Partition partition;
    private final ShareLogReader log;
    private final SharePartition state;
    private final ShareContext context;
    private final Consumer<Consumer<@Nullable ShareError>> whenSaved;
    private final Runnable onAttemptEnded;

    private boolean isBusy;
    private boolean isClosed;
    private final ExponentialBackoff backoff =
            new ExponentialBackoff(FIRST_BACKOFF_MS, MAX_BACKOFF_MS);
    private String lastError = "";

    /// @param error null if the batch is committed
    private record Attempt(DeadLetterBatch batch, @Nullable String error) {}

    /// @param whenSaved see [SharePartitionDriver#whenSaved]
    /// @param onAttemptEnded called after a write or a back-off; it must call [#maybeWrite()]
    DeadLetterWriter(
            SharePartitionKey key,
            Partition partition,
            SharePartition state,
            ShareContext context,
            Consumer<Consumer<@Nullable ShareError>> whenSaved,
            Runnable onAttemptEnded) {
        this.key = key;
        this.partition = partition;
        this.log = new ShareLogReader(partition);
        this.state = state;
        this.context = context;
        this.whenSaved = whenSaved;
        this.onAttemptEnded = onAttemptEnded;
    }

    boolean isIdle() {
        return !isBusy;
    }

    /// Returns why the last write failed, or an empty string.
    String lastError() {
        return isBusy ? lastError : "";
    }

    void close() {
        isClosed = true;
    }

    void maybeWrite() {
        if (isBusy || isClosed || !state.settings().hasDeadLetterTopic()) {
            return;
        }
        var records = state.archiving(RECORDS_MAX);
        if (records.isEmpty()) {
            return;
        }
        isBusy = true;
        // Checked first, so that the retries for a missing topic do not read the log.
        var rejection = context.deadLetters().check(state.settings().deadLetterTopic());
        if (rejection.isPresent()) {
            retry(rejection.get());
            return;
        }
        Runnable submit = () -> writeWithMemory(records);
        whenSaved.accept(error -> {
            if (error != null) {
                retry(error.message());
            } else if (!log.prefetch(records.getFirst().first(), submit)) {
                submit.run();
            }
        });
    }

    /// Reserves memory for the source batches, their decoded records and the dead letters.
    private void writeWithMemory(List<ArchivingRange> records) {
        var scan = isClosed ? null : scan(records);
        long bytes =
                (scan == null || isTooLarge(scan) ? 0 : scan.sizeBytes()) + 2L * maxBatchBytes();
        var _ =
                context.deadLetterMemory()
                        .queue()
                        .reserve(bytes)
                        .thenAccept(memory -> {
                            if (!partition.shard().offer(() -> writeAndRelease(records, memory))) {
                                memory.close();
                            }
                        });
    }

    private void writeAndRelease(List<ArchivingRange> records, MemoryQueue.Reservation memory) {
        CompletableFuture<?> written = CompletableFuture.completedFuture(null);
        try {
            written = write(records, memory);
        } finally {
            var _ = written.whenComplete((_, _) -> memory.close());
        }
    }

    private int maxBatchBytes() {
        return Math.min(
                context.deadLetterMemory().batchBytesMax(),
                context.deadLetters().maxBatchBytes(state.settings().deadLetterTopic()));
    }

    private boolean isTooLarge(ShareLogReader.Scan scan) {
        return scan.sizeBytes() > context.deadLetterMemory().batchBytesMax();
    }

    /// Completes when the batch is no longer needed.
    private CompletableFuture<?> write(
            List<ArchivingRange> records, MemoryQueue.Reservation memory) {
        var settings = state.settings();
        var source = isClosed ? null : read(records);
        if (source == null || !settings.hasDeadLetterTopic()) {
            retry("The records cannot be read from the log of %s.".formatted(partition.name()));
            return CompletableFuture.completedFuture(null);
        }
        var topic = settings.deadLetterTopic();
        var builder =
                new DeadLetterBatch.Builder(
                        context.store().image().clusterId(),
                        key,
                        partition.name(),
                        settings.copiesDeadLetters(),
                        maxBatchBytes(),
                        context.clock().wallMs());
        return CompletableFuture.supplyAsync(
                        () -> builder.build(records, source), context.background())
                .thenCompose(batch -> {
                    memory.shrinkTo(2L * batch.bytes().capacity());
                    return append(topic, batch);
                })
                .whenComplete((attempt, failure) ->
                        partition.shard().offer(() -> onCompleted(records, attempt, failure)));
    }

    private CompletableFuture<Attempt> append(String topic, DeadLetterBatch batch) {
        return batch.count() == 0
                ? CompletableFuture.completedFuture(new Attempt(batch, null))
                : context.deadLetters()
                        .append(topic, key.partition(), batch.bytes())
                        .thenApply(error -> new Attempt(batch, error.orElse(null)));
    }

    private void onCompleted(
            List<ArchivingRange> records, Attempt attempt, @Nullable Throwable failure) {
        if (failure != null || attempt.error() != null) {
            retry(failure == null ? attempt.error() : failure.toString());
        } else if (!isClosed) {
            onWritten(records, attempt.batch());
        }
    }

    /// Reads the batches of the first records. Returns null if they are not readable now.
    private DeadLetterBatch.@Nullable Source read(List<ArchivingRange> records) {
        var bounds = log.bounds(false);
        if (bounds == null) {
            return null;
        }
        long first = records.getFirst().first();
        if (first < bounds.logStartOffset()) {
            return new DeadLetterBatch.Source(
                    ByteBuffer.allocate(0), bounds.logStartOffset(), true);
        }
        var scan = scan(records);
        if (scan == null) {
            return null;
        }
        if (isTooLarge(scan)) {
            RepetitionLimiter.atWarn(
                            LOGGER,
                            "dead letters have no copy of their records: the batch exceeds 1/32 of the heap",
                            key.groupId())
                    .addKeyValue("group", key.groupId())
                    .addKeyValue("partition", partition)
                    .addKeyValue("offset", first)
                    .addKeyValue("bytes", scan.sizeBytes())
                    .log();
            return new DeadLetterBatch.Source(
                    ByteBuffer.allocate(0), scan.batches().endOffset(), true);
        }
        var batches = log.copy(scan);
        return batches == null
                ? null
                : new DeadLetterBatch.Source(batches, scan.batches().endOffset(), false);
    }

    /// Returns null if the first record is not in the log.
    private ShareLogReader.@Nullable Scan scan(List<ArchivingRange> records) {
        var bounds = log.bounds(false);
        long first = records.getFirst().first();
        if (bounds == null || first < bounds.logStartOffset() || first >= bounds.highWatermark()) {
            return null;
        }
        var scan =
                log.scan(
                        first, records.getLast().last(), bounds.highWatermark(), READ_BYTES, false);
        return scan == null || scan.batches().endOffset() <= first ? null : scan;
    }

    private void onWritten(List<ArchivingRange> records, DeadLetterBatch batch) {
        context.stats().onDeadLetters(batch.count());
        isBusy = false;
        lastError = "";
        backoff.reset();
        state.onDeadLettersWritten(records, batch.endOffset());
        onAttemptEnded.run();
    }

    private void retry(String reason) {
        if (isClosed) {
            return;
        }
        lastError = reason;
        long backoffMs = backoff.nextDelayMs();
        if (backoffMs == MAX_BACKOFF_MS) {
            RepetitionLimiter.atWarn(
                            LOGGER, "failed to write dead letters; retrying", key.groupId())
                    .addKeyValue("group", key.groupId())
                    .addKeyValue("partition", partition)
                    .addKeyValue("reason", reason)
                    .log();
        }
        var _ =
                partition
                        .shard()
                        .schedule(
                                backoffMs,
                                () -> {
                                    isBusy = false;
                                    onAttemptEnded.run();
                                });
    }
}
