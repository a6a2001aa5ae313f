package io.moldau.chaos.differential;

import static io.moldau.chaos.differential.DifferenceConditions.fact;
import static io.moldau.chaos.differential.IntendedDifferences.ANY;
import static io.moldau.chaos.differential.IntendedDifferences.NOTHING;
import static io.moldau.chaos.differential.IntendedDifferences.NUMBER;
import static io.moldau.chaos.differential.IntendedDifferences.SOMETHING;
import static io.moldau.chaos.differential.IntendedDifferences.byDesign;
import static io.moldau.chaos.differential.IntendedDifferences.safer;

import java.util.List;

/// The entries of [IntendedDifferences] that concern share groups.
final class ShareGroupDifferences {
    private static final String HEARTBEAT = "ShareGroupHeartbeat";

    private static final String FETCH = "ShareFetch";

    private ShareGroupDifferences() {}

    static List<IntendedDifferences.Entry> all() {
        return List.of(
                byDesign(
                                "A member of a share group gets its assignment with the heartbeat that subscribes. Kafka first initializes the share partitions, so its epochs are higher. The same partitions are assigned, but each topic is divided evenly among its subscribers.")
                        .rule(HEARTBEAT, "member_epoch", "[1-9]\\d*", "[1-9]\\d*")
                        .when(DifferenceConditions::isLower)
                        .rule(HEARTBEAT, "assignment.*", ANY, ANY)
                        .when(fact("(balanced assignment)").and(fact("(final assignment)")))
                        .rule("ShareGroupDescribe", ".*_epoch", NUMBER, NUMBER)
                        .when(DifferenceConditions::isLower)
                        .rule("ShareGroupDescribe", ".*assignment\\.topic_partitions.*", ANY, ANY)
                        .when(fact("(balanced assignment)")),
                safer(
                                "The start offset and lag of a share partition are current from the first fetch on, so a group that moves through a cluster link skips no record. Kafka returns those of an earlier write of its state, or -1 before the first, as for a partition that never had a record.")
                        .rule("DescribeShareGroupOffsets", ".*(start_offset|lag)", NUMBER, "\\d+")
                        .when(fact("(current offsets)")),
                byDesign(
                                "A redelivery follows the record limit like a first delivery. From half the delivery limit on, it has only records with the same delivery count, and on the last attempt only one. Kafka starts with the same records, but may return more or fewer.")
                        .rule(FETCH, ".*\\.(records\\[[1-9]\\d*\\]|acquired_records)", ANY, ANY)
                        .when(Redeliveries::differOnlyInLength)
                        .thenDiverges(),
                byDesign(
                                "A lower `share.delivery.count.limit` applies at once to the released records that have reached it. Kafka delivers them once more.")
                        .rule(FETCH, "responses.*", ANY, ANY)
                        .when(fact("(delivery limit)"))
                        .when(Redeliveries::exceedLimitOnlyInKafka)
                        .thenDiverges(),
                safer(
                                "Altered and deleted offsets of a share group take effect at once. Kafka's partition leader may continue with the state that it has loaded.")
                        .withoutRule(FETCH + "|ShareAcknowledge"),
                safer(
                                "The offsets of a partition that does not exist are -1. Kafka may never respond.")
                        .withoutRule("DescribeShareGroupOffsets"),
                safer(
                                "The error for a topic that the client may not read has no topic id. Kafka returns the id.")
                        .withoutRule("AlterShareGroupOffsets"),
                byDesign(
                                "Groups have seven more settings: four for the redelivery back-off and the lock limit of share groups, and three for warm-up tasks, which Kafka treats as internal. They lack the two for Kafka's background assignors.")
                        .rule(
                                "DescribeConfigs",
                                "results\\[32/.*configs\\[(share|consumer)\\.assignor\\.offload\\.enable\\]",
                                SOMETHING,
                                NOTHING)
                        .rule(
                                "DescribeConfigs",
                                "results\\[32/.*configs\\[share\\.(redelivery\\.|partition\\.(lock|fair))[^]]*\\]",
                                NOTHING,
                                SOMETHING)
                        .rule(
                                "DescribeConfigs",
                                "results\\[32/.*configs\\[streams\\.(num\\.warmup\\.replicas|acceptable\\.recovery\\.lag|task\\.offset\\.interval\\.ms)\\]",
                                NOTHING,
                                SOMETHING));
    }
}
