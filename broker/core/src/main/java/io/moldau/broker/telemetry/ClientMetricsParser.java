package io.moldau.broker.telemetry;

import static io.opentelemetry.proto.metrics.v1.AggregationTemporality.AGGREGATION_TEMPORALITY_DELTA;

import io.opentelemetry.proto.common.v1.AnyValue;
import io.opentelemetry.proto.common.v1.KeyValue;
import io.opentelemetry.proto.metrics.v1.Metric;
import io.opentelemetry.proto.metrics.v1.MetricsData;
import io.opentelemetry.proto.metrics.v1.NumberDataPoint;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// Converts the OTLP payload of a push to samples. Clients send only gauges and sums; other types,
/// such as histograms, are ignored.
///
/// Clients choose the metric names, which must not collide with the node's own metrics on
/// `/metrics`. A name that lacks the prefix of Kafka's client metrics is therefore prefixed with
/// `client_`.
final class ClientMetricsParser {
    private static final String KAFKA_PREFIX = "org_apache_kafka_";
    private static final String CLIENT_PREFIX = "client_";

    /// This label is removed: a member gets a new id on each join, which would restart all its
    /// series.
    private static final String MEMBER_ID_LABEL = "group_member_id";

    private static final String TOTAL_SUFFIX = "_total";
    private static final Pattern INVALID_CHARACTER = Pattern.compile("[^a-zA-Z0-9_]");
    private static final int NAME_CHARS_MAX = 200;
    private static final int LABEL_CHARS_MAX = 200;
    private static final int LABELS_MAX = 20;

    private final Map<String, String> commonLabels;
    private final List<MetricSample> samples = new ArrayList<>();

    private ClientMetricsParser(Map<String, String> commonLabels) {
        this.commonLabels = commonLabels;
    }

    static List<MetricSample> parse(TelemetrySender sender, MetricsData data) {
        var samples = new ArrayList<MetricSample>();
        for (var resource : data.getResourceMetricsList()) {
            var labels = labels(Map.of(), resource.getResource().getAttributesList());
            labels.remove(MEMBER_ID_LABEL);
            labels.put("client_id", truncate(sender.clientId()));
            labels.put("client_instance_id", sender.instanceId().toString());
            var parser = new ClientMetricsParser(labels);
            for (var scope : resource.getScopeMetricsList()) {
                scope.getMetricsList().forEach(parser::add);
            }
            samples.addAll(parser.samples);
        }
        return samples;
    }

    private void add(Metric metric) {
        if (metric.hasGauge()) {
            add(metric.getName(), metric.getGauge().getDataPointsList(), false, false);
        } else if (metric.hasSum()) {
            var sum = metric.getSum();
            boolean isDelta = sum.getAggregationTemporality() == AGGREGATION_TEMPORALITY_DELTA;
            add(metric.getName(), sum.getDataPointsList(), sum.getIsMonotonic(), isDelta);
        }
    }

    private void add(
            String metric, List<NumberDataPoint> points, boolean isCounter, boolean isDelta) {
        if (metric.isEmpty() || metric.length() > NAME_CHARS_MAX) {
            return;
        }
        var name = name(metric);
        for (var point : points) {
            var labels = new ArrayList<String>();
            labels(commonLabels, point.getAttributesList())
                    .forEach((label, value) -> {
                        labels.add(label);
                        labels.add(value);
                    });
            samples.add(
                    new MetricSample(
                            new MetricSeries(name, isCounter, List.copyOf(labels)),
                            value(point),
                            isDelta));
        }
    }

    private static double value(NumberDataPoint point) {
        return point.hasAsInt() ? point.getAsInt() : point.getAsDouble();
    }

    private static String name(String metric) {
        var sanitized = INVALID_CHARACTER.matcher(metric).replaceAll("_");
        var name = sanitized.startsWith(KAFKA_PREFIX) ? sanitized : CLIENT_PREFIX + sanitized;
        return name.endsWith(TOTAL_SUFFIX)
                ? name.substring(0, name.length() - TOTAL_SUFFIX.length())
                : name;
    }

    /// Merges attributes into the labels. Existing labels take precedence, so a data point cannot
    /// claim to belong to another client.
    private static Map<String, String> labels(
            Map<String, String> existing, List<KeyValue> attributes) {
        var labels = new TreeMap<String, String>();
        for (var attribute : attributes.subList(0, Math.min(attributes.size(), LABELS_MAX))) {
            var name = INVALID_CHARACTER.matcher(truncate(attribute.getKey())).replaceAll("_");
            // Prometheus reserves label names that begin with underscores.
            labels.put(
                    !name.isEmpty() && Character.isLetter(name.charAt(0)) ? name : "x" + name,
                    truncate(text(attribute.getValue())));
        }
        labels.putAll(existing);
        return labels;
    }

    private static String text(AnyValue value) {
        return switch (value.getValueCase()) {
            case STRING_VALUE -> value.getStringValue();
            case INT_VALUE -> Long.toString(value.getIntValue());
            case BOOL_VALUE -> Boolean.toString(value.getBoolValue());
            case DOUBLE_VALUE -> Double.toString(value.getDoubleValue());
            case ARRAY_VALUE, KVLIST_VALUE, BYTES_VALUE, STRING_VALUE_STRINDEX, VALUE_NOT_SET -> "";
        };
    }

    private static String truncate(String text) {
        return text.length() <= LABEL_CHARS_MAX ? text : text.substring(0, LABEL_CHARS_MAX);
    }
}
