package io.moldau.broker.admin.resource;

import io.moldau.broker.admin.cluster.ApiCall;
import io.moldau.broker.admin.json.JsonType;
import io.moldau.broker.admin.model.Page;
import io.moldau.broker.admin.model.TopicModel.AlterTopicConfigsRequest;
import io.moldau.broker.admin.model.TopicModel.ConfigSynonym;
import io.moldau.broker.admin.model.TopicModel.TopicConfig;
import io.moldau.broker.admin.model.TopicModel.TopicListRequest;
import io.moldau.broker.admin.route.ApiException;
import io.moldau.broker.admin.route.ApiRoutes;
import io.moldau.broker.config.InvalidSettingException;
import io.moldau.broker.config.SettingUnits;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeConfigsResponse;
import org.jspecify.annotations.Nullable;

/// The configuration of a topic.
final class TopicConfigResource {
    static final String CLEANUP_POLICY = "cleanup.policy";

    private TopicConfigResource() {}

    static void register(ApiHandlers handlers) {
        handlers.on(ApiRoutes.TOPIC_CONFIGS, TopicConfigResource::describe);
        handlers.onChange(ApiRoutes.ALTER_TOPIC_CONFIGS, TopicConfigResource::alter);
    }

    private static Page<TopicConfig> describe(ApiCall call, TopicListRequest request) {
        var resource =
                new DescribeConfigsRequestData.DescribeConfigsResource()
                        .setResourceType(ConfigResource.Type.TOPIC.id())
                        .setResourceName(call.topic(request.topic()).name())
                        .setConfigurationKeys(null);
        var describe =
                new DescribeConfigsRequestData()
                        .setResources(List.of(resource))
                        .setIncludeSynonyms(true)
                        .setIncludeDocumentation(true);
        var result = call.send(describe, 4, DescribeConfigsResponseData.class).results().getFirst();
        ApiException.check(result.errorCode(), result.errorMessage());
        return Pages.of(
                TopicConfig.class,
                result.configs().stream().map(TopicConfigResource::config).toList(),
                request.page(),
                Comparator.comparing(TopicConfig::name));
    }

    private static TopicConfig config(
            DescribeConfigsResponseData.DescribeConfigsResourceResult config) {
        var synonyms =
                config.synonyms().stream()
                        .map(synonym ->
                                new ConfigSynonym(
                                        synonym.name(), synonym.value(), source(synonym.source())))
                        .toList();
        return new TopicConfig(
                config.name(),
                config.value(),
                source(config.configSource()),
                JsonType.nameOf(DescribeConfigsResponse.ConfigType.forId(config.configType())),
                config.readOnly(),
                config.isSensitive(),
                config.documentation(),
                synonyms);
    }

    private static String source(byte id) {
        return JsonType.nameOf(DescribeConfigsResponse.ConfigSource.forId(id).source());
    }

    private static void alter(ApiCall call, AlterTopicConfigsRequest request) {
        var resource =
                new IncrementalAlterConfigsRequestData.AlterConfigsResource()
                        .setResourceType(ConfigResource.Type.TOPIC.id())
                        .setResourceName(request.topic());
        withPlainNumbers(request.set())
                .forEach((name, value) ->
                        resource.configs().add(change(AlterConfigOp.OpType.SET, name, value)));
        request.reset()
                .forEach(name ->
                        resource.configs().add(change(AlterConfigOp.OpType.DELETE, name, null)));
        var alter = new IncrementalAlterConfigsRequestData();
        alter.resources().add(resource);
        var result =
                call.send(alter, 1, IncrementalAlterConfigsResponseData.class)
                        .responses()
                        .getFirst();
        ApiException.check(result.errorCode(), result.errorMessage());
    }

    /// Replaces values such as `7d` and `10GiB`.
    static Map<String, String> withPlainNumbers(Map<String, String> configs) {
        try {
            return SettingUnits.toPlain(configs);
        } catch (InvalidSettingException invalid) {
            throw ApiException.of(Errors.INVALID_CONFIG, invalid.getMessage());
        }
    }

    private static IncrementalAlterConfigsRequestData.AlterableConfig change(
            AlterConfigOp.OpType operation, String name, @Nullable String value) {
        return new IncrementalAlterConfigsRequestData.AlterableConfig()
                .setConfigOperation(operation.id())
                .setName(name)
                .setValue(value);
    }
}
