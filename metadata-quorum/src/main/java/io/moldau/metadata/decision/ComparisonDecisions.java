package io.moldau.metadata.decision;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.MetadataCommand.ComparedPartition;
import io.moldau.metadata.MetadataCommand.ComparisonCommand;
import io.moldau.metadata.MetadataCommand.EndComparisons;
import io.moldau.metadata.MetadataCommand.ReportLogs;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.election.LogReport;
import io.moldau.metadata.election.PossibleLoss;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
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
                    change(
                            each.partition(),
                            partition ->
                                    partition.isComparingLogs() || partition.leader() == nodeId,
                            image,
                            edit,
                            change -> change.withReport(report));
                }
            }
            case EndComparisons(var partitions) ->
                    partitions.forEach(each ->
                            change(
                                    each,
                                    PartitionImage::isComparingLogs,
                                    image,
                                    edit,
                                    PartitionChange::withoutAbsentReplicas));
        }
        return Decision.done(edit.build());
    }

    /// Stores the results that `OffsetsBeyondLog.lower` has corrected.
    public static ClusterImage withLosses(
            Map<PartitionId, PossibleLoss> losses, ClusterImage image) {
        var edit = new PartitionsEdit(image);
        losses.forEach((id, loss) -> {
            var topic = Objects.requireNonNull(image.topic(id.topicId()));
            edit.set(topic, id.partition(), edit.get(topic, id.partition()).withPossibleLoss(loss));
        });
        return edit.build();
    }

    private static void change(
            ComparedPartition compared,
            Predicate<PartitionImage> isAffected,
            ClusterImage image,
            PartitionsEdit edit,
            UnaryOperator<PartitionChange> change) {
        var topic = image.topic(compared.id().topicId());
        int index = compared.id().partition();
        if (topic == null || !topic.hasPartition(index)) {
            return;
        }
        var before = edit.get(topic, index);
        if (isAffected.test(before) && before.leaderEpoch() == compared.leaderEpoch()) {
            edit.set(
                    topic,
                    index,
                    change.apply(new PartitionChange(topic, index, before, edit.rules(topic)))
                            .build());
        }
    }
}
