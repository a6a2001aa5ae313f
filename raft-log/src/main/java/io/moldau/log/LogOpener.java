package io.moldau.log;

import io.moldau.log.batch.BatchLayout;
import io.moldau.log.segment.BatchScanner;
import io.moldau.log.segment.LogDamage;
import io.moldau.log.segment.Segment;
import io.moldau.log.segment.SegmentNames;
import io.moldau.log.segment.SegmentScrub;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Loads a log from its partition directory. After a clean shutdown it relies on file names and
/// checkpoints; otherwise it recovers the log by reading every batch that may not have been
/// flushed.
final class LogOpener {
    private static final Logger LOGGER = LoggerFactory.getLogger(LogOpener.class);

    private final LogContext context;
    private final LogConfig config;
    private final Path folder;
    private final TopicPartition partition;
    private final boolean mayHaveGaps;
    private final List<Segment> found = new ArrayList<>();
    private final List<Long> snapshots = new ArrayList<>();
    private LogSegments segments;
    private EpochCache epochs;
    private ProducerStore producers;
    private boolean transactional;
    private LogDamage damage;
    private LogDamage illegible;
    private boolean syncFailed;
    private boolean recoveryPointIsLost;
    private int unindexed; // The first segment whose transaction index must be rebuilt.
    private EpochJudge epochJudge;
    private boolean readsAll;
    private long segmentBytes; // Bytes of the current segment not yet reported as recovered.

    /// @param compacted whether the log was ever compacted, regardless of its current cleanup
    ///     policy
    LogOpener(
            LogContext context,
            LogConfig config,
            Path folder,
            TopicPartition partition,
            boolean compacted) {
        this.mayHaveGaps = compacted || config.compacts();
        this.context = context;
        this.config = config;
        this.folder = folder;
        this.partition = partition;
    }

    /// @param clean whether the last shutdown was clean
    /// @param recoveryPoint the offset below which records were flushed; empty if unknown
    /// @param checkpointedStart the log start offset from the last checkpoint
    OpenedLog open(
            Uuid topicId,
            boolean clean,
            OptionalLong recoveryPoint,
            OptionalLong checkpointedStart) {
        list();
        var backlog = new Backlog(context.aside());
        segments = new LogSegments(context, folder, found, backlog);
        epochs = new EpochCache(context.disk(), folder, backlog, clean);
        producers = new ProducerStore(context.disk(), folder, snapshots, backlog);
        long flushed = recoveryPoint.orElse(0);
        recoveryPointIsLost = recoveryPoint.isEmpty();
        long start = checkpointedStart.orElse(0);
        long end = start;
        if (!segments.isEmpty()) {
            start = Math.max(start, segments.first().baseOffset());
            boolean trusted =
                    clean
                            && recoveryPoint.isPresent()
                            && flushed == segments.last().search().endOffset();
            end = trusted ? flushed : recover(flushed);
        }
        if (damage == null && end < flushed) { // An earlier recovery truncated it, unreported.
            damage = lossAt(end, flushed);
        }
        if (syncFailed) {
            SyncFailure.makeUpFor(context.disk(), folder, topicId, segments, flushed, epochs);
        }
        if (segments.isEmpty() && !clean) { // Drop epochs whose records were never written.
            epochs.truncateFromEnd(end);
        }
        if (start > end || (segments.isEmpty() && start > 0)) {
            end = restartAt(start);
            flushed = start; // The log is empty, so nothing is unflushed.
        }
        backlog.finish();
        return new OpenedLog(
                partition, topicId, folder, segments, epochs, producers, start, end, flushed,
                damage, illegible, clean);
    }

    private void list() {
        SegmentSwap.recover(context, folder, config.indexIntervalBytes());
        long nowMs = context.clock().wallMs();
        boolean leftovers = false;
        for (var name : context.disk().list(folder)) {
            if (Trash.isLeftover(name)) {
                leftovers = true;
                if (name.endsWith(SegmentNames.DELETED)) { // May be large, so delete it later.
                    context.trash().add(folder.resolve(name), nowMs);
                } else {
                    context.disk().delete(folder.resolve(name));
                }
                continue;
            }
            syncFailed |= name.equals(SyncFailure.FILE);
            long base = SegmentNames.parse(name, SegmentNames.LOG);
            if (base >= 0) {
                found.add(Segment.open(context.disk(), context.files(), folder, base, nowMs));
            }
            long snapshot = SegmentNames.parse(name, SegmentNames.SNAPSHOT);
            if (snapshot >= 0) {
                snapshots.add(snapshot);
            }
        }
        if (leftovers) { // Otherwise a crash could restore them over newly appended data.
            context.disk().syncDirectory(folder);
        }
        found.sort(Comparator.comparingLong(Segment::baseOffset));
    }

    /// Reads all unflushed batches, truncates a torn tail, and returns the log end offset.
    private long recover(long flushed) {
        epochJudge = new EpochJudge(epochs, flushed);
        readsAll = syncFailed || epochs.isDamaged(); // Rebuilding epochs needs validated batches.
        unindexed = segments.count();
        long end = segments.first().baseOffset();
        for (int i = 0; i < segments.count(); i++) {
            end = Math.max(end, segments.get(i).baseOffset());
            // A segment that ends at the recovery point was flushed while active, so its indexes
            // may not have been.
            if (epochs.isDamaged()
                    || i + 1 == segments.count()
                    || segments.get(i + 1).baseOffset() >= flushed) {
                end = Math.max(end, recover(i, flushed));
            }
        }
        if (epochs.isDamaged()) {
            long found = end;
            epochs.endAt(() -> found);
            epochs.rebuild(segments);
        }
        epochs.truncateFromEnd(end);
        epochs.store();
        boolean forgotten = producers.truncateTo(end);
        if (unindexed < segments.count()) {
            long trusted = Math.min(flushed, end);
            illegible =
                    AbortedIndexes.rebuild(
                            segments, unindexed, trusted, producers, context.clock().wallMs());
        }
        if (forgotten || unindexed < segments.count()) { // A flush would not sync the directory.
            context.disk().syncDirectory(folder);
        }
        return end;
    }

    /// Recovers the segment at index `i`. If it is truncated, all later segments are deleted.
    private long recover(int i, long flushed) {
        var segment = segments.get(i);
        segmentBytes = segment.sizeBytes();
        var result =
                segment.recover(
                        readsAll ? 0 : flushed, // 0 rebuilds the whole index.
                        config.indexIntervalBytes(),
                        !mayHaveGaps,
                        this::flawOf);
        context.onRecovered().accept(segmentBytes); // The bytes that were skipped.
        if (transactional || segment.files().mayHaveAborted()) {
            unindexed = Math.min(unindexed, i);
        }
        if (i + 1 < segments.count()) {
            segment.seal(); // Its largest timestamp may follow its last index entry.
        }
        if (result.cutBytes() > 0 || isGapBehind(i, result, flushed)) {
            report(segment, result, segments.count() - 1 - i);
            if (result.nextOffset() < flushed) {
                damage = damageOf(segment, result);
            }
            segments.dropFrom(i + 1, context.clock().wallMs());
            // Otherwise the next crash could restore the truncated data after new appends.
            segment.file().force();
            context.disk().syncDirectory(folder);
        }
        return result.nextOffset();
    }

    /// Returns true if the end of this segment was lost although a later segment survived.
    /// Compaction also leaves gaps between segments, but only below a checkpointed recovery point.
    private boolean isGapBehind(int i, SegmentScrub.Result result, long flushed) {
        return i + 1 < segments.count()
                && !(mayHaveGaps && recoveryPointIsLost)
                && segments.get(i + 1).baseOffset() > flushed
                && result.nextOffset() < segments.get(i + 1).baseOffset();
    }

    private @Nullable String flawOf(BatchScanner batch) {
        transactional |= BatchLayout.isTransactional(batch.header(), batch.headerAt());
        context.onRecovered().accept(batch.sizeBytes());
        segmentBytes -= batch.sizeBytes();
        return epochJudge.flawOf(batch);
    }

    private static void report(Segment segment, SegmentScrub.Result result, int segmentsDropped) {
        LOGGER.atWarn()
                .addKeyValue("file", segment.file().path())
                .addKeyValue("position", result.goodBytes())
                .addKeyValue("cutBytes", result.cutBytes())
                .addKeyValue("reason", result.flaw() == null ? "the end of the segment is missing" : result.flaw())
                .addKeyValue("nextOffset", result.nextOffset())
                .addKeyValue("segmentsDropped", segmentsDropped)
                .log("truncated torn tail of segment");
    }

    private static LogDamage damageOf(Segment segment, SegmentScrub.Result result) {
        return new LogDamage(
                segment.file().path(),
                result.goodBytes(),
                result.nextOffset(),
                -1,
                result.flaw() == null ? "the end of the segment is missing" : result.flaw());
    }

    private LogDamage lossAt(long end, long flushed) {
        var file = segments.isEmpty() ? folder : segments.last().file().path();
        int position = segments.isEmpty() ? 0 : segments.last().sizeBytes();
        return new LogDamage(
                file, position, end, -1, "flushed records below offset %s are missing".formatted(flushed));
    }

    /// Restarts the log, empty, at the log start offset, because no records at or after it
    /// survived.
    private long restartAt(long start) {
        LOGGER.atWarn()
                .addKeyValue("partition", partition)
                .addKeyValue("logStartOffset", start)
                .log("no records found after the log start offset; restarting the log at that offset");
        // Delete the snapshots first. If a crash preserved the deletion of the segments but not
        // theirs, the empty log would have stale producer state.
        producers.clear();
        segments.dropFrom(0, context.clock().wallMs());
        segments.add(start, context.clock().wallMs());
        epochs.clear();
        return start;
    }
}
