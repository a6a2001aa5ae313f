package io.moldau.broker.app;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.objectstore.ObjectStores;
import io.moldau.broker.objectstore.StoreConfig;
import io.moldau.broker.objectstore.StoreStats;
import io.moldau.broker.records.registry.RegistryConfig;
import io.moldau.broker.records.registry.RegistryHttp;
import io.moldau.testing.StandInRegistry;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// The JDK decides once per process whether it sends a login to a proxy, so this starts one.
class ProxyLoginTest {
    /// Takes the URLs of a registry and of a proxy.
    static final class Client {
        private Client() {}

        public static void main(String[] args) throws IOException {
            var config = RegistryConfig.of(Map.of(RegistryConfig.URL, args[0])).orElseThrow();
            try (var registry = new RegistryHttp(config)) {
                var _ =
                        registry.get(
                                "schemas/ids/1",
                                System.nanoTime() + Duration.ofMinutes(1).toNanos());
            }
            var settings =
                    Map.of(
                            StoreConfig.URL,
                            "s3://logs",
                            "remote.storage.s3.endpoint",
                            "https://store.test",
                            "remote.storage.s3.access.key.id",
                            "id",
                            "remote.storage.s3.secret.access.key",
                            "secret");
            var bucket = StoreConfig.of(settings, Map.of("HTTPS_PROXY", args[1]));
            try (var store = ObjectStores.open(bucket, new StoreStats())) {
                store.delete("a");
            }
        }
    }

    @Test
    void theLoginIsSentAfterALookupInARegistry() throws IOException {
        try (var registry = new StandInRegistry(null);
                var proxy = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
            proxy.setSoTimeout(120_000);
            var client =
                    new ProcessBuilder(
                                    Path.of(System.getProperty("java.home"), "bin", "java")
                                            .toString(),
                                    "-XX:TieredStopAtLevel=1",
                                    "-cp",
                                    System.getProperty("java.class.path"),
                                    Client.class.getName(),
                                    registry.url(),
                                    "http://me:hunter2@127.0.0.1:" + proxy.getLocalPort())
                            .start();
            try (var socket = proxy.accept()) {
                var in =
                        new BufferedReader(
                                new InputStreamReader(socket.getInputStream(), US_ASCII));

                assertThat(in.lines().takeWhile(line -> !line.isEmpty()))
                        .contains("Proxy-Authorization: Basic bWU6aHVudGVyMg==");
            } finally {
                client.destroyForcibly().onExit().join();
            }
        }
    }
}
