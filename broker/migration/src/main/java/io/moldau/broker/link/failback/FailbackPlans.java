package io.moldau.broker.link.failback;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.broker.link.common.LinkException;
import io.moldau.broker.link.common.Parts;
import io.moldau.broker.link.rewind.Rewinds;
import io.moldau.broker.link.schema.SchemaSync;
import io.moldau.broker.link.state.OwnState;
import io.moldau.proto.link.FailbackPlan;
import io.moldau.proto.link.PartitionPlan;
import io.moldau.proto.link.PartitionPlan.Reason;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.function.ToIntFunction;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.NullMarked;

/// Builds the plan that the operator sees, which later becomes the report.
@NullMarked
final class FailbackPlans {
    /// Each list of a stored plan has this size at most, which keeps its command within the limit.
    private static final int STORED_BYTES_MAX = 96 * 1024;

    private static final Comparator<PartitionPlan> ORDER =
            Comparator.comparing((PartitionPlan plan) -> plan.getRecords() == 0)
                    .thenComparing(PartitionPlan::getTopic)
                    .thenComparingInt(PartitionPlan::getPartition);

    private FailbackPlans() {}

    static FailbackPlan of(List<PartitionPlan> partitions, Primary primary) throws LinkException {
        return FailbackPlan.newBuilder()
                .addAllPartitions(
                        partitions.stream().filter(FailbackPlans::isListed).sorted(ORDER).toList())
                .setTotalRecords(partitions.stream().mapToLong(PartitionPlan::getRecords).sum())
                .setTotalCopyBytes(partitions.stream().mapToLong(PartitionPlan::getCopyBytes).sum())
                .addAllReplaced(replacedState(primary))
                .build();
    }

    private static List<String> replacedState(Primary primary) throws LinkException {
        var lines = new ArrayList<>(SchemaSync.lost(primary.link(), primary.peer()));
        lines.addAll(OwnState.read(primary.link(), primary.peer()).describe());
        return lines;
    }

    private static boolean isListed(PartitionPlan plan) {
        return plan.getRecords() > 0
                || plan.getCopyBytes() > 0
                || plan.getReason() == Reason.ONLY_HERE;
    }

    /// Replaces the estimates with what the replicas have saved.
    static FailbackPlan withResults(FailbackPlan plan, Rewinds.Status status) {
        var saved = new HashMap<>(status.savedRecords());
        var partitions = new ArrayList<PartitionPlan>();
        for (var planned : plan.getPartitionsList()) {
            var name = new TopicPartition(planned.getTopic(), planned.getPartition());
            var result = planned.toBuilder().setRecords(saved.getOrDefault(name, 0L));
            saved.remove(name);
            if (planned.getReason() == Reason.NONE
                    && planned.getSaveFrom() > 0
                    && status.truncatedTo().getOrDefault(name, -1L) == 0) {
                result.setReason(Reason.COMPACTED_HERE); // On a follower.
            }
            partitions.add(result.build());
        }
        saved.forEach((name, records) -> {
            if (records > 0 && plan.getOmittedPartitions() == 0) {
                partitions.add(
                        PartitionPlan.newBuilder()
                                .setTopic(name.topic())
                                .setPartition(name.partition())
                                .setRecords(records)
                                .build());
            }
        });
        partitions.sort(ORDER);
        return plan.toBuilder()
                .clearPartitions()
                .addAllPartitions(partitions)
                .setTotalRecords(status.totalSavedRecords())
                .build();
    }

    /// Omits the entries that do not fit into the metadata.
    static FailbackPlan forStorage(FailbackPlan plan) {
        var partitions = firstOf(plan.getPartitionsList(), PartitionPlan::getSerializedSize);
        var replaced = firstOf(plan.getReplacedList(), line -> line.getBytes(UTF_8).length);
        return plan.toBuilder()
                .clearPartitions()
                .addAllPartitions(partitions)
                .setOmittedPartitions(
                        plan.getOmittedPartitions() + plan.getPartitionsCount() - partitions.size())
                .clearReplaced()
                .addAllReplaced(replaced)
                .setOmittedReplaced(
                        plan.getOmittedReplaced() + plan.getReplacedCount() - replaced.size())
                .build();
    }

    private static <T> List<T> firstOf(List<T> entries, ToIntFunction<T> sizeOf) {
        return entries.isEmpty()
                ? entries
                : Parts.bySize(entries, sizeOf, STORED_BYTES_MAX).getFirst();
    }
}
