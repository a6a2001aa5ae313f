package io.moldau.broker.link.rewind;

import io.moldau.broker.link.common.LinkContext;
import io.moldau.broker.link.common.LinkException;
import io.moldau.broker.link.common.Parts;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.link.RewindTable;
import io.moldau.proto.link.BeginRewinds;
import io.moldau.proto.link.Link;
import io.moldau.proto.link.PairChange;
import io.moldau.proto.link.Rewind;
import io.moldau.proto.link.RewindTarget;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.NullMarked;

/// Begins rewinds and tells how far they are, for the link's controller.
@NullMarked
public final class Rewinds {
    private static final int COMMAND_BYTES = 128 << 10;

    private Rewinds() {}

    /// @param saveFrom the first offset to save. The earlier records of a transaction that commits
    ///   after it are saved too
    /// @param truncateTo at most `saveFrom`; it may be below the log start offset
    /// @param committingProducerIds the producers whose transaction is open at `saveFrom` and
    ///   commits in the topic anyway, so that its earlier records are not saved
    public record Target(long saveFrom, long truncateTo, Set<Long> committingProducerIds) {
        public Target(long saveFrom, long truncateTo) {
            this(saveFrom, truncateTo, Set.of());
        }

        private RewindTarget toProto() {
            return RewindTarget.newBuilder()
                    .setSaveFrom(saveFrom)
                    .setTruncateTo(truncateTo)
                    .addAllCommittingProducerIds(new TreeSet<>(committingProducerIds))
                    .build();
        }
    }

    /// @param pending the partitions whose in-sync replicas are not all truncated yet
    /// @param problems why an attempt has failed; the node repeats it
    /// @param savedRecords for each partition that was rewound in the pair's current epoch
    /// @param truncatedTo where the logs of those that are done end at most
    public record Status(
            Set<TopicPartition> pending,
            List<String> problems,
            Map<TopicPartition, Long> savedRecords,
            Map<TopicPartition, Long> truncatedTo) {
        public boolean isDone() {
            return pending.isEmpty();
        }

        public long totalSavedRecords() {
            return savedRecords.values().stream().mapToLong(Long::longValue).sum();
        }
    }

    /// Begins the rewinds that have not begun in the pair's current epoch. Repeat the call until
    /// the result is done: a partition that still saves for another target begins afterwards.
    ///
    /// @param current the link, in the role `REJOINING` or `PROMOTING`
    public static Status request(
            LinkContext link, Link current, Map<TopicPartition, Target> targets)
            throws LinkException {
        var entries = missing(link.image(), current, targets).values();
        for (var part :
                Parts.bySize(entries, BeginRewinds.Entry::getSerializedSize, COMMAND_BYTES)) {
            var command = BeginRewinds.newBuilder().addAllEntries(part);
            link.apply(current, PairChange.newBuilder().setBeginRewinds(command));
        }
        var image = link.image();
        var status = status(image, current);
        status.pending().addAll(missing(image, current, targets).keySet());
        return status;
    }

    private static Map<TopicPartition, BeginRewinds.Entry> missing(
            ClusterImage image, Link current, Map<TopicPartition, Target> targets) {
        var missing = new HashMap<TopicPartition, BeginRewinds.Entry>();
        targets.forEach((partition, target) -> {
            var topic = image.topic(partition.topic());
            if (topic == null) {
                return;
            }
            var rewind = image.links().rewinds().get(topic.id(), partition.partition());
            if (rewind == null
                    || !isCurrent(rewind, current)
                    || !rewind.getTask().getTarget().equals(target.toProto())) {
                missing.put(
                        partition,
                        BeginRewinds.Entry.newBuilder()
                                .setTopicId(topic.id().toString())
                                .setPartition(partition.partition())
                                .setTarget(target.toProto())
                                .build());
            }
        });
        return missing;
    }

    private static boolean isCurrent(Rewind rewind, Link current) {
        return rewind.getPairEpoch() == current.getPair().getOwn().getEpoch();
    }

    /// The pending rewinds include those of earlier epochs. Deleted topics are left out.
    public static Status status(ClusterImage image, Link current) {
        var status =
                new Status(new HashSet<>(), new ArrayList<>(), new HashMap<>(), new HashMap<>());
        for (var rewind : image.links().rewinds().all()) {
            var topic = image.topic(Uuid.fromString(rewind.getTopicId()));
            if (topic == null) {
                continue;
            }
            var name = new TopicPartition(topic.name(), rewind.getPartition());
            var isr = topic.partitions().get(rewind.getPartition()).isr();
            boolean isPending =
                    RewindTable.isSaving(rewind)
                            || isr.stream().anyMatch(rewind::containsUntruncated);
            if (isPending) {
                status.pending().add(name);
                if (isr.isEmpty()) {
                    status.problems()
                            .add(
                                    "%s has no leader; start a node that has a replica of it."
                                            .formatted(name));
                }
            }
            status.problems().addAll(RewindTable.problems(rewind, topic.name()));
            if (isCurrent(rewind, current)) {
                status.savedRecords().put(name, RewindTable.savedRecords(rewind));
                if (!isPending && rewind.getStage() == Rewind.Stage.TRUNCATING) {
                    status.truncatedTo().put(name, rewind.getTruncatedTo());
                }
            }
        }
        Collections.sort(status.problems());
        return status;
    }
}
