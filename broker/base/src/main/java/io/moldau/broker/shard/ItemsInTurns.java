package io.moldau.broker.shard;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// Visits the items of a request on one shard in order, in as many [turns][Turns] as they need.
/// Must run on that shard.
public abstract class ItemsInTurns<T> implements Runnable {
    /// What follows the visit of an item.
    protected enum Next {
        CONTINUE,

        /// The turn ends if it has had its minimum of items.
        YIELD,

        /// The item has arranged another call of [ItemsInTurns#run], which visits it again.
        SUSPEND
    }

    private final Shard shard;
    private final List<T> items;
    private final int itemsPerTurnMin;
    private final @Nullable WorkTime workTime;
    private int position;

    protected ItemsInTurns(
            Shard shard, List<T> items, int itemsPerTurnMin, @Nullable WorkTime workTime) {
        this.shard = shard;
        this.items = items;
        this.itemsPerTurnMin = itemsPerTurnMin;
        this.workTime = workTime;
    }

    protected abstract Next visit(T item);

    /// Called after the last item.
    protected abstract void onVisited();

    @Override
    public final void run() {
        long startNanos = WorkTime.begin(workTime);
        runTurn();
        WorkTime.end(workTime, startNanos);
    }

    private void runTurn() {
        var next = Next.CONTINUE;
        for (int count = 0; position < items.size(); count++, position++) {
            if (next == Next.YIELD && count >= itemsPerTurnMin) {
                shard.executeInTurn(this);
                return;
            }
            next = visit(items.get(position));
            if (next == Next.SUSPEND) {
                return;
            }
        }
        onVisited();
    }
}
