package io.moldau.broker.coordinator;

import static io.moldau.env.Invariant.check;

import io.moldau.broker.shard.Timer;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// What a coordinator has in memory of one id, in one epoch of its seat. A protocol adds its core;
/// what is kept here is how far the store is behind that core, and when it is to be woken.
public abstract class Slot {
    private final int coordinatorEpoch;

    /// Commands that are submitted and not applied. Lowered by the store's thread too.
    final AtomicInteger inFlight = new AtomicInteger();

    /// Saves, counted. One that was given up may still be decided, before all later ones, or never:
    /// the store knows what the core knows once the last one is.
    private long sent;

    private long decided;

    private @Nullable Timer timer;
    private long timerAtMs = Long.MAX_VALUE;

    protected Slot(int coordinatorEpoch) {
        this.coordinatorEpoch = coordinatorEpoch;
    }

    public abstract String id();

    /// Nobody is there whom only the core knows, or for whom time passes.
    protected abstract boolean isIdle();

    /// It was deleted, and stays only until the store knows that.
    protected abstract boolean isDead();

    /// When time is to be told to the core, at the latest; [Long#MAX_VALUE] when never.
    protected abstract long wakeAtMs();

    /// For a core that is saved change by change, and knows by itself which are not.
    protected abstract boolean hasUnsavedChanges();

    /// In whose name its commands are sent. A change of it makes this slot a stranger's.
    public final int coordinatorEpoch() {
        return coordinatorEpoch;
    }

    public final boolean hasCommandsInFlight() {
        return inFlight.get() > 0;
    }

    /// To begin again from the store is to go on from here.
    public final boolean storeIsLevel() {
        return !hasCommandsInFlight() && isSaved();
    }

    /// Whether the store knows the core as it is here, whatever other commands are under way.
    public final boolean isSaved() {
        return decided == sent && !hasUnsavedChanges();
    }

    /// @return which save it is that is sent now
    final long sending() {
        return ++sent;
    }

    final void decided(long save) {
        check(save <= sent, "save %s was decided, and %s were sent", save, sent);
        decided = Math.max(decided, save);
    }

    final boolean isLast(long save) {
        return save == sent;
    }

    /// Has `wake` run when the core asks for it, unless a timer comes before that.
    final void wakeInTime(Strand strand, long nowMs, Runnable wake) {
        if (wakeAtMs() < timerAtMs) {
            cancelTimer();
            timerAtMs = wakeAtMs();
            timer =
                    strand.schedule(
                            Math.max(0, timerAtMs - nowMs),
                            () -> {
                                cancelTimer();
                                wake.run();
                            });
        }
    }

    final void cancelTimer() {
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
        timerAtMs = Long.MAX_VALUE;
    }
}
