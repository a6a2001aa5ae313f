package io.moldau.broker.logging;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LogWriterTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final List<String> written = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Void> streamResponds = new CompletableFuture<>();
    private Thread thread;

    private LogWriter start(long waitMsMax, long queuedBytesMax) {
        var writer =
                new LogWriter(
                        line -> {
                            streamResponds.join();
                            written.add(new String(line, UTF_8));
                        },
                        count -> ("dropped " + count).getBytes(UTF_8),
                        waitMsMax,
                        queuedBytesMax);
        thread = writer.start();
        return writer;
    }

    @AfterEach
    void stop() {
        streamResponds.complete(null);
        thread.interrupt();
    }

    @Test
    void lineIsWrittenOnReturnEvenIfTheCallerIsInterrupted() {
        var writer = start(TIMEOUT.toMillis(), 1);
        streamResponds.complete(null);
        Thread.currentThread().interrupt();

        writer.write("last words".getBytes(UTF_8));

        assertThat(Thread.interrupted()).isTrue();
        assertThat(written).containsExactly("last words");
    }

    @Test
    void blockedStreamDelaysOnlyTheFirstLineAndTheExcessIsCounted() {
        var writer = start(100, 1_000);

        var logged =
                CompletableFuture.runAsync(() -> {
                    for (int i = 0; i < 1_005; i++) {
                        writer.write("x".getBytes(UTF_8));
                    }
                });

        assertThat(logged).succeedsWithin(TIMEOUT);
        streamResponds.complete(null);
        await().atMost(TIMEOUT).until(() -> written.size() == 1_001);
        assertThat(written).endsWith("x", "dropped 5");
    }
}
