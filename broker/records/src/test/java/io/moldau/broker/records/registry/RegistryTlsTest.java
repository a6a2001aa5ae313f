package io.moldau.broker.records.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsParameters;
import io.moldau.env.TestCertificateAuthority;
import io.moldau.testing.StandInRegistry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The registry has a certificate for another host, requires one of its client, and accepts one
/// cipher suite of TLS 1.3.
class RegistryTlsTest {
    @TempDir static Path directory;

    private static final Map<String, String> SETTINGS = new HashMap<>();
    private static StandInRegistry server;

    @BeforeAll
    static void start() throws Exception {
        var authority = new TestCertificateAuthority(directory);
        var pem = authority.issueFor("registry.example");
        var ssl =
                Map.of(
                        "ssl.truststore.type",
                        "PEM",
                        "ssl.truststore.certificates",
                        Files.readString(authority.trusted()),
                        "ssl.keystore.type",
                        "PEM",
                        "ssl.keystore.key",
                        pem,
                        "ssl.keystore.certificate.chain",
                        pem);
        try (var factory = new DefaultSslEngineFactory()) {
            factory.configure(new ConfigDef().withClientSslSupport().parse(ssl));
            server =
                    new StandInRegistry(
                            new HttpsConfigurator(factory.sslContext()) {
                                @Override
                                public void configure(HttpsParameters parameters) {
                                    var accepted = getSSLContext().getDefaultSSLParameters();
                                    accepted.setCipherSuites(
                                            new String[] {"TLS_AES_128_GCM_SHA256"});
                                    accepted.setNeedClientAuth(true);
                                    parameters.setSSLParameters(accepted);
                                }
                            });
        }
        server.register("a-value", 1, "\"long\"");
        ssl.forEach((name, value) -> SETTINGS.put("schema.registry." + name, value));
        SETTINGS.put(RegistryConfig.URL, server.url());
        SETTINGS.put("basic.auth.user.info", StandInRegistry.USER_INFO);
        SETTINGS.put("schema.registry.ssl.endpoint.identification.algorithm", "");
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    private static List<String> lookUp(String name, String value) {
        var settings = new HashMap<>(SETTINGS);
        settings.compute("schema.registry.ssl." + name, (_, _) -> value);
        if (value == null) {
            settings.remove("schema.registry.ssl.truststore.type");
        }
        try (var registry = new CachingRegistryClient(RegistryConfig.of(settings).orElseThrow())) {
            return registry.schema(1, "a-value", () -> true).typeNames();
        }
    }

    @Test
    void connectsWithAClientCertificateAndWithoutCheckingTheHost() {
        assertThat(lookUp("cipher.suites", "TLS_AES_128_GCM_SHA256")).containsExactly("long");
    }

    @ParameterizedTest
    @CsvSource({
        "endpoint.identification.algorithm, https, TLS handshake",
        "truststore.certificates, , TLS handshake",
        "enabled.protocols, TLSv1.2, failed",
        "cipher.suites, TLS_AES_256_GCM_SHA384, failed",
        "endpoint.identification.algorithm, ldaps, must be https or empty",
        "cipher.suites, X, are invalid",
        "truststore.locaton, x, is not supported",
        "engine.factory.class, java.lang.String, is not supported"
    })
    void settingTakesEffectOrIsRejected(String name, String value, String message) {
        assertThatThrownBy(() -> lookUp(name, value)).hasMessageContaining(message);
    }
}
