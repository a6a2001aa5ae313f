package io.moldau.broker.admin.resource;

import io.moldau.broker.admin.cluster.ApiCall;
import io.moldau.broker.admin.model.Page;
import io.moldau.broker.admin.model.TopicModel.AlterTopicConfigsRequest;
import io.moldau.broker.admin.model.TopicModel.TopicConfig;
import io.moldau.broker.admin.model.TopicModel.TopicListRequest;
import io.moldau.broker.admin.route.ApiRoutes;
import java.util.Comparator;
import org.apache.kafka.common.config.ConfigResource;

/// The configuration of a topic.
final class TopicConfigResource {
    static final String CLEANUP_POLICY = "cleanup.policy";

    private TopicConfigResource() {}

    static void register(ApiHandlers handlers, SettingsPreviewer previews) {
        handlers.on(ApiRoutes.TOPIC_CONFIGS, TopicConfigResource::describe);
        handlers.onChange(
                ApiRoutes.ALTER_TOPIC_CONFIGS, (call, request) -> alter(call, request, previews));
    }

    private static Page<TopicConfig> describe(ApiCall call, TopicListRequest request) {
        var topic =
                new ConfigResource(ConfigResource.Type.TOPIC, call.topic(request.topic()).name());
        return Pages.of(
                TopicConfig.class,
                ConfigRequests.describe(call, call.cluster().localNodeId(), topic),
                request.page(),
                Comparator.comparing(TopicConfig::name));
    }

    private static void alter(
            ApiCall call, AlterTopicConfigsRequest request, SettingsPreviewer previews) {
        var topic = new ConfigResource(ConfigResource.Type.TOPIC, request.topic());
        if (!request.deleteRecords()) {
            previews.requireNoDeletion(call, topic, request.set(), request.reset());
        }
        ConfigRequests.alter(
                call, call.cluster().localNodeId(), topic, request.set(), request.reset());
    }
}
