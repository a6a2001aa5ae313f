package io.moldau.broker.share.core;

import io.moldau.broker.share.core.RecordState.Acquired;
import io.moldau.broker.share.core.RecordState.Available;
import io.moldau.broker.share.core.RecordState.Finished;
import java.util.Collection;
import java.util.HashSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The offsets that a fetch acquires if they have records. The plan is made before the log is read,
/// so that only those batches are read.
///
/// @param first the first offset to acquire
/// @param last the offset at which the fetch has enough records
/// @param maxLast the highest offset to which `last` may be rounded up to complete a batch
/// @param isIsolated whether the records have failed often and are delivered apart from others
public record AcquisitionPlan(long first, long last, long maxLast, boolean isIsolated) {

    /// The limits of a fetch in one partition.
    ///
    /// @param isExact whether `maxRecords` must not be exceeded to complete a batch (KIP-1206)
    /// @param waitingMembers supplies the members whose fetches wait for this partition
    public record Demand(
            String memberId,
            int maxRecords,
            boolean isExact,
            Supplier<Collection<String>> waitingMembers) {}

    /// Plans the redeliveries first, and then as many new records as the lock limit allows.
    ///
    /// @param readableEnd the high watermark, or the last stable offset with `read_committed`
    /// @return null if the fetch can acquire nothing
    static @Nullable AcquisitionPlan of(
            RecordWindow window, SharePartitionSettings settings, Demand demand, long readableEnd) {
        long allowance =
                settings.isFair() ? fairAllowance(window, settings, demand) : settings.maxLocks();
        long wanted =
                settings.isFair() ? Math.min(demand.maxRecords(), allowance) : demand.maxRecords();
        long remaining = wanted;
        long first = -1;
        long last = -1;
        boolean mayTakeNew = true;
        for (var range : window.ranges()) {
            if (remaining <= 0 || range.first() >= readableEnd) {
                break;
            }
            if (!(range.state() instanceof Available available) || available.isBackingOff()) {
                continue;
            }
            boolean isolates = settings.isolates(available.deliveryCount());
            if (isolates && first < 0) {
                return isolated(range, available.deliveryCount(), remaining, settings, readableEnd);
            }
            // A response contains every batch between its first and its last record.
            if (isolates || (first >= 0 && range.first() - last > settings.maxLocks())) {
                mayTakeNew = false;
                break;
            }
            long count = Math.min(remaining, range.length());
            first = first < 0 ? range.first() : first;
            last = range.first() + count - 1;
            remaining -= count;
        }
        long end = window.endOffset();
        long freeLocks = freeLocks(window, settings);
        long newRecords = Math.min(Math.min(remaining, freeLocks), readableEnd - end);
        if (mayTakeNew && newRecords > 0 && (first < 0 || end - last <= settings.maxLocks())) {
            first = first < 0 ? end : first;
            last = end + newRecords - 1;
            remaining -= newRecords;
        }
        if (first < 0) {
            return null;
        }
        last = Math.min(last, readableEnd - 1);
        long maxLast =
                demand.isExact()
                        ? last
                        : last + (settings.isFair() ? allowance - (wanted - remaining) : allowance);
        return new AcquisitionPlan(
                first, last, freeLocks > 0 ? maxLast : Math.min(maxLast, end - 1), false);
    }

    /// Delivers half of the range, and a single record on the last attempt. A record that makes its
    /// consumer crash then does not use up the deliveries of its neighbors.
    private static AcquisitionPlan isolated(
            RecordWindow.Range range,
            int deliveryCount,
            long maxRecords,
            SharePartitionSettings settings,
            long readableEnd) {
        boolean isLastAttempt = deliveryCount + 1 >= settings.deliveryLimit();
        long count = isLastAttempt ? 1 : Math.clamp(range.length() / 2, 1, maxRecords);
        long last = Math.min(range.first() + count, readableEnd) - 1;
        return new AcquisitionPlan(range.first(), last, last, true);
    }

    /// Returns how many new records the lock limit allows; not positive if it is reached.
    static long freeLocks(RecordWindow window, SharePartitionSettings settings) {
        if (!settings.countsOnlyUnfinished()) {
            return settings.maxLocks() - (window.endOffset() - window.startOffset());
        }
        long free = settings.maxLocks();
        for (var range : window.ranges()) {
            free -= range.state() instanceof Finished ? 0 : range.length();
        }
        return free;
    }

    /// Divides the locks among the members that hold or wait for one, and returns how many more
    /// this member may hold.
    private static long fairAllowance(
            RecordWindow window, SharePartitionSettings settings, Demand demand) {
        var members = new HashSet<>(demand.waitingMembers().get());
        members.add(demand.memberId());
        long held = 0;
        for (var range : window.ranges()) {
            if (range.state() instanceof Acquired acquired) {
                members.add(acquired.memberId());
                held += acquired.memberId().equals(demand.memberId()) ? range.length() : 0;
            }
        }
        return Math.max(1, settings.maxLocks() / members.size()) - held;
    }
}
