package io.moldau.metadata.decision;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.MetadataCommand.ComparedPartition;
import io.moldau.metadata.MetadataCommand.ComparisonCommand;
import io.moldau.metadata.MetadataCommand.EndComparisons;
import io.moldau.metadata.MetadataCommand.ReportLogs;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.election.LogReport;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;

/// Applies the commands of elections that compare logs.
@NullMarked
public final class ComparisonDecisions {
    private ComparisonDecisions() {}

    public static Decision decide(ComparisonCommand command, ClusterImage image) {
        var rejection = FeatureDecisions.checkSupported(command, image);
        if (rejection == null && command instanceof ReportLogs report) {
            rejection = NodeDecisions.checkNodeEpoch(report.nodeId(), report.nodeEpoch(), image);
        }
        if (rejection != null) {
            return new Decision(image, rejection);
        }
        var edit = new PartitionsEdit(image);
        switch (command) {
            case ReportLogs(int nodeId, _, long nowMs, var logs) -> {
                for (var each : logs) {
                    var report = new LogReport(nodeId, each.log(), each.former(), nowMs);
                    change(each.partition(), image, edit, change -> change.withReport(report));
                }
            }
            case EndComparisons(var partitions) ->
                    partitions.forEach(each ->
                            change(each, image, edit, PartitionChange::withoutAbsentReplicas));
        }
        return Decision.done(edit.build());
    }

    /// Makes the last elections of these partitions warn. A committed offset was beyond the elected
    /// log, so a consumer may have read records that a disk has lost although it had synced them.
    public static ClusterImage withLossesIn(List<PartitionId> partitions, ClusterImage image) {
        var edit = new PartitionsEdit(image);
        for (var id : partitions) {
            var topic = Objects.requireNonNull(image.topic(id.topicId()));
            var partition = edit.get(topic, id.partition());
            var loss = partition.possibleLoss();
            if (loss != null && loss.isRuledOut()) {
                edit.set(topic, id.partition(), partition.withPossibleLoss(loss.notRuledOut()));
            }
        }
        return edit.build();
    }

    private static void change(
            ComparedPartition compared,
            ClusterImage image,
            PartitionsEdit edit,
            UnaryOperator<PartitionChange> change) {
        var topic = image.topic(compared.id().topicId());
        int index = compared.id().partition();
        if (topic == null || !topic.hasPartition(index)) {
            return;
        }
        var before = edit.get(topic, index);
        if (before.isComparingLogs() && before.leaderEpoch() == compared.leaderEpoch()) {
            edit.set(
                    topic,
                    index,
                    change.apply(new PartitionChange(topic, index, before, edit.rules(topic)))
                            .build());
        }
    }
}
