package io.moldau.broker.link.failback;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.link.common.LinkException;
import io.moldau.proto.link.BatchDigest;
import io.moldau.proto.link.CopyEnd;
import io.moldau.proto.link.PartitionPlan;
import io.moldau.proto.link.PartitionPlan.Reason;
import io.moldau.proto.link.ProbeResponse;
import io.moldau.proto.link.ProbeResult;
import io.moldau.proto.link.TopicOrigins;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// Plans for one partition, whose logs are lists of batch headers.
class FailbackPlannerTest {
    private static final int PROMOTED_EPOCH = 11;

    private static final class Log {
        /// By last offset.
        final TreeMap<Long, BatchDigest> batches = new TreeMap<>();

        final TreeMap<Long, Integer> epochs = new TreeMap<>();
        long start;
        long end;
        long expired;
        boolean isBeyondRetention;
        int probes;

        Log append(int count, int epoch, int crc) {
            for (int i = 0; i < count; i++, end += 2) {
                var batch = BatchDigest.newBuilder().setBaseOffset(end).setNextOffset(end + 2);
                batches.put(end + 1, batch.setLeaderEpoch(epoch).setCrc(crc).build());
                epochs.put(end, epoch);
            }
            return this;
        }

        ProbeResult probe(long offset) {
            probes++;
            var result = ProbeResult.newBuilder().setStartOffset(start).setEndOffset(end);
            var batch = batches.ceilingEntry(Math.max(offset, start));
            if (batch != null) {
                result.setBatch(batch.getValue());
            }
            var epoch = epochs.floorEntry(offset);
            return result.setLeaderEpoch(offset < start || epoch == null ? -1 : epoch.getValue())
                    .setExpiredOffset(expired)
                    .setBeyondRetention(isBeyondRetention)
                    .build();
        }

        ClusterLogs logs() {
            return new ClusterLogs(
                    "a cluster",
                    request -> {
                        var response = ProbeResponse.newBuilder();
                        request.getProbesList()
                                .forEach(each -> response.addResults(probe(each.getOffset())));
                        return response.build();
                    });
        }
    }

    private Log local = new Log();
    private Log primary = new Log();
    private final TopicOrigins.Builder here = TopicOrigins.newBuilder();
    private final TopicOrigins.Builder there = TopicOrigins.newBuilder().setCopiedEpochEnd(1);

    FailbackPlannerTest() {
        here.addTopicsBuilder().setName("t").setTopicId("own").setPartitionCount(1);
        there.addTopicsBuilder()
                .setName("t")
                .setTopicId("copy")
                .setSourceTopicId("own")
                .setPartitionCount(1)
                .getOpenedBuilder()
                .setLeaderEpoch(PROMOTED_EPOCH)
                .setPartitionCount(1);
    }

    private void copy(int count, int epoch) {
        local.append(count, epoch, 1);
        primary.append(count, epoch, 1);
    }

    private void recordEnd() {
        var lastByEpoch = new TreeMap<Integer, BatchDigest>();
        primary.batches.values().forEach(batch -> lastByEpoch.put(batch.getLeaderEpoch(), batch));
        var end = CopyEnd.newBuilder();
        lastByEpoch.descendingMap().values().stream().limit(3).forEach(end::addBatches);
        there.getTopicsBuilder(0).getOpenedBuilder().putAllEnds(Map.of(0, end.build()));
    }

    private PartitionPlan plan() throws LinkException {
        return new FailbackPlanner(here.build(), there.build(), local.logs(), primary.logs())
                .run()
                .partitions()
                .getFirst();
    }

    @Test
    void everyRecordThatThePrimaryNeverHadIsSavedAndNoOther() throws Exception {
        for (int seed = 0; seed < 2_000; seed++) {
            var random = new Random(seed);
            local = new Log();
            primary = new Log();
            int epoch = random.nextInt(5);
            for (int i = 0; i <= epoch; i++) {
                copy(1 + random.nextInt(20), i);
            }
            long common = local.end;
            int lostInPowerFailure = random.nextInt(2) * random.nextInt(10);
            primary.append(lostInPowerFailure, epoch, 2);
            local.append(random.nextInt(20), lostInPowerFailure > 0 ? epoch + 1 : epoch, 3);
            local.append(random.nextInt(3), PROMOTED_EPOCH, 4);
            primary.append(random.nextInt(3), PROMOTED_EPOCH - 1, 5); // The promotion's markers.
            recordEnd();
            primary.append(random.nextInt(20), PROMOTED_EPOCH, 4);
            switch (random.nextInt(3)) {
                case 0 -> primary.start = random.nextLong(primary.end + 1);
                case 1 -> primary.batches.values().removeIf(_ -> random.nextBoolean());
                default -> {}
            }

            assertThat(plan().getSaveFrom()).as("seed %s", seed).isEqualTo(common);
        }
    }

    @Test
    void equalBatchesThatBothClustersHaveAcceptedAreNotCommon() throws Exception {
        copy(5, 0);
        local.append(1, PROMOTED_EPOCH, 2).append(1, PROMOTED_EPOCH, 7);
        primary.append(1, PROMOTED_EPOCH, 3).append(1, PROMOTED_EPOCH, 7);

        assertThat(plan().getSaveFrom()).isEqualTo(10);
    }

    @Test
    void checksumsFindADifferenceWithinOneEpochWithFewProbes() throws Exception {
        copy(10_000, 0);
        local.append(5_000, 0, 2);
        primary.append(5_000, 0, 3);
        recordEnd();

        assertThat(plan().getSaveFrom()).isEqualTo(20_000);
        assertThat(primary.probes).isLessThan(30);
    }

    @Test
    void wholeLogIsSavedIfThePrimaryHasNoProofOfItsCopy() throws Exception {
        copy(5, 0);
        primary.start = primary.end;

        assertThat(plan())
                .extracting(PartitionPlan::getSaveFrom, PartitionPlan::getReason)
                .containsExactly(0L, Reason.NOTHING_IN_COMMON);
    }

    @Test
    void partitionThatBothClustersHaveAddedHasNothingInCommon() throws Exception {
        copy(5, 0);
        there.getTopicsBuilder(0).getOpenedBuilder().setPartitionCount(0);

        assertThat(plan().getSaveFrom()).isZero();
    }

    @Test
    void fencedStandbyKeepsWhatItHasCopiedAfterThePromotion() throws Exception {
        copy(5, 0);
        recordEnd();
        copy(5, PROMOTED_EPOCH);
        here.setCopiedEpochEnd(3);

        assertThat(plan().getRecords()).isZero();
    }

    @Test
    void logThatStartsBeyondTheCommonEndIsSavedAndCopiedAgain() throws Exception {
        copy(5, 0);
        recordEnd();
        local.append(5, 0, 2).start = 14;

        assertThat(plan())
                .extracting(PartitionPlan::getSaveFrom, PartitionPlan::getReason)
                .containsExactly(14L, Reason.NOTHING_IN_COMMON);
    }

    @Test
    void recordsThatRetentionHasDeletedOnlyHereAreNotCopiedAgain() throws Exception {
        copy(5, 0);
        local.start = 4;
        assertThat(plan().getReason()).isEqualTo(Reason.DELETED_HERE);

        primary.isBeyondRetention = true;

        assertThat(plan().getReason()).isEqualTo(Reason.NONE);
    }

    @Test
    void onlyTombstonesAfterTheCommonEndCanBeMissed() throws Exception {
        copy(5, 0);
        primary.append(5, PROMOTED_EPOCH, 2).expired = 10;
        assertThat(plan().getReason()).isEqualTo(Reason.NONE);

        primary.expired = 11;

        assertThat(plan().getReason()).isEqualTo(Reason.MISSED_TOMBSTONES);
    }
}
