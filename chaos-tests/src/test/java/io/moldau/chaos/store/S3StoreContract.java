package io.moldau.chaos.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.objectstore.ObjectContent;
import io.moldau.broker.objectstore.ObjectStores;
import io.moldau.broker.objectstore.StoreConfig;
import io.moldau.broker.objectstore.StoreException.Kind;
import io.moldau.broker.objectstore.StoreProbe;
import io.moldau.env.Clock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What an S3 server must do besides: verify uploads, and reject requests so that the probe can
/// name the mistake.
abstract class S3StoreContract extends ObjectStoreContract {
    S3Server server;

    abstract S3Server newServer();

    @BeforeAll
    void startServer() {
        server = newServer();
        server.start();
    }

    @AfterAll
    void stopServer() {
        if (server != null) {
            server.close();
        }
    }

    @Override
    Map<String, String> settings(String prefix) {
        return server.settings(prefix);
    }

    @ParameterizedTest
    @CsvSource({
        "remote.storage.s3.access.key.id, other, DENIED, does not know the access key",
        "remote.storage.s3.secret.access.key, other, DENIED, the secret does not match"
    })
    void probeNamesAWrongSetting(String name, String value, Kind kind, String text) {
        assertFails(() -> probe(Map.of(name, value), Clock.system()), kind, text);
    }

    @Test
    void probeNamesAMissingBucket() {
        assertFails(
                () -> probe(Map.of(StoreConfig.URL, "s3://missing"), Clock.system()),
                Kind.MISCONFIGURED,
                "the bucket missing does not exist");
    }

    @Test
    void probeNamesAWrongClock() {
        var late =
                new Clock() {
                    @Override
                    public long wallMs() {
                        return Clock.system().wallMs() - TimeUnit.HOURS.toMillis(1);
                    }

                    @Override
                    public long monotonicNanos() {
                        return Clock.system().monotonicNanos();
                    }
                };

        assertFails(() -> probe(Map.of(), late), Kind.MISCONFIGURED, "minutes behind the server's");
    }

    @Test
    void serverRejectsBytesThatDifferFromTheChecksum() throws IOException {
        var reads = new AtomicInteger();
        var changing =
                new ObjectContent() {
                    @Override
                    public long sizeBytes() {
                        return 1;
                    }

                    @Override
                    public void read(long position, ByteBuffer target) {
                        target.put((byte) reads.incrementAndGet());
                    }
                };

        assertFails(() -> store.put("a", changing), Kind.UNAVAILABLE, "(400 ");

        assertThat(keys("", "", 10)).isEmpty();
    }

    @Test
    void requestToAPausedServerEndsAndALaterOneSucceeds() throws IOException {
        store.put("a", ObjectContent.of(bytes(3)));

        server.pause();
        try {
            assertFails(
                    () ->
                            probe(
                                    Map.of(
                                            "remote.storage.s3.request.timeout.ms",
                                            "200",
                                            "remote.storage.s3.retries",
                                            "0"),
                                    Clock.system()),
                    Kind.UNAVAILABLE,
                    "200 ms");
        } finally {
            server.resume();
        }

        assertThat(read("a", 0, 3)).isEqualTo(bytes(3));
    }

    void probe(Map<String, String> overrides, Clock clock) throws IOException {
        var settings = settings(prefix);
        settings.putAll(overrides);
        try (var other = ObjectStores.open(StoreConfig.of(settings, Map.of()), stats, clock)) {
            StoreProbe.run(other, "");
        }
    }
}
