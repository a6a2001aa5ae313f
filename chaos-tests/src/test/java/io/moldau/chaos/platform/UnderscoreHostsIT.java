package io.moldau.chaos.platform;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.BrokerProcess;
import io.moldau.chaos.run.CliInvocation;
import io.moldau.env.TestCertificateAuthority;
import io.moldau.testing.StandInRegistry;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// URLs with the name of a Compose service, which `java.net.URI` does not take for a host.
@Tag(Tier.FULL)
class UnderscoreHostsIT {
    @TempDir static Path directory;
    private static BrokerProcess broker;

    @BeforeAll
    static void start() throws Exception {
        Files.writeString(directory.resolve("hosts"), "127.0.0.1 localhost my_host other_host\n");
        Files.writeString(directory.resolve("input"), "7\n");
        broker = AcceptanceSupport.startBroker("underscore-hosts");
    }

    @AfterAll
    static void stop() {
        if (broker != null) {
            broker.close();
        }
    }

    @Test
    void aRegistryIsReached() throws IOException {
        try (var registry = new StandInRegistry(null)) {
            assertThat(produce(registry, "my_host", "")).isEqualTo(new CliInvocation(0, ""));
        }
    }

    @Test
    void theCertificateOfARegistryMustNameItsHost() throws Exception {
        var authority = new TestCertificateAuthority(directory);
        var options =
                " -X schema.registry.ssl.truststore.type=PEM -X schema.registry.ssl.truststore.location=%s -X basic.auth.user.info=%s"
                        .formatted(authority.trusted(), StandInRegistry.USER_INFO);
        try (var registry = new StandInRegistry(tls(authority.issueFor("my_host")))) {
            assertThat(produce(registry, "my_host", options)).isEqualTo(new CliInvocation(0, ""));
            assertThat(produce(registry, "other_host", options).output())
                    .contains("failed the TLS handshake");
        }
    }

    @Test
    void aRegistryWithAnUnknownHostIsNamed() throws IOException {
        try (var registry = new StandInRegistry(null)) {
            assertThat(produce(registry, "no_host", "").output()).contains("name is not known");
        }
    }

    @Test
    void aStoreIsReached() throws IOException {
        assertThat(requestsOfCheck("http://my_host:PORT", ""))
                .anyMatch(uri -> uri.contains("/logs"));
    }

    @Test
    void aProxyIsReached() throws IOException {
        assertThat(requestsOfCheck("http://store.test", "http://my_host:PORT"))
                .anyMatch(uri -> uri.startsWith("http://store.test/logs"));
    }

    @ParameterizedTest
    @CsvSource({
        "http://no_host:1, '', the host name is not known",
        "http://store.test, http://no_host:1, the proxy's host name is not known"
    })
    void anUnknownStoreOrProxyIsNamed(String endpoint, String proxy, String cause) {
        assertThat(check(endpoint, proxy).output()).contains(cause);
    }

    private static HttpsConfigurator tls(String pem) {
        var settings =
                Map.of(
                        "ssl.keystore.type", "PEM",
                        "ssl.keystore.key", pem,
                        "ssl.keystore.certificate.chain", pem);
        try (var factory = new DefaultSslEngineFactory()) {
            factory.configure(new ConfigDef().withClientSslSupport().parse(settings));
            return new HttpsConfigurator(factory.sslContext());
        }
    }

    private static CliInvocation produce(StandInRegistry registry, String host, String options) {
        registry.register("numbers-value", 1, "\"long\"");
        return run(
                "",
                "produce numbers --value-format avro -b %s -i %s --schema-registry %s%s"
                        .formatted(
                                broker.bootstrap(),
                                directory.resolve("input"),
                                registry.url().replace("127.0.0.1", host),
                                options));
    }

    /// Returns the targets of the requests that arrive at PORT.
    private static List<String> requestsOfCheck(String endpoint, String proxy) throws IOException {
        var requests = new CopyOnWriteArrayList<String>();
        var server =
                HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
        server.createContext(
                "/",
                exchange -> {
                    requests.add(exchange.getRequestURI().toString());
                    exchange.sendResponseHeaders(403, -1);
                    exchange.close();
                });
        server.start();
        try {
            var port = Integer.toString(server.getAddress().getPort());
            var result = check(endpoint.replace("PORT", port), proxy.replace("PORT", port));
            assertThat(requests).as("%s", result.output()).isNotEmpty();
            return requests;
        } finally {
            server.stop(0);
        }
    }

    private static CliInvocation check(String endpoint, String proxy) {
        var settings =
                List.of(
                        "check --data=" + directory.resolve("data"),
                        "listeners=PLAINTEXT://127.0.0.1:" + AcceptanceSupport.freePort(),
                        "cluster.listen=127.0.0.1:" + AcceptanceSupport.freePort(),
                        "admin.listen=none",
                        "remote.storage.url=s3://logs",
                        "remote.storage.s3.endpoint=" + endpoint,
                        "remote.storage.s3.access.key.id=id",
                        "remote.storage.s3.secret.access.key=secret",
                        "remote.storage.s3.retries=0");
        return run(proxy, String.join(" --override=", settings));
    }

    private static CliInvocation run(String proxy, String line) {
        return CliInvocation.run(
                Map.of(
                        "MOLDAU_JVM_OPTS",
                        "-Djdk.net.hosts.file=" + directory.resolve("hosts"),
                        "http_proxy",
                        proxy,
                        "HTTP_PROXY",
                        proxy),
                line.split(" ", -1));
    }
}
