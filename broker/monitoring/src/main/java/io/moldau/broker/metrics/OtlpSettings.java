package io.moldau.broker.metrics;

import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.definition.MetricsSettings;
import io.moldau.broker.config.definition.Setting;
import io.moldau.broker.config.definition.SettingTable;
import io.moldau.env.HttpUrl;
import io.moldau.env.PemFile;
import java.io.IOException;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import javax.net.ssl.SSLContext;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The options of the OTLP exporter, by the rules of the OpenTelemetry specification: an option for
/// metrics replaces the one for all signals, and an unsupported value is logged and ignored.
///
/// @param pemFiles the PEM files, keyed by the Kafka setting that receives the file's content
record OtlpSettings(
        Map<String, String> headers, int timeoutMs, boolean gzip, Map<String, Path> pemFiles) {
    private static final Logger LOGGER = LoggerFactory.getLogger(OtlpSettings.class);

    private static final String ALL_SIGNALS = "otel.exporter.otlp.";
    private static final String METRICS = "otel.exporter.otlp.metrics.";
    private static final String PATH = "/v1/metrics";
    private static final Map<String, String> SSL_SETTINGS_BY_OPTION =
            Map.of(
                    "certificate", "ssl.truststore.certificates",
                    "client.certificate", "ssl.keystore.certificate.chain",
                    "client.key", "ssl.keystore.key");

    /// The endpoint for metrics is used as it is; the one for all signals is a base URL.
    static Optional<URI> endpoint(BrokerConfig config) {
        var exporters =
                config.find(MetricsSettings.OTEL_METRICS_EXPORTER).orElse("otlp").split(",", -1);
        if (Arrays.stream(exporters).noneMatch(name -> name.strip().equalsIgnoreCase("otlp"))) {
            return Optional.empty();
        }
        return config.find(MetricsSettings.OTEL_EXPORTER_OTLP_METRICS_ENDPOINT)
                .or(() ->
                        config.find(MetricsSettings.OTEL_EXPORTER_OTLP_ENDPOINT)
                                .map(OtlpSettings::withPath))
                .map(url -> HttpUrl.of(url).toUri());
    }

    private static String withPath(String endpoint) {
        var base = endpoint.replaceAll("/+$", "");
        return base.endsWith(PATH) ? base : base + PATH;
    }

    static OtlpSettings of(BrokerConfig config) {
        var _ = supported(config, "protocol", "http/protobuf", "http/protobuf");
        var pemFiles = new HashMap<String, Path>();
        SSL_SETTINGS_BY_OPTION.forEach((option, setting) ->
                find(option, config::find).ifPresent(file -> pemFiles.put(setting, Path.of(file))));
        return new OtlpSettings(
                headers(find("headers", config::findPassword).orElse("")),
                Integer.parseInt(supported(config, "timeout", "[0-9]{1,9}", "10000")),
                supported(config, "compression", "gzip|none", "gzip").equalsIgnoreCase("gzip"),
                pemFiles);
    }

    private static Optional<String> find(
            String option, Function<Setting, Optional<String>> settings) {
        return settings.apply(SettingTable.require(METRICS + option))
                .or(() -> settings.apply(SettingTable.require(ALL_SIGNALS + option)));
    }

    private static String supported(
            BrokerConfig config, String option, String pattern, String fallback) {
        var value = find(option, config::find).orElse(fallback);
        if (value.matches("(?i)" + pattern)) {
            return value;
        }
        LOGGER.atWarn()
                .addKeyValue("option", option)
                .addKeyValue("value", value)
                .addKeyValue("using", fallback)
                .log("ignored an unsupported value of an OTLP option");
        return fallback;
    }

    /// @param text `name=value,name=value`, with percent-encoded values
    private static Map<String, String> headers(String text) {
        var headers = new LinkedHashMap<String, String>();
        for (var header : text.split(",", -1)) {
            int equals = header.indexOf('=');
            if (equals > 0) {
                headers.put(
                        header.substring(0, equals).strip(),
                        decode(header.substring(equals + 1).strip()));
            }
        }
        return headers;
    }

    private static String decode(String value) {
        try {
            return URLDecoder.decode(value.replace("+", "%2B"), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException notEncoded) {
            return value;
        }
    }

    /// Reads the files at every call, so that renewed certificates are used without a restart.
    ///
    /// @return empty if the JVM's default context applies
    Optional<SSLContext> sslContext() throws IOException {
        if (pemFiles.isEmpty()) {
            return Optional.empty();
        }
        var settings = new HashMap<String, String>();
        for (var file : pemFiles.entrySet()) {
            var store = file.getKey().startsWith("ssl.keystore") ? "keystore" : "truststore";
            settings.put("ssl." + store + ".type", DefaultSslEngineFactory.PEM_TYPE);
            settings.put(file.getKey(), PemFile.text(file.getValue()));
        }
        try (var factory = new DefaultSslEngineFactory()) {
            factory.configure(new ConfigDef().withClientSslSupport().parse(settings));
            return Optional.of(factory.sslContext());
        } catch (KafkaException invalid) {
            throw new IOException(
                    "cannot use %s: %s".formatted(pemFiles.values(), invalid.getMessage()),
                    invalid);
        }
    }
}
