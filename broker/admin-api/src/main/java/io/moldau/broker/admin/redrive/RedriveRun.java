package io.moldau.broker.admin.redrive;

import io.moldau.broker.admin.model.ApiError;
import io.moldau.broker.admin.operation.ClusterRequests;
import io.moldau.broker.admin.operation.ManagedCluster;
import io.moldau.broker.admin.route.ApiException;
import io.moldau.broker.deadletter.DeadLetter;
import io.moldau.broker.text.SuggestedCommands;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// One redrive of a share group's dead letters, in steps. It stops at the end offsets of its start,
/// so that a record that fails again is not sent in a loop.
///
/// Each step takes the cluster anew, because a node authorizes each request of its API. A run must
/// not be used after a failure.
@NullMarked
public final class RedriveRun {
    /// A step starts no further read after this time.
    private static final long READ_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);

    /// What to do with a record that may be a duplicate, or not the one that was meant.
    public enum Choice {
        SEND,
        SKIP
    }

    /// @param topic the dead-letter topic
    /// @param includesHandled whether to start before the dead letters that earlier runs have
    ///   handled
    /// @param execute false to count the records without any change
    /// @param unconfirmed for the records of an interrupted run if it is no longer known whether
    ///   they have arrived; null to fail at them
    /// @param unverified for the dead letters that do not [identify][DeadLetter#identifiesRecord()]
    ///   their record; null to fail at them, or to count them without `execute`
    /// @param endOffsets by partition of the topic; null for those at the start of the run
    public record Options(
            String group,
            String topic,
            boolean includesHandled,
            boolean execute,
            @Nullable Choice unconfirmed,
            @Nullable Choice unverified,
            @Nullable List<Long> endOffsets) {}

    /// The counts are by the partition of the record.
    ///
    /// @param records those that were sent, or would be
    /// @param unavailable the dead letters that were skipped because their record cannot be sent
    /// @param alreadySent the records that an interrupted run has sent, and the skipped
    ///   [Unconfirmed] ones
    /// @param unverified the records that are other ones if their topic was recreated
    public record Step(
            Map<TopicPartition, Integer> records,
            Map<TopicPartition, Integer> unavailable,
            int alreadySent,
            int unverified) {}

    private final Options options;
    private final RedriveProgress progress;
    private final BatchSender sender;
    private final SeenRecords seen = new SeenRecords();
    private final Deque<OffsetSpan> remaining = new ArrayDeque<>();
    private final NavigableSet<TopicPartition> offline = new TreeSet<>(ClusterRequests.BY_NAME);

    /// The ranges that earlier runs have handled, of the partitions that this run has not begun.
    private final Map<TopicPartition, OffsetSpan> handled = new HashMap<>();

    private RedriveRun(Options options, List<TopicPartition> partitions) {
        this.options = options;
        this.progress = new RedriveProgress(options.group(), partitions);
        this.sender = new BatchSender(progress);
    }

    /// If it has dead letters to send, this fences the group's other runs.
    public static RedriveRun start(ManagedCluster cluster, Options options) {
        var partitions = new ClusterRequests(cluster).partitions(options.topic());
        var run = new RedriveRun(options, partitions);
        if (!options.includesHandled()) {
            run.progress.load(cluster);
        }
        run.plan(cluster, partitions);
        if (options.execute() && !run.isComplete()) {
            run.progress.acquire(cluster);
            var _ = run.releasingAtEnd(cluster, () -> run.begin(cluster, partitions));
        }
        return run;
    }

    private RedriveRun begin(ManagedCluster cluster, List<TopicPartition> partitions) {
        plan(cluster, partitions);
        if (options.includesHandled() && !isComplete()) {
            // An ordinary run can then continue this one.
            progress.commit(
                    cluster,
                    remaining.stream()
                            .collect(
                                    Collectors.toMap(
                                            OffsetSpan::partition,
                                            span -> new OffsetAndMetadata(span.from()))));
        }
        return this;
    }

    private void plan(ManagedCluster cluster, List<TopicPartition> partitions) {
        var requests = new ClusterRequests(cluster);
        var starts = requests.startOffsets(partitions);
        var ends = requests.endOffsets(partitions);
        remaining.clear();
        handled.clear();
        offline.clear();
        offline.addAll(starts.offline());
        offline.addAll(ends.offline());
        for (var partition : partitions) {
            if (offline.contains(partition)) {
                continue;
            }
            long start = starts.get(partition);
            long end = Math.min(ends.get(partition), Math.max(start, selectedEnd(partition)));
            var all = new OffsetSpan(partition, start, end);
            var span =
                    options.includesHandled()
                            ? all
                            : all.startingAt(progress.get(partition).offset());
            if (span.size() > 0) {
                remaining.add(span);
                handled.put(partition, new OffsetSpan(partition, all.from(), span.from()));
            }
        }
    }

    /// The batch of an interrupted run can only be finished as a whole.
    private long selectedEnd(TopicPartition partition) {
        var selected = options.endOffsets();
        if (selected == null) {
            return Long.MAX_VALUE;
        }
        var interrupted = RedriveAttempt.parse(progress.get(partition));
        return Math.max(
                partition.partition() < selected.size() ? selected.get(partition.partition()) : 0,
                interrupted == null ? 0 : interrupted.nextOffset());
    }

    public Options options() {
        return options;
    }

    /// Returns the partitions of the dead-letter topic that this run omits, because they have no
    /// leader.
    public NavigableSet<TopicPartition> offline() {
        return offline;
    }

    public boolean isComplete() {
        return remaining.isEmpty();
    }

    public long remainingOffsets() {
        return remaining.stream().mapToLong(OffsetSpan::size).sum();
    }

    /// Handles the next dead letters of one partition.
    public Step step(ManagedCluster cluster) {
        return isComplete()
                ? new Step(Map.of(), Map.of(), 0, 0)
                : releasingAtEnd(cluster, () -> handle(cluster, remaining.remove()));
    }

    /// Leaves the progress group if the action fails or completes the run.
    private <T> T releasingAtEnd(ManagedCluster cluster, Supplier<T> action) {
        boolean continues = false;
        try {
            var result = action.get();
            continues = !isComplete();
            return result;
        } finally {
            if (!continues) {
                progress.release(cluster);
            }
        }
    }

    private Step handle(ManagedCluster cluster, OffsetSpan span) {
        var earlier = handled.remove(span.partition());
        var interrupted =
                earlier == null ? null : RedriveAttempt.parse(progress.get(span.partition()));
        if (earlier != null) {
            seen.addHandled(cluster, options.group(), earlier);
        }
        var batch = new RedriveBatch();
        long next =
                interrupted == null
                        ? readNew(cluster, span, batch)
                        : readInterrupted(cluster, span, interrupted, batch);
        int available = batch.size();
        var resumed =
                interrupted == null
                        ? null
                        : BatchSender.removeSent(cluster, options, interrupted, batch);
        if (options.execute()) {
            sender.send(cluster, span.partition(), batch, next, resumed);
        }
        if (next < span.to()) {
            remaining.addFirst(span.startingAt(next));
        }
        var records =
                batch.destinations().stream()
                        .collect(
                                Collectors.toMap(
                                        each -> each, each -> batch.recordsOf(each).size()));
        return new Step(records, batch.unavailable(), available - batch.size(), batch.unverified());
    }

    /// Fills the batch, and returns the offset after it.
    private long readNew(ManagedCluster cluster, OffsetSpan span, RedriveBatch batch) {
        long startNanos = System.nanoTime();
        var origins = new DeadLetterOrigins(cluster);
        long offset = span.from();
        do {
            var range = span.read(cluster, offset);
            for (var letter : range.deadLetters(options.group())) {
                if (!batch.accepts(letter)) {
                    return letter.copy().offset();
                }
                if (seen.add(letter)) {
                    batch.add(letter, recordToSend(letter, origins));
                }
                if (System.nanoTime() - startNanos > READ_NANOS_MAX) {
                    return letter.copy().offset() + 1;
                }
            }
            offset = range.nextOffset();
        } while (offset < span.to() && System.nanoTime() - startNanos <= READ_NANOS_MAX);
        return offset;
    }

    /// Returns null if the dead letter is skipped.
    private @Nullable ProducerRecord<byte[], byte[]> recordToSend(
            DeadLetter letter, DeadLetterOrigins origins) {
        var record = origins.resolve(letter).record();
        if (record == null || letter.identifiesRecord()) {
            return record;
        }
        if (options.unverified() == null && options.execute()) {
            throw new ApiException(
                    409,
                    ApiError.REDRIVE_UNVERIFIED,
                    ("The dead letter at offset %s of %s-%s has no topic id and no copy of its record, so another record would be sent if %s was recreated since."
                                    + " Run 'moldau groups redrive %s --execute' with --unverified send if the topics of such dead letters were not recreated, or with --unverified skip.")
                            .formatted(
                                    letter.copy().offset(),
                                    letter.copy().topic(),
                                    letter.copy().partition(),
                                    record.topic(),
                                    SuggestedCommands.operand(options.group(), "GROUP")));
        }
        return options.unverified() == Choice.SKIP ? null : record;
    }

    /// Adds the dead letters of the attempt to the batch, and returns the offset after them.
    private long readInterrupted(
            ManagedCluster cluster, OffsetSpan span, RedriveAttempt attempt, RedriveBatch batch) {
        var origins = new DeadLetterOrigins(cluster);
        var letters =
                new OffsetSpan(
                        span.partition(),
                        span.from(),
                        Math.clamp(attempt.nextOffset(), span.from(), span.to()));
        for (long offset = letters.from(); offset < letters.to(); ) {
            var range = letters.read(cluster, offset);
            for (var letter : range.deadLetters(options.group())) {
                boolean isNew = seen.add(letter);
                var destination = attempt.destinations().get(letter.origin().partition());
                if (attempt.hasProducers()
                        ? destination != null
                                && destination.letters().contains(letter.copy().offset())
                        : isNew) {
                    batch.add(letter, origins.resolve(letter).record());
                }
            }
            offset = range.nextOffset();
        }
        return letters.to();
    }
}
