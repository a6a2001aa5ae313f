package io.moldau.broker.coordinator;

import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/// What one strand of a coordinator has in memory: takes an id over when it is asked for, wakes it
/// in time, and lets go of it when its seat moves or the store knows as much.
///
/// Called by tasks of the strand.
public final class Slots<S extends Slot> {
    private final Protocol<S> protocol;
    private final Seats seats;
    private final Strand strand;
    private final LongSupplier nowMs;
    private final Map<String, S> slots = new HashMap<>();

    /// @param nowMs the time by which cores ask to be woken
    public Slots(Protocol<S> protocol, Seats seats, Strand strand, LongSupplier nowMs) {
        this.protocol = protocol;
        this.seats = seats;
        this.strand = strand;
        this.nowMs = nowMs;
    }

    /// `id` as this node coordinates it now; to be [settled][#settle] after use.
    ///
    /// @throws RuntimeException [Protocol#elsewhere], where another node does
    public S get(String id) {
        var known = slots.get(id);
        if (known != null) {
            resignIfElsewhere(known);
        }
        int epoch = seats.epochOf(id);
        if (epoch == Seats.NOT_HERE) {
            throw protocol.elsewhere(id);
        }
        return slots.computeIfAbsent(id, _ -> protocol.restore(id, epoch));
    }

    /// Those in memory, as a view.
    public Collection<S> all() {
        return Collections.unmodifiableCollection(slots.values());
    }

    /// False for one that was let go of.
    public boolean holds(S slot) {
        return slot.equals(slots.get(slot.id()));
    }

    /// For an answer that no command confirms. A node that has been succeeded, and has not heard of
    /// it, does not know who has joined since: so it makes sure first that it has the seat.
    ///
    /// @return `answer`, on the store's thread; fails with [Protocol#elsewhere] where it has not
    public <A> CompletableFuture<A> whenHeld(S slot, A answer) {
        return seats.stillHolds(slot.id(), slot.coordinatorEpoch())
                .thenApply(isHere -> {
                    if (isHere) {
                        return answer;
                    }
                    throw protocol.elsewhere(slot.id());
                });
    }

    /// Puts a core of another kind in the place of one.
    public S replace(S slot, S successor) {
        slot.cancelTimer();
        slots.put(slot.id(), successor);
        return successor;
    }

    /// After every step: lets go of what the store knows as well, and otherwise sees to it that it
    /// is woken in time.
    public void settle(S slot) {
        if (slot.isDead() || (slot.storeIsLevel() && slot.isIdle())) {
            slot.cancelTimer();
            if (slot.storeIsLevel()) {
                slots.remove(slot.id(), slot);
            }
        } else {
            slot.wakeInTime(strand, nowMs.getAsLong(), () -> protocol.onTime(slot));
        }
    }

    /// Seats have moved: lets go of what others coordinate by now, and takes over those of `ids`
    /// that have come here, so that time passes for them though nobody asks.
    public void follow(List<String> ids) {
        List.copyOf(slots.values()).forEach(this::resignIfElsewhere);
        for (var id : ids) {
            if (seats.isHere(id)) {
                settle(get(id));
            }
        }
    }

    /// Lets go of all.
    public void resign() {
        List.copyOf(slots.values()).forEach(this::resign);
    }

    private void resignIfElsewhere(S slot) {
        if (slot.coordinatorEpoch() != seats.epochOf(slot.id())) {
            resign(slot);
        }
    }

    private void resign(S slot) {
        slots.remove(slot.id(), slot);
        slot.cancelTimer();
        protocol.onResigned(slot);
    }
}
