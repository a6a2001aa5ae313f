package io.moldau.broker.partition;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.election.FormerLeadership;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// The [FormerLeadership] of each replica that has not been in the ISR since its node crashed. They
/// are kept in the [RestartFiles], because the metadata that a second crash leaves no longer has
/// them. Thread-safe.
///
/// ```
/// 17                                    node epoch of the last process that crashed
/// 5Qm7w0aXQ1m3cyGqT5a2Gw 0 4 1 1,2,3    topic id, partition, partition epoch, leader, ISR
/// ```
@NullMarked
public final class FormerLeaderships {
    public static final FormerLeaderships NONE = new FormerLeaderships(null, -1);

    private static final String FILE = "former-leaderships";

    private final @Nullable RestartFiles files;
    private final long nodeEpoch;
    private final Map<PartitionId, FormerLeadership> leaderships = new ConcurrentHashMap<>();
    private final AtomicBoolean isWriteRequested = new AtomicBoolean();

    /// @param files null while an earlier release, which would not update them, may run again
    private FormerLeaderships(@Nullable RestartFiles files, long nodeEpoch) {
        this.files = files;
        this.nodeEpoch = nodeEpoch;
    }

    /// Must be called before the node registers. Blocks.
    ///
    /// @param stored the last image that the node's previous process had stored
    /// @param hasCrashed whether the node starts with a possible loss
    /// @param isLogMissing see [io.moldau.broker.storage.LogManager#wasMissingAtStart]
    /// @throws UncheckedIOException if the file cannot be read
    public static FormerLeaderships open(
            RestartFiles files,
            int nodeId,
            ClusterImage stored,
            boolean hasCrashed,
            BiPredicate<TopicPartition, Uuid> isLogMissing) {
        var node = stored.node(nodeId);
        boolean isKept = stored.supports(FeatureLevel.DURABLE_WRITES);
        var opened =
                new FormerLeaderships(isKept ? files : null, node == null ? -1 : node.nodeEpoch());
        var lines = isKept ? files.read(FILE) : List.<String>of();
        if (lines.isEmpty() && !hasCrashed) {
            return opened;
        }
        var earlier = parse(lines);
        boolean hasRegistered =
                lines.isEmpty() || Long.parseLong(lines.getFirst()) != opened.nodeEpoch;
        for (var topic : stored.topicsOn(nodeId)) {
            for (int i = 0; i < topic.partitions().size(); i++) {
                var partition = topic.partitions().get(i);
                var id = new PartitionId(topic.id(), i);
                boolean hasRejoined = hasRegistered && partition.isr().contains(nodeId);
                var former = hasRejoined ? null : earlier.get(id);
                former = former == null && hasCrashed ? leadershipOf(partition) : former;
                if (former != null
                        && partition.replicas().contains(nodeId)
                        && !isLogMissing.test(new TopicPartition(topic.name(), i), topic.id())) {
                    opened.leaderships.put(id, former);
                }
            }
        }
        if (isKept && !(lines.isEmpty() && opened.leaderships.isEmpty())) {
            opened.write(files);
        }
        return opened;
    }

    private static @Nullable FormerLeadership leadershipOf(PartitionImage partition) {
        return partition.leader() == PartitionImage.NO_LEADER || partition.replicas().size() == 1
                ? null
                : new FormerLeadership(
                        partition.partitionEpoch(), partition.leader(), partition.isr());
    }

    private static Map<PartitionId, FormerLeadership> parse(List<String> lines) {
        var parsed = new HashMap<PartitionId, FormerLeadership>();
        for (int i = 1; i < lines.size(); i++) {
            var fields = lines.get(i).split(" ", -1);
            parsed.put(
                    new PartitionId(Uuid.fromString(fields[0]), Integer.parseInt(fields[1])),
                    new FormerLeadership(
                            Integer.parseInt(fields[2]),
                            Integer.parseInt(fields[3]),
                            Arrays.stream(fields[4].split(",", -1))
                                    .map(Integer::valueOf)
                                    .toList()));
        }
        return parsed;
    }

    private void write(RestartFiles target) {
        var lines = new ArrayList<String>();
        leaderships.forEach((id, former) ->
                lines.add(
                        "%s %s %s %s %s"
                                .formatted(
                                        id.topicId(),
                                        id.partition(),
                                        former.partitionEpoch(),
                                        former.leader(),
                                        former.isr().stream()
                                                .map(String::valueOf)
                                                .collect(Collectors.joining(",")))));
        if (!lines.isEmpty()) {
            lines.addFirst(Long.toString(nodeEpoch));
        }
        var _ = target.write(FILE, lines); // The stored metadata corrects an outdated entry.
    }

    @Nullable FormerLeadership get(PartitionId id) {
        return leaderships.get(id);
    }

    /// Forgets the leadership of a replica that has joined the ISR.
    ///
    /// @return true if the caller must call [#store()] soon. Later calls share that write
    boolean remove(PartitionId id) {
        return leaderships.remove(id) != null && isWriteRequested.compareAndSet(false, true);
    }

    /// Updates the file in the background.
    void store() {
        var target = files;
        if (target != null) {
            target.writer()
                    .execute(() -> {
                        isWriteRequested.set(false);
                        write(target);
                    });
        }
    }
}
