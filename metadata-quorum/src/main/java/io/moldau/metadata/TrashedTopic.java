package io.moldau.metadata;

import io.moldau.metadata.share.ShareGroupImage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.TopicConfig;
import org.pcollections.PMap;
import org.pcollections.PSet;

/// A deleted topic that can be restored. [OffsetTable] keeps its committed offsets.
///
/// @param topic the topic at its deletion, without the ISR and ELR members that may have lost
///   records since
/// @param deletedAtMs from the wall clock of the node that submitted the deletion
/// @param shareGroups the topic's share partitions in groups without members, sorted by group ID
/// @param openTransactions the topic's partitions in each transaction that was open at the deletion
///   and still is
/// @param decidedTransactions the ended transactions whose markers the topic's logs may lack
public record TrashedTopic(
        TopicImage topic,
        Map<String, String> configs,
        long deletedAtMs,
        long expiresAtMs,
        List<ShareGroupImage> shareGroups,
        PMap<ProducerEpoch, PSet<PartitionId>> openTransactions,
        List<DecidedTransaction> decidedTransactions) {

    public Uuid id() {
        return topic.id();
    }

    public String name() {
        return topic.name();
    }

    public TrashedTopic with(TopicImage changed) {
        return new TrashedTopic(
                changed,
                configs,
                deletedAtMs,
                expiresAtMs,
                shareGroups,
                openTransactions,
                decidedTransactions);
    }

    /// Returns this topic with `retention.ms=-1`.
    public TrashedTopic withoutTimeLimit() {
        var changed = new HashMap<>(configs);
        changed.put(TopicConfig.RETENTION_MS_CONFIG, "-1");
        return new TrashedTopic(
                topic,
                Map.copyOf(changed),
                deletedAtMs,
                expiresAtMs,
                shareGroups,
                openTransactions,
                decidedTransactions);
    }

    /// Records the outcome of a transaction in [#openTransactions()].
    TrashedTopic withOutcome(DecidedTransaction ended) {
        var decided = new ArrayList<>(decidedTransactions);
        decided.add(ended.with(openTransactions.get(ended.producer())));
        return new TrashedTopic(
                topic,
                configs,
                deletedAtMs,
                expiresAtMs,
                shareGroups,
                openTransactions.minus(ended.producer()),
                List.copyOf(decided));
    }
}
