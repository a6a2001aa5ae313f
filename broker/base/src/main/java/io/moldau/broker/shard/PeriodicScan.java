package io.moldau.broker.shard;

import java.util.Iterator;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;

/// Visits many items on a shard in [turns][Turns], for work that is repeated for all partitions.
/// Confined to the shard's thread.
///
/// Other tasks run between the turns, so an item may have been removed when it is visited.
public final class PeriodicScan {
    private final Turns turns;
    private final int itemsPerTurn;
    private boolean isRunning;

    public PeriodicScan(Turns turns, int itemsPerTurn) {
        this.turns = turns;
        this.itemsPerTurn = itemsPerTurn;
    }

    public boolean isRunning() {
        return isRunning;
    }

    /// Visits the first items at once. Does nothing while the previous scan is running.
    ///
    /// @param onEnd also runs if `visit` throws or the shard stops, which ends the scan
    public <T> void start(Iterator<? extends T> items, Consumer<T> visit, Runnable onEnd) {
        if (!isRunning) {
            isRunning = true;
            step(items, visit, onEnd);
        }
    }

    private <T> void step(Iterator<? extends T> items, Consumer<T> visit, Runnable onEnd) {
        boolean continues = false;
        try {
            for (int i = 0; i < itemsPerTurn && items.hasNext(); i++) {
                visit.accept(items.next());
            }
            continues = items.hasNext() && offerTurn(() -> step(items, visit, onEnd));
        } finally {
            if (!continues) {
                isRunning = false;
                onEnd.run();
            }
        }
    }

    private boolean offerTurn(Runnable task) {
        try {
            turns.executeInTurn(task);
            return true;
        } catch (RejectedExecutionException _) {
            return false;
        }
    }
}
