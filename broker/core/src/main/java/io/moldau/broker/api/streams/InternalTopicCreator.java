package io.moldau.broker.api.streams;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.Expiry;
import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestFailure;
import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.text.NameLists;
import io.moldau.env.Clock;
import io.moldau.env.RepetitionLimiter;
import io.moldau.metadata.streams.Topology.InternalTopic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Creates the internal topics of a topology with a CreateTopics request on behalf of a member. The
/// member's ACLs and mutation quota, the topic policies and the limits therefore all apply.
///
/// A topic whose creation has failed is not tried again during a back-off, so that the heartbeats
/// of a large group do not repeat the request.
final class InternalTopicCreator {
    /// The limits of one request. Later heartbeats create the remaining topics.
    private static final int TOPICS_MAX = 100;

    private static final int PARTITIONS_MAX = 10_000;
    private static final short DEFAULT_REPLICATION_FACTOR = -1;
    private static final int FAILURES_MAX = 1_000;
    private static final Logger LOGGER = LoggerFactory.getLogger(InternalTopicCreator.class);

    private final RequestHandler<CreateTopicsRequestData, CreateTopicsResponseData> createTopics;

    /// The failures whose back-off has not elapsed, by topic.
    private final Cache<String, Failure> recentFailures;

    private record Failure(String description, Duration backoff) {}

    InternalTopicCreator(
            RequestHandler<CreateTopicsRequestData, CreateTopicsResponseData> createTopics,
            Clock clock) {
        this.createTopics = createTopics;
        this.recentFailures =
                Caffeine.newBuilder()
                        .maximumSize(FAILURES_MAX)
                        .ticker(clock::monotonicNanos)
                        .expireAfter(
                                Expiry.<String, Failure>writing((_, failure) -> failure.backoff()))
                        .build();
    }

    /// @param heartbeat the context of the heartbeat, whose response must wait for the result
    /// @return a description of each topic that could not be created; never fails
    CompletableFuture<List<String>> create(
            RequestContext heartbeat,
            String groupId,
            List<InternalTopic> topics,
            Duration backoff) {
        var due = new ArrayList<InternalTopic>();
        var earlier = new ArrayList<String>();
        for (var topic : topics) {
            var failure = recentFailures.getIfPresent(topic.name());
            if (failure == null) {
                due.add(topic);
            } else {
                earlier.add(failure.description());
            }
        }
        return due.isEmpty()
                ? CompletableFuture.completedFuture(earlier)
                : send(heartbeat, groupId, due, backoff)
                        .thenApply(failures ->
                                Stream.concat(failures.stream(), earlier.stream()).toList());
    }

    private CompletableFuture<List<String>> send(
            RequestContext heartbeat,
            String groupId,
            List<InternalTopic> topics,
            Duration backoff) {
        var context =
                new RequestContext(
                        ApiKeys.CREATE_TOPICS,
                        createTopics.maxVersion(),
                        heartbeat.correlationId(),
                        heartbeat.clientId(),
                        heartbeat.connection());
        return CompletableFuture.completedFuture(request(topics))
                .thenComposeAsync(
                        request -> createTopics.handle(context, request),
                        heartbeat.connection().eventLoop())
                .thenApply(response -> failures(response, backoff))
                .exceptionally(failure ->
                        List.of(RequestFailure.of(ApiKeys.CREATE_TOPICS, failure).message()))
                .whenComplete((failures, _) -> log(groupId, failures));
    }

    private static CreateTopicsRequestData request(List<InternalTopic> topics) {
        var request = new CreateTopicsRequestData();
        long partitions = 0;
        for (var topic : topics) {
            partitions += topic.partitions();
            if (request.topics().size() == TOPICS_MAX
                    || (partitions > PARTITIONS_MAX && !request.topics().isEmpty())) {
                break;
            }
            var creatable =
                    new CreatableTopic()
                            .setName(topic.name())
                            .setNumPartitions(topic.partitions())
                            .setReplicationFactor(
                                    topic.replicationFactor() == 0
                                            ? DEFAULT_REPLICATION_FACTOR
                                            : topic.replicationFactor());
            topic.configs()
                    .forEach((name, value) ->
                            creatable
                                    .configs()
                                    .add(new CreatableTopicConfig().setName(name).setValue(value)));
            request.topics().add(creatable);
        }
        return request;
    }

    /// Another member may have created a topic at the same time, which is not a failure. A denial
    /// has no back-off, because another member may have the permission.
    private List<String> failures(CreateTopicsResponseData response, Duration backoff) {
        var failures = new ArrayList<String>();
        for (var topic : response.topics()) {
            var error = Errors.forCode(topic.errorCode());
            if (error == Errors.TOPIC_AUTHORIZATION_FAILED) {
                failures.add(
                        "%s (the client needs CREATE on the topic or the cluster)"
                                .formatted(topic.name()));
            } else if (error != Errors.NONE && error != Errors.TOPIC_ALREADY_EXISTS) {
                failures.add(
                        "%s (%s)"
                                .formatted(
                                        topic.name(),
                                        Objects.requireNonNullElse(
                                                topic.errorMessage(), error.message())));
                recentFailures.put(topic.name(), new Failure(failures.getLast(), backoff));
            }
        }
        return failures;
    }

    private static void log(String groupId, List<String> failures) {
        if (!failures.isEmpty()) {
            RepetitionLimiter.atWarn(
                            LOGGER,
                            "internal topics of a streams group could not be created",
                            groupId)
                    .addKeyValue("group", groupId)
                    .addKeyValue("reason", NameLists.abbreviate(failures))
                    .log();
        }
    }
}
