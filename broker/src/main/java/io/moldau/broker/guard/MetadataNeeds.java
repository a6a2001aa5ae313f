package io.moldau.broker.guard;

import static io.moldau.broker.guard.Checks.all;
import static io.moldau.broker.guard.Checks.each;
import static io.moldau.broker.guard.Checks.shows;
import static io.moldau.broker.guard.Checks.topic;
import static io.moldau.broker.guard.Checks.unless;
import static org.apache.kafka.common.acl.AclOperation.CREATE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;

import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.Errors;

/// Metadata requires DESCRIBE on each topic. A request for all topics returns those that the client
/// is authorized to describe. Automatic topic creation also requires CREATE on the cluster or on
/// the topic.
final class MetadataNeeds {
    private MetadataNeeds() {}

    private static final short TOPIC_ID_VERSION = 12;

    private static final Check<MetadataRequestData, MetadataResponseData> ALL =
            shows(DESCRIBE, MetadataResponseData::topics, topic(each -> each.name()));
    private static final Check<MetadataRequestData, MetadataResponseData> NAMED =
            each(
                    DESCRIBE,
                    MetadataRequestData::topics,
                    topic(each -> each.name(), each -> each.topicId()),
                    MetadataResponseData::topics,
                    MetadataNeeds::refusal);
    private static final Check<MetadataRequestData, MetadataResponseData> NEW =
            each(
                    CREATE,
                    MetadataRequestData::topics,
                    (call, asked) ->
                            asked.name() == null || call.image().topic(asked.name()) != null
                                    ? null
                                    : unless(CREATE, topic(MetadataNeeds::name)).of(call, asked),
                    MetadataResponseData::topics);

    /// Omits the name of a denied topic that was requested by id. The name is nullable only since
    /// v12.
    private static MetadataResponseData refusal(
            Call<MetadataRequestData, MetadataResponseData> call,
            MetadataRequestData request,
            Errors error) {
        var refusal = call.refusal(request, error);
        if (call.client().apiVersion() >= TOPIC_ID_VERSION) {
            refusal.topics().stream()
                    .filter(topic -> !topic.topicId().equals(Uuid.ZERO_UUID))
                    .forEach(topic -> topic.setName(null));
        }
        return refusal;
    }

    private static String name(MetadataRequestTopic asked) {
        return asked.name();
    }

    static Check<MetadataRequestData, MetadataResponseData> check(BooleanSupplier createsTopics) {
        return all(
                OperationBits.ofTopics(),
                (call, request, next) -> {
                    if (wantsAll(call, request)) {
                        return ALL.apply(call, request, next);
                    }
                    boolean mayCreate =
                            request.allowAutoTopicCreation() && createsTopics.getAsBoolean();
                    return (mayCreate ? NAMED.and(NEW) : NAMED)
                            .apply(call, request, rest -> named(rest, next));
                });
    }

    private static boolean wantsAll(Call<?, ?> call, MetadataRequestData request) {
        return request.topics() == null
                || (call.client().apiVersion() == 0 && request.topics().isEmpty());
    }

    /// Handles a request whose topics may all have been denied. In v0, an empty list means all
    /// topics, so the topics are then removed from the response.
    private static CompletableFuture<MetadataResponseData> named(
            MetadataRequestData rest,
            Function<MetadataRequestData, CompletableFuture<MetadataResponseData>> next) {
        return rest.topics().isEmpty()
                ? next.apply(rest)
                        .thenApply(answer -> {
                            var none = Checks.copy(answer);
                            none.topics().clear();
                            return none;
                        })
                : next.apply(rest);
    }
}
