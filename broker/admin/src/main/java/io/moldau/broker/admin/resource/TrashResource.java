package io.moldau.broker.admin.resource;

import io.moldau.broker.acl.Resource;
import io.moldau.broker.admin.cluster.ApiCall;
import io.moldau.broker.admin.model.Page;
import io.moldau.broker.admin.model.PageQuery;
import io.moldau.broker.admin.model.TopicModel.CreateTopicRequest;
import io.moldau.broker.admin.model.TrashModel.DeletedTopic;
import io.moldau.broker.admin.model.TrashModel.DeletedTopicRequest;
import io.moldau.broker.admin.model.TrashModel.RestoreTopicRequest;
import io.moldau.broker.admin.model.TrashModel.TrashRetention;
import io.moldau.broker.admin.route.ApiException;
import io.moldau.broker.admin.route.ApiRoutes;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.definition.LogSettings;
import io.moldau.metadata.MetadataCommand.PurgeTopic;
import io.moldau.metadata.TrashedTopic;
import java.util.Comparator;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;

/// Lists, restores and purges deleted topics.
final class TrashResource {
    private TrashResource() {}

    static void register(ApiHandlers handlers, Supplier<BrokerConfig> settings) {
        handlers.on(ApiRoutes.TRASH, TrashResource::list);
        handlers.on(
                ApiRoutes.TRASH_RETENTION,
                (call, request) ->
                        new TrashRetention(
                                call.topic(request.topic()).internal()
                                        ? 0
                                        : settings.get()
                                                .getLong(LogSettings.TOPIC_TRASH_RETENTION_MS)));
        handlers.onChange(ApiRoutes.RESTORE_TOPIC, TrashResource::restore);
        handlers.onChange(ApiRoutes.PURGE_TOPIC, TrashResource::purge);
    }

    private static Page<DeletedTopic> list(ApiCall call, PageQuery query) {
        var topics =
                call
                        .describable(
                                ResourceType.TOPIC, call.image().trash().all(), TrashedTopic::name)
                        .stream()
                        .map(topic ->
                                new DeletedTopic(
                                        topic.name(),
                                        topic.id().toString(),
                                        topic.topic().partitions().size(),
                                        topic.deletedAtMs(),
                                        topic.expiresAtMs()))
                        .toList();
        return Pages.of(
                DeletedTopic.class,
                topics,
                query,
                Comparator.comparingLong(DeletedTopic::deletedAtMs)
                        .reversed()
                        .thenComparing(DeletedTopic::id));
    }

    private static void restore(ApiCall call, RestoreTopicRequest request) {
        TopicResource.create(
                call, new CreateTopicRequest(request.topic(), null, null, request.configs()));
    }

    /// The request was authorized for the name, so the id selects only among topics of that name.
    private static void purge(ApiCall call, DeletedTopicRequest request) {
        call.authorize(
                AclOperation.DELETE,
                Resource.topic(request.topic()),
                ApiKeys.DELETE_TOPICS,
                "PurgeTopic");
        var topics =
                call.image().trash().named(request.topic()).stream()
                        .filter(topic ->
                                request.id() == null || topic.id().toString().equals(request.id()))
                        .toList();
        if (topics.isEmpty()) {
            throw ApiException.of(
                    Errors.UNKNOWN_TOPIC_OR_PARTITION,
                    "The trash has no topic %s%s."
                            .formatted(
                                    request.topic(), request.id() == null ? "" : " with that id"));
        }
        if (topics.size() > 1) {
            throw ApiException.invalid(
                    "The trash has %s topics named %s. Select one by its id."
                            .formatted(topics.size(), request.topic()));
        }
        call.submit(
                "PurgeTopic",
                Resource.topic(request.topic()),
                Map.of("topicId", topics.getFirst().id()),
                new PurgeTopic(topics.getFirst().id()));
    }
}
