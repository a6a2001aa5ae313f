package io.moldau.chaos.dropin;

import java.util.List;
import java.util.Map;
import org.apache.kafka.common.metrics.KafkaMetric;
import org.apache.kafka.common.metrics.MetricsReporter;

/// A metrics reporter that prints what it receives.
public class PrintingReporter implements MetricsReporter {
    /// Fails like a reporter that reads the registry of Kafka's server.
    public static final class ForKafkaServer extends PrintingReporter {
        @Override
        public void configure(Map<String, ?> settings) {
            try {
                Class.forName("org.apache.kafka.server.metrics.KafkaYammerMetrics");
            } catch (ClassNotFoundException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    private String prefix = "";

    @Override
    public void configure(Map<String, ?> settings) {
        prefix = "%s %s: ".formatted(settings.get("printing.prefix"), settings.get("broker.id"));
    }

    @Override
    public void init(List<KafkaMetric> metrics) {
        metrics.forEach(this::metricChange);
    }

    @Override
    public void metricChange(KafkaMetric metric) {
        System.out.println(prefix + metric.metricName().name() + "=" + metric.metricValue());
    }

    @Override
    public void metricRemoval(KafkaMetric metric) {
        System.out.println(prefix + "removed " + metric.metricName().name());
    }

    @Override
    public void close() {
        System.out.println(prefix + "closed");
    }
}
