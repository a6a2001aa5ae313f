package io.moldau.broker.jmx;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.metrics.RemoteStats;
import io.moldau.env.Clock;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Map;
import javax.management.JMException;
import javax.management.ObjectName;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.metrics.Metrics;
import org.junit.jupiter.api.Test;

class TieringBeansTest {
    private static RemoteStats.Led partition(String topic, int index, long lagBytes) {
        return new RemoteStats.Led(new TopicPartition(topic, index), 0, 0, 0, 0, 0, 1, lagBytes, 0);
    }

    private static Object read(String name, String attribute) throws JMException {
        return ManagementFactory.getPlatformMBeanServer()
                .getAttribute(
                        new ObjectName("kafka.server:type=BrokerTopicMetrics,name=" + name),
                        attribute);
    }

    @Test
    void sumsThePartitionsOfEachTopicAndOfTheNode() throws JMException {
        var counters = new RemoteStats.Counters(1, 0, 700, 0, 0, 0, 0, 0);
        var stats =
                new RemoteStats(
                        List.of(partition("a", 0, 1), partition("a", 1, 2), partition("b", 0, 4)),
                        Map.of("a", counters, "b", counters),
                        List.of(),
                        List.of(),
                        0,
                        0);

        try (var metrics = new Metrics();
                var scope = new MetricScope(metrics, _ -> true, Clock.system(), 10)) {
            TieringBeans.define(scope, () -> stats);

            assertThat(read("RemoteCopyLagBytes,topic=a", "Value")).isEqualTo(3L);
            assertThat(read("RemoteCopyLagBytes", "Value")).isEqualTo(7L);
            assertThat(read("RemoteCopyBytesPerSec,topic=b", "Count")).isEqualTo(700L);
            assertThat(read("RemoteCopyBytesPerSec", "Count")).isEqualTo(1400L);
        }
    }
}
