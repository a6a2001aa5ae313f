package io.moldau.broker.admin.model;

import io.moldau.broker.admin.model.TopicModel.ConfigSynonym;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The settings of the nodes. The value of a secret is in no response.
public final class BrokerConfigModel {
    private BrokerConfigModel() {}

    /// @param node null for the settings that can be set for the whole cluster
    /// @param changed whether to omit the settings that are not set
    public record BrokerSettingsRequest(@Nullable Integer node, boolean changed, PageQuery page) {}

    /// @param value null if it is sensitive or not set
    /// @param source such as `dynamic_broker_config`, `static_broker_config` or `default_config`;
    ///   null for a cluster-wide setting that is not set, which leaves each node its own value
    /// @param readOnly whether a change needs a restart
    /// @param synonyms the values of all sources, in order of precedence
    public record BrokerSetting(
            String name,
            @Nullable String value,
            @Nullable String source,
            @Nullable String defaultValue,
            String type,
            boolean readOnly,
            boolean sensitive,
            @Nullable String documentation,
            List<ConfigSynonym> synonyms) {}

    /// @param node null for the whole cluster
    /// @param reset the names of the dynamic values to remove
    /// @param deleteRecords confirms a change that deletes stored records
    public record AlterBrokerSettingsRequest(
            @Nullable Integer node,
            Map<String, String> set,
            List<String> reset,
            boolean deleteRecords) {
        public AlterBrokerSettingsRequest(
                @Nullable Integer node, Map<String, String> set, List<String> reset) {
            this(node, set, reset, false);
        }

        @Override
        public String toString() {
            return "AlterBrokerSettingsRequest[node=%s, set=%s, reset=%s]"
                    .formatted(node, set.keySet(), reset);
        }
    }
}
