package io.moldau.broker.api;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetDeleteResponseData;
import org.apache.kafka.common.message.OffsetDeleteResponseData.OffsetDeleteResponseTopicCollection;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/// Merges the entries of a message that names a topic or a partition more than once, where Kafka
/// does.
public final class RepeatedTopics {
    /// The partitions of an OffsetDelete response are a hash table, in which equal keys take cubic
    /// time.
    private static final int MERGED_DELETIONS_MAX = 100;

    private RepeatedTopics() {}

    /// Returns the last entry of each partition, by topic, in the order of their first entries.
    public static <T, P> Map<String, List<P>> distinctPartitions(
            Collection<T> topics,
            Function<T, String> name,
            Function<T, List<P>> partitions,
            ToIntFunction<P> index) {
        var byTopic = new LinkedHashMap<String, Map<Integer, P>>();
        for (var topic : topics) {
            var byIndex = byTopic.computeIfAbsent(name.apply(topic), _ -> new LinkedHashMap<>());
            partitions.apply(topic).forEach(each -> byIndex.put(index.applyAsInt(each), each));
        }
        var distinct = new LinkedHashMap<String, List<P>>();
        byTopic.forEach((topic, byIndex) -> distinct.put(topic, List.copyOf(byIndex.values())));
        return distinct;
    }

    /// Lists each topic once in the response to a change of offsets, if a topic or partition is
    /// unknown or denied. Otherwise the response has the entries of the request.
    public static void mergeIn(ApiMessage response) {
        switch (response) {
            case OffsetCommitResponseData commit
                    when needsMerge(
                            commit.topics(),
                            topic -> topic.partitions(),
                            each -> each.errorCode()) ->
                    commit.setTopics(
                            merged(
                                    commit.topics(),
                                    topic -> topic.topicId() + topic.name(),
                                    topic -> topic.duplicate(),
                                    (first, next) -> first.partitions().addAll(next.partitions())));
            case TxnOffsetCommitResponseData commit
                    when needsMerge(
                            commit.topics(),
                            topic -> topic.partitions(),
                            each -> each.errorCode()) ->
                    commit.setTopics(
                            merged(
                                    commit.topics(),
                                    topic -> topic.topicId() + topic.name(),
                                    topic -> topic.duplicate(),
                                    (first, next) -> first.partitions().addAll(next.partitions())));
            case OffsetDeleteResponseData deletion
                    when deletion.topics().stream()
                                            .mapToInt(topic -> topic.partitions().size())
                                            .sum()
                                    <= MERGED_DELETIONS_MAX
                            && needsMerge(
                                    deletion.topics(),
                                    topic -> topic.partitions(),
                                    each -> each.errorCode()) -> {
                var topics =
                        new OffsetDeleteResponseTopicCollection(
                                KeyedCollections.capacityFor(deletion.topics().size()));
                topics.addAll(
                        merged(
                                deletion.topics(),
                                topic -> topic.name(),
                                topic -> topic.duplicate(),
                                (first, next) ->
                                        next.partitions()
                                                .forEach(each ->
                                                        first.partitions().add(each.duplicate()))));
                deletion.setTopics(topics);
            }
            default -> {}
        }
    }

    private static <T, P> boolean needsMerge(
            Collection<T> topics,
            Function<T, Collection<P>> partitions,
            ToIntFunction<P> errorCode) {
        if (topics.size() < 2) {
            return false;
        }
        for (var topic : topics) {
            for (var partition : partitions.apply(topic)) {
                int code = errorCode.applyAsInt(partition);
                if (code == Errors.UNKNOWN_TOPIC_OR_PARTITION.code()
                        || code == Errors.UNKNOWN_TOPIC_ID.code()
                        || code == Errors.TOPIC_AUTHORIZATION_FAILED.code()) {
                    return true;
                }
            }
        }
        return false;
    }

    private static <T> List<T> merged(
            Collection<T> topics,
            Function<T, String> key,
            UnaryOperator<T> copy,
            BiConsumer<T, T> append) {
        var byKey = new LinkedHashMap<String, T>();
        for (var topic : topics) {
            var first = byKey.putIfAbsent(key.apply(topic), copy.apply(topic));
            if (first != null) {
                append.accept(first, topic);
            }
        }
        return List.copyOf(byKey.values());
    }
}
