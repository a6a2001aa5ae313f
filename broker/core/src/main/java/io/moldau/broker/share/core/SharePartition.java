package io.moldau.broker.share.core;

import io.moldau.broker.share.core.RecordState.Acquired;
import io.moldau.broker.share.core.RecordState.Archiving;
import io.moldau.broker.share.core.RecordState.Available;
import io.moldau.broker.share.core.RecordState.Finished;
import io.moldau.env.Invariant;
import io.moldau.metadata.share.SharePartitionImage;
import io.moldau.proto.share.OldestRecord;
import io.moldau.proto.share.SharePartitionStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// The state machine of one share partition.
///
/// ```
///            acquire               accept, gap
/// Available ---------> Acquired ----------------------------------------> Finished
///     ^                 |    |     reject, or release at the limit           ^
///     +-----------------+    +--------------------------------> Archiving ---+
///      release, lock timeout
/// ```
///
/// Archiving is skipped if the group has no dead-letter topic. After each call, the caller must
/// save [#image] if [#takeChanged()] returns true, and must not send a response or a dead letter
/// that depends on the change before the save is durable.
public final class SharePartition {
    private final RecordWindow window;
    private SharePartitionSettings settings;
    private boolean isChanged;

    /// The last time at which a record was acquired.
    private long lastDeliveryMs;

    /// Restores a share partition. The records that were acquired are available again, unless that
    /// delivery was their last.
    public SharePartition(
            long startOffset,
            List<SharePartitionImage.Range> saved,
            SharePartitionSettings settings,
            long nowMs) {
        this.window = SavedWindow.restore(startOffset, saved);
        this.settings = settings;
        this.lastDeliveryMs = nowMs;
        reconfigure(settings);
    }

    public SharePartitionSettings settings() {
        return settings;
    }

    /// Applies a lower delivery limit, or the removal of the dead-letter topic, to the records.
    public void reconfigure(SharePartitionSettings changed) {
        settings = changed;
        window.updateAll(range ->
                switch (range.state()) {
                    case Available(int count, _) when count >= settings.deliveryLimit() ->
                            toArchived(count, false);
                    case Archiving _ when !settings.hasDeadLetterTopic() -> toFinished();
                    default -> range.state();
                });
    }

    // ---- acquisition ----

    /// Returns the offsets that a fetch should read, or null if it can acquire nothing.
    public @Nullable AcquisitionPlan plan(AcquisitionPlan.Demand demand, long readableEnd) {
        return AcquisitionPlan.of(window, settings, demand, readableEnd);
    }

    /// Returns true if a fetch of some member could acquire a record.
    public boolean hasAcquirable(long readableEnd) {
        for (var range : window.ranges()) {
            if (range.first() < readableEnd
                    && range.state() instanceof Available available
                    && !available.isBackingOff()) {
                return true;
            }
        }
        return window.endOffset() < readableEnd && AcquisitionPlan.freeLocks(window, settings) > 0;
    }

    /// Acquires the planned records, and finishes the offsets that have none. Those are transaction
    /// markers, aborted records and compaction gaps, which would otherwise hold the start offset.
    ///
    /// @param records the offsets of the deliverable batches from the plan's first offset on
    /// @param scannedEnd the offset up to which `records` is complete
    public List<AcquiredRange> acquire(
            String memberId,
            AcquisitionPlan plan,
            List<OffsetRange> records,
            long scannedEnd,
            long nowMs) {
        var acquired = new ArrayList<AcquiredRange>(2);
        long next = plan.first();
        for (var batches : records) {
            skip(next, batches.first() - 1);
            long first = Math.max(next, batches.first());
            if (first > plan.last()) {
                return acquired;
            }
            window.update(
                    first,
                    Math.min(batches.last(), plan.maxLast()),
                    range -> acquire(range, memberId, plan, nowMs, acquired));
            if (batches.last() > plan.maxLast()) {
                return acquired;
            }
            next = batches.last() + 1;
        }
        skip(next, scannedEnd - 1);
        return acquired;
    }

    private RecordState acquire(
            RecordWindow.Range range,
            String memberId,
            AcquisitionPlan plan,
            long nowMs,
            List<AcquiredRange> acquired) {
        if (!(range.state() instanceof Available available)
                || available.isBackingOff()
                || settings.isolates(available.deliveryCount()) != plan.isIsolated()) {
            return range.state();
        }
        int count = available.deliveryCount() + 1;
        Invariant.check(
                count <= settings.deliveryLimit(),
                "delivery %s of offset %s exceeds the limit",
                count,
                range.first());
        acquired.add(new AcquiredRange(range.first(), range.last(), count));
        isChanged = true;
        lastDeliveryMs = nowMs;
        return new Acquired(memberId, count, nowMs + settings.lockDurationMs());
    }

    /// Finishes the available offsets of a range that has no records to deliver.
    private void skip(long first, long last) {
        window.update(
                first,
                last,
                range -> range.state() instanceof Available ? toFinished() : range.state());
    }

    /// Reverts an acquisition whose records were not sent, so that it does not count as a delivery.
    public void revert(String memberId, List<AcquiredRange> unsent) {
        for (var acquired : unsent) {
            window.update(
                    acquired.first(),
                    acquired.last(),
                    range -> {
                        if (range.state() instanceof Acquired(var owner, int count, _)
                                && owner.equals(memberId)
                                && count == acquired.deliveryCount()) {
                            isChanged = true;
                            // The limit may have been lowered since the acquisition.
                            return count > settings.deliveryLimit()
                                    ? toArchived(count - 1, false)
                                    : Available.immediately(count - 1);
                        }
                        return range.state();
                    });
        }
    }

    // ---- acknowledgement ----

    /// Applies all acknowledgements or none. Offsets below the start offset are ignored.
    ///
    /// @param acknowledgements in ascending order of their first offsets
    /// @return null on success
    public @Nullable ShareError acknowledge(
            String memberId, List<Acknowledgement> acknowledgements, long nowMs) {
        long previousLast = Long.MIN_VALUE;
        for (var acknowledgement : acknowledgements) {
            var error = validate(memberId, acknowledgement, previousLast);
            if (error != null) {
                return error;
            }
            previousLast = acknowledgement.last();
        }
        for (var acknowledgement : acknowledgements) {
            window.update(
                    acknowledgement.first(),
                    acknowledgement.last(),
                    range ->
                            range.state() instanceof Acquired acquired
                                    ? acknowledged(acquired, acknowledgement.type(), nowMs)
                                    : range.state());
        }
        return null;
    }

    private @Nullable ShareError validate(
            String memberId, Acknowledgement acknowledgement, long previousLast) {
        long first = Math.max(acknowledgement.first(), window.startOffset());
        long last = acknowledgement.last();
        if (last < first) {
            return null;
        }
        if (last >= window.endOffset()) {
            return new ShareError(
                    window.ranges().isEmpty()
                            ? Errors.INVALID_RECORD_STATE
                            : Errors.INVALID_REQUEST,
                    "Offset %s has not been delivered.".formatted(last));
        }
        if (first <= previousLast) {
            return invalidState("Offset %s is acknowledged twice.".formatted(first));
        }
        for (var range : window.overlapping(first, last)) {
            boolean isOwned =
                    range.state() instanceof Acquired acquired
                            && acquired.memberId().equals(memberId);
            if (!isOwned) {
                return invalidState(
                        "The member does not hold the lock of offset %s; the lock may have expired."
                                .formatted(Math.max(first, range.first())));
            }
        }
        return acknowledgement.type() == Acknowledgement.Type.RENEW && !settings.allowsRenewal()
                ? invalidState(
                        "Locks cannot be renewed: the group has share.renew.acknowledge.enable=false.")
                : null;
    }

    private static ShareError invalidState(String message) {
        return new ShareError(Errors.INVALID_RECORD_STATE, message);
    }

    private RecordState acknowledged(Acquired record, Acknowledgement.Type type, long nowMs) {
        return switch (type) {
            case GAP, ACCEPT -> toFinished();
            case RELEASE -> toReleased(record, nowMs);
            case REJECT -> toArchived(record.deliveryCount(), true);
            case RENEW ->
                    new Acquired(
                            record.memberId(),
                            record.deliveryCount(),
                            nowMs + settings.lockDurationMs());
        };
    }

    /// Releases the records of a member whose session has ended.
    public void release(String memberId, long nowMs) {
        window.updateAll(range ->
                range.state() instanceof Acquired acquired && acquired.memberId().equals(memberId)
                        ? toReleased(acquired, nowMs)
                        : range.state());
    }

    /// A release needs no save, because the acquisition was saved in the same form.
    private RecordState toReleased(Acquired record, long nowMs) {
        int count = record.deliveryCount();
        if (count >= settings.deliveryLimit()) {
            return toArchived(count, false);
        }
        long backoffMs = settings.backoffAfter(count);
        return backoffMs == 0
                ? Available.immediately(count)
                : new Available(count, nowMs + backoffMs);
    }

    private RecordState toArchived(int deliveryCount, boolean isRejected) {
        isChanged = true;
        return settings.hasDeadLetterTopic()
                ? new Archiving(deliveryCount, isRejected)
                : RecordState.FINISHED;
    }

    private RecordState toFinished() {
        isChanged = true;
        return RecordState.FINISHED;
    }

    // ---- timers ----

    /// Returns the time of the next lock timeout or end of a back-off, or [Long#MAX_VALUE].
    public long wakeAtMs() {
        long earliest = Long.MAX_VALUE;
        for (var range : window.ranges()) {
            if (range.state() instanceof Acquired acquired) {
                earliest = Math.min(earliest, acquired.lockDeadlineMs());
            } else if (range.state() instanceof Available available && available.isBackingOff()) {
                earliest = Math.min(earliest, available.availableAtMs());
            }
        }
        return earliest;
    }

    /// Releases the expired locks and ends the elapsed back-offs.
    ///
    /// @return the number of records whose lock has expired
    public long onTimer(long nowMs) {
        long expired =
                count(state ->
                        state instanceof Acquired acquired && acquired.lockDeadlineMs() <= nowMs);
        window.updateAll(range ->
                switch (range.state()) {
                    case Acquired acquired when acquired.lockDeadlineMs() <= nowMs ->
                            toReleased(acquired, nowMs);
                    case Available(int count, long availableAtMs) when availableAtMs <= nowMs ->
                            Available.immediately(count);
                    default -> range.state();
                });
        return expired;
    }

    // ---- the log ----

    /// Finishes the records that retention has deleted. An acquired one can still be acknowledged.
    public void onLogStart(long logStartOffset) {
        if (logStartOffset > window.startOffset()) {
            skip(window.startOffset(), logStartOffset - 1);
        }
    }

    /// Discards the state from `offset` on. The log has lost those records, so the offsets now
    /// belong to records that were never delivered.
    public void onLogTruncated(long offset) {
        isChanged |= offset < window.endOffset();
        window.truncateTo(offset);
    }

    // ---- dead letters ----

    /// Returns the first records that must be written to the dead-letter topic.
    public List<ArchivingRange> archiving(int maxRecords) {
        var found = new ArrayList<ArchivingRange>();
        long remaining = maxRecords;
        for (var range : window.ranges()) {
            if (remaining > 0
                    && range.state() instanceof Archiving(int count, boolean isRejected)) {
                long length = Math.min(remaining, range.length());
                found.add(
                        new ArchivingRange(
                                range.first(), range.first() + length - 1, count, isRejected));
                remaining -= length;
            }
        }
        return found;
    }

    /// Finishes the records of `written` below `endOffset`, whose dead letters are committed.
    public void onDeadLettersWritten(List<ArchivingRange> written, long endOffset) {
        for (var range : written) {
            window.update(
                    range.first(),
                    Math.min(range.last(), endOffset - 1),
                    part -> part.state() instanceof Archiving ? toFinished() : part.state());
        }
    }

    // ---- saving and monitoring ----

    /// Returns true if the durable state has changed since the previous call.
    public boolean takeChanged() {
        boolean wasChanged = isChanged;
        isChanged = false;
        return wasChanged;
    }

    public SharePartitionImage image(long stateEpoch, int leaderEpoch) {
        return new SharePartitionImage(
                stateEpoch, leaderEpoch, window.startOffset(), SavedWindow.rangesOf(window));
    }

    /// Returns the offsets, counts and oldest record of the partition's status.
    public SharePartitionStatus.Builder status(long highWatermark, long readableEnd, long nowMs) {
        boolean isStalled = window.endOffset() < readableEnd && !hasAcquirable(readableEnd);
        var status =
                SharePartitionStatus.newBuilder()
                        .setStartOffset(window.startOffset())
                        .setLag(
                                count(state -> !(state instanceof Finished))
                                        + Math.max(0, highWatermark - window.endOffset()))
                        .setAcquired(count(Acquired.class::isInstance))
                        .setAwaitingRedelivery(count(Available.class::isInstance))
                        .setAwaitingDeadLetter(count(Archiving.class::isInstance))
                        .setStalledMs(isStalled ? Math.max(1, nowMs - lastDeliveryMs) : 0);
        return window.ranges().isEmpty()
                ? status
                : status.setOldest(oldest(window.ranges().getFirst().state(), nowMs));
    }

    private static OldestRecord.Builder oldest(RecordState state, long nowMs) {
        var record = OldestRecord.newBuilder();
        return switch (state) {
            case Acquired(var memberId, int count, long deadlineMs) ->
                    record.setState("acquired")
                            .setDeliveryCount(count)
                            .setMemberId(memberId)
                            .setRemainingMs(Math.max(0, deadlineMs - nowMs));
            case Available(int count, long availableAtMs) ->
                    record.setState("available")
                            .setDeliveryCount(count)
                            .setRemainingMs(availableAtMs > nowMs ? availableAtMs - nowMs : 0);
            case Archiving(int count, _) -> record.setState("archiving").setDeliveryCount(count);
            case Finished _ -> throw new IllegalStateException("the first range is finished");
        };
    }

    private long count(Predicate<RecordState> condition) {
        long count = 0;
        for (var range : window.ranges()) {
            count += condition.test(range.state()) ? range.length() : 0;
        }
        return count;
    }
}
