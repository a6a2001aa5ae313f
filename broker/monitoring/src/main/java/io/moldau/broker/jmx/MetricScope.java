package io.moldau.broker.jmx;

import io.moldau.broker.jmx.ReadOnlyMBean.Getter;
import io.moldau.broker.jmx.ReadOnlyMBean.Schema;
import io.moldau.broker.metrics.SampleWindow;
import io.moldau.broker.traffic.DurationStats;
import io.moldau.env.Clock;
import io.moldau.env.RepetitionLimiter;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import javax.management.DynamicMBean;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.metrics.Metrics;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Metrics with a common lifetime, such as those of the node or of one partition.
///
/// Kafka has two kinds of metrics. A gauge, meter, histogram or timer is an MBean of its own, whose
/// keys must be in Kafka's order because the JMX exporter's rules depend on it. The metrics of a
/// [MetricGroup] are the attributes of one MBean, and reporters receive them too.
///
/// Not thread-safe, but any thread may read the metrics.
final class MetricScope implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(MetricScope.class);
    private static final MBeanServer SERVER = ManagementFactory.getPlatformMBeanServer();
    private static final long WINDOW_S = 30;
    private static final Schema<Supplier<?>> GAUGE =
            new Schema<>(List.of(new Getter<Supplier<?>>("Value", Object.class, Supplier::get)));
    private static final Schema<Meter> METER = new Schema<>(Meter.ATTRIBUTES);
    private static final Schema<Histogram> HISTOGRAM = new Schema<>(Histogram.ATTRIBUTES);
    private static final Schema<Timer> TIMER = Timer.schema();

    private final Metrics metrics;
    private final Predicate<String> filter;
    private final Clock clock;
    private final long itemsMax;
    private final List<Runnable> onTick = new ArrayList<>();
    private final List<Runnable> onClose = new ArrayList<>();
    private long lastTickNanos;

    /// Whether the subject has appeared since the last tick. Its rates then include the events so
    /// far, such as the first error of a kind.
    private boolean isNew;

    private record Timer(Meter meter, Histogram histogram) {
        static Schema<Timer> schema() {
            var getters = new ArrayList<Getter<Timer>>();
            Meter.ATTRIBUTES.forEach(getter -> getters.add(getter.from(Timer::meter)));
            getters.removeIf(getter -> getter.name().equals("Count"));
            Histogram.ATTRIBUTES.forEach(getter -> getters.add(getter.from(Timer::histogram)));
            getters.add(new Getter<>("LatencyUnit", TimeUnit.class, _ -> TimeUnit.MILLISECONDS));
            return new Schema<>(getters);
        }
    }

    /// @param filter selects the MBeans by name
    /// @param itemsMax the limit of each [#forEach]
    MetricScope(Metrics metrics, Predicate<String> filter, Clock clock, long itemsMax) {
        this.metrics = metrics;
        this.filter = filter;
        this.clock = clock;
        this.itemsMax = itemsMax;
        this.lastTickNanos = clock.monotonicNanos();
    }

    /// @param value returns null while the value is unknown
    void gauge(String name, Supplier<?> value) {
        register(name, new ReadOnlyMBean<>(GAUGE, value));
    }

    /// Adds a gauge that is 1 or 0.
    void flag(String name, BooleanSupplier value) {
        gauge(name, () -> value.getAsBoolean() ? 1 : 0);
    }

    void meter(String name, String eventType, LongSupplier count) {
        meter(name, eventType, TimeUnit.SECONDS, count);
    }

    void meter(String name, String eventType, TimeUnit unit, LongSupplier count) {
        register(name, new ReadOnlyMBean<>(METER, newMeter(eventType, unit, count)));
    }

    void histogram(String name, double unitsPerSecond, Supplier<DurationStats> stats) {
        register(name, new ReadOnlyMBean<>(HISTOGRAM, newHistogram(unitsPerSecond, stats)));
    }

    void timer(String name, Supplier<DurationStats> stats) {
        var meter = newMeter("calls", TimeUnit.SECONDS, () -> stats.get().count());
        register(
                name,
                new ReadOnlyMBean<>(
                        TIMER, new Timer(meter, newHistogram(Histogram.MILLISECONDS, stats))));
    }

    private Meter newMeter(String eventType, TimeUnit unit, LongSupplier count) {
        var meter =
                new Meter(
                        eventType, unit, count, clock, isNew ? 0 : count.getAsLong(), startNanos());
        onTick.add(meter::tick);
        return meter;
    }

    private Histogram newHistogram(double unitsPerSecond, Supplier<DurationStats> stats) {
        var histogram = new Histogram(stats, unitsPerSecond, clock);
        onTick.add(histogram::recent);
        return histogram;
    }

    private long startNanos() {
        return isNew ? lastTickNanos : clock.monotonicNanos();
    }

    void register(String name, DynamicMBean bean) {
        if (!filter.test(name)) {
            return;
        }
        try {
            var objectName = new ObjectName(name);
            SERVER.registerMBean(bean, objectName);
            onClose.add(() -> unregister(objectName));
        } catch (JMException e) {
            RepetitionLimiter.atWarn(LOGGER, "failed to register an MBean")
                    .addKeyValue("name", name)
                    .setCause(e)
                    .log();
        }
    }

    private static void unregister(ObjectName name) {
        try {
            SERVER.unregisterMBean(name);
        } catch (JMException e) {
            RepetitionLimiter.atWarn(LOGGER, "failed to unregister an MBean")
                    .addKeyValue("name", name)
                    .setCause(e)
                    .log();
        }
    }

    /// Returns the group `kafka.server:type=TYPE`.
    ///
    /// @param tags alternating names and values
    MetricGroup group(String type, String... tags) {
        var ordered = new LinkedHashMap<String, String>();
        for (int i = 0; i < tags.length; i += 2) {
            ordered.put(tags[i], tags[i + 1]);
        }
        return (attribute, provider) -> {
            var name = new MetricName(attribute, type, attribute, ordered);
            metrics.addMetricIfAbsent(name, null, provider);
            onClose.add(() -> metrics.removeMetric(name));
        };
    }

    /// Returns the increase of `total` per second over the last 30 to 60 seconds.
    DoubleSupplier rate(DoubleSupplier total) {
        long startNanos = startNanos();
        return average(total, () -> (clock.monotonicNanos() - startNanos) / 1e9);
    }

    /// Returns the increase of `sum` divided by that of `count` over the last 30 to 60 seconds; NaN
    /// if neither has increased.
    DoubleSupplier average(DoubleSupplier sum, DoubleSupplier count) {
        record Totals(double sum, double count) {}
        Supplier<Totals> totals = () -> new Totals(sum.getAsDouble(), count.getAsDouble());
        var window =
                new SampleWindow<>(isNew ? new Totals(0, 0) : totals.get(), startNanos(), WINDOW_S);
        DoubleSupplier average =
                () -> {
                    synchronized (window) {
                        var current = totals.get();
                        var earlier = window.update(current, clock.monotonicNanos()).value();
                        return (current.sum() - earlier.sum())
                                / (current.count() - earlier.count());
                    }
                };
        onTick.add(() -> {
            var _ = average.getAsDouble();
        });
        return average;
    }

    /// Keeps a scope for each item. Each tick removes those of former items, and then adds those of
    /// new ones.
    ///
    /// @param kind names the items in the log
    <K> void forEach(String kind, Supplier<Set<K>> items, BiConsumer<MetricScope, K> define) {
        var children = new HashMap<K, MetricScope>();
        addChildren(kind, children, items.get(), define);
        onTick.add(() -> {
            var current = items.get();
            children.keySet().stream()
                    .filter(item -> !current.contains(item))
                    .toList()
                    .forEach(item -> children.remove(item).close());
            addChildren(kind, children, current, define);
            children.values().forEach(MetricScope::tick);
        });
        onClose.add(() -> children.values().forEach(MetricScope::close));
    }

    private <K> void addChildren(
            String kind,
            Map<K, MetricScope> children,
            Set<K> items,
            BiConsumer<MetricScope, K> define) {
        for (var item : items) {
            if (children.size() < itemsMax && !children.containsKey(item)) {
                var child = new MetricScope(metrics, filter, clock, itemsMax);
                child.isNew = isNew;
                child.lastTickNanos = lastTickNanos;
                children.put(item, child);
                define.accept(child, item);
            }
        }
        if (items.size() > itemsMax) {
            RepetitionLimiter.atWarn(
                            LOGGER,
                            "omitting MBeans to save memory; a larger heap raises the limit",
                            kind)
                    .addKeyValue("kind", kind)
                    .addKeyValue("exported", itemsMax)
                    .addKeyValue("count", items.size())
                    .log();
        }
    }

    /// Updates the rates and the set of MBeans.
    void tick() {
        isNew = true; // Applies to the items that appear from now on.
        onTick.forEach(Runnable::run);
        lastTickNanos = clock.monotonicNanos();
    }

    @Override
    public void close() {
        onClose.forEach(Runnable::run);
    }
}
