package io.moldau.broker.jmx;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.moldau.broker.quota.ClientQuotas.TrackedQuota;
import io.moldau.broker.traffic.DurationHistogram;
import io.moldau.env.Clock;
import io.moldau.env.RateLimit;
import io.moldau.metadata.QuotaKey;
import java.lang.management.ManagementFactory;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import org.apache.kafka.common.metrics.Metrics;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class MetricScopeTest {
    private static final MBeanServer SERVER = ManagementFactory.getPlatformMBeanServer();

    private record TestClock(AtomicLong seconds) implements Clock {
        @Override
        public long wallMs() {
            return TimeUnit.SECONDS.toMillis(seconds.get());
        }

        @Override
        public long monotonicNanos() {
            return TimeUnit.SECONDS.toNanos(seconds.get());
        }
    }

    private final TestClock clock = new TestClock(new AtomicLong());
    private final Metrics metrics = new Metrics();
    private final MetricScope scope =
            new MetricScope(metrics, name -> !name.endsWith("excluded"), clock, 2);
    private final Set<String> items = new HashSet<>();

    @AfterEach
    void close() {
        scope.close();
        metrics.close();
    }

    @Test
    void ratesDecayAndExcludeEventsBeforeTheActivation() throws Exception {
        var count = new AtomicLong(1_000);
        scope.meter("test:name=a", "bytes", count::get);
        count.addAndGet(500);

        tick(13);

        assertThat(read("Count")).isEqualTo(1_500);
        assertThat(read("OneMinuteRate")).isCloseTo(100 / Math.E, within(1e-6));
        assertThat(read("FiveMinuteRate")).isCloseTo(100 * Math.exp(-0.2), within(1e-6));
        assertThat(read("MeanRate")).isCloseTo(500 / 65.0, within(1e-6));
    }

    @Test
    void ratesOfANewItemIncludeItsFirstEvents() throws Exception {
        scope.forEach(
                "items",
                () -> items,
                (child, item) -> child.meter("test:name=" + item, "errors", () -> 10));
        items.add("a");

        tick(1);

        assertThat(read("OneMinuteRate")).isEqualTo(2);
    }

    @Test
    void followsTheItemsUpToTheLimit() throws Exception {
        items.add("a");
        scope.forEach(
                "items",
                () -> items,
                (child, item) -> {
                    child.gauge("test:name=" + item, () -> 1);
                    child.group("test").gauge(item, () -> 1);
                });
        items.clear();
        items.addAll(List.of("b", "c", "d"));

        tick(1);

        assertThat(SERVER.queryNames(new ObjectName("test:*"), null))
                .hasSize(2)
                .doesNotContain(new ObjectName("test:name=a"));
        assertThat(metrics.metrics()).doesNotContainKey(metrics.metricName("a", "test"));
    }

    @Test
    void omitsExcludedMBeansAndUnknownValues() throws Exception {
        scope.gauge("test:name=excluded", () -> 1);
        scope.gauge("test:name=a", () -> null);

        assertThat(SERVER.isRegistered(new ObjectName("test:name=excluded"))).isFalse();
        assertThat(SERVER.getAttributes(new ObjectName("test:name=a"), new String[] {"Value"}))
                .isEmpty();
    }

    @Test
    void percentilesCoverOnlyRecentValues() throws Exception {
        var times = new DurationHistogram();
        scope.timer("test:name=a", times::snapshot);
        times.add(TimeUnit.MILLISECONDS.toNanos(896));
        tick(24);

        times.add(0);
        times.add(TimeUnit.MILLISECONDS.toNanos(4));

        assertThat(read("50thPercentile")).isZero();
        assertThat(read("99thPercentile")).isBetween(3.0, 5.0);
        assertThat(read("Min")).isZero();
        assertThat(read("Max")).isEqualTo(1_000);
        assertThat(read("Mean")).isCloseTo(300, within(1e-6));
    }

    @Test
    void reportersReceiveAnUnknownValueAsNaN() {
        scope.group("test").gauge("a", () -> null);

        assertThat(reported("a")).isNaN();
    }

    @Test
    void throttleTimeAveragesOnlyThrottledRequests() {
        var limit = quota(QuotaKey.PRODUCER_BYTE_RATE);

        limit.record(10, 0);
        limit.record(20, 0);

        assertThat(reported("throttle-time")).isCloseTo(2_000, within(1.0));
    }

    @Test
    void reportsAcceptedMutationsAndTheThrottleTimeOfRejectedOnes() {
        var limit = quota(QuotaKey.CONTROLLER_MUTATION_RATE);

        limit.tryRecord(30, 0);
        limit.tryRecord(100, 0);
        tick(1);

        assertThat(reported("mutation-rate")).isEqualTo(6);
        assertThat(reported("throttle-time")).isCloseTo(2_000, within(1.0));
    }

    private RateLimit quota(QuotaKey key) {
        var limit = new RateLimit(10, 1_000, 0);
        QuotaBeans.quota(scope, new TrackedQuota(key, "alice", "", limit), clock, 1_000);
        return limit;
    }

    private double reported(String name) {
        return (double)
                metrics.metrics().values().stream()
                        .filter(metric -> metric.metricName().name().equals(name))
                        .findFirst()
                        .orElseThrow()
                        .metricValue();
    }

    private void tick(int times) {
        for (int i = 0; i < times; i++) {
            clock.seconds().addAndGet(5);
            scope.tick();
        }
    }

    private static double read(String attribute) throws JMException {
        return ((Number) SERVER.getAttribute(new ObjectName("test:name=a"), attribute))
                .doubleValue();
    }
}
