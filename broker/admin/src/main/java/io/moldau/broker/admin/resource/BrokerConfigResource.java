package io.moldau.broker.admin.resource;

import io.moldau.broker.admin.cluster.ApiCall;
import io.moldau.broker.admin.json.JsonType;
import io.moldau.broker.admin.model.BrokerConfigModel.AlterBrokerSettingsRequest;
import io.moldau.broker.admin.model.BrokerConfigModel.BrokerSetting;
import io.moldau.broker.admin.model.BrokerConfigModel.BrokerSettingsRequest;
import io.moldau.broker.admin.model.Page;
import io.moldau.broker.admin.model.TopicModel.TopicConfig;
import io.moldau.broker.admin.route.ApiRoutes;
import io.moldau.broker.config.definition.Setting;
import io.moldau.broker.config.definition.SettingTable;
import io.moldau.broker.config.definition.UpdateMode;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;

/// The settings of each node, and the cluster-wide ones.
final class BrokerConfigResource {
    private static final String DEFAULT_SOURCE = "default_config";

    private BrokerConfigResource() {}

    static void register(ApiHandlers handlers, SettingsPreviewer previews) {
        handlers.on(ApiRoutes.BROKER_CONFIGS, BrokerConfigResource::describe);
        handlers.onChange(
                ApiRoutes.ALTER_BROKER_CONFIGS, (call, request) -> alter(call, request, previews));
    }

    private static Page<BrokerSetting> describe(ApiCall call, BrokerSettingsRequest request) {
        var settings = new HashMap<String, BrokerSetting>();
        if (request.node() == null) {
            // DescribeConfigs returns only the cluster-wide settings that are set.
            SettingTable.broker().stream()
                    .filter(setting -> setting.updateMode() == UpdateMode.CLUSTER_WIDE)
                    .forEach(setting -> settings.put(setting.name(), unset(setting)));
        }
        ConfigRequests.describe(call, nodeFor(call, request.node()), resource(request.node()))
                .forEach(config -> settings.put(config.name(), described(config)));
        if (request.changed()) {
            settings.values()
                    .removeIf(
                            each -> each.source() == null || each.source().equals(DEFAULT_SOURCE));
        }
        return Pages.of(
                BrokerSetting.class,
                settings.values(),
                request.page(),
                Comparator.comparing(BrokerSetting::name));
    }

    /// A node validates its own settings, such as the path of a key store.
    private static void alter(
            ApiCall call, AlterBrokerSettingsRequest request, SettingsPreviewer previews) {
        if (!request.deleteRecords()) {
            previews.requireNoDeletion(
                    call, resource(request.node()), request.set(), request.reset());
        }
        ConfigRequests.alter(
                call,
                nodeFor(call, request.node()),
                resource(request.node()),
                request.set(),
                request.reset());
    }

    private static int nodeFor(ApiCall call, @Nullable Integer node) {
        return node == null ? call.cluster().localNodeId() : node;
    }

    static ConfigResource resource(@Nullable Integer node) {
        return new ConfigResource(ConfigResource.Type.BROKER, node == null ? "" : node.toString());
    }

    private static BrokerSetting described(TopicConfig config) {
        return new BrokerSetting(
                config.name(),
                config.value(),
                config.source(),
                SettingTable.broker(config.name()).flatMap(Setting::defaultValue).orElse(null),
                config.type(),
                config.readOnly(),
                config.sensitive(),
                config.documentation(),
                config.synonyms());
    }

    private static BrokerSetting unset(Setting setting) {
        return new BrokerSetting(
                setting.name(),
                null,
                null,
                setting.defaultValue().orElse(null),
                JsonType.nameOf(setting.type()),
                false,
                setting.sensitive(),
                setting.documentation(),
                List.of());
    }
}
