package io.moldau.broker.config;

import static io.moldau.broker.config.Setting.ofInt;
import static io.moldau.broker.config.Setting.unset;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.LambdaValidator;
import org.apache.kafka.common.config.ConfigDef.Range;
import org.apache.kafka.common.config.ConfigException;

/// Figures that come from elsewhere than `/metrics`, or go there.
final class MetricsSettings {
    private static final Set<String> SCHEMES = Set.of("http", "https");

    static final List<Setting> ALL =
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
                            .allowing(
                                    LambdaValidator.with(
                                            (name, value) -> checkEndpoint(name, (String) value),
                                            () -> "http://host:port")),
                    unset(
                            "otel.exporter.otlp.headers",
                            ConfigDef.Type.PASSWORD,
                            "What the collector knows the sender by, as name=value,"
                                    + "name=value."),
                    ofInt(
                                    "otel.metric.export.interval",
                                    60_000,
                                    "How often the collector is sent metrics, in milliseconds.")
                            .allowing(Range.atLeast(1)));

    private MetricsSettings() {}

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
