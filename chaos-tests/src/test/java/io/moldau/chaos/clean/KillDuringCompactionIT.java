package io.moldau.chaos.clean;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.BrokerProcess;
import io.moldau.log.segment.SegmentChecksums;
import io.moldau.testing.TestClients;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Test;

/// Kills the broker with `kill -9` while a log is being compacted, produced to and consumed.
///
/// System properties: `moldau.clean.kills` (default 2), `moldau.clean.seed` (default 1).
class KillDuringCompactionIT {
    private static final int KILLS = Integer.getInteger("moldau.clean.kills", 2);
    private static final long SEED = Long.getLong("moldau.clean.seed", 1);
    private static final String TOPIC = "balances";
    private static final int KEYS = 3_000;
    private static final int RECORDS_BEFORE_KILL_MAX = 500;
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @Test
    void retainsTheLatestValueOfEveryKey() {
        System.out.printf("kills during compaction: %s, -Dmoldau.clean.seed=%s%n", KILLS, SEED);
        var random = new Random(SEED);
        int killsDuringCompaction = 0;
        try (var broker =
                AcceptanceSupport.startBroker(
                        "clean",
                        "log.cleaner.backoff.ms=20",
                        "log.cleaner.io.max.bytes.per.second=30000000",
                        "log.segment.delete.delay.ms=500")) {
            TestClients.of(broker.bootstrap())
                    .createTopic(
                            new NewTopic(TOPIC, 1, (short) 1)
                                    .configs(
                                            Map.of(
                                                    "cleanup.policy", "compact",
                                                    "segment.bytes", "1048576",
                                                    "min.cleanable.dirty.ratio", "0.01")));
            try (var producer = new KeyCounterProducer(broker.bootstrap(), TOPIC, KEYS);
                    var tailReader = new CompactedTopicReader(broker.bootstrap(), TOPIC)) {
                for (int kill = 0; kill < KILLS; kill++) {
                    awaitRecords(producer, 2_000);
                    awaitCompaction(broker, tailReader);
                    // The kill happens at a random point of the compaction.
                    awaitRecords(producer, random.nextInt(RECORDS_BEFORE_KILL_MAX));
                    broker.kill();
                    killsDuringCompaction += isCompacting(broker) ? 1 : 0;
                    broker.start();
                }
                awaitRecords(producer, 2_000);
                producer.stop();
                check(broker, producer, tailReader.readAll());
            }
        }
        System.out.printf(
                "killed the broker %s times, %s of them during a compaction%n",
                KILLS, killsDuringCompaction);
    }

    private static void check(
            BrokerProcess broker, KeyCounterProducer producer, CompactedTopicReader tailReader) {
        assertThat(producer.failures()).isEmpty();
        assertThat(tailReader.orderViolations()).isEmpty();
        try (var reader = new CompactedTopicReader(broker.bootstrap(), TOPIC)) {
            var last = reader.readAll().latestValues();
            assertThat(reader.orderViolations()).isEmpty();
            producer.assertLatestValues(last);
            System.out.printf(
                    "%s records acknowledged, %s remaining, %s keys%n",
                    producer.acknowledgedCount(), reader.count(), KEYS);
            assertThat(reader.count()).isLessThan(producer.acknowledgedCount());
        }
    }

    private static void awaitRecords(KeyCounterProducer producer, int count) {
        long target = producer.acknowledgedCount() + count;
        await("acknowledged records")
                .atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(1))
                .until(() -> producer.acknowledgedCount() >= target);
    }

    private static void awaitCompaction(BrokerProcess broker, CompactedTopicReader tailReader) {
        await("a compaction")
                .atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(1))
                .until(() -> {
                    tailReader.poll();
                    return isCompacting(broker);
                });
    }

    private static boolean isCompacting(BrokerProcess broker) {
        try (Stream<Path> files = Files.list(broker.data().resolve(TOPIC + "-0"))) {
            return files.map(Path::toString)
                    .filter(name -> !name.endsWith(SegmentChecksums.MARKER))
                    .anyMatch(name -> name.endsWith(".cleaned") || name.endsWith(".swap"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
