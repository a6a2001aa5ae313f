package io.moldau.metadata;

import io.moldau.metadata.collection.HashTrie;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// The deleted topics that can be restored. Several of them may have the same name.
public record TopicTrash(HashTrie<Uuid, TrashedTopic> topics) {
    /// The most topics in the trash. Deleting another one purges the oldest.
    public static final int TOPICS_MAX = 1_000;

    /// The topic config with which a CreateTopics request restores a topic. Its value is a topic
    /// ID, or `true` if only one topic in the trash has the name.
    public static final String UNDELETE_CONFIG = "undelete";

    /// The config that may accompany [#UNDELETE_CONFIG], with the value `keep` or `delete` for the
    /// records that have exceeded `retention.ms` in the trash.
    public static final String EXPIRED_CONFIG = "undelete.expired";

    static final TopicTrash EMPTY = new TopicTrash(HashTrie.empty());

    private static final Comparator<TrashedTopic> OLDEST_FIRST =
            Comparator.comparingLong(TrashedTopic::deletedAtMs).thenComparing(TrashedTopic::id);

    public @Nullable TrashedTopic get(Uuid topicId) {
        return topics.get(topicId);
    }

    public boolean contains(Uuid topicId) {
        return topics.containsKey(topicId);
    }

    /// Returns the topics in no particular order.
    public Collection<TrashedTopic> all() {
        return topics.values();
    }

    /// The trash must not be empty.
    public TrashedTopic oldest() {
        return Collections.min(all(), OLDEST_FIRST);
    }

    public List<TrashedTopic> oldestFirst() {
        return all().stream().sorted(OLDEST_FIRST).toList();
    }

    /// Returns the topics that had this name, oldest first.
    public List<TrashedTopic> named(String name) {
        return all().stream()
                .filter(topic -> topic.name().equals(name))
                .sorted(OLDEST_FIRST)
                .toList();
    }

    public TopicTrash with(TrashedTopic topic) {
        return new TopicTrash(topics.plus(topic.id(), topic));
    }

    public TopicTrash without(Uuid topicId) {
        return new TopicTrash(topics.minus(topicId));
    }

    /// Records the outcome of a transaction in the topics that were deleted while it was open.
    public TopicTrash withOutcome(DecidedTransaction ended) {
        var result = this;
        for (var topic : all()) {
            if (topic.openTransactions().containsKey(ended.producer())) {
                result = result.with(topic.withOutcome(ended));
            }
        }
        return result;
    }
}
