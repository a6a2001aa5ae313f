package io.moldau.chaos.link;

import static io.moldau.chaos.link.LinkedCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.cli.CommandResult;
import io.moldau.cli.link.LinkNode;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A producer and an exactly-once Streams application keep running through switchovers. They have
/// both clusters in `bootstrap.servers`.
@Tag(Tier.FULL)
@Timeout(400)
class SwitchoverStreamsIT {
    private static final int SWITCHOVERS = 3;
    private static final int KEYS = 7;
    private static final int RECORDS_PER_PHASE = 100;
    private static final String[] SETTINGS = {
        "offsets.topic.num.partitions=3",
        "transaction.state.log.num.partitions=3",
        "group.min.session.timeout.ms=1000"
    };

    private final AtomicInteger sent = new AtomicInteger();
    private volatile boolean isStopped;

    @TempDir Path directory;

    @Test
    void countsStayExact() throws Exception {
        try (var first = new LinkNode(directory.resolve("first"), SETTINGS);
                var second = new LinkNode(directory.resolve("second"), SETTINGS)) {
            var nodes = List.of(first, second);
            var bootstrap = first.address() + "," + second.address();
            clientsOf(first).createTopic("in", 2);
            clientsOf(first).createTopic("out", 2);
            run(second, "link create dr --standby --from " + first.address());
            var producing = new FutureTask<>(() -> produce(bootstrap));
            var streams =
                    RegroupingStreamsApp.create(bootstrap, directory.resolve("state").toString());
            try {
                Thread.ofPlatform().start(producing);
                streams.start();
                awaitProgress(first);
                for (int i = 1; i <= SWITCHOVERS; i++) {
                    var primary = nodes.get(i % 2);
                    run(primary, "link switchover dr")
                            .lines()
                            .filter(line -> line.contains("stopped") || line.startsWith("-"))
                            .forEach(System.out::println);
                    awaitProgress(primary);
                }
                isStopped = true;
                System.out.printf("The producer waited at most %s ms.%n", producing.get());
                var primary = nodes.get(SWITCHOVERS % 2);
                awaitCounts(primary, sent.get());
                assertThat(streams.close(Duration.ofMinutes(1))).isTrue();

                assertExact(clientsOf(primary));
                run(nodes.get((SWITCHOVERS + 1) % 2), "link verify dr");
            } finally {
                isStopped = true;
                streams.close(Duration.ZERO);
            }
        }
    }

    private static String run(LinkNode node, String line) {
        return CommandResult.of(line + " -b " + node.address()).assertSuccess();
    }

    private static TestClients clientsOf(LinkNode node) {
        return TestClients.of(node.address()).readCommitted();
    }

    /// Returns the longest time that one record took, in milliseconds.
    private long produce(String bootstrap) throws ExecutionException, InterruptedException {
        long longestNanos = 0;
        try (var producer = TestClients.of(bootstrap).with("linger.ms", "20").producer()) {
            while (!isStopped) {
                int number = sent.get();
                long startNanos = System.nanoTime();
                producer.send(new ProducerRecord<>("in", "k" + number % KEYS, "v" + number)).get();
                if (number > 0) {
                    longestNanos = Math.max(longestNanos, System.nanoTime() - startNanos);
                }
                sent.incrementAndGet();
            }
        }
        return TimeUnit.NANOSECONDS.toMillis(longestNanos);
    }

    private void awaitProgress(LinkNode primary) {
        awaitCounts(primary, sent.get() + RECORDS_PER_PHASE);
    }

    private static void awaitCounts(LinkNode primary, int count) {
        eventually()
                .pollInterval(Duration.ofSeconds(1))
                .until(() -> clientsOf(primary).read("out").size() >= count);
    }

    /// Each record is stored once, and the counts of each key are 1, 2, 3 and so on.
    private void assertExact(TestClients clients) {
        assertThat(clients.read("in"))
                .extracting(ConsumerRecord::value)
                .containsExactlyInAnyOrderElementsOf(
                        IntStream.range(0, sent.get()).mapToObj(number -> "v" + number).toList());
        var counts = new HashMap<String, Long>();
        var output = clients.read("out");
        for (var record : output) {
            assertThat(Long.parseLong(record.value()))
                    .as(record.key())
                    .isEqualTo(counts.merge(record.key(), 1L, Long::sum));
        }
        assertThat(output).hasSize(sent.get());
    }
}
