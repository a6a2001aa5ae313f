package io.moldau.broker.api.topic;

import io.moldau.broker.api.Futures;
import io.moldau.broker.api.KeyedCollections;
import io.moldau.broker.api.MetadataAccess;
import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.definition.LogSettings;
import io.moldau.broker.quota.MutationQuota;
import io.moldau.env.Clock;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.DeleteTopic;
import io.moldau.metadata.MetadataCommand.TrashTopic;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.TopicImage;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.DeleteTopicsResponseData.DeletableTopicResult;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// `DeleteTopics`, API key 20, versions 1–6.
///
/// - v3: `TOPIC_DELETION_DISABLED` if `delete.topic.enable` is false; INVALID_REQUEST in older
///   versions
/// - v5: error messages
/// - v6: topics by id (KIP-516)
///
/// A topic that appears twice in the request is not deleted, even if once by name and once by id.
public record DeleteTopicsHandler(
        MetadataAccess metadata, Supplier<BrokerConfig> settings, Clock clock)
        implements RequestHandler<DeleteTopicsRequestData, DeleteTopicsResponseData> {
    private static final short DELETION_DISABLED_VERSION = 3;
    private static final short STATES_VERSION = 6;

    @Override
    public CompletableFuture<DeleteTopicsResponseData> handle(
            RequestContext context, DeleteTopicsRequestData request) {
        if (!settings.get().getBoolean(LogSettings.DELETE_TOPIC_ENABLE)) {
            var error =
                    context.apiVersion() < DELETION_DISABLED_VERSION
                            ? Errors.INVALID_REQUEST
                            : Errors.TOPIC_DELETION_DISABLED;
            return reject(request, error, "Topics cannot be deleted: delete.topic.enable=false");
        }
        var requested = requested(request, context.apiVersion() >= STATES_VERSION);
        // With stale metadata, the name of a re-created topic would resolve to its old id, or to
        // none.
        return metadata.barrier()
                .thenComposeAsync(
                        _ -> delete(requested, context.connection().mutationQuota()),
                        context.connection().requestExecutor());
    }

    private CompletableFuture<DeleteTopicsResponseData> delete(
            Map<TopicRef, Integer> requested, MutationQuota quota) {
        var image = metadata.image();
        var futures = new ArrayList<CompletableFuture<DeletableTopicResult>>();
        requested.forEach((topic, occurrences) ->
                futures.add(delete(topic, occurrences, requested, image, quota)));
        return Futures.inOrder(futures)
                .thenApply(results -> {
                    var response = responseFor(results.size());
                    results.forEach(response.responses()::add);
                    return response;
                });
    }

    /// Returns the topics in the request, with the number of occurrences of each.
    private static Map<TopicRef, Integer> requested(
            DeleteTopicsRequestData request, boolean byState) {
        var requested = new LinkedHashMap<TopicRef, Integer>();
        if (byState) {
            request.topics().forEach(state -> requested.merge(TopicRef.of(state), 1, Integer::sum));
        } else {
            request.topicNames()
                    .forEach(name ->
                            requested.merge(new TopicRef(name, Uuid.ZERO_UUID), 1, Integer::sum));
        }
        return requested;
    }

    /// @param name null when only the id is given
    /// @param id zero when only the name is given
    private record TopicRef(@Nullable String name, Uuid id) {
        static TopicRef of(DeleteTopicState state) {
            return new TopicRef(state.name(), state.topicId());
        }

        boolean hasId() {
            return !id.equals(Uuid.ZERO_UUID);
        }

        @Nullable TopicImage resolve(ClusterImage image) {
            return hasId() ? image.topic(id) : image.topic(name);
        }

        /// Returns the reference by id for a reference by name, and vice versa.
        TopicRef alternateRef(TopicImage topic) {
            return hasId()
                    ? new TopicRef(topic.name(), Uuid.ZERO_UUID)
                    : new TopicRef(null, topic.id());
        }
    }

    private CompletableFuture<DeletableTopicResult> delete(
            TopicRef ref,
            int occurrences,
            Map<TopicRef, Integer> requested,
            ClusterImage image,
            MutationQuota quota) {
        if (ref.hasId() == (ref.name() != null)) {
            return CompletableFuture.completedFuture(
                    topicError(
                            ref,
                            Errors.INVALID_REQUEST,
                            "Exactly one of the topic name and the topic id must be set."));
        }
        var topic = ref.resolve(image);
        if (topic == null && occurrences == 1) {
            return CompletableFuture.completedFuture(
                    ref.hasId()
                            ? topicError(
                                    ref,
                                    Errors.UNKNOWN_TOPIC_ID,
                                    "No topic has the id %s.".formatted(ref.id()))
                            : topicError(
                                    ref,
                                    Errors.UNKNOWN_TOPIC_OR_PARTITION,
                                    "The topic '%s' does not exist.".formatted(ref.name())));
        }
        if (occurrences > 1 || requested.containsKey(ref.alternateRef(topic))) {
            return CompletableFuture.completedFuture(
                    topicError(
                            ref,
                            Errors.INVALID_REQUEST,
                            "The request contains the topic %s more than once."
                                    .formatted(ref.hasId() ? ref.id() : ref.name())));
        }
        return metadata.submitWithinQuota(quota, topic.partitions().size(), deletion(topic))
                .thenApply(outcome -> result(ref, topic, outcome));
    }

    /// Internal topics and their records are recreated automatically, so they are not kept.
    private MetadataCommand deletion(TopicImage topic) {
        long retentionMs = settings.get().getLong(LogSettings.TOPIC_TRASH_RETENTION_MS);
        if (retentionMs == 0 || topic.internal()) {
            return new DeleteTopic(topic.id());
        }
        long nowMs = clock.wallMs();
        return new TrashTopic(
                topic.id(), nowMs, nowMs + Math.min(retentionMs, Long.MAX_VALUE - nowMs));
    }

    /// If the topic was deleted concurrently, the error matches how the client identified it: by
    /// name or by id.
    private static DeletableTopicResult result(TopicRef ref, TopicImage topic, Outcome outcome) {
        if (outcome instanceof Outcome.Rejected(var error, var message)) {
            return topicError(
                    ref,
                    error == Errors.UNKNOWN_TOPIC_ID && !ref.hasId()
                            ? Errors.UNKNOWN_TOPIC_OR_PARTITION
                            : error,
                    message);
        }
        return new DeletableTopicResult().setName(topic.name()).setTopicId(topic.id());
    }

    private static DeletableTopicResult topicError(TopicRef ref, Errors error, String message) {
        return new DeletableTopicResult()
                .setName(ref.name())
                .setTopicId(ref.id())
                .setErrorCode(error.code())
                .setErrorMessage(message);
    }

    @Override
    public DeleteTopicsResponseData errorResponse(
            DeleteTopicsRequestData request, Errors error, String message) {
        var response = responseFor(request.topics().size() + request.topicNames().size());
        for (boolean byState : List.of(true, false)) {
            requested(request, byState)
                    .keySet()
                    .forEach(ref -> response.responses().add(topicError(ref, error, message)));
        }
        return response;
    }

    /// Unknown topic ids all have a null name, and growing a table of equal keys takes cubic time.
    private static DeleteTopicsResponseData responseFor(int topics) {
        return new DeleteTopicsResponseData()
                .setResponses(
                        new DeleteTopicsResponseData.DeletableTopicResultCollection(
                                KeyedCollections.capacityFor(topics)));
    }
}
