package io.moldau.broker.records.registry;

import io.moldau.broker.records.value.CodecException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// The TLS of the connections to a registry, from Kafka's client settings after the prefix
/// `schema.registry.`. A setting that would have no effect is rejected.
@NullMarked
public record RegistryTls(SSLSocketFactory sockets, boolean verifiesHost) {
    private static final String PREFIX = "schema.registry.";

    /// Returns null if there is no such setting.
    static @Nullable RegistryTls of(Map<String, String> settings) {
        var ssl = new HashMap<String, String>();
        settings.forEach((name, value) -> {
            if (name.startsWith(PREFIX + "ssl.")) {
                ssl.put(name.substring(PREFIX.length()), value);
            }
        });
        if (ssl.isEmpty()) {
            return null;
        }
        var definitions = new ConfigDef().withClientSslSupport();
        for (var name : ssl.keySet()) {
            if (!definitions.names().contains(name)
                    || name.equals(SslConfigs.SSL_ENGINE_FACTORY_CLASS_CONFIG)) {
                throw new CodecException(
                        "The setting %s%s is not supported. Check its spelling, or remove it."
                                .formatted(PREFIX, name));
            }
        }
        try (var factory = new DefaultSslEngineFactory()) {
            factory.configure(definitions.parse(ssl));
            boolean verifiesHost = verifiesHost(ssl);
            var parameters =
                    factory.createClientSslEngine("registry", 0, "https").getSSLParameters();
            return new RegistryTls(
                    new RestrictedSockets(
                            factory.sslContext().getSocketFactory(),
                            List.of(parameters.getProtocols()),
                            List.of(parameters.getCipherSuites())),
                    verifiesHost);
        } catch (KafkaException | IllegalArgumentException invalid) {
            throw CodecException.of("The settings %sssl.* are invalid".formatted(PREFIX), invalid);
        }
    }

    /// Confluent's client also accepts `none`.
    private static boolean verifiesHost(Map<String, String> ssl) {
        var name = SslConfigs.SSL_ENDPOINT_IDENTIFICATION_ALGORITHM_CONFIG;
        var algorithm = ssl.getOrDefault(name, "https").strip();
        if (!algorithm.matches("(?i)https|none|")) {
            throw new CodecException("%s%s must be https or empty.".formatted(PREFIX, name));
        }
        return algorithm.equalsIgnoreCase("https");
    }

    void applyTo(HttpsURLConnection connection) {
        connection.setSSLSocketFactory(sockets);
        if (!verifiesHost) {
            connection.setHostnameVerifier((_, session) -> session.isValid());
        }
    }
}
