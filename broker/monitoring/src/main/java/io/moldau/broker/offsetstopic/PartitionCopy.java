package io.moldau.broker.offsetstopic;

import io.moldau.env.Clock;
import io.moldau.env.RepetitionLimiter;
import io.moldau.metadata.CoordinatorPartition;
import io.moldau.metadata.MetadataStore;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.record.internal.Record;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Makes the last value of each key in one partition equal to the metadata. Not thread-safe.
///
/// It learns what the log contains only by reading it, including its own appends. So it needs to
/// know neither the outcome of an append nor what happened before it started.
final class PartitionCopy {
    private static final Logger LOGGER = LoggerFactory.getLogger(PartitionCopy.class);

    private final LeaderLog log;
    private final MetadataStore store;
    private final Clock clock;
    private final Map<String, GroupCopy> groups = new HashMap<>();

    private LeaderLog.@Nullable State previous;
    private long nextOffset;
    private int partitionCount;
    private boolean isComplete;

    PartitionCopy(LeaderLog log, MetadataStore store, Clock clock) {
        this.log = log;
        this.store = store;
        this.clock = clock;
    }

    /// Reads a part of the log, and appends the difference if that was the last part. Appends
    /// nothing while earlier records are uncommitted, so that slow followers receive fewer records.
    ///
    /// @param partition the index of this partition
    /// @return false if there is more to read
    boolean update(GroupsByPartition existing, int partition) {
        isComplete = false;
        var state = log.state(previous);
        previous = state;
        int count = existing.partitionCount();
        if (!state.isContinued() || count != partitionCount) {
            partitionCount = count;
            groups.clear();
            nextOffset = state.startOffset();
        }
        if (nextOffset < state.endOffset()) {
            var chunk = log.read(state, nextOffset);
            chunk.records().records().forEach(record -> replay(record, partition));
            nextOffset = chunk.nextOffset();
        }
        if (nextOffset < state.endOffset()) {
            return false;
        }
        if (state.isCommitted()) {
            appendDifference(existing, partition, new BatchWriter(log, state, clock));
            isComplete = true;
        }
        return true;
    }

    /// Returns true if the last [#update] has appended all differences.
    boolean isComplete() {
        return isComplete;
    }

    /// Returns true if readers can see everything that [#update] has appended.
    boolean isCommitted() {
        return previous != null && log.isCommitted(previous);
    }

    /// Added partitions move groups. A reader receives the records of two partitions in any order,
    /// so the former one must follow such a group for as long as it has any record of it, even a
    /// tombstone.
    private boolean canForget(String id, GroupCopy group, int partition) {
        return group.isEmpty()
                && partitionCount > 0
                && CoordinatorPartition.indexOf(id, partitionCount) == partition;
    }

    private void replay(Record record, int partition) {
        var key = RecordKey.parse(record.key());
        if (key != null) {
            var group = groups.computeIfAbsent(key.group(), GroupCopy::new);
            group.replay(key.partition(), record.value());
            if (canForget(key.group(), group, partition)) {
                groups.remove(key.group());
            }
        }
    }

    private void appendDifference(GroupsByPartition existing, int partition, BatchWriter out) {
        existing.of(partition).forEach(id -> groups.computeIfAbsent(id, GroupCopy::new));
        groups.forEach((id, group) -> {
            try {
                if (existing.containsNow(id)) {
                    group.writeChanges(store, out);
                } else {
                    group.writeTombstones(out);
                }
            } catch (IllegalArgumentException e) {
                RepetitionLimiter.atWarn(
                                LOGGER,
                                "a group is incomplete in __consumer_offsets; the group itself is not affected",
                                "group")
                        .addKeyValue("group", id)
                        .addKeyValue("reason", e.getMessage())
                        .log();
            }
        });
        out.flush();
        groups.entrySet().removeIf(each -> canForget(each.getKey(), each.getValue(), partition));
    }
}
