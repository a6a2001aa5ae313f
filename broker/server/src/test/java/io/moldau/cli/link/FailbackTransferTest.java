package io.moldau.cli.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.testing.Tier;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Counts the bytes of all connections between the two clusters, in both directions, from the end
/// of a network partition until `link failback` returns. `-Dmoldau.failback.megabytes=1000` selects
/// the size of the topic.
@Tag(Tier.FULL)
class FailbackTransferTest {
    private static final long BYTES = Long.getLong("moldau.failback.megabytes", 200) * 1_000_000;
    private static final int PARTITIONS = Integer.getInteger("moldau.failback.partitions", 100);
    private static final String VALUE = "v".repeat(1_000);
    private static final int DIVERGED_RECORDS = 100;

    @Test
    void failbackTransfersLessThanOnePercentOfTheTopic(@TempDir Path directory) throws Exception {
        try (var first = new ProxiedCluster(directory.resolve("first"), 1, Map.of());
                var second = new ProxiedCluster(directory.resolve("second"), 1, Map.of())) {
            var topic = new NewTopic("orders", Optional.of(PARTITIONS), Optional.empty());
            first.node.admin().createTopics(List.of(topic)).all().get();
            produce(first.node, BYTES / VALUE.length());
            second.standByFor(first);
            long copiedBytes = first.bytesExchangedWith(second);
            first.setConnected(second, false);
            second.promote();
            produce(first.node, DIVERGED_RECORDS);
            produce(second.node, DIVERGED_RECORDS);
            long before = first.bytesExchangedWith(second);
            long startNanos = System.nanoTime();
            first.setConnected(second, true);

            var report = first.node.run("link failback dr");

            long bytes = first.bytesExchangedWith(second) - before;
            System.out.printf(
                    Locale.ROOT,
                    "first copy: %,d bytes; failback: %,d bytes in %,d ms%n",
                    copiedBytes,
                    bytes,
                    (System.nanoTime() - startNanos) / 1_000_000);
            assertThat(report).contains("Saved 100 records");
            assertThat(copiedBytes).isGreaterThan(BYTES);
            assertThat(bytes).isLessThan(BYTES / 100);
            first.node.run("link verify dr");
        }
    }

    private static void produce(LinkNode node, long records) {
        try (var producer = node.producer(Map.of("linger.ms", "50"))) {
            for (long i = 0; i < records; i++) {
                var _ =
                        producer.send(
                                new ProducerRecord<>(
                                        "orders", (int) (i % PARTITIONS), null, VALUE));
            }
        }
    }
}
