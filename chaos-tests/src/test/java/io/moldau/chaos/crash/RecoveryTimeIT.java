package io.moldau.chaos.crash;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.load.BulkTopicData;
import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.BrokerProcess;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Measures how soon after `kill -9` a node serves all its partitions, which must not depend on the
/// amount of data.
///
/// System properties, with the default and the value for the full measurement:
///
/// - `moldau.recovery.mb`: 64; 51200, which needs that much free disk space
/// - `moldau.recovery.partitions`: 4; 50
/// - `moldau.recovery.segment.mb`: 8; 1024, the default segment size
/// - `moldau.recovery.ms.max`: 60000
@Tag(Tier.NIGHT)
class RecoveryTimeIT {
    private static final long BYTES = Long.getLong("moldau.recovery.mb", 64) << 20;
    private static final int PARTITIONS = Integer.getInteger("moldau.recovery.partitions", 4);
    private static final int SEGMENT_MB = Integer.getInteger("moldau.recovery.segment.mb", 8);
    private static final long RECOVERY_MS_MAX = Long.getLong("moldau.recovery.ms.max", 60_000);
    private static final long READ_ALL_BYTES_MAX = 1L << 30;
    private static final String TOPIC = "much";
    private static final Duration TIMEOUT = Duration.ofMinutes(10);
    private static final int KILLS = 3;

    @Test
    void servesALargeLogSoonAfterAKill() {
        var segmentBytes = "log.segment.bytes=" + ((long) SEGMENT_MB << 20);
        try (var broker = AcceptanceSupport.startBroker("recovery", segmentBytes)) {
            TestClients.of(broker.bootstrap()).createTopic(TOPIC, PARTITIONS);
            var bulk = new BulkTopicData(TOPIC, PARTITIONS);
            long startNanos = System.nanoTime();
            var written = bulk.write(broker.bootstrap(), BYTES);
            printElapsed("%s MB written".formatted(BYTES >> 20), startNanos);

            long servedMs = 0;
            for (int kill = 1; kill <= KILLS; kill++) {
                broker.kill();
                servedMs = Math.max(servedMs, timedStart(broker, written, kill));
            }

            assertThat(servedMs)
                    .as("ms until all partitions are served")
                    .isLessThanOrEqualTo(RECOVERY_MS_MAX);
            if (BYTES <= READ_ALL_BYTES_MAX) {
                assertThat(bulk.read(broker.bootstrap())).isEqualTo(written);
            }
        }
    }

    /// Starts the broker and returns the milliseconds until each partition has a leader and the
    /// expected end offset.
    private static long timedStart(BrokerProcess broker, BulkTopicData.Content written, int kill) {
        long startNanos = System.nanoTime();
        long firstResponseMs = broker.start().toMillis();
        await("all partitions have their end offsets")
                .atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(20))
                .ignoreExceptions()
                .until(() -> endOffsets(broker).equals(written.recordCounts()));
        long servedMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
        System.out.printf(
                "kill %s: first response after %s ms, all partitions served after %s ms, %s%n",
                kill, firstResponseMs, servedMs, broker.stats());
        return servedMs;
    }

    private static List<Long> endOffsets(BrokerProcess broker)
            throws ExecutionException, InterruptedException {
        var queries =
                IntStream.range(0, PARTITIONS)
                        .mapToObj(i -> new TopicPartition(TOPIC, i))
                        .collect(Collectors.toMap(Function.identity(), _ -> OffsetSpec.latest()));
        try (var admin = TestClients.of(broker.bootstrap()).admin()) {
            var results = admin.listOffsets(queries).all().get();
            return IntStream.range(0, PARTITIONS)
                    .mapToObj(i -> results.get(new TopicPartition(TOPIC, i)).offset())
                    .toList();
        }
    }

    private static void printElapsed(String step, long startNanos) {
        System.out.printf("%s in %s s%n", step, (System.nanoTime() - startNanos) / 1_000_000_000);
    }
}
