package io.moldau.broker.config.definition;

import static io.moldau.broker.config.definition.Setting.ofInt;
import static io.moldau.broker.config.definition.Setting.withoutDefault;

import io.moldau.env.HttpUrl;
import java.util.List;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.LambdaValidator;
import org.apache.kafka.common.config.ConfigDef.Range;
import org.apache.kafka.common.config.ConfigException;

/// Defines the settings for client telemetry (KIP-714) and for the export of metrics.
public final class MetricsSettings {

    private static final ConfigDef.Validator ENDPOINT =
            LambdaValidator.with(
                    (name, value) -> checkEndpoint(name, (String) value), () -> "http://host:port");

    private static final ConfigDef.Validator REGEX =
            LambdaValidator.with(
                    (name, value) -> checkRegex(name, (String) value),
                    () -> "a regular expression");

    public static final Setting METRIC_REPORTERS =
            Setting.ofType(
                            "metric.reporters",
                            ConfigDef.Type.LIST,
                            "org.apache.kafka.common.metrics.JmxReporter",
                            "Classes that implement Kafka's MetricsReporter. One that cannot start is"
                                    + " logged and skipped. The MBeans do not depend on this list.")
                    .clusterWide();

    public static final Setting JMX_INCLUDE =
            withoutDefault(
                            "metrics.jmx.include",
                            ConfigDef.Type.STRING,
                            "If set, only the MBeans whose whole name matches are registered.")
                    .withValidator(REGEX);

    public static final Setting JMX_EXCLUDE =
            withoutDefault(
                            "metrics.jmx.exclude",
                            ConfigDef.Type.STRING,
                            "The MBeans whose whole name matches are not registered.")
                    .withValidator(REGEX);

    public static final Setting TELEMETRY_MAX_BYTES =
            ofInt(
                            "telemetry.max.bytes",
                            1024 * 1024,
                            "The maximum size of the metrics that a client may send in one"
                                    + " PushTelemetry request. Clients send metrics if they"
                                    + " match a subscription created with"
                                    + " kafka-client-metrics.")
                    .withValidator(Range.atLeast(1));
    public static final Setting OTEL_EXPORTER_OTLP_ENDPOINT =
            withoutDefault(
                            "otel.exporter.otlp.endpoint",
                            ConfigDef.Type.STRING,
                            "The base URL of an OpenTelemetry collector, such as"
                                    + " http://localhost:4318, to which this node exports the"
                                    + " metrics of /metrics over HTTP."
                                    + " OTEL_EXPORTER_OTLP_ENDPOINT also sets it.")
                    .withValidator(ENDPOINT);
    public static final Setting OTEL_EXPORTER_OTLP_METRICS_ENDPOINT =
            withoutDefault(
                            "otel.exporter.otlp.metrics.endpoint",
                            ConfigDef.Type.STRING,
                            "The complete URL for metrics, used unchanged. Overrides"
                                    + " otel.exporter.otlp.endpoint.")
                    .withValidator(ENDPOINT);
    public static final Setting OTEL_METRICS_EXPORTER =
            withoutDefault(
                    "otel.metrics.exporter",
                    ConfigDef.Type.STRING,
                    "A value that does not list otlp, such as none, turns the export off.");
    public static final Setting OTEL_METRIC_EXPORT_INTERVAL =
            ofInt(
                            "otel.metric.export.interval",
                            60_000,
                            "The interval between exports to the collector, in" + " milliseconds.")
                    .withValidator(Range.atLeast(1));

    private static final List<Setting> GENERAL =
            List.of(
                    METRIC_REPORTERS,
                    JMX_INCLUDE,
                    JMX_EXCLUDE,
                    TELEMETRY_MAX_BYTES,
                    OTEL_EXPORTER_OTLP_ENDPOINT,
                    OTEL_EXPORTER_OTLP_METRICS_ENDPOINT,
                    OTEL_METRICS_EXPORTER,
                    OTEL_METRIC_EXPORT_INTERVAL);

    public static final List<Setting> ALL =
            Stream.of(
                            GENERAL,
                            exporterOption(
                                    "headers",
                                    ConfigDef.Type.PASSWORD,
                                    "HTTP headers for the collector, as name=value,name=value."),
                            exporterOption(
                                    "timeout",
                                    ConfigDef.Type.STRING,
                                    "The timeout for connecting to the collector and for its"
                                            + " response, in milliseconds; 10000 if not set."),
                            exporterOption(
                                    "compression",
                                    ConfigDef.Type.STRING,
                                    "The compression of export requests: gzip or none; gzip if not"
                                            + " set."),
                            exporterOption(
                                    "protocol",
                                    ConfigDef.Type.STRING,
                                    "The OTLP transport. Only http/protobuf is supported; any other"
                                            + " value is logged and ignored."),
                            exporterOption(
                                    "certificate",
                                    ConfigDef.Type.STRING,
                                    "A PEM file with the certificates to trust for an https"
                                            + " endpoint."),
                            exporterOption(
                                    "client.certificate",
                                    ConfigDef.Type.STRING,
                                    "A PEM file with the certificate chain to present to the"
                                            + " collector."),
                            exporterOption(
                                    "client.key",
                                    ConfigDef.Type.STRING,
                                    "A PEM file with the PKCS#8 private key for the client"
                                            + " certificate."))
                    .flatMap(List::stream)
                    .toList();

    private MetricsSettings() {}

    /// Defines an exporter option for all signals and its override for metrics.
    private static List<Setting> exporterOption(String option, ConfigDef.Type type, String doc) {
        var general = "otel.exporter.otlp." + option;
        return List.of(
                withoutDefault(general, type, doc),
                withoutDefault(
                        "otel.exporter.otlp.metrics." + option,
                        type,
                        "Overrides " + general + "."));
    }

    private static void checkRegex(String name, String value) {
        try {
            if (value != null) {
                var _ = Pattern.compile(value);
            }
        } catch (PatternSyntaxException malformed) {
            throw new ConfigException(
                    name,
                    value,
                    "Value must be a regular expression: " + malformed.getDescription());
        }
    }

    private static void checkEndpoint(String name, String value) {
        if (value != null && HttpUrl.parse(value).isEmpty()) {
            throw invalidEndpoint(name, value);
        }
    }

    private static ConfigException invalidEndpoint(String name, String value) {
        return new ConfigException(
                name, value, "Value must be an http or https URL, such as http://host:port");
    }
}
