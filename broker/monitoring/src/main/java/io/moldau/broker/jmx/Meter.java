package io.moldau.broker.jmx;

import io.moldau.broker.jmx.ReadOnlyMBean.Getter;
import io.moldau.env.Clock;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// The rates of a counter, as exponentially weighted moving averages. Thread-safe.
final class Meter {
    static final List<Getter<Meter>> ATTRIBUTES =
            List.of(
                    new Getter<>("Count", long.class, meter -> meter.count.getAsLong()),
                    new Getter<>("MeanRate", double.class, Meter::meanRate),
                    new Getter<>("OneMinuteRate", double.class, meter -> meter.rate(0)),
                    new Getter<>("FiveMinuteRate", double.class, meter -> meter.rate(1)),
                    new Getter<>("FifteenMinuteRate", double.class, meter -> meter.rate(2)),
                    new Getter<>("EventType", String.class, meter -> meter.eventType),
                    new Getter<>("RateUnit", TimeUnit.class, meter -> meter.unit));

    private static final double[] WINDOW_NANOS = {60e9, 300e9, 900e9};

    private final String eventType;
    private final TimeUnit unit;
    private final LongSupplier count;
    private final Clock clock;
    private final long startNanos;
    private final double[] rates = new double[WINDOW_NANOS.length];
    private long startCount;
    private long lastCount;
    private long lastNanos;

    /// @param startCount the count at `startNanos`
    Meter(
            String eventType,
            TimeUnit unit,
            LongSupplier count,
            Clock clock,
            long startCount,
            long startNanos) {
        this.eventType = eventType;
        this.unit = unit;
        this.count = count;
        this.clock = clock;
        this.startCount = startCount;
        this.startNanos = startNanos;
        this.lastCount = startCount;
        this.lastNanos = startNanos;
    }

    synchronized void tick() {
        long current = count.getAsLong();
        long nanos = clock.monotonicNanos() - lastNanos;
        if (current < lastCount) { // A topic was deleted and created again.
            startCount = 0;
            lastCount = 0;
        }
        double latest = perUnit(current - lastCount, nanos);
        for (int i = 0; i < rates.length; i++) {
            double weight = lastNanos == startNanos ? 1 : -Math.expm1(-nanos / WINDOW_NANOS[i]);
            rates[i] += weight * (latest - rates[i]);
        }
        lastCount = current;
        lastNanos += nanos;
    }

    private synchronized double rate(int window) {
        return lastNanos == startNanos ? meanRate() : rates[window];
    }

    private synchronized double meanRate() {
        return perUnit(count.getAsLong() - startCount, clock.monotonicNanos() - startNanos);
    }

    private double perUnit(long events, long nanos) {
        return events <= 0 || nanos <= 0 ? 0 : (double) events * unit.toNanos(1) / nanos;
    }
}
