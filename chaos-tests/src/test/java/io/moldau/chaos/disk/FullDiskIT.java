package io.moldau.chaos.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.BrokerProcess;
import io.moldau.chaos.run.SmallDisk;
import io.moldau.testing.Prerequisites;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Fills a node's disk, first with its own records and then, to the last byte, with another
/// program's file. Deleting records lets producers resume.
@Tag(Tier.FULL)
class FullDiskIT {
    private static final int DISK_MB = 128;
    private static final int MIN_FREE_MB = 24;
    private static final String TOPIC = "archive";
    private static final TopicPartition PARTITION = new TopicPartition(TOPIC, 0);
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final long startNanos = System.nanoTime();

    @Test
    void rejectsProduceServesOtherRequestsAndResumesAutomatically() throws Exception {
        var launch =
                AcceptanceSupport.launch("full-disk")
                        .withOverrides(
                                "disk.min.free.bytes=" + (MIN_FREE_MB << 20),
                                "disk.reserve.bytes=" + (8 << 20),
                                "log.segment.bytes=" + (4 << 20));
        var skipReasons = new ArrayList<String>();
        var mounted = SmallDisk.mount(launch.home().resolve("data"), DISK_MB, skipReasons);
        if (mounted.isEmpty()) {
            System.out.println("skipped: " + skipReasons.getFirst());
        }
        Prerequisites.require(mounted.isPresent(), String.join("; ", skipReasons));
        try (var disk = mounted.get();
                var broker = BrokerProcess.start(launch.withPrefix(disk.prefix()))) {
            broker.expectFaults();
            run(disk, broker);
        }
    }

    private void run(SmallDisk disk, BrokerProcess broker) throws Exception {
        try (var admin = TestClients.of(broker.bootstrap()).admin()) {
            admin.createTopics(List.of(new NewTopic(TOPIC, 1, (short) 1))).all().get();
            awaitReserve(disk);
            var producer = new LargeRecordProducer(broker.bootstrap(), TOPIC, 2_000);
            long logStartOffset;
            try (producer) {
                await("full").atMost(TIMEOUT).until(() -> isFull(admin));
                printStatus("produce requests are rejected", disk, producer);
                assertThat(disk.freeBytes()).isGreaterThan((MIN_FREE_MB / 2L) << 20);
                assertOtherRequestsSucceed(admin, producer, 1);

                assertThat(broker.stop()).isZero();
                broker.start();
                printStatus("restarted after a clean shutdown", disk, producer);
                assertOtherRequestsSucceed(admin, producer, 2);

                disk.fillUp();
                await("the reserve file is released")
                        .atMost(TIMEOUT)
                        .until(() -> !disk.names().contains(".reserve"));
                printStatus("disk completely full, reserve file released", disk, producer);
                assertOtherRequestsSucceed(admin, producer, 3);

                broker.kill();
                broker.start();
                printStatus("restarted after kill -9", disk, producer);
                assertOtherRequestsSucceed(admin, producer, 4);

                long acknowledged = producer.acknowledgedCount();
                logStartOffset = deleteHalf(admin);
                await("producing")
                        .atMost(TIMEOUT)
                        .until(() -> producer.acknowledgedCount() > acknowledged + 100);
                printStatus("producing again", disk, producer);
            }
            assertThat(producer.missingOffsets(logStartOffset)).isEmpty();
            assertThat(producer.failures()).isEmpty();
        }
    }

    private static void awaitReserve(SmallDisk disk) {
        await("the reserve file")
                .atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(200))
                .until(() -> disk.names().contains(".reserve"));
    }

    private static boolean isFull(Admin admin) throws Exception {
        return admin.describeLogDirs(List.of(1)).allDescriptions().get().values().stream()
                .flatMap(dirs -> dirs.values().stream())
                .anyMatch(dir -> dir.isCordoned());
    }

    /// Asserts that fetches, offset commits and metadata changes still succeed.
    private static void assertOtherRequestsSucceed(
            Admin admin, LargeRecordProducer producer, int round) throws Exception {
        assertThat(producer.missingOffsets(0)).isEmpty();
        var group = "reader-" + round;
        admin.alterConsumerGroupOffsets(group, Map.of(PARTITION, new OffsetAndMetadata(round)))
                .all()
                .get(30, TimeUnit.SECONDS);
        var committed = admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata().get();
        assertThat(committed.get(PARTITION).offset()).isEqualTo(round);
        var topic = "made-when-full-" + round;
        admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1)))
                .all()
                .get(30, TimeUnit.SECONDS);
        admin.deleteTopics(List.of(topic)).all().get(30, TimeUnit.SECONDS);
    }

    private static long deleteHalf(Admin admin) throws Exception {
        var spec = Map.of(PARTITION, OffsetSpec.latest());
        long end = admin.listOffsets(spec).all().get().get(PARTITION).offset();
        return admin.deleteRecords(Map.of(PARTITION, RecordsToDelete.beforeOffset(end / 2)))
                .lowWatermarks()
                .get(PARTITION)
                .get(30, TimeUnit.SECONDS)
                .lowWatermark();
    }

    private void printStatus(String step, SmallDisk disk, LargeRecordProducer producer) {
        System.out.printf(
                "%6.1f s  %-45s %4d KiB free, %s records acknowledged%n",
                (System.nanoTime() - startNanos) / 1e9,
                step,
                disk.freeBytes() >> 10,
                producer.acknowledgedCount());
    }
}
