package io.moldau.cli.admin;

import static io.moldau.cli.common.OffsetLookups.BY_NAME;

import io.moldau.broker.admin.model.GroupModel.GroupOffset;
import io.moldau.broker.admin.operation.ResetPlan;
import io.moldau.cli.common.CliErrors;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.CliSession;
import io.moldau.cli.common.OfflinePartitions;
import io.moldau.cli.endpoint.Diagnostics;
import io.moldau.cli.text.Table;
import io.moldau.cli.text.Words;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.ShareGroupDescription;
import org.apache.kafka.clients.admin.SharePartitionOffsetInfo;
import org.apache.kafka.common.TopicPartition;

/// The state of a share group, for `groups describe` and `groups explain`.
///
/// The Kafka protocol has only the start offsets and the lag. The records in flight come from the
/// admin API, and are left out if that cannot be reached.
final class ShareGroupReport {
    private final ShareGroupDescription group;
    private final Map<TopicPartition, SharePartitionOffsetInfo> offsets;
    private final SortedMap<TopicPartition, Map<String, Object>> details = new TreeMap<>(BY_NAME);
    private final OfflinePartitions offline = new OfflinePartitions();
    private String detailsError = "";

    private ShareGroupReport(
            ShareGroupDescription group, Map<TopicPartition, SharePartitionOffsetInfo> offsets) {
        this.group = group;
        this.offsets = offsets;
    }

    /// Returns empty if there is no share group with this id.
    static Optional<ShareGroupDescription> describe(Admin admin, String groupId) throws Exception {
        return new GroupDescriptions(admin, List.of(groupId)).share(groupId);
    }

    /// Returns empty if there is no share group with this id.
    static Optional<ShareGroupReport> find(Admin admin, Diagnostics diagnostics, String groupId)
            throws Exception {
        var group = describe(admin, groupId);
        return group.isEmpty()
                ? Optional.empty()
                : Optional.of(of(admin, diagnostics, group.get()));
    }

    static ShareGroupReport of(Admin admin, Diagnostics diagnostics, ShareGroupDescription group)
            throws Exception {
        var groupId = group.groupId();
        var report = new ShareGroupReport(group, offsets(admin, groupId));
        report.offline.check(admin, report.allPartitions());
        try {
            for (var offset : diagnostics.sharePartitions(groupId)) {
                report.details.put(
                        new TopicPartition(offset.topic(), offset.partition()), asRow(offset));
            }
        } catch (CliException | ExecutionException unavailable) {
            report.detailsError =
                    "Records in flight are not shown. "
                            + CliErrors.unwrap(unavailable).getMessage();
        }
        return report;
    }

    /// The value is null for a partition that has no start offset yet.
    static Map<TopicPartition, SharePartitionOffsetInfo> offsets(Admin admin, String groupId)
            throws Exception {
        return admin.listShareGroupOffsets(Map.of(groupId, new ListShareGroupOffsetsSpec()))
                .partitionsToOffsetInfo(groupId)
                .get();
    }

    /// Returns the group with its start offsets.
    static ResetPlan.Group withStartOffsets(Admin admin, String groupId) throws Exception {
        var starts = new HashMap<TopicPartition, Long>();
        offsets(admin, groupId)
                .forEach((partition, info) ->
                        starts.put(partition, info == null ? -1 : info.startOffset()));
        return new ResetPlan.Group(groupId, true, starts);
    }

    /// Returns the fields that the JSON output has for a partition.
    private static Map<String, Object> asRow(GroupOffset offset) {
        var share = offset.share();
        var row = new HashMap<String, Object>();
        row.put("topic", offset.topic());
        row.put("partition", offset.partition());
        row.put("startOffset", offset.offset());
        row.put("lag", offset.lagRecords());
        row.put("acquired", share.acquired());
        row.put("awaitingRedelivery", share.awaitingRedelivery());
        row.put("awaitingDeadLetter", share.awaitingDeadLetter());
        row.put("stalledMs", share.stalledMs());
        row.put("oldestState", share.oldestState());
        row.put("oldestDeliveryCount", share.oldestDeliveryCount());
        row.put("oldestMember", share.oldestMember());
        row.put("oldestRemainingMs", share.oldestRemainingMs());
        row.put("deadLetterError", share.deadLetterError());
        return row;
    }

    private static long number(Map<String, Object> row, String field) {
        return ((Number) row.get(field)).longValue();
    }

    OfflinePartitions offline() {
        return offline;
    }

    private Set<TopicPartition> allPartitions() {
        var all = new TreeSet<>(BY_NAME);
        all.addAll(offsets.keySet());
        group.members().forEach(member -> all.addAll(member.assignment().topicPartitions()));
        return all;
    }

    Table partitions() {
        var memberCounts = new HashMap<TopicPartition, Integer>();
        for (var member : group.members()) {
            for (var partition : member.assignment().topicPartitions()) {
                memberCounts.merge(partition, 1, Integer::sum);
            }
        }

        var table =
                new Table(
                        "topic",
                        "partition",
                        "startOffset",
                        "lag",
                        "members",
                        "inFlight",
                        "awaitingRedelivery",
                        "awaitingDeadLetter",
                        "oldestDeliveries",
                        "oldestMember");
        for (var partition : allPartitions()) {
            var info = offsets.get(partition);
            var row = details.getOrDefault(partition, Map.of());
            table.row(
                    partition.topic(),
                    partition.partition(),
                    row.getOrDefault("startOffset", info == null ? null : info.startOffset()),
                    row.getOrDefault("lag", info == null ? null : info.lag().orElse(null)),
                    memberCounts.getOrDefault(partition, 0),
                    row.get("acquired"),
                    row.get("awaitingRedelivery"),
                    row.get("awaitingDeadLetter"),
                    row.get("oldestState") == null ? null : row.get("oldestDeliveryCount"),
                    row.get("oldestMember"));
        }
        return table;
    }

    Map<String, Object> asObject() {
        var object = new LinkedHashMap<String, Object>();
        object.put("group", group.groupId());
        object.put("state", group.groupState().toString());
        object.put("type", "Share");
        object.put("coordinator", group.coordinator().id());
        object.put("members", group.members().size());
        object.put("partitions", partitions().asObjects());
        return object;
    }

    void print(CliSession session) {
        var members = Words.count(group.members().size(), "member");
        var summary = "  Share, %s, %s".formatted(group.groupState(), members);
        session.out().println(session.bold(group.groupId()) + session.dim(summary));
        var table = partitions();
        if (table.isEmpty()) {
            session.err().println("Group %s has no start offsets.".formatted(group.groupId()));
        } else {
            session.out().print(table.asText(session::bold));
        }
        if (!detailsError.isEmpty()) {
            session.err().println(detailsError);
        }
        session.out().println();
    }

    /// Returns one row for each partition whose oldest unfinished record has been delivered.
    List<Map<String, Object>> oldestRecords() {
        return details.values().stream()
                .filter(row -> row.get("oldestState") != null)
                .<Map<String, Object>>map(TreeMap::new)
                .toList();
    }

    /// Prints the record that holds the start offset of each partition, and what to do about it.
    void explain(CliSession session) {
        var out = session.out();
        var records = oldestRecords();
        if (records.isEmpty()) {
            out.println(detailsError.isEmpty() ? "No record is in flight." : detailsError);
        }
        for (var row : records) {
            long stalledMs = number(row, "stalledMs");
            out.println(
                    session.bold("%s-%s".formatted(row.get("topic"), row.get("partition")))
                            + "  lag %s, %s in flight"
                                    .formatted(row.get("lag"), row.get("acquired"))
                            + (stalledMs == 0
                                    ? ""
                                    : session.red(
                                            ", at the lock limit, no delivery for %s s"
                                                    .formatted(stalledMs / 1000))));
            out.println(
                    "  The oldest unfinished record, offset %s, %s."
                            .formatted(row.get("startOffset"), describeOldest(row)));
            if (row.get("deadLetterError") != null) {
                out.println("  " + row.get("deadLetterError"));
            } else if (stalledMs > 0) {
                long unfinished =
                        number(row, "acquired")
                                + number(row, "awaitingRedelivery")
                                + number(row, "awaitingDeadLetter");
                out.println(
                        "  Unfinished records: %s. Raise share.partition.max.record.locks, or count only those with share.partition.lock.limit.mode=unfinished."
                                .formatted(unfinished));
            }
        }
        out.println();
    }

    private String describeOldest(Map<String, Object> row) {
        long deliveries = number(row, "oldestDeliveryCount");
        long remainingS = Math.ceilDiv(number(row, "oldestRemainingMs"), 1000);
        return switch ((String) row.get("oldestState")) {
            case "acquired" ->
                    "is locked by %s for another %s s (delivery %s)"
                            .formatted(
                                    memberName((String) row.get("oldestMember")),
                                    remainingS,
                                    deliveries);
            case "archiving" -> "is being written to the dead-letter topic";
            default ->
                    "waits for delivery "
                            + (deliveries + 1)
                            + (remainingS == 0
                                    ? ""
                                    : ", after a back-off of another %s s".formatted(remainingS));
        };
    }

    private String memberName(String memberId) {
        return group.members().stream()
                .filter(member -> member.consumerId().equals(memberId))
                .findFirst()
                .map(member ->
                        "%s (client %s on %s)"
                                .formatted(memberId, member.clientId(), member.host()))
                .orElse(memberId + " (not a member)");
    }
}
