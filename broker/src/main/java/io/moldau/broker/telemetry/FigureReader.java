package io.moldau.broker.telemetry;

import static org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.AggregationTemporality.AGGREGATION_TEMPORALITY_DELTA;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.apache.kafka.shaded.io.opentelemetry.proto.common.v1.AnyValue;
import org.apache.kafka.shaded.io.opentelemetry.proto.common.v1.KeyValue;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.Metric;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.MetricsData;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.NumberDataPoint;

/// Converts the OTLP payload of a push to samples. Clients send only gauges and sums; other types,
/// such as histograms, are ignored.
///
/// Clients choose the metric names, which must not collide with the node's own metrics on
/// `/metrics`. A name that lacks the prefix of Kafka's client metrics is therefore prefixed with
/// `client_`.
final class FigureReader {
    private static final String KAFKAS = "org_apache_kafka_";
    private static final String OTHERS = "client_";

    /// This label is removed: a member gets a new id on each join, which would restart all its
    /// series.
    private static final String OF_ONE_STAY = "group_member_id";

    private static final String TOTAL = "_total";
    private static final Pattern ODD = Pattern.compile("[^a-zA-Z0-9_]");
    private static final int NAME_CHARS_MAX = 200;
    private static final int LABEL_CHARS_MAX = 200;
    private static final int LABELS_MAX = 20;

    private final Map<String, String> ofAll;
    private final List<Figure> figures = new ArrayList<>();

    private FigureReader(Map<String, String> ofAll) {
        this.ofAll = ofAll;
    }

    static List<Figure> read(Sender sender, MetricsData data) {
        var figures = new ArrayList<Figure>();
        for (var resource : data.getResourceMetricsList()) {
            var labels = labels(Map.of(), resource.getResource().getAttributesList());
            labels.remove(OF_ONE_STAY);
            labels.put("client_id", briefly(sender.clientId()));
            labels.put("client_instance_id", sender.instance().toString());
            var reader = new FigureReader(labels);
            for (var scope : resource.getScopeMetricsList()) {
                scope.getMetricsList().forEach(reader::add);
            }
            figures.addAll(reader.figures);
        }
        return figures;
    }

    private void add(Metric metric) {
        if (metric.hasGauge()) {
            add(metric.getName(), metric.getGauge().getDataPointsList(), false, false);
        } else if (metric.hasSum()) {
            var sum = metric.getSum();
            boolean isGrowth = sum.getAggregationTemporality() == AGGREGATION_TEMPORALITY_DELTA;
            add(metric.getName(), sum.getDataPointsList(), sum.getIsMonotonic(), isGrowth);
        }
    }

    private void add(String metric, List<NumberDataPoint> points, boolean grows, boolean isGrowth) {
        if (metric.isEmpty() || metric.length() > NAME_CHARS_MAX) {
            return;
        }
        var name = name(metric);
        for (var point : points) {
            var labels = new ArrayList<String>();
            labels(ofAll, point.getAttributesList())
                    .forEach((label, value) -> {
                        labels.add(label);
                        labels.add(value);
                    });
            figures.add(
                    new Figure(
                            new Series(name, grows, List.copyOf(labels)), value(point), isGrowth));
        }
    }

    private static double value(NumberDataPoint point) {
        return point.hasAsInt() ? point.getAsInt() : point.getAsDouble();
    }

    private static String name(String metric) {
        var plain = ODD.matcher(metric).replaceAll("_");
        var name = plain.startsWith(KAFKAS) ? plain : OTHERS + plain;
        return name.endsWith(TOTAL) ? name.substring(0, name.length() - TOTAL.length()) : name;
    }

    /// Merges attributes into the labels. Existing labels take precedence, so a data point cannot
    /// claim to belong to another client.
    private static Map<String, String> labels(Map<String, String> known, List<KeyValue> more) {
        var labels = new TreeMap<String, String>();
        for (var attribute : more.subList(0, Math.min(more.size(), LABELS_MAX))) {
            var name = ODD.matcher(briefly(attribute.getKey())).replaceAll("_");
            // Prometheus reserves label names that begin with underscores.
            labels.put(
                    !name.isEmpty() && Character.isLetter(name.charAt(0)) ? name : "x" + name,
                    briefly(text(attribute.getValue())));
        }
        labels.putAll(known);
        return labels;
    }

    private static String text(AnyValue value) {
        return switch (value.getValueCase()) {
            case STRING_VALUE -> value.getStringValue();
            case INT_VALUE -> Long.toString(value.getIntValue());
            case BOOL_VALUE -> Boolean.toString(value.getBoolValue());
            case DOUBLE_VALUE -> Double.toString(value.getDoubleValue());
            case ARRAY_VALUE, KVLIST_VALUE, BYTES_VALUE, VALUE_NOT_SET -> "";
        };
    }

    private static String briefly(String text) {
        return text.length() <= LABEL_CHARS_MAX ? text : text.substring(0, LABEL_CHARS_MAX);
    }
}
