package io.moldau.broker.lag;

import io.moldau.broker.lag.GroupLags.TopicLag;
import io.moldau.broker.lag.value.GroupLag;
import io.moldau.metadata.CommittedOffsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Sums the [offset lag][GroupLag#offsetLag] of groups by topic, without a log lookup or an
/// allocation per offset. Not thread-safe.
final class OffsetLagSummer implements CommittedOffsets.OffsetVisitor {
    private static final GroupLag[] NOT_LED = {};

    private final Map<String, @Nullable GroupLag[]> rangesByTopic = new HashMap<>();
    private final List<TopicLag> sums = new ArrayList<>();

    // The group and topic that are being summed.
    private String group = "";
    private String topic = "";
    private @Nullable GroupLag[] ranges = NOT_LED;
    private int partitions;
    private long committed;
    private long records;

    private OffsetLagSummer(List<GroupLag> readableRanges) {
        for (var range : readableRanges) {
            int partition = range.partition().partition();
            var byPartition = rangesByTopic.getOrDefault(range.partition().topic(), NOT_LED);
            if (partition >= byPartition.length) {
                byPartition = Arrays.copyOf(byPartition, 2 * partition + 1);
                rangesByTopic.put(range.partition().topic(), byPartition);
            }
            byPartition[partition] = range;
        }
    }

    /// @param readableRanges for each partition, the lag of a group that has read nothing
    static List<TopicLag> sum(
            List<String> groups, CommittedOffsets offsets, List<GroupLag> readableRanges) {
        var summer = new OffsetLagSummer(readableRanges);
        for (var group : groups) {
            summer.group = group;
            offsets.forEach(group, summer);
            summer.endTopic();
        }
        return summer.sums;
    }

    @Override
    public void visit(String offsetTopic, int partition, long offset) {
        if (!offsetTopic.equals(topic)) {
            endTopic();
            topic = offsetTopic;
            ranges = rangesByTopic.getOrDefault(topic, NOT_LED);
        }
        var range = partition < ranges.length ? ranges[partition] : null;
        if (range != null) {
            partitions++;
            committed += offset;
            records += Math.max(0, range.end() - Math.max(offset, range.next()));
        }
    }

    @Override
    public boolean needs(String offsetTopic) {
        return rangesByTopic.containsKey(offsetTopic);
    }

    private void endTopic() {
        if (partitions > 0) {
            sums.add(new TopicLag(group, topic, partitions, committed, records));
        }
        partitions = 0;
        committed = 0;
        records = 0;
    }
}
