package io.moldau.broker.limits;

import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.definition.LimitSettings;
import io.moldau.broker.config.definition.Setting;
import io.moldau.env.RepetitionLimiter;
import io.moldau.metadata.Outcome;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/// A setting that limits the number or total size of one kind of resource.
enum ResourceLimit {
    TOPICS(LimitSettings.MAX_TOPICS),
    PARTITIONS(LimitSettings.MAX_PARTITIONS),
    GROUPS(LimitSettings.MAX_GROUPS),
    MEMBERS(LimitSettings.MAX_GROUP_MEMBERS_PER_NODE),
    MEMBER_BYTES(LimitSettings.MAX_GROUP_MEMBER_BYTES_PER_NODE),
    OFFSETS(LimitSettings.MAX_COMMITTED_OFFSETS),
    TRANSACTIONAL_IDS(LimitSettings.MAX_TRANSACTIONAL_IDS),
    ACLS(LimitSettings.MAX_ACLS),
    SCHEMA_VERSIONS(LimitSettings.MAX_SCHEMA_VERSIONS),
    USERS(LimitSettings.MAX_SCRAM_USERS),
    TOKENS(LimitSettings.MAX_DELEGATION_TOKENS),
    QUOTAS(LimitSettings.MAX_QUOTA_ENTITIES),
    CONFIG_RESOURCES(LimitSettings.MAX_CONFIG_RESOURCES),
    REQUEST_TOPICS(LimitSettings.MAX_REQUEST_TOPICS),
    REQUEST_RESOURCES(LimitSettings.MAX_REQUEST_RESOURCES),
    REQUEST_FIELD_BYTES(LimitSettings.MAX_REQUEST_FIELD_BYTES);

    private static final Logger LOGGER = LoggerFactory.getLogger(ResourceLimit.class);

    @SuppressWarnings("ImmutableEnumChecker") // A setting and its validator never change.
    private final Setting setting;

    ResourceLimit(Setting setting) {
        this.setting = setting;
    }

    String settingName() {
        return setting.name();
    }

    long valueIn(BrokerConfig config) {
        return config.getLong(setting);
    }

    /// Returns the rejection of a request that would exceed this limit. It is also logged, because
    /// several responses have no field for a message.
    Outcome.Rejected reject(BrokerConfig config) {
        return reject(valueIn(config));
    }

    static LoggingEventBuilder logRejection(String message, String setting, long limit) {
        return RepetitionLimiter.atWarn(LOGGER, message, setting)
                .addKeyValue("setting", setting)
                .addKeyValue("limit", limit);
    }

    /// @param value the limit in effect
    Outcome.Rejected reject(long value) {
        logRejection("rejected request: limit reached", setting.name(), value).log();
        return new Outcome.Rejected(
                Errors.POLICY_VIOLATION,
                "The request would exceed the limit %s=%s.".formatted(setting.name(), value));
    }
}
