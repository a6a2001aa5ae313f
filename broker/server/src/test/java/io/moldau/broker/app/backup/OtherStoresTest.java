package io.moldau.broker.app.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.moldau.broker.app.InProcessNodes;
import io.moldau.broker.config.BrokerConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class OtherStoresTest {
    private static final String OWN_SERVER = "http://127.0.0.1:1";

    @Test
    void sameUrlIsTheOwnStoreOnlyOnTheSameServer() {
        assertThat(OtherStores.relative("s3://logs", config(OWN_SERVER))).isEmpty();
        assertThat(OtherStores.relative("s3://logs", config("http://127.0.0.1:2")))
                .isEqualTo("s3://logs/");
    }

    @Test
    void sourceIsReadWithItsOwnSettingsWhichItsErrorsName() throws IOException {
        var signature = new AtomicReference<String>();
        var server =
                HttpServer.create(
                        new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0),
                        0,
                        "/",
                        exchange -> {
                            signature.set(exchange.getRequestHeaders().getFirst("authorization"));
                            exchange.sendResponseHeaders(404, -1);
                            exchange.close();
                        });
        server.start();
        var config = config("http://127.0.0.1:" + server.getAddress().getPort());

        try (var stores =
                new OtherStores(
                        config,
                        () -> {
                            throw new AssertionError();
                        })) {
            assertThatThrownBy(() -> stores.at("s3://logs/").directories())
                    .hasMessageContaining("backup.source.s3.endpoint");
        } finally {
            server.stop(0);
        }

        assertThat(signature.get()).contains("Credential=source/");
    }

    private static BrokerConfig config(String sourceServer) {
        return InProcessNodes.config(
                Map.of(
                        "remote.storage.url", "s3://logs",
                        "remote.storage.s3.endpoint", OWN_SERVER,
                        "remote.storage.s3.access.key.id", "own",
                        "remote.storage.s3.secret.access.key", "secret",
                        "backup.source.s3.endpoint", sourceServer,
                        "backup.source.s3.access.key.id", "source",
                        "backup.source.s3.secret.access.key", "secret"));
    }
}
