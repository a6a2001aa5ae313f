package io.moldau.broker.link.source;

import io.moldau.broker.link.common.LinkException;
import io.moldau.metadata.FeatureLevel;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.utils.Utils;

/// Finds the source's groups for which an open transaction has offsets in some partitions.
///
/// A request for all offsets of a group covers only the partitions with a committed one. A first
/// offset shows only in a request that names its partition: the admin client then omits the
/// partition from the stable offsets, and reports no error.
record PendingOffsets(SourceCluster source, List<TopicPartition> partitions) {
    private static final int OFFSETS_PER_REQUEST = 50_000;

    /// @param coordinators the partition count of `__consumer_offsets`; 0 if it cannot be read
    Set<String> among(Set<String> groups, int coordinators) throws LinkException {
        var pending = new TreeSet<String>();
        if (partitions.isEmpty() || groups.isEmpty()) {
            return pending;
        }
        var candidates =
                coordinators == 0 || isMoldau() ? groups : candidates(groups, coordinators);
        int size = Math.ceilDiv(OFFSETS_PER_REQUEST, partitions.size());
        for (var batch : candidates.stream().gather(Gatherers.windowFixed(size)).toList()) {
            var stable = answerCounts(batch, true);
            stable.values().removeIf(count -> count == partitions.size());
            // A partition with any other error is omitted from both responses.
            answerCounts(stable.keySet(), false)
                    .forEach((group, count) -> {
                        if (count > stable.get(group)) {
                            pending.add(group);
                        }
                    });
        }
        return pending;
    }

    /// Moldau's `__consumer_offsets` may have records, but never those of an open transaction.
    private boolean isMoldau() throws LinkException {
        var features = source.admin().describeFeatures().featureMetadata();
        return source.get(features, "read the source's features")
                .supportedFeatures()
                .containsKey(FeatureLevel.FEATURE_NAME);
    }

    /// Omits the groups whose partition of `__consumer_offsets` has no open transaction. An empty
    /// partition proves nothing, because the source may keep its offsets elsewhere.
    private List<String> candidates(Set<String> groups, int coordinators) throws LinkException {
        var logs =
                IntStream.range(0, coordinators)
                        .mapToObj(
                                index -> new TopicPartition(Topic.GROUP_METADATA_TOPIC_NAME, index))
                        .toList();
        var ends = source.endOffsets(logs, IsolationLevel.READ_UNCOMMITTED);
        var stable = source.endOffsets(logs, IsolationLevel.READ_COMMITTED);
        return groups.stream()
                .filter(group -> {
                    var log = logs.get(Utils.abs(group.hashCode()) % coordinators);
                    return ends.get(log) == 0 || stable.get(log) < ends.get(log);
                })
                .toList();
    }

    /// Returns the number of partitions without an error, for each group that can be read.
    private Map<String, Integer> answerCounts(Collection<String> groups, boolean requireStable)
            throws LinkException {
        var counts = new HashMap<String, Integer>();
        if (groups.isEmpty()) {
            return counts;
        }
        var result = source.groupOffsets(groups, partitions, requireStable);
        for (var group : groups) {
            var future = result.partitionsToOffsetAndMetadata(group);
            var failure = SourceCluster.attempt(future).failure();
            if (!(failure instanceof GroupAuthorizationException
                    || failure instanceof GroupIdNotFoundException)) {
                counts.put(group, source.get(future, "read the offsets of " + group).size());
            }
        }
        return counts;
    }
}
