package io.moldau.chaos.sim.disk;

import io.moldau.chaos.sim.world.EventScheduler;

/// The period, in simulation time, in which a disk completes no operation.
public final class DiskHang {
    private final EventScheduler scheduler;
    private long startMs;
    private long endMs;

    public DiskHang(EventScheduler scheduler) {
        this.scheduler = scheduler;
    }

    /// Makes the disk hang for at least the given duration from now.
    public void extend(long ms) {
        if (remainingMs() == 0) {
            startMs = scheduler.nowMs();
        }
        endMs = Math.max(endMs, scheduler.nowMs() + ms);
    }

    public void end() {
        endMs = 0;
    }

    /// Returns for how long the disk has hung, or 0 if it responds.
    public long elapsedMs() {
        return remainingMs() == 0 ? 0 : scheduler.nowMs() - startMs;
    }

    public long remainingMs() {
        return Math.max(0, endMs - scheduler.nowMs());
    }
}
