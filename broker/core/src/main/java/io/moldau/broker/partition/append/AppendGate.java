package io.moldau.broker.partition.append;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Lets a replica change its shard without failing or reordering a client's batch: the batches that
/// were admitted get their results first, and later ones wait for the next partition. Only a node
/// with several log directories has gates. Thread-safe.
///
/// @param <P> the partition that receives the batches
@NullMarked
public final class AppendGate<P> {
    private P owner;
    private int inFlight;

    /// Null while the gate is open.
    private @Nullable List<Consumer<P>> held;

    public AppendGate(P owner) {
        this.owner = owner;
    }

    /// Returns the partition that must append a batch, or null if `later` receives it when the gate
    /// opens. [#onCompleted()] must follow in both cases.
    public synchronized @Nullable P admit(Consumer<P> later) {
        if (held != null) {
            held.add(later);
            return null;
        }
        inFlight++;
        return owner;
    }

    public synchronized void onCompleted() {
        inFlight--;
    }

    /// Holds further batches, and returns true if all earlier ones have their results.
    public synchronized boolean close() {
        if (held == null) {
            held = new ArrayList<>();
        }
        return inFlight == 0;
    }

    public synchronized void setOwner(P successor) {
        owner = successor;
    }

    /// Submits the held batches under the lock, so that no later one overtakes them.
    public synchronized void open() {
        var released = held;
        held = null;
        if (released != null) {
            inFlight += released.size();
            released.forEach(submit -> submit.accept(owner));
        }
    }
}
