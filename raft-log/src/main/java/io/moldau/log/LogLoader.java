package io.moldau.log;

import io.moldau.log.batch.BatchLayout;
import io.moldau.log.journal.JournalFormat;
import io.moldau.log.layout.ExpiredOffsetFile;
import io.moldau.log.layout.VerifiedFile;
import io.moldau.log.segment.AsyncFileDeleter;
import io.moldau.log.segment.BatchScanner;
import io.moldau.log.segment.LogCorruption;
import io.moldau.log.segment.PooledFile;
import io.moldau.log.segment.Segment;
import io.moldau.log.segment.SegmentChecksums;
import io.moldau.log.segment.SegmentNames;
import io.moldau.log.segment.SegmentRecovery;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Loads a log from its partition directory. After a clean shutdown it relies on file names and
/// checkpoints; otherwise it recovers the log by reading every batch that may not have been
/// flushed.
public final class LogLoader {
    private static final Logger LOGGER = LoggerFactory.getLogger(LogLoader.class);

    private static final Set<String> NOT_LEFTOVERS =
            Set.of(SegmentChecksums.MARKER, ExpiredOffsetFile.FILE + VerifiedFile.COPY_SUFFIX);

    private final LogContext context;
    private final LogConfig config;
    private final Path directory;
    private final TopicPartition partition;
    private final boolean compacted;
    private final boolean mayHaveGaps;
    private final Consumer<List<Path>> setAside;
    private final List<Segment> existingSegments = new ArrayList<>();
    private final List<Long> snapshots = new ArrayList<>();
    private LogSegments segments;
    private EpochCache epochs;
    private ProducerStore producers;
    private boolean transactional;
    private LogCorruption corruption;
    private LogCorruption unreadable;
    private boolean syncFailed;
    private boolean hasRecoveryPoint;
    private boolean acceptsGapsBetweenSegments;
    // The first segment whose transaction index must be rebuilt.
    private int firstTxnIndexToRebuild;
    private EpochValidator epochValidator;
    private boolean fullScan;
    // Bytes of the current segment not yet reported as recovered.
    private long remainingSegmentBytes;

    /// @param compacted whether the log was ever compacted, regardless of its current cleanup
    ///   policy
    /// @param setAside copies files of the log to a stray directory
    public LogLoader(
            LogContext context,
            LogConfig config,
            Path directory,
            TopicPartition partition,
            boolean compacted,
            Consumer<List<Path>> setAside) {
        this.setAside = setAside;
        this.compacted = compacted;
        this.mayHaveGaps = compacted || config.compacts();
        this.context = context;
        this.config = config;
        this.directory = directory;
        this.partition = partition;
    }

    /// @param clean whether the last shutdown was clean
    /// @param recoveryPoint the offset below which records were flushed; empty if unknown
    /// @param checkpointedStart the log start offset from the last checkpoint
    public LoadedLog open(
            Uuid topicId,
            boolean clean,
            OptionalLong recoveryPoint,
            OptionalLong checkpointedStart) {
        listFiles();
        var deferredOps = new DeferredFileOps(context.backgroundExecutor());
        segments = new LogSegments(context, directory, existingSegments, deferredOps);
        epochs = new EpochCache(context.disk(), directory, deferredOps, clean);
        producers =
                new ProducerStore(context, partition, directory, snapshots, deferredOps, epochs);
        long flushed = recoveryPoint.orElse(0);
        hasRecoveryPoint = recoveryPoint.isPresent();
        // A new log has no recovery point either, and a crash can lose any of its segments.
        acceptsGapsBetweenSegments = !hasRecoveryPoint && (clean ? mayHaveGaps : compacted);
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
        if (corruption == null && end < flushed) { // An earlier recovery truncated it, unreported.
            var reason = "flushed records below offset %s are missing".formatted(flushed);
            corruption = segments.missingTail(end, reason);
        }
        if (syncFailed) {
            SyncFailure.rewriteUnflushed(
                    context.disk(), directory, topicId, segments, flushed, epochs);
        }
        if (segments.isEmpty() && !clean) { // Drop epochs whose records were never written.
            epochs.truncateFromEnd(end);
        }
        if (start > end || (segments.isEmpty() && start > 0)) {
            end = restartAt(start);
            flushed = start; // The log is empty, so nothing is unflushed.
        }
        deferredOps.runPending();
        return new LoadedLog(
                partition,
                topicId,
                directory,
                segments,
                epochs,
                producers,
                start,
                end,
                flushed,
                corruption,
                unreadable,
                clean);
    }

    private void listFiles() {
        var names = SegmentSwap.recover(context, directory, config.indexIntervalBytes());
        long nowMs = context.clock().wallMs();
        boolean leftovers = false;
        for (var name : names) {
            if (AsyncFileDeleter.isLeftover(name) && !NOT_LEFTOVERS.contains(name)) {
                leftovers = true;
                if (name.endsWith(SegmentNames.DELETED)) { // May be large, so delete it later.
                    context.fileDeleter().add(directory.resolve(name), 0);
                } else {
                    context.disk().delete(directory.resolve(name));
                }
                continue;
            }
            if (JournalFormat.isMarker(name)) { // The journal no longer has entries for it.
                context.disk().delete(directory.resolve(name));
            }
            long checked = SegmentNames.parse(name, SegmentNames.TRANSACTION_CHECKSUMS);
            if (checked >= 0 && !hasSegment(checked)) { // Kafka or an earlier version deleted it.
                context.disk().delete(directory.resolve(name));
            }
            syncFailed |= name.equals(SyncFailure.FILE);
            long base = SegmentNames.parse(name, SegmentNames.LOG);
            if (base >= 0) {
                existingSegments.add(
                        Segment.open(context.disk(), context.files(), directory, base, nowMs));
            }
            long snapshot = SegmentNames.parse(name, SegmentNames.SNAPSHOT);
            if (snapshot >= 0) {
                snapshots.add(snapshot);
            }
        }
        leftovers |= loadChecksums(names);
        if (leftovers) { // Otherwise a crash could restore them over newly appended data.
            context.disk().syncDirectory(directory);
        }
        if (names.contains(TimeIndexCoverageFile.NAME)) {
            IndexCheckpoints.load(context.disk(), directory, existingSegments);
        }
        existingSegments.sort(Comparator.comparingLong(Segment::baseOffset));
    }

    private boolean hasSegment(long baseOffset) {
        return context.disk()
                .exists(directory.resolve(SegmentNames.of(baseOffset, SegmentNames.LOG)));
    }

    /// Deletes the checksums that belong to no segment, and all of them if another program has
    /// loaded the log. Returns true if it has deleted any.
    private boolean loadChecksums(List<String> names) {
        var unused = new HashSet<Long>();
        for (var name : names) {
            long base = SegmentNames.parse(name, SegmentNames.CHECKSUMS);
            if (base >= 0) {
                unused.add(base);
            }
        }
        if (names.contains(SegmentChecksums.MARKER)) {
            for (var segment : existingSegments) {
                if (unused.remove(segment.baseOffset())) {
                    segment.files().checksums().onFound();
                }
            }
        }
        unused.forEach(base ->
                context.disk()
                        .delete(directory.resolve(SegmentNames.of(base, SegmentNames.CHECKSUMS))));
        return !unused.isEmpty();
    }

    /// Reads all unflushed batches, truncates a torn tail, and returns the log end offset.
    private long recover(long flushed) {
        epochValidator = new EpochValidator(epochs, flushed);
        fullScan = syncFailed || epochs.isCorrupt(); // Rebuilding epochs needs validated batches.
        firstTxnIndexToRebuild = segments.count();
        long end = segments.first().baseOffset();
        for (int i = 0; i < segments.count(); i++) {
            end = Math.max(end, segments.get(i).baseOffset());
            // A segment that ends at the recovery point was flushed while active, so its indexes
            // may not have been.
            if (epochs.isCorrupt()
                    || i + 1 == segments.count()
                    || segments.get(i + 1).baseOffset() >= flushed) {
                end = Math.max(end, recover(i, flushed));
            }
        }
        if (segments.last().discardChecksumsOfLostBatches()) { // Appends will replace them.
            context.disk().syncDirectory(directory);
        }
        long recoveredEnd = end;
        if (epochs.isCorrupt()) {
            epochs.setLogEndSupplier(() -> recoveredEnd);
            epochs.rebuild(segments);
        }
        epochs.truncateFromEnd(end);
        epochs.store();
        boolean snapshotsDeleted = producers.truncateTo(end);
        if (firstTxnIndexToRebuild < segments.count()) {
            // The stored recovery point can precede the first segment, whose snapshot is durable
            // and is the only record of the transactions that began in deleted segments.
            long trusted = Math.max(Math.min(flushed, end), segments.first().baseOffset());
            unreadable =
                    TransactionIndexes.rebuild(
                            segments,
                            firstTxnIndexToRebuild,
                            trusted,
                            end,
                            producers,
                            () ->
                                    new SalvageReader(
                                            segments, () -> recoveredEnd, epochs, mayHaveGaps),
                            context.clock().wallMs());
        }
        // A flush would not sync the directory.
        if (snapshotsDeleted || firstTxnIndexToRebuild < segments.count()) {
            context.disk().syncDirectory(directory);
        }
        IndexCheckpoints.store(context.disk(), directory, segments, end);
        return end;
    }

    /// Recovers the segment at index `i`. If it is truncated, all later segments are deleted.
    private long recover(int i, long flushed) {
        var segment = segments.get(i);
        remainingSegmentBytes = segment.sizeBytes();
        var result =
                segment.recover(
                        fullScan ? 0 : flushed, // 0 rebuilds the whole index.
                        config.indexIntervalBytes(),
                        !mayHaveGaps,
                        this::validateBatch);
        context.onRecovered().accept(remainingSegmentBytes); // The bytes that were skipped.
        if (transactional || segment.files().mayHaveAborted()) {
            firstTxnIndexToRebuild = Math.min(firstTxnIndexToRebuild, i);
        }
        if (i + 1 < segments.count()) {
            segment.seal(); // Its largest timestamp may follow its last index entry.
            if (segments.get(i + 1).baseOffset() < flushed) { // The next recovery will trust them.
                segment.files().indexes().forEach(PooledFile::force);
            }
        }
        if (result.truncatedBytes() > 0 || hasGapAfter(i, result, flushed)) {
            logTruncated(segment, result, segments.count() - 1 - i);
            if (result.nextOffset() < flushed) {
                corruption = corruptionOf(segment, result);
            }
            if (result.truncatedBytes() == 0 && mayHaveGaps && !hasRecoveryPoint) {
                setAsideFrom(i + 1);
            }
            segments.dropFrom(i + 1);
            // Otherwise the next crash could restore the truncated data after new appends.
            segment.file().force();
            context.disk().syncDirectory(directory);
        }
        return result.nextOffset();
    }

    /// Without checkpoints, a new log that has lost a segment cannot be told from a compacted log
    /// that was moved here by hand, whose later segments may be the only copy.
    private void setAsideFrom(int first) {
        var files = new ArrayList<Path>();
        for (int i = first; i < segments.count(); i++) {
            var segment = segments.get(i);
            files.add(segment.file().path());
            if (segment.files().mayHaveAborted()) {
                files.add(
                        directory.resolve(
                                SegmentNames.of(
                                        segment.baseOffset(), SegmentNames.TRANSACTION_INDEX)));
            }
        }
        setAside.accept(files);
    }

    /// Returns true if the end of this segment was lost although a later segment survived.
    /// Compaction also leaves gaps between segments, but only below a checkpointed recovery point.
    private boolean hasGapAfter(int i, SegmentRecovery.Result result, long flushed) {
        return i + 1 < segments.count()
                && !acceptsGapsBetweenSegments
                && segments.get(i + 1).baseOffset() > flushed
                && result.nextOffset() < segments.get(i + 1).baseOffset();
    }

    private @Nullable String validateBatch(BatchScanner batch) {
        transactional |= BatchLayout.isTransactional(batch.header(), batch.headerAt());
        context.onRecovered().accept(batch.sizeBytes());
        remainingSegmentBytes -= batch.sizeBytes();
        return epochValidator.validate(batch);
    }

    private static void logTruncated(
            Segment segment, SegmentRecovery.Result result, int segmentsDropped) {
        LOGGER.atWarn()
                .addKeyValue("file", segment.file().path())
                .addKeyValue("position", result.validBytes())
                .addKeyValue("truncatedBytes", result.truncatedBytes())
                .addKeyValue(
                        "reason",
                        result.error() == null
                                ? "the end of the segment is missing"
                                : result.error())
                .addKeyValue("nextOffset", result.nextOffset())
                .addKeyValue("segmentsDropped", segmentsDropped)
                .log("truncated torn tail of segment");
    }

    private static LogCorruption corruptionOf(Segment segment, SegmentRecovery.Result result) {
        return new LogCorruption(
                segment.file().path(),
                result.validBytes(),
                result.nextOffset(),
                -1,
                result.error() == null ? "the end of the segment is missing" : result.error());
    }

    /// Restarts the log, empty, at the log start offset, because no records at or after it
    /// survived.
    private long restartAt(long start) {
        LOGGER.atWarn()
                .addKeyValue("partition", partition)
                .addKeyValue("logStartOffset", start)
                .log(
                        "no records found after the log start offset; restarting the log at that"
                                + " offset");
        // Delete the snapshots first. If a crash preserved the deletion of the segments but not
        // theirs, the empty log would have stale producer state.
        producers.clear();
        segments.dropFrom(0);
        segments.add(start, context.clock().wallMs());
        epochs.clear();
        return start;
    }
}
