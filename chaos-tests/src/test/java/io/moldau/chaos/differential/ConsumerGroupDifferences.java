package io.moldau.chaos.differential;

import static io.moldau.chaos.differential.DifferenceConditions.fact;
import static io.moldau.chaos.differential.IntendedDifferences.ANY;
import static io.moldau.chaos.differential.IntendedDifferences.ERROR;
import static io.moldau.chaos.differential.IntendedDifferences.MEMBER;
import static io.moldau.chaos.differential.IntendedDifferences.NOTHING;
import static io.moldau.chaos.differential.IntendedDifferences.NUMBER;
import static io.moldau.chaos.differential.IntendedDifferences.SOMETHING;
import static io.moldau.chaos.differential.IntendedDifferences.byDesign;
import static io.moldau.chaos.differential.IntendedDifferences.safer;

import java.util.List;
import java.util.function.Predicate;

/// The entries of [IntendedDifferences] that concern classic and consumer groups.
final class ConsumerGroupDifferences {
    private static final Predicate<ResponseDifference> IS_UNUSED =
            fact("(no offsets for the empty group id)");

    private ConsumerGroupDifferences() {}

    static List<IntendedDifferences.Entry> all() {
        return List.of(
                safer(
                                "Unless `offsets.retention.minutes` is set, a group still finds its [expired offsets](../develop/consumer-groups.md#expired-offsets), and they can be deleted. Kafka forgets them, so the group skips records.")
                        .withoutRule("OffsetFetch|OffsetDelete|DeleteGroups"),
                safer(
                                "A group with offsets for a topic gets offset 0 for a partition that is added later. Kafka returns none, so the group skips the partition's first records.")
                        .withoutRule("OffsetFetch"),
                byDesign(
                                "The group with the empty id, for which old clients commit, is deleted with its last offset, because the metadata stores no such group. Kafka keeps it for several minutes.")
                        .rule(
                                "DescribeGroups",
                                "groups\\[]\\.error_code",
                                "NONE",
                                "GROUP_ID_NOT_FOUND")
                        .when(IS_UNUSED)
                        .rule("DescribeGroups", "groups\\[]\\.group_state", "Empty", "Dead")
                        .when(IS_UNUSED)
                        .rule("DescribeGroups", "groups\\[]\\..*operations", NUMBER, "-2147483648")
                        .when(IS_UNUSED)
                        .rule(
                                "OffsetCommit",
                                "group_id=,",
                                ERROR,
                                "UNKNOWN_MEMBER_ID",
                                "ILLEGAL_GENERATION|GROUP_ID_NOT_FOUND")
                        .when(IS_UNUSED)
                        .rule("ListGroups", "groups\\[]", SOMETHING, NOTHING)
                        .when(IS_UNUSED)
                        .rule(
                                "DeleteGroups",
                                "results\\[]\\.error_code",
                                "NONE",
                                "GROUP_ID_NOT_FOUND")
                        .when(IS_UNUSED),
                byDesign(
                                "After the leader of a classic group has left, Moldau and Kafka may choose different members as the new leader.")
                        .rule("JoinGroup", "leader", MEMBER, MEMBER)
                        .when(fact("(leader has changed)"))
                        .thenDiverges()
                        .rule(
                                "JoinGroup",
                                "members\\[.*",
                                NOTHING + "|" + SOMETHING,
                                NOTHING + "|" + SOMETHING)
                        .thenDiverges()
                        .when(each ->
                                !each.expectedResponse()
                                        .get("leader")
                                        .equals(each.actualResponse().get("leader"))),
                byDesign(
                                "A classic member of a consumer group must rejoin only if its partitions change or the upgrade interrupted a rebalance, and its heartbeat computes a pending target assignment. In Kafka it rejoins for every group epoch.")
                        .rule(
                                "ConsumerGroupDescribe",
                                "member_id=\\(id of [mno]\\)",
                                ".*group_state",
                                "Reconciling",
                                "Stable")
                        .rule("ListGroups", ".*group_state", "Reconciling", "Stable")
                        .when(fact("(mixed group)"))
                        .rule("Heartbeat|SyncGroup", ERROR, "REBALANCE_IN_PROGRESS", "NONE")
                        .when(fact("(mixed group)"))
                        .thenDiverges()
                        .rule("Heartbeat", "\\(target assignment\\)", ANY, ANY)
                        .when(fact("(mixed group)"))
                        .thenDiverges(),
                safer(
                                "A heartbeat with the member's previous epoch means that the member missed a response. It is accepted regardless of the partitions that it reports, and the assignment is sent again. The previous epoch is the one that the member reported when it received its current one.")
                        .rule(
                                "ConsumerGroupHeartbeat",
                                "\\(epoch\\)=previous",
                                ERROR,
                                "FENCED_MEMBER_EPOCH",
                                "NONE")
                        .thenDiverges()
                        .rule(
                                "ConsumerGroupHeartbeat",
                                "\\(epoch\\)=superseded",
                                ERROR,
                                "NONE",
                                "FENCED_MEMBER_EPOCH")
                        .thenDiverges()
                        .rule(
                                "ConsumerGroupHeartbeat",
                                "\\(epoch\\)=previous",
                                "assignment.*",
                                "null|" + NOTHING,
                                ANY),
                safer(
                                "A heartbeat to a group that has become a classic group gets UNKNOWN_MEMBER_ID, so that the consumer rejoins. Kafka returns GROUP_ID_NOT_FOUND, which is fatal for the consumer.")
                        .rule(
                                "ConsumerGroupHeartbeat",
                                "member_epoch=(?!0)[^>]* => ",
                                ERROR,
                                "GROUP_ID_NOT_FOUND",
                                "UNKNOWN_MEMBER_ID")
                        .when(fact("(classic group)")),
                safer(
                                "Every change of a group's protocol starts a higher generation or epoch, with a new assignment. Kafka resets it in an empty group, and keeps it if the last consumer leaves, a static member is replaced, or the joining consumer subscribes to nothing.")
                        .rule(
                                "JoinGroup",
                                "\\(replaces a member of the other protocol\\)",
                                "generation_id",
                                "\\d+",
                                "\\d+")
                        .when(DifferenceConditions::isHigher)
                        .thenDiverges()
                        .rule(
                                "JoinGroup",
                                "\\(consumer group\\)=(Former|Empty)",
                                "generation_id",
                                "\\d+",
                                "\\d+")
                        .when(DifferenceConditions::isHigher)
                        .thenDiverges()
                        .rule(
                                "ConsumerGroupHeartbeat",
                                "\\(consumer group\\)=Former|\\(empty classic group\\)",
                                "member_epoch",
                                "\\d+",
                                "\\d+")
                        .when(DifferenceConditions::isHigher)
                        .thenDiverges()
                        .rule(
                                "ConsumerGroupHeartbeat",
                                "\\(replaces a member of the other protocol\\)",
                                "member_epoch|assignment.*|\\(target assignment\\)",
                                ANY,
                                ANY)
                        .when(each ->
                                !each.field().equals("member_epoch")
                                        || DifferenceConditions.isHigher(each))
                        .thenDiverges()
                        .rule(
                                "ConsumerGroupHeartbeat",
                                "member_epoch=0, [^>]*subscribed_topic_names=\\[\\]",
                                "member_epoch|\\(target assignment\\)",
                                ANY,
                                ANY)
                        .when(each ->
                                !each.field().equals("member_epoch")
                                        || DifferenceConditions.isHigher(each))
                        .thenDiverges(),
                safer(
                                "After a consumer group has become a classic group, a member's last generation stays valid until the next one is formed, so that it can commit before it rejoins. Kafka returns ILLEGAL_GENERATION, and the records are consumed again.")
                        .rule("OffsetCommit|TxnOffsetCommit", ERROR, "ILLEGAL_GENERATION", "NONE")
                        .when(fact("(generation before a downgrade)"))
                        .thenDiverges()
                        .rule(
                                "Heartbeat|SyncGroup",
                                ERROR,
                                "ILLEGAL_GENERATION",
                                "REBALANCE_IN_PROGRESS")
                        .when(fact("(generation before a downgrade)")),
                safer(
                                "When a consumer group becomes a classic group, a partition that a member has not revoked yet stays in its assignment. Kafka records only the target assignments.")
                        .withoutRule("DescribeGroups"),
                safer(
                                "A rejected JoinGroup leaves an empty consumer group unchanged. Kafka deletes the group.")
                        .withoutRule("JoinGroup"),
                byDesign(
                                "The assignors may choose a different assignment, which is at least as balanced as Kafka's. Unlike Kafka's uniform assignor, they give nothing to a member without a subscription.")
                        .withoutRule("ConsumerGroupHeartbeat|StreamsGroupHeartbeat"),
                safer(
                                "A static member may join again with its current member id, as it does after it was fenced. Kafka returns UNRELEASED_INSTANCE_ID, which is fatal for the consumer.")
                        .rule(
                                "ConsumerGroupHeartbeat",
                                "member_epoch=0, instance_id=(?!null)",
                                ERROR,
                                "UNRELEASED_INSTANCE_ID",
                                "NONE")
                        .thenDiverges()
                        .when(fact("(own instance id)")),
                byDesign(
                                "A member that waits for an assignment, a revocation, internal topics or a warm-up gets a heartbeat interval of 500 ms. Kafka returns the configured interval.")
                        .rule("ConsumerGroupHeartbeat", "heartbeat_interval_ms", "5000", "500")
                        .when(fact("(rebalancing)"))
                        .rule("StreamsGroupHeartbeat", "heartbeat_interval_ms", "[56]000", "500")
                        .when(fact("(rebalancing)")),
                byDesign(
                                "A regex subscription is resolved during the heartbeat. Kafka resolves it asynchronously, in a later group epoch.")
                        .rule(
                                "ConsumerGroupHeartbeat|ConsumerGroupDescribe",
                                "group_ids?=\\[?r\\b",
                                ".*(member|group|assignment)_epoch",
                                "[1-9]\\d*",
                                "[1-9]\\d*")
                        .when(DifferenceConditions::isLower));
    }
}
