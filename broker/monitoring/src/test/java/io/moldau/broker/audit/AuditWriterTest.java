package io.moldau.broker.audit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class AuditWriterTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final StringBuilder written = new StringBuilder();

    private static AuditWriter writer(AuditDestination destination) {
        return new AuditWriter(
                destination, count -> ("dropped " + count).getBytes(UTF_8), 10, 1, () -> {});
    }

    @Test
    void hungDestinationBlocksNoCallerAndTheExcessIsReported() {
        var responds = new CompletableFuture<Void>();
        var writer =
                writer(lines -> {
                    responds.join();
                    written.append(UTF_8.decode(lines));
                });
        writer.start();

        IntStream.range(0, 8).forEach(i -> writer.write((i + ",").getBytes(UTF_8)));
        responds.complete(null);
        writer.close(TIMEOUT);

        assertThat(written).hasToString("0,1,2,3,4,dropped 3");
        assertThat(writer.droppedLines()).isEqualTo(3);
    }

    @Test
    void failedWriteIsRepeatedFromTheIncompleteLine() {
        var isFull = new AtomicBoolean(true);
        var writer =
                writer(lines -> {
                    if (isFull.getAndSet(false)) {
                        lines.position(4);
                        throw new IOException("full");
                    }
                    written.append(UTF_8.decode(lines));
                });
        Stream.of("aa,", "bb,", "cc,").forEach(line -> writer.write(line.getBytes(UTF_8)));

        writer.start();
        writer.close(TIMEOUT);

        assertThat(written).hasToString("bb,cc,");
    }

    @Test
    void closeReturnsWhileTheDestinationHangs() {
        var responds = new CompletableFuture<Void>();
        var writer =
                writer(lines -> {
                    responds.join();
                    lines.position(lines.limit());
                });
        writer.start();
        writer.write(new byte[1]);

        writer.close(Duration.ofMillis(1));

        assertThat(writer.queuedLines()).isOne();
        responds.complete(null);
    }

    @Test
    void linesAreWrittenAgainAfterAFailedSync() {
        var isFull = new AtomicBoolean(true);
        var writer =
                writer(lines -> {
                    var text = UTF_8.decode(lines);
                    if (isFull.getAndSet(false)) {
                        throw new IOException("full");
                    }
                    written.append(text);
                });
        writer.write("aa,".getBytes(UTF_8));

        writer.start();
        writer.close(TIMEOUT);

        assertThat(written).hasToString("aa,");
    }
}
