package io.moldau.broker.coordinator;

import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/// Manages the in-memory entries of one coordinator shard. It loads an entry on first use and
/// schedules its timer. It unloads the entry when ownership moves to another node, or when the
/// entry is idle and saved.
///
/// Must be called on the coordinator shard's serial executor.
public final class Slots<S extends Slot> {
    private final Protocol<S> protocol;
    private final Seats seats;
    private final Strand strand;
    private final LongSupplier nowMs;
    private final Map<String, S> slots = new HashMap<>();

    /// @param nowMs the clock that the entries' deadlines refer to
    public Slots(Protocol<S> protocol, Seats seats, Strand strand, LongSupplier nowMs) {
        this.protocol = protocol;
        this.seats = seats;
        this.strand = strand;
        this.nowMs = nowMs;
    }

    /// Returns the entry of `id` for the current coordinator epoch, and loads it if necessary. The
    /// caller must call [#settle] after using it.
    ///
    /// @throws RuntimeException from [Protocol#elsewhere] if another node is the coordinator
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

    /// Returns an unmodifiable view of the loaded entries.
    public Collection<S> all() {
        return Collections.unmodifiableCollection(slots.values());
    }

    /// Returns false if the entry was unloaded or replaced.
    public boolean holds(S slot) {
        return slot.equals(slots.get(slot.id()));
    }

    /// Confirms ownership before sending a response that no command validates. A deposed
    /// coordinator that has not applied the leader change yet does not know the members that have
    /// joined since, so its response could be wrong.
    ///
    /// @return `answer`, on the store's thread; fails with [Protocol#elsewhere] if ownership is not
    ///     confirmed
    public <A> CompletableFuture<A> whenHeld(S slot, A answer) {
        return seats.stillHolds(slot.id(), slot.coordinatorEpoch())
                .thenApply(isHere -> {
                    if (isHere) {
                        return answer;
                    }
                    throw protocol.elsewhere(slot.id());
                });
    }

    /// Replaces an entry with one of another type for the same id.
    public S replace(S slot, S successor) {
        slot.cancelTimer();
        slots.put(slot.id(), successor);
        return successor;
    }

    /// Unloads the entry if it is idle or deleted and the store is up to date. Otherwise schedules
    /// the timer of an entry that is not deleted. Must be called after every step.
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

    /// Unloads the entries that other nodes now coordinate, and loads those of `ids` that this node
    /// coordinates, so that their timeouts run even if no request arrives.
    public void follow(List<String> ids) {
        List.copyOf(slots.values()).forEach(this::resignIfElsewhere);
        for (var id : ids) {
            if (seats.isHere(id)) {
                settle(get(id));
            }
        }
    }

    /// Unloads all entries.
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
