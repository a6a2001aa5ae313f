package io.moldau.chaos.sim.world;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.PriorityQueue;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A discrete event scheduler in virtual time. It also keeps a hash and an optional trace of the
/// recorded events.
public final class EventScheduler {
    private record Entry(long atMs, long sequence, Runnable action) implements Comparable<Entry> {
        @Override
        public int compareTo(Entry other) {
            int order = Long.compare(atMs, other.atMs);
            return order != 0 ? order : Long.compare(sequence, other.sequence);
        }
    }

    /// Events within this horizon are kept in a timer wheel with one FIFO bucket per millisecond.
    /// Later events wait in a priority queue.
    private static final int WHEEL_SIZE_MS = 2048;

    private final List<@Nullable List<Runnable>> wheel =
            new ArrayList<>(Collections.nCopies(WHEEL_SIZE_MS, null));
    private final PriorityQueue<Entry> overflow = new PriorityQueue<>();
    private final boolean tracing;
    private final StringBuilder trace = new StringBuilder();
    private final Thread owner = Thread.currentThread();
    private volatile @Nullable Throwable foreignCall;
    private long nowMs;
    private long count;
    private long hash = 17;

    public EventScheduler(boolean tracing) {
        this.tracing = tracing;
    }

    public long nowMs() {
        return nowMs;
    }

    /// A call from another thread fails the run, because the seed would not determine its history.
    public void schedule(long delayMs, Runnable action) {
        if (!Thread.currentThread().equals(owner)) {
            foreignCall = new Throwable(Thread.currentThread().getName());
            return;
        }
        long atMs = nowMs + Math.max(0, delayMs);
        if (atMs - nowMs < WHEEL_SIZE_MS) {
            actionsAt(atMs).add(action);
        } else {
            overflow.add(new Entry(atMs, count, action));
        }
        count++;
    }

    private List<Runnable> actionsAt(long atMs) {
        int slot = (int) (atMs % WHEEL_SIZE_MS);
        var actions = wheel.get(slot);
        if (actions == null) {
            actions = new ArrayList<>();
            wheel.set(slot, actions);
        }
        return actions;
    }

    public void runUntil(long endMs) {
        runNow();
        while (nowMs < endMs) {
            nowMs++;
            // Move these before anything else is added to their bucket, because they were scheduled
            // first.
            while (!overflow.isEmpty() && overflow.peek().atMs() - nowMs < WHEEL_SIZE_MS) {
                var entry = overflow.poll();
                actionsAt(entry.atMs()).add(entry.action());
            }
            runNow();
        }
        var call = foreignCall;
        if (call != null) {
            throw new InvariantViolation(
                    "the thread %s has scheduled an event at %s"
                            .formatted(call.getMessage(), List.of(call.getStackTrace())));
        }
    }

    private void runNow() {
        var actions = wheel.get((int) (nowMs % WHEEL_SIZE_MS));
        if (actions == null) {
            return;
        }
        for (int i = 0; i < actions.size(); i++) { // An action may append more.
            actions.get(i).run();
        }
        actions.clear();
    }

    /// Adds an event to the hash. The text is built only if tracing is enabled.
    public void recordEvent(int eventType, long a, long b, long c, Supplier<String> text) {
        hash = (hash ^ (eventType * 31L + nowMs)) * 0x100000001b3L;
        hash = (hash ^ a * 0x9e3779b97f4a7c15L ^ b * 0xc2b2ae3d27d4eb4fL ^ c) * 0x100000001b3L;
        if (tracing) {
            trace.append(String.format(Locale.ROOT, "%6d ms  ", nowMs))
                    .append(text.get())
                    .append('\n');
        }
    }

    public long hash() {
        return hash;
    }

    public long events() {
        return count;
    }

    public String trace() {
        return trace.toString();
    }
}
