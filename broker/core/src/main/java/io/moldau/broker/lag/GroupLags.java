package io.moldau.broker.lag;

import io.moldau.broker.lag.value.GroupLag;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The lag of all groups on the partitions that this node leads.
///
/// @param partitions the lags by partition, of a bounded number of groups
/// @param otherGroups the summed offset lags of the remaining groups
public record GroupLags(List<GroupLag> partitions, List<TopicLag> otherGroups) {
    /// The sums of one group over the partitions of one topic.
    ///
    /// @param partitions the number of those that have an offset
    public record TopicLag(
            String group, String topic, int partitions, long committed, long records) {
        private TopicLag plus(TopicLag other) {
            return new TopicLag(
                    group,
                    topic,
                    partitions + other.partitions,
                    committed + other.committed,
                    records + other.records);
        }
    }

    /// Returns the sums of all groups.
    public List<TopicLag> sums() {
        Map<List<String>, TopicLag> sums = new HashMap<>();
        for (var lag : partitions) {
            var topic = lag.partition().topic();
            sums.merge(
                    List.of(lag.group(), topic),
                    lag.hasOffset()
                            ? new TopicLag(lag.group(), topic, 1, lag.committed(), lag.records())
                            : new TopicLag(lag.group(), topic, 0, 0, lag.records()),
                    TopicLag::plus);
        }
        var all = new ArrayList<>(sums.values());
        all.addAll(otherGroups);
        return all;
    }

    /// Returns the number of offsets that only [#otherGroups()] covers.
    public int omittedPartitions() {
        return otherGroups.stream().mapToInt(TopicLag::partitions).sum();
    }
}
