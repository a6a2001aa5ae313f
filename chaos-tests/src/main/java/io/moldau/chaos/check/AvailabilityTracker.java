package io.moldau.chaos.check;

import io.moldau.chaos.check.HistoryCheckResult.Recovery;
import io.moldau.chaos.check.HistoryCheckResult.UnavailableInterval;
import io.moldau.chaos.history.MicroOp.Poll;
import io.moldau.chaos.history.MicroOp.Polled;
import io.moldau.chaos.history.MicroOp.Send;
import io.moldau.chaos.history.MicroOp.Sent;
import io.moldau.chaos.history.Operation;
import io.moldau.chaos.timeline.FaultSpan;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.stream.IntStream;

/// Measures how long partitions acknowledged no records, and how long it took after each fault
/// until all partitions acknowledged records again.
final class AvailabilityTracker {
    /// Shorter intervals occur in normal operation, for example from batching or a controlled
    /// leader change.
    static final long INTERVAL_MIN_NANOS = 500_000_000L;

    private static final int INTERVALS_MAX = 200;
    private static final long NOT_WAITING = -1;

    private final KeyTable keys;
    private final List<FaultSpan> faults;
    private final int[] faultsByStartTime;
    private final List<KeyState> keyStates = new ArrayList<>();
    private final BitSet sentTo = new BitSet();
    private final PriorityQueue<UnavailableInterval> longest =
            new PriorityQueue<>(Comparator.comparingLong(UnavailableInterval::nanos));
    private final List<PendingRecovery> pendingRecoveries = new ArrayList<>();
    private final List<Recovery> recoveries = new ArrayList<>();
    private int nextFault;

    /// @param faults in any order; a [Recovery] refers to a fault by its index in this list
    AvailabilityTracker(KeyTable keys, List<FaultSpan> faults) {
        this.keys = keys;
        this.faults = faults;
        faultsByStartTime =
                IntStream.range(0, faults.size())
                        .boxed()
                        .sorted(Comparator.comparingLong(i -> faults.get(i).startNanos()))
                        .mapToInt(Integer::intValue)
                        .toArray();
    }

    /// A fault after which some keys have not yet acknowledged a record that was sent after its
    /// start.
    private record PendingRecovery(int fault, BitSet missing) {}

    /// Tracks since when a key has had an outstanding acknowledgement. A key that receives no sends
    /// counts as available. A key whose sends failed or timed out remains unavailable.
    private static final class KeyState {
        private long sinceNanos = NOT_WAITING;
        private long latestNanos;
        private int inFlight;
    }

    void onInvoke(Operation op) {
        keyIndexesOf(op).stream()
                .forEach(keyIndex -> {
                    sentTo.set(keyIndex);
                    var state = stateOf(keyIndex);
                    state.inFlight++;
                    state.latestNanos = op.timeNanos();
                    if (state.sinceNanos == NOT_WAITING) {
                        state.sinceNanos = op.timeNanos();
                    }
                });
    }

    /// Records a send that failed or has an unknown outcome.
    void onNotAcknowledged(Operation invocation, long timeNanos) {
        keyIndexesOf(invocation).stream()
                .forEach(keyIndex -> {
                    stateOf(keyIndex).inFlight--;
                    stateOf(keyIndex).latestNanos = timeNanos;
                });
    }

    void onAcknowledged(Operation invocation, long timeNanos) {
        trackStartedFaults(invocation.timeNanos());
        var acknowledged = keyIndexesOf(invocation);
        acknowledged.stream().forEach(keyIndex -> endInterval(keyIndex, timeNanos));
        pendingRecoveries.removeIf(
                fault -> recordIfRecovered(fault, invocation, acknowledged, timeNanos));
    }

    private void endInterval(int keyIndex, long timeNanos) {
        var state = stateOf(keyIndex);
        recordInterval(keyIndex, state.sinceNanos, timeNanos);
        state.inFlight--;
        state.latestNanos = timeNanos;
        state.sinceNanos = state.inFlight > 0 ? timeNanos : NOT_WAITING;
    }

    private boolean recordIfRecovered(
            PendingRecovery fault, Operation invocation, BitSet acknowledged, long timeNanos) {
        long faultNanos = faults.get(fault.fault()).startNanos();
        if (invocation.timeNanos() < faultNanos) {
            return false; // The send was in flight before the fault.
        }
        fault.missing().andNot(acknowledged);
        if (fault.missing().isEmpty()) {
            recoveries.add(new Recovery(fault.fault(), timeNanos - faultNanos));
            return true;
        }
        return false;
    }

    /// Starts tracking the faults that began up to `timeNanos`. Every key that was in use when a
    /// fault began must recover.
    private void trackStartedFaults(long timeNanos) {
        while (nextFault < faultsByStartTime.length
                && faults.get(faultsByStartTime[nextFault]).startNanos() <= timeNanos) {
            pendingRecoveries.add(
                    new PendingRecovery(faultsByStartTime[nextFault++], (BitSet) sentTo.clone()));
        }
    }

    private void recordInterval(int keyIndex, long sinceNanos, long untilNanos) {
        if (sinceNanos == NOT_WAITING || untilNanos - sinceNanos < INTERVAL_MIN_NANOS) {
            return;
        }
        longest.add(new UnavailableInterval(keys.at(keyIndex).key(), sinceNanos, untilNanos));
        if (longest.size() > INTERVALS_MAX) {
            longest.poll();
        }
    }

    private KeyState stateOf(int keyIndex) {
        while (keyStates.size() <= keyIndex) {
            keyStates.add(new KeyState());
        }
        return keyStates.get(keyIndex);
    }

    /// Returns the indexes of the keys that an operation sends to.
    private BitSet keyIndexesOf(Operation op) {
        var keyIndexes = new BitSet();
        for (var mop : op.microOps()) {
            switch (mop) {
                case Send(var key, _) -> keyIndexes.set(keys.indexOf(key));
                case Sent(var key, _, _) -> keyIndexes.set(keys.indexOf(key));
                case Poll(), Polled(_) -> {}
            }
        }
        return keyIndexes;
    }

    /// Closes the intervals and recoveries that are still open. Must be called once, after the last
    /// operation.
    void finish() {
        for (int keyIndex = 0; keyIndex < keyStates.size(); keyIndex++) {
            var state = keyStates.get(keyIndex);
            recordInterval(keyIndex, state.sinceNanos, state.latestNanos);
        }
        pendingRecoveries.forEach(
                fault -> recoveries.add(new Recovery(fault.fault(), Recovery.NEVER)));
        for (; nextFault < faultsByStartTime.length; nextFault++) {
            recoveries.add(new Recovery(faultsByStartTime[nextFault], Recovery.NEVER));
        }
    }

    /// Returns the unavailable intervals, longest first.
    List<UnavailableInterval> unavailableIntervals() {
        return longest.stream()
                .sorted(Comparator.comparingLong(UnavailableInterval::nanos).reversed())
                .toList();
    }

    /// Returns the recoveries in the order of the faults.
    List<Recovery> recoveries() {
        return recoveries.stream().sorted(Comparator.comparingInt(Recovery::fault)).toList();
    }
}
