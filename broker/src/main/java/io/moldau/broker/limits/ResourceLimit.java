package io.moldau.broker.limits;

import io.moldau.broker.config.BrokerConfig;
import io.moldau.env.RateLimitedLogger;
import io.moldau.metadata.Outcome;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// A setting that limits the number or total size of one kind of resource.
enum ResourceLimit {
    TOPICS("max.topics"),
    PARTITIONS("max.partitions"),
    GROUPS("max.groups"),
    MEMBERS("max.group.members.per.node"),
    MEMBER_BYTES("max.group.member.bytes.per.node"),
    OFFSETS("max.committed.offsets"),
    TRANSACTIONAL_IDS("max.transactional.ids"),
    ACLS("max.acls"),
    USERS("max.scram.users"),
    TOKENS("max.delegation.tokens"),
    QUOTAS("max.quota.entities"),
    CONFIG_RESOURCES("max.config.resources"),
    REQUEST_TOPICS("max.request.topics"),
    REQUEST_RESOURCES("max.request.resources"),
    REQUEST_FIELD_BYTES("max.request.field.bytes");

    private static final RateLimitedLogger REJECTIONS =
            new RateLimitedLogger(LoggerFactory.getLogger(ResourceLimit.class), Level.WARN);

    private final String setting;

    ResourceLimit(String setting) {
        this.setting = setting;
    }

    long valueIn(BrokerConfig config) {
        long value = config.getLong(setting);
        return this == MEMBER_BYTES && value < 0 ? Runtime.getRuntime().maxMemory() / 4 : value;
    }

    /// Returns the rejection of a request that would exceed this limit. It is also logged, because
    /// several responses have no field for a message.
    Outcome.Rejected reject(BrokerConfig config) {
        long value = valueIn(config);
        REJECTIONS
                .event(setting)
                .addKeyValue("setting", setting)
                .addKeyValue("limit", value)
                .log("rejected request: limit reached");
        var error =
                this == MEMBERS || this == MEMBER_BYTES
                        ? Errors.GROUP_MAX_SIZE_REACHED
                        : Errors.POLICY_VIOLATION;
        return new Outcome.Rejected(
                error, "The request would exceed the limit %s=%s.".formatted(setting, value));
    }
}
