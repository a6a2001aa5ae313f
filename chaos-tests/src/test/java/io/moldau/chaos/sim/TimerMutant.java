package io.moldau.chaos.sim;

import io.moldau.chaos.sim.world.MutationHooks;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;

/// Bugs in the timers of delayed requests. The simulator must detect each of them.
enum TimerMutant implements MutationHooks {
    /// Starts the timer before the request is parked, and ignores it if it fires in between.
    STARTS_THE_TIMER_BEFORE_PARKING {
        @Override
        public Runnable startRequestTimer(
                BiFunction<Long, Runnable, Runnable> scheduler, long delayMs, Runnable task) {
            var isParked = new AtomicBoolean();
            var cancel =
                    scheduler.apply(
                            delayMs,
                            () -> {
                                if (isParked.get()) {
                                    task.run();
                                }
                            });
            isParked.set(true);
            return cancel;
        }
    },
    /// Never starts the timer, so that only new records complete a fetch.
    LOSES_THE_TIMER {
        @Override
        public Runnable startRequestTimer(
                BiFunction<Long, Runnable, Runnable> scheduler, long delayMs, Runnable task) {
            return () -> {};
        }
    }
}
