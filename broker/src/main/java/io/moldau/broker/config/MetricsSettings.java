package io.moldau.broker.config;

import static io.moldau.broker.config.Setting.ofInt;
import static io.moldau.broker.config.Setting.unset;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.LambdaValidator;
import org.apache.kafka.common.config.ConfigDef.Range;
import org.apache.kafka.common.config.ConfigException;

/// Figures that come from elsewhere than `/metrics`, or go there.
final class MetricsSettings {
    private static final Set<String> SCHEMES = Set.of("http", "https");

    private static final ConfigDef.Validator ENDPOINT =
            LambdaValidator.with(
                    (name, value) -> checkEndpoint(name, (String) value), () -> "http://host:port");

    private static final List<Setting> GENERAL =
            List.of(
                    ofInt(
                                    "telemetry.max.bytes",
                                    1024 * 1024,
                                    "How much a client may send at once of its own metrics, which"
                                            + " kafka-client-metrics asks for.")
                            .allowing(Range.atLeast(1)),
                    unset(
                                    "otel.exporter.otlp.endpoint",
                                    ConfigDef.Type.STRING,
                                    "An OpenTelemetry collector to which this node sends what"
                                            + " /metrics has, over HTTP, as in"
                                            + " http://localhost:4318. OTEL_EXPORTER_OTLP_ENDPOINT"
                                            + " sets it, too.")
                            .allowing(ENDPOINT),
                    unset(
                                    "otel.exporter.otlp.metrics.endpoint",
                                    ConfigDef.Type.STRING,
                                    "The complete URL for metrics, used as it is. Replaces otel.exporter.otlp.endpoint.")
                            .allowing(ENDPOINT),
                    unset(
                            "otel.metrics.exporter",
                            ConfigDef.Type.STRING,
                            "A value that does not list otlp, such as none, turns the export off."),
                    ofInt(
                                    "otel.metric.export.interval",
                                    60_000,
                                    "How often the collector is sent metrics, in milliseconds.")
                            .allowing(Range.atLeast(1)));

    static final List<Setting> ALL =
            Stream.of(
                            GENERAL,
                            exporterOption(
                                    "headers",
                                    ConfigDef.Type.PASSWORD,
                                    "HTTP headers for the collector, as name=value,name=value."),
                            exporterOption(
                                    "timeout",
                                    ConfigDef.Type.STRING,
                                    "The timeout for connecting to the collector and for its response, in milliseconds; 10000 if unset."),
                            exporterOption(
                                    "compression",
                                    ConfigDef.Type.STRING,
                                    "gzip or none; gzip if unset."),
                            exporterOption(
                                    "protocol",
                                    ConfigDef.Type.STRING,
                                    "Only http/protobuf is supported; another value is logged and ignored."),
                            exporterOption(
                                    "certificate",
                                    ConfigDef.Type.STRING,
                                    "A PEM file with the certificates to trust for an https endpoint."),
                            exporterOption(
                                    "client.certificate",
                                    ConfigDef.Type.STRING,
                                    "A PEM file with the certificate chain to present to the collector."),
                            exporterOption(
                                    "client.key",
                                    ConfigDef.Type.STRING,
                                    "A PEM file with the PKCS #8 key of that certificate."))
                    .flatMap(List::stream)
                    .toList();

    private MetricsSettings() {}

    /// An option for all signals and its counterpart for metrics.
    private static List<Setting> exporterOption(String option, ConfigDef.Type type, String doc) {
        var general = "otel.exporter.otlp." + option;
        return List.of(
                unset(general, type, doc),
                unset("otel.exporter.otlp.metrics." + option, type, "Replaces " + general + "."));
    }

    private static void checkEndpoint(String name, String value) {
        if (value == null) {
            return;
        }
        try {
            var address = new URI(value.replace('_', 'x')); // URI rejects a host such as otel_1.
            if (address.getHost() != null && SCHEMES.contains(address.getScheme())) {
                return;
            }
        } catch (URISyntaxException unreadable) {
            throw refused(name, value);
        }
        throw refused(name, value);
    }

    private static ConfigException refused(String name, String value) {
        return new ConfigException(name, value, "Value must be http://host:port, or https");
    }
}
