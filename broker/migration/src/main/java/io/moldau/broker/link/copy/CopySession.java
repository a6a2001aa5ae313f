package io.moldau.broker.link.copy;

import io.moldau.broker.client.ClusterClient;
import io.moldau.broker.link.common.LinkException;
import io.moldau.broker.partition.LinkedLog;
import io.moldau.broker.partition.LinkedLog.Position;
import io.moldau.env.HostPort;
import io.moldau.log.AppendResult;
import io.moldau.metadata.link.Cuts;
import io.moldau.proto.link.Link;
import io.moldau.proto.link.LinkChange;
import io.moldau.proto.link.RaiseLeaderEpoch;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToLongFunction;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Fetches batches from one broker of the source and appends them unchanged to the local logs.
///
/// The local log end offset is the only checkpoint. A partition is first validated against the
/// source's leader epochs, and then fetched in that leader's epoch, so a truncation is always
/// noticed before a later batch is copied (KIP-320).
final class CopySession extends BrokerSession<CopySession.Copy> {
    private static final Logger LOGGER = LoggerFactory.getLogger(CopySession.class);

    /// Lets records accumulate briefly, so that a trickle does not cost a request per batch.
    private static final int FETCH_MIN_BYTES = 64 * 1024;

    private static final int FETCH_WAIT_MS = 200;
    private static final int SHORT_WAIT_MS = 10;
    private static final int PARTITION_BYTES_MIN = 1024 * 1024;

    /// A paused link only reads the source's end offsets, at this interval.
    private static final long PAUSED_INTERVAL_MS = 2_000;

    /// Spares a new local epoch for each of the source's next leader changes.
    private static final int EPOCH_HEADROOM = 10;

    /// Bounds the share of responses that are discarded because they were requested ahead in vain.
    private static final int FETCHES_AFTER_WRONG_GUESS = 20;

    private static final long TOPIC_ID_CHECK_INTERVAL_MS = 500;

    private static final String LOCAL_LOG_UNAVAILABLE = "the local log is unavailable";

    private static final CompletableFuture<String> HAS_SCHEMAS =
            CompletableFuture.completedFuture("");

    static final class Copy extends Assignment {
        /// Null until the partition is validated.
        @Nullable Position local;

        long sourceStart;

        /// A log start offset that the source had while this leader epoch was current. Only that
        /// may delete local records, because the source is free to delete its own after a
        /// promotion.
        volatile long confirmedStart;

        CompletableFuture<?> confirmation = CompletableFuture.completedFuture(null);

        /// The log end offset before the last append.
        long previousEnd;

        /// The log end offset after the last append, if that succeeds.
        long expectedEnd;

        /// The high watermark of the last response if that had no records of a compacted topic
        /// although some were due; otherwise -1. The partition is then fetched alone.
        long emptyUntil = -1;

        /// In a pair, the standby has the schemas of the records below this offset.
        volatile long schemasEnd;

        Copy(PartitionTask task) {
            super(task);
        }

        long fetchOffset() {
            return Math.max(local.endOffset(), sourceStart);
        }

        /// At most two appends are uncommitted, so the copy cannot outrun the followers.
        boolean awaitsFollowers() {
            return local.highWatermark() < previousEnd;
        }
    }

    private record Applied(@Nullable AppendResult result, @Nullable Position position) {}

    private record Pending(Copy copy, long sourceEnd, CompletableFuture<Applied> applied) {}

    private long nextTopicIdCheckMs;
    private long nextObservationMs;
    private @Nullable SourceFetch sentAhead;
    private int fetchesUntilSendAhead;

    /// The check for which records of the current response wait, if any do.
    private @Nullable CompletableFuture<String> schemaCheck;

    CopySession(CopyContext context, HostPort broker, Runnable onReleased) {
        super(context, broker, onReleased);
        nextTopicIdCheckMs = context.link.nowMs();
        nextObservationMs = nextTopicIdCheckMs;
    }

    @Override
    Copy newAssignment(PartitionTask task) {
        return new Copy(task);
    }

    @Override
    void runOnce(ClusterClient client, Link link, List<Copy> partitions, boolean mayCopy)
            throws IOException {
        var unvalidated = partitions.stream().filter(copy -> copy.local == null).toList();
        if (!unvalidated.isEmpty()) {
            validate(client, unvalidated);
        }
        refreshPositions(
                partitions.stream()
                        .filter(copy -> !copy.released)
                        .filter(copy -> link.hasCutover() || copy.awaitsFollowers())
                        .toList());
        if (!SourceFetch.usesTopicIds(client, broker)
                && context.link.nowMs() - nextTopicIdCheckMs >= 0) {
            checkTopicIds(client, partitions);
        }
        var valid = partitions.stream().filter(copy -> !copy.released).toList();
        if (mayCopy) {
            fetch(client, link, valid);
        } else {
            observe(client, link, valid);
        }
    }

    /// A topic that was recreated while this session waited for the throttle or for followers may
    /// have the same leader and epoch. A fetch by name would append its records to the old ones.
    private void checkTopicIds(ClusterClient client, List<Copy> partitions) throws IOException {
        nextTopicIdCheckMs = context.link.nowMs() + TOPIC_ID_CHECK_INTERVAL_MS;
        var metadata = client.metadata(broker, SourceOffsets.byTopic(partitions).keySet());
        partitions.stream()
                .filter(copy -> !metadata.hasTopic(copy.task.name(), copy.leader.topicId()))
                .forEach(this::retry);
    }

    private void refreshPositions(List<Copy> partitions) {
        var positions =
                partitions.stream().map(copy -> copy.task.onShard(LinkedLog::position)).toList();
        for (int i = 0; i < partitions.size(); i++) {
            var copy = partitions.get(i);
            var position = positions.get(i).join();
            if (position == null
                    || (copy.local != null && copy.local.endOffset() != position.endOffset())) {
                release(copy, LOCAL_LOG_UNAVAILABLE);
            } else {
                copy.local = position;
            }
        }
    }

    private void validate(ClusterClient client, List<Copy> unvalidated) throws IOException {
        refreshPositions(unvalidated);
        var partitions = unvalidated.stream().filter(copy -> !copy.released).toList();
        var offsets = new SourceOffsets<>(client, broker, partitions);
        var starts = offsets.logStarts();
        var ends =
                offsets.epochEnds(copy ->
                        copy.local.lastEpoch() < 0 ? copy.leader.epoch() : copy.local.lastEpoch());
        for (var copy : partitions) {
            var start = starts.of(copy);
            var end = ends.of(copy);
            copy.sourceStart = start.offset();
            if (mayHaveUnreportedGaps(copy)) {
                copy.task.progress.onCompactedFetch();
            }
            if (start.isError() || end.isError()) {
                releaseForError(copy, start.isError() ? start.errorCode() : end.errorCode());
            } else if (copy.leader.epoch() < copy.local.lastEpoch()) {
                release(copy, "the source's leader epoch is lower than that of the copied records");
            } else if (copy.local.endOffset() >= start.offset() && hasDiverged(client, copy, end)) {
                fail(copy, truncation(copy, end.offset()));
            } else if (mustReportEnd(copy)
                    || (copy.leader.epoch() >= copy.task.leaderEpoch
                            && copy.local.endOffset() >= start.offset())) {
                raiseEpoch(copy, 0, 0);
            }
        }
    }

    /// An earlier leader may have stopped before it reported the compacted records that it copied.
    private boolean mayHaveUnreportedGaps(Copy copy) {
        return context.link.image().links().pairLink() != null
                && copy.local.endOffset() > copy.task.progress.current().getCopiedOffset()
                && context.link.topicConfig(copy.name().topic()).compacts();
    }

    /// A former primary must store where its own records end before it copies others.
    private boolean mustReportEnd(Copy copy) {
        var topic = context.link.image().links().topic(copy.name().topic());
        return topic != null && Cuts.isAtLogEnd(topic, copy.name().partition());
    }

    private boolean hasDiverged(ClusterClient client, Copy copy, SourceOffsets.Result epochEnd)
            throws IOException {
        boolean isForgotten = epochEnd.epoch() < 0 && copy.local.endOffset() <= copy.sourceStart;
        return epochEnd.offset() < copy.local.endOffset()
                || (epochEnd.epoch() < copy.local.lastEpoch()
                        && !isForgotten
                        && !endsWithFiller(copy)
                        && !endsInCompactedEpoch(client, copy));
    }

    private boolean endsInCompactedEpoch(ClusterClient client, Copy copy) throws IOException {
        boolean isCompacted = context.link.topicConfig(copy.name().topic()).compacts();
        var source = new SourceReader(client, copy.leader, copy.name(), isCompacted);
        return isCompacted
                && new CompactedEpochs(source, copy.task.log, copy.local).explainTheUnknownEpoch();
    }

    /// The epoch of a filler may have no records in the source, which then forgets it.
    private static boolean endsWithFiller(Copy copy) {
        var last = LocalBatches.read(copy.task.log, copy.local.endOffset() - 1, 1);
        return last != null && last.startsWithFiller();
    }

    private static String truncation(Copy copy, long sourceEnd) {
        long end = copy.local.endOffset();
        var where =
                sourceEnd >= 0 && sourceEnd < end
                        ? "to offset " + sourceEnd
                        : "below offset " + end;
        return "the source's log was truncated %s, as after an unclean election, but the copy ends at offset %s"
                .formatted(where, end);
    }

    /// Starts a new local leader epoch above the source's, which replaces the task.
    private void raiseEpoch(Copy copy, long lostFrom, long lostTo) {
        var task = copy.task;
        var command =
                RaiseLeaderEpoch.newBuilder()
                        .setTopicId(task.topic.getTopicId())
                        .setPartition(task.name().partition())
                        .setLeaderEpoch(task.leaderEpoch)
                        .setNewLeaderEpoch(
                                Math.max(
                                        task.leaderEpoch + 1, copy.leader.epoch() + EPOCH_HEADROOM))
                        .setLogEndOffset(copy.local.endOffset())
                        .setLostFrom(lostFrom)
                        .setLostTo(lostTo);
        var _ = context.link.submit(LinkChange.newBuilder().setRaiseLeaderEpoch(command));
        retry(copy);
    }

    private void observe(ClusterClient client, Link link, List<Copy> partitions)
            throws IOException {
        var ends = new SourceOffsets<>(client, broker, partitions).highWatermarks();
        refreshPositions(partitions);
        for (var copy : partitions) {
            var end = ends.of(copy);
            if (end.isError()) {
                releaseForError(copy, end.errorCode());
            } else if (!copy.released) {
                recordProgress(copy, link, end.offset());
            }
        }
        if (link.getPaused()) {
            signal.await(PAUSED_INTERVAL_MS);
        }
    }

    /// Reads the source's end offsets of the partitions that are not fetched.
    private void observeWaiting(ClusterClient client, List<Copy> partitions) throws IOException {
        long nowMs = context.link.nowMs();
        if (nowMs - nextObservationMs < 0) {
            return;
        }
        var waiting =
                partitions.stream()
                        .filter(Copy::awaitsFollowers)
                        .filter(copy -> copy.task.progress.stalledMs(nowMs) >= OBSERVE_INTERVAL_MS)
                        .toList();
        if (waiting.isEmpty()) {
            return;
        }
        nextObservationMs = nowMs + OBSERVE_INTERVAL_MS;
        var ends = new SourceOffsets<>(client, broker, waiting).highWatermarks();
        for (var copy : waiting) {
            var end = ends.of(copy);
            if (!end.isError()) {
                copy.task.progress.updateEnd(end.offset(), nowMs, context.link.clock().wallMs());
            }
        }
    }

    private void fetch(ClusterClient client, Link link, List<Copy> partitions) throws IOException {
        var ready = new ArrayList<Copy>(partitions.size());
        for (var copy : partitions) {
            if (copy.awaitsFollowers()) {
                copy.task.progress.onWaiting(
                        "the local followers do not acknowledge the copied records",
                        context.link.nowMs());
            } else {
                ready.add(copy);
            }
        }
        if (ready.size() < partitions.size()) {
            observeWaiting(client, partitions);
        }
        if (ready.isEmpty()) {
            signal.await(SHORT_WAIT_MS);
            return;
        }
        var suspect = ready.stream().filter(copy -> copy.emptyUntil >= 0).findFirst();
        if (suspect.isPresent()) {
            ready.clear();
            ready.add(suspect.get());
        }
        boolean isUrgent = link.hasCutover() || ready.size() < partitions.size();
        var request = newFetch(ready, isUrgent, Copy::fetchOffset);
        if (sentAhead != null && !sentAhead.isSameAs(request)) {
            fetchesUntilSendAhead = FETCHES_AFTER_WRONG_GUESS;
        }
        sentAhead = null;
        var response = request.send(client, broker);
        var pending = new ArrayList<Pending>();
        schemaCheck = null;
        try {
            beginAppends(link, ready, response, pending);
            if (schemaCheck != null && (link.hasCutover() || isBehind(pending))) {
                context.schemaGate().expedite();
            }
            if (fetchesUntilSendAhead > 0) {
                fetchesUntilSendAhead--;
            } else if (!isUrgent && !context.isThrottled() && response.throttleTimeMs() == 0) {
                sendNextFetchAhead(client, ready, pending);
            }
        } finally {
            // The shards read from the receive buffer, which the next response overwrites.
            pending.forEach(each -> each.applied().exceptionally(_ -> null).join());
        }
        pending.forEach(each -> onApplied(link, each));
        if (response.throttleTimeMs() > 0) {
            signal.await(response.throttleTimeMs());
        }
    }

    /// While the copy is behind, lets the source send the next records during the appends. The
    /// response is used only if the next fetch is the same as this one.
    private void sendNextFetchAhead(ClusterClient client, List<Copy> fetched, List<Pending> pending)
            throws IOException {
        if (pending.size() == fetched.size() && isBehind(pending)) {
            var next = new ArrayList<>(fetched);
            Collections.rotate(next, -1);
            sentAhead = newFetch(next, false, copy -> Math.max(copy.expectedEnd, copy.sourceStart));
            sentAhead.sendAhead(client, broker);
        }
    }

    private static boolean isBehind(List<Pending> pending) {
        return pending.stream().anyMatch(each -> each.copy().expectedEnd < each.sourceEnd());
    }

    private SourceFetch newFetch(List<Copy> ready, boolean isUrgent, ToLongFunction<Copy> offset) {
        int maxBytes = context.requestBytes();
        int partitionBytes =
                Math.min(maxBytes, Math.max(PARTITION_BYTES_MIN, maxBytes / ready.size()));
        var request =
                new SourceFetch(
                        Math.min(FETCH_MIN_BYTES, maxBytes / 2),
                        maxBytes,
                        isUrgent ? SHORT_WAIT_MS * 3 : FETCH_WAIT_MS);
        for (var copy : ready) {
            request.add(copy.task.name(), copy.leader, offset.applyAsLong(copy), partitionBytes);
        }
        return request;
    }

    private void beginAppends(
            Link link, List<Copy> fetched, SourceFetch.Response response, List<Pending> pending)
            throws IOException {
        boolean isEmpty =
                response.partitions().values().stream()
                        .noneMatch(data -> SourceFetch.recordsOf(data).hasRemaining());
        for (var copy : fetched) {
            var data = response.partitions().get(copy.task.name());
            var applied = data == null ? null : onData(link, copy, data, isEmpty);
            if (applied != null) {
                pending.add(new Pending(copy, data.highWatermark(), applied));
            }
        }
    }

    /// Returns null if the task was released or the response says nothing.
    private @Nullable CompletableFuture<Applied> onData(
            Link link, Copy copy, PartitionData data, boolean isResponseEmpty) throws IOException {
        if (data.errorCode() != Errors.NONE.code()) {
            // For OFFSET_OUT_OF_RANGE, the next validation finds out at which end.
            releaseForError(copy, data.errorCode());
            return null;
        }
        if (data.preferredReadReplica() >= 0) {
            // The response has no records, which must not be taken for compaction.
            release(copy, "the source's replica.selector.class redirects the link to a follower");
            return null;
        }
        var records = SourceFetch.recordsOf(data);
        var local = copy.local;
        long fetchOffset = copy.fetchOffset();
        boolean isDue = !records.hasRemaining() && fetchOffset < data.highWatermark();
        boolean isCompactedAway =
                isCompactedAway(copy, isDue && isResponseEmpty ? data.highWatermark() : -1);
        if (fetchOffset > local.endOffset()) {
            if (isDue && !isCompactedAway) {
                return null; // The batch that contains the log start offset is not known yet.
            }
            long first = FetchedBatches.firstOffset(records, fetchOffset);
            if (first > local.endOffset()) {
                restart(copy, first);
                return null;
            }
            if (copy.leader.epoch() >= copy.task.leaderEpoch) {
                raiseEpoch(copy, 0, 0);
                return null;
            }
        }
        copy.sourceStart = Math.max(copy.sourceStart, data.logStartOffset());
        try {
            var batches =
                    isCompactedAway
                            ? FetchedBatches.filler(data.highWatermark(), copy.leader.epoch())
                            : FetchedBatches.of(records, local.endOffset(), local.lastEpoch());
            return apply(copy, batches, schemasOf(link, copy, batches, data.highWatermark()));
        } catch (LinkException e) {
            fail(copy, e.getMessage());
            return null;
        }
    }

    /// Older versions of Kafka compact the end of a log away without leaving an empty batch. A
    /// mistake here would skip records, so a second response must confirm it. That one is for this
    /// partition alone, so no size limit explains it. The topic must be compacted, because a read
    /// from tiered storage can be empty too.
    ///
    /// @param emptyUntil the high watermark if the response lacks records that are due, or -1
    private boolean isCompactedAway(Copy copy, long emptyUntil) {
        boolean isSuspect =
                emptyUntil >= 0 && context.link.topicConfig(copy.task.name().topic()).compacts();
        boolean isConfirmed = isSuspect && copy.emptyUntil == emptyUntil;
        copy.emptyUntil = isSuspect && !isConfirmed ? emptyUntil : -1;
        return isConfirmed;
    }

    /// Continues at the source's log start. The local records are older, so the source has deleted
    /// them too.
    private void restart(Copy copy, long offset) throws IOException {
        if (stillLed(List.of(copy)).isEmpty()) {
            return;
        }
        long end = copy.local.endOffset();
        var before = copy.task.progress.current();
        boolean isLoss = end > 0 || (before.getKnown() && before.getStartOffset() == 0);
        if (isLoss) {
            LOGGER.atWarn()
                    .addKeyValue("link", context.link.name())
                    .addKeyValue("partition", copy.task.name())
                    .addKeyValue("fromOffset", end)
                    .addKeyValue("toOffset", offset)
                    .log("the source deleted records before they were copied");
        }
        copy.task
                .onShard(log -> {
                    log.restartInNextEpoch(offset);
                    return log;
                })
                .join();
        raiseEpoch(copy, isLoss ? end : offset, offset);
    }

    /// Does not wait, so that the copying continues while the quorum is unavailable.
    private void confirmStart(Copy copy) {
        long start = copy.sourceStart;
        if (start > Math.max(copy.confirmedStart, copy.local.startOffset())
                && copy.confirmation.isDone()) {
            copy.confirmation =
                    context.link
                            .store()
                            .barrier()
                            .thenRun(() -> {
                                if (copy.task.isCurrentIn(context.link.image())) {
                                    copy.confirmedStart = start;
                                }
                            });
        }
    }

    /// Completes with an empty string once the batches can be decoded here, or with the problem.
    private CompletableFuture<String> schemasOf(
            Link link, Copy copy, FetchedBatches batches, long sourceEnd) {
        if (!link.hasPair()
                || !batches.bytes().hasRemaining()
                || batches.endOffset() <= copy.schemasEnd) {
            return HAS_SCHEMAS;
        }
        if (schemaCheck == null) {
            schemaCheck = context.schemaGate().nextCheck();
        }
        return schemaCheck.thenApply(problem -> {
            copy.schemasEnd = problem.isEmpty() ? sourceEnd : 0;
            return problem;
        });
    }

    private CompletableFuture<Applied> apply(
            Copy copy, FetchedBatches batches, CompletableFuture<String> schemas) {
        var local = copy.local;
        confirmStart(copy);
        var links = context.link.image().links();
        long start =
                Math.min(
                        copy.confirmedStart,
                        Cuts.startLimit(links, copy.name().topic(), copy.name().partition()));
        var bytes = batches.bytes();
        copy.expectedEnd = batches.endOffset();
        if (!bytes.hasRemaining()
                && local.highWatermark() == local.endOffset()
                && local.startOffset() >= Math.min(start, local.endOffset())) {
            return CompletableFuture.completedFuture(new Applied(null, local));
        }
        long wallMs = context.link.clock().wallMs();
        copy.task.progress.onCopied(batches.maxTimestampMs(), wallMs);
        if (batches.hasGaps() && links.pairLink() != null) {
            copy.task.progress.onCompactedFetch();
        }
        if (batches.hasGaps() && local.endOffset() > local.startOffset()) {
            var config = context.link.topicConfig(copy.task.name().topic());
            copy.task.progress.onCompactedBatches(config.deleteRetentionMs(), wallMs);
        }
        return schemas.thenCompose(problem ->
                copy.task.onShard(log -> {
                    if (!problem.isEmpty()) {
                        return new Applied(
                                AppendResult.Rejected.of(Errors.REQUEST_TIMED_OUT, problem), null);
                    }
                    var result = bytes.hasRemaining() ? log.append(local.endOffset(), bytes) : null;
                    log.followLogStart(start);
                    return new Applied(result, log.position());
                }));
    }

    private void onApplied(Link link, Pending pending) {
        var copy = pending.copy();
        var applied = pending.applied().join();
        if (applied.result() instanceof AppendResult.Rejected(var error, var message, _)) {
            if (error == Errors.KAFKA_STORAGE_ERROR) {
                copy.task.progress.onStorageFailure(isHeldByCut(copy), context.link.nowMs());
            }
            release(
                    copy,
                    error == Errors.CORRUPT_MESSAGE
                            ? "the source sent a corrupt batch: " + message
                            : message);
            return;
        }
        if (applied.position() == null) {
            release(copy, LOCAL_LOG_UNAVAILABLE);
            return;
        }
        if (applied.result() instanceof AppendResult.Appended appended) {
            copy.previousEnd = copy.local.endOffset();
            context.onCopied(appended.sizeBytes());
        }
        copy.local = applied.position();
        recordProgress(copy, link, pending.sourceEnd());
    }

    /// Returns true if the last cut keeps records from being deleted, compacted or uploaded.
    private boolean isHeldByCut(Copy copy) {
        var links = context.link.image().links();
        var name = copy.name();
        var config = context.link.topicConfig(name.topic());
        long startLimit = Cuts.startLimit(links, name.topic(), name.partition());
        return Math.min(copy.sourceStart, copy.local.endOffset())
                        > Math.max(startLimit, copy.local.startOffset())
                || ((config.compacts() || config.tiered().enabled())
                        && copy.local.endOffset()
                                > Cuts.stableLimit(links, name.topic(), name.partition()));
    }

    private void recordProgress(Copy copy, Link link, long sourceEnd) {
        long copied = copy.local.highWatermark();
        recordProgress(copy, link.getCutoverId(), copy.sourceStart, copied, sourceEnd);
    }
}
