package io.moldau.broker.share.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.share.SharePartitionImage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SharePartitionTest {
    private static final int LOCK_MS = 1_000;
    private static final long END = 10_000;

    private SharePartition partition = partition(Map.of());
    private long nowMs;

    private static SharePartition partition(Map<String, String> configs) {
        return new SharePartition(0, List.of(), settings(configs), 0);
    }

    private static SharePartitionSettings settings(Map<String, String> configs) {
        return SharePartitionSettings.of(LOCK_MS, 5, 100).withOverrides(configs);
    }

    /// Fetches from a log that has batches of ten records.
    private List<AcquiredRange> fetch(
            String member, int maxRecords, boolean isExact, String... waiting) {
        var plan =
                partition.plan(
                        new AcquisitionPlan.Demand(
                                member, maxRecords, isExact, () -> List.of(waiting)),
                        END);
        if (plan == null) {
            return List.of();
        }
        long last = plan.last() / 10 * 10 + 9;
        return partition.acquire(
                member,
                plan,
                List.of(new OffsetRange(plan.first() / 10 * 10, last)),
                last + 1,
                nowMs);
    }

    private @Nullable ShareError acknowledge(
            String member, long first, long last, Acknowledgement.Type type) {
        return partition.acknowledge(
                member, List.of(new Acknowledgement(first, last, type)), nowMs);
    }

    private long startOffset() {
        return partition.image(1, 0).startOffset();
    }

    private void failOver() {
        var image = partition.image(1, 0);
        partition =
                new SharePartition(
                        image.startOffset(), image.ranges(), partition.settings(), nowMs);
    }

    @Test
    void fetchIsRoundedUpToABatchUnlessItsLimitIsExact() {
        assertThat(fetch("a", 3, false)).containsExactly(new AcquiredRange(0, 9, 1));
        assertThat(fetch("b", 3, true)).containsExactly(new AcquiredRange(10, 12, 1));
    }

    @Test
    void acknowledgementsInOrderLeaveOnlyTheStartOffset() {
        fetch("a", 10, true);

        assertThat(acknowledge("a", 0, 9, Acknowledgement.Type.ACCEPT)).isNull();

        assertThat(partition.image(1, 0)).isEqualTo(new SharePartitionImage(1, 0, 10, List.of()));
    }

    @Test
    void acknowledgementsWithAForeignRecordChangeNothing() {
        fetch("a", 5, true);
        fetch("b", 5, true);

        var error =
                partition.acknowledge(
                        "a",
                        List.of(
                                new Acknowledgement(0, 4, Acknowledgement.Type.ACCEPT),
                                new Acknowledgement(5, 5, Acknowledgement.Type.ACCEPT)),
                        0);

        assertThat(error.error()).isEqualTo(Errors.INVALID_RECORD_STATE);
        assertThat(startOffset()).isZero();
    }

    @Test
    void expiredLockIsLostAndRenewedLockIsKept() {
        fetch("a", 2, true);
        nowMs = LOCK_MS - 1;
        acknowledge("a", 1, 1, Acknowledgement.Type.RENEW);

        assertThat(partition.onTimer(LOCK_MS)).isEqualTo(1);

        assertThat(acknowledge("a", 0, 0, Acknowledgement.Type.ACCEPT).error())
                .isEqualTo(Errors.INVALID_RECORD_STATE);
        assertThat(acknowledge("a", 1, 1, Acknowledgement.Type.ACCEPT)).isNull();
        assertThat(fetch("b", 1, true)).containsExactly(new AcquiredRange(0, 0, 2));
    }

    @Test
    void recordsThatFailOftenAreHalvedAndThenDeliveredAlone() {
        var sizes = new ArrayList<Long>();
        for (int delivery = 1; delivery <= 5; delivery++) {
            var first = fetch("a", 10, true).getFirst();
            assertThat(first.deliveryCount()).isEqualTo(delivery);
            sizes.add(first.length());
            partition.release("a", nowMs);
        }

        assertThat(sizes).containsExactly(10L, 10L, 10L, 5L, 1L);
        assertThat(startOffset()).isEqualTo(1);
    }

    @Test
    void deliveriesCountAcrossFailovers() {
        partition =
                partition(
                        Map.of(
                                "share.delivery.count.limit",
                                "2",
                                "errors.deadletterqueue.topic.name",
                                "dlq.a"));
        fetch("a", 1, true);
        failOver();
        assertThat(fetch("a", 1, true)).containsExactly(new AcquiredRange(0, 0, 2));

        failOver();

        assertThat(partition.archiving(10)).containsExactly(new ArchivingRange(0, 0, 2, false));
    }

    @Test
    void revertedAcquisitionIsNotADelivery() {
        partition.revert("a", fetch("a", 3, true));

        assertThat(fetch("b", 3, true)).containsExactly(new AcquiredRange(0, 2, 1));
    }

    @Test
    void revertedRecordIsFinishedIfTheLimitWasLoweredMeanwhile() {
        for (int i = 0; i < 2; i++) {
            fetch("a", 1, true);
            partition.release("a", nowMs);
        }
        var unsent = fetch("a", 1, true);
        partition.reconfigure(settings(Map.of("share.delivery.count.limit", "2")));

        partition.revert("a", unsent);

        assertThat(fetch("b", 1, true)).containsExactly(new AcquiredRange(1, 1, 1));
    }

    @Test
    void backoffDoublesUpToItsMaximum() {
        partition =
                partition(
                        Map.of(
                                "share.redelivery.backoff.ms",
                                "100",
                                "share.redelivery.backoff.max.ms",
                                "300"));
        var delays = new ArrayList<Long>();
        for (int i = 0; i < 3; i++) {
            assertThat(fetch("a", 1, true).getFirst().first()).isZero();
            acknowledge("a", 0, 0, Acknowledgement.Type.RELEASE);
            assertThat(partition.hasAcquirable(1)).isFalse();
            delays.add(partition.wakeAtMs() - nowMs);
            nowMs = partition.wakeAtMs();
            partition.onTimer(nowMs);
        }

        assertThat(delays).containsExactly(100L, 200L, 300L);
    }

    @ParameterizedTest
    @CsvSource({"window, 99", "unfinished, 9999"})
    void oneHeldRecordStallsOnlyAWindow(String mode, long expected) {
        partition = partition(Map.of("share.partition.lock.limit.mode", mode));
        fetch("slow", 1, true);

        long accepted = 0;
        for (var ranges = fetch("fast", 50, true);
                !ranges.isEmpty();
                ranges = fetch("fast", 50, true)) {
            acknowledge(
                    "fast",
                    ranges.getFirst().first(),
                    ranges.getFirst().last(),
                    Acknowledgement.Type.ACCEPT);
            accepted += ranges.getFirst().length();
        }

        assertThat(accepted).isEqualTo(expected);
        assertThat(partition.image(1, 0).ranges()).hasSize(2);
        assertThat(partition.status(END, END, 5).getStalledMs() > 0)
                .isEqualTo(mode.equals("window"));
    }

    @Test
    void fairLocksAreDividedAmongHoldersAndWaitingMembers() {
        partition = partition(Map.of("share.partition.fair.locks.enable", "true"));

        assertThat(fetch("a", 500, false, "b", "c", "d"))
                .containsExactly(new AcquiredRange(0, 24, 1));
        assertThat(fetch("a", 500, false, "b", "c", "d")).isEmpty();
        assertThat(fetch("b", 500, false, "c", "d")).containsExactly(new AcquiredRange(25, 49, 1));
    }

    @Test
    void offsetsWithoutRecordsAreFinished() {
        var plan = partition.plan(new AcquisitionPlan.Demand("a", 20, true, List::of), END);

        var acquired =
                partition.acquire(
                        "a", plan, List.of(new OffsetRange(5, 6), new OffsetRange(9, 9)), 20, 0);
        acknowledge("a", 5, 6, Acknowledgement.Type.ACCEPT);
        acknowledge("a", 9, 9, Acknowledgement.Type.ACCEPT);

        assertThat(acquired)
                .containsExactly(new AcquiredRange(5, 6, 1), new AcquiredRange(9, 9, 1));
        assertThat(startOffset()).isEqualTo(20);
    }

    @Test
    void deletedRecordCanStillBeAcknowledgedByItsHolder() {
        fetch("a", 1, true);

        partition.onLogStart(500);

        assertThat(acknowledge("a", 0, 0, Acknowledgement.Type.ACCEPT)).isNull();
        assertThat(fetch("a", 1, true)).containsExactly(new AcquiredRange(500, 500, 1));
    }

    @Test
    void truncatedOffsetsAreDeliveredAsNewRecords() {
        fetch("a", 20, true);
        acknowledge("a", 0, 19, Acknowledgement.Type.ACCEPT);

        partition.onLogTruncated(15);

        assertThat(fetch("a", 1, true)).containsExactly(new AcquiredRange(15, 15, 1));
    }

    @Test
    void removingTheDeadLetterTopicFinishesItsRecords() {
        partition = partition(Map.of("errors.deadletterqueue.topic.name", "dlq.a"));
        fetch("a", 3, true);
        acknowledge("a", 0, 2, Acknowledgement.Type.REJECT);
        assertThat(startOffset()).isZero();

        partition.reconfigure(settings(Map.of()));

        assertThat(startOffset()).isEqualTo(3);
    }

    /// Compares with a model that has one delivery count and one holder for each offset.
    @Test
    void randomOperationsNeverRedeliverAFinishedOrLockedRecord() {
        for (int seed = 0; seed < 100; seed++) {
            var random = new Random(seed);
            partition =
                    partition(
                            Map.of(
                                    "share.partition.lock.limit.mode",
                                    seed % 2 == 0 ? "window" : "unfinished",
                                    "share.partition.fair.locks.enable",
                                    Boolean.toString(seed % 3 == 0)));
            var counts = new HashMap<Long, Integer>();
            var holders = new TreeMap<Long, String>();
            var finished = new HashSet<Long>();
            for (int step = 0; step < 200; step++) {
                var member = "m" + random.nextInt(3);
                for (var range : fetch(member, 1 + random.nextInt(30), random.nextBoolean())) {
                    for (long offset = range.first(); offset <= range.last(); offset++) {
                        boolean isFree =
                                !finished.contains(offset) && holders.put(offset, member) == null;
                        assertThat(
                                        isFree
                                                && counts.merge(offset, 1, Integer::sum)
                                                        == range.deliveryCount())
                                .as("seed %s, offset %s", seed, offset)
                                .isTrue();
                    }
                }
                for (long offset : List.copyOf(holders.keySet())) {
                    if (random.nextInt(3) == 0) {
                        var type =
                                random.nextInt(3) == 0
                                        ? Acknowledgement.Type.RELEASE
                                        : Acknowledgement.Type.ACCEPT;
                        assertThat(acknowledge(holders.remove(offset), offset, offset, type))
                                .isNull();
                        if (type == Acknowledgement.Type.ACCEPT || counts.get(offset) == 5) {
                            finished.add(offset);
                        }
                    }
                }
                if (random.nextInt(20) == 0) {
                    failOver();
                    holders.keySet().stream()
                            .filter(offset -> counts.get(offset) == 5)
                            .forEach(finished::add);
                    holders.clear();
                }
            }
            assertThat(startOffset())
                    .isEqualTo(
                            LongStream.range(0, END)
                                    .filter(offset -> !finished.contains(offset))
                                    .findFirst()
                                    .orElseThrow());
        }
    }
}
