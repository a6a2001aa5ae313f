package io.moldau.broker.config.definition;

import static io.moldau.broker.config.definition.Setting.ofBoolean;
import static io.moldau.broker.config.definition.Setting.ofList;
import static io.moldau.broker.config.definition.Setting.ofLong;
import static io.moldau.broker.config.definition.Setting.ofString;
import static io.moldau.broker.config.definition.TopicSetting.hours;
import static io.moldau.broker.config.definition.TopicSetting.minutes;
import static io.moldau.broker.config.definition.TopicSetting.sameUnit;
import static io.moldau.broker.config.definition.TopicSetting.withSynonyms;
import static io.moldau.broker.config.definition.TopicSetting.withoutSynonyms;

import io.moldau.broker.validation.rule.ValidationRule;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigDef.Range;
import org.apache.kafka.common.config.ConfigDef.ValidString;

/// Defines the topic settings and the broker settings that supply their defaults.
final class TopicSettings {

    private static final Map<String, Setting> BROKER_DEFAULTS =
            Stream.of(
                            LogSettings.SEGMENTS,
                            LogSettings.RETENTION,
                            LogSettings.FLUSHING,
                            LogSettings.RECORDS,
                            LogSettings.TOPICS,
                            CleanerSettings.TOPIC_DEFAULTS,
                            TieringSettings.TOPIC_DEFAULTS)
                    .flatMap(List::stream)
                    .collect(Collectors.toMap(Setting::name, setting -> setting));

    private static final List<TopicSetting> SEGMENTS =
            List.of(
                    overriding("log.segment.bytes", "segment.bytes"),
                    withSynonyms(
                            ofLong(
                                            "segment.ms",
                                            604_800_000,
                                            "The age at which the active segment is closed. The log"
                                                    + " rolls on the next append or, if it is idle,"
                                                    + " within log.retention.check.interval.ms."
                                                    + " In a tiered topic, it also rolls when its first record is older than local.retention.ms.")
                                    .withValidator(Range.atLeast(1)),
                            sameUnit("log.roll.ms"),
                            hours("log.roll.hours")),
                    withSynonyms(
                            ofLong(
                                            "segment.jitter.ms",
                                            0,
                                            "The upper bound of a random time by which a segment is"
                                                    + " closed earlier, so that partitions do not all"
                                                    + " roll at once.")
                                    .withValidator(Range.atLeast(0)),
                            sameUnit("log.roll.jitter.ms"),
                            hours("log.roll.jitter.hours")),
                    overriding("log.index.size.max.bytes", "segment.index.bytes"),
                    overriding("log.index.interval.bytes", "index.interval.bytes"),
                    overriding("log.segment.delete.delay.ms", "file.delete.delay.ms"),
                    withoutSynonyms(
                            ofBoolean(
                                    "preallocate",
                                    false,
                                    "Accepted for compatibility and has no effect: segment files"
                                            + " are not preallocated and grow as they are written.")));

    private static final List<TopicSetting> RETENTION =
            List.of(
                    overriding("log.cleanup.policy", "cleanup.policy"),
                    withSynonyms(
                            ofLong(
                                            "retention.ms",
                                            604_800_000,
                                            "How long records are retained before their segment is"
                                                    + " deleted; -1 means no time limit.")
                                    .withValidator(Range.atLeast(-1)),
                            sameUnit("log.retention.ms"),
                            minutes("log.retention.minutes"),
                            hours("log.retention.hours")),
                    overriding("log.retention.bytes", "retention.bytes"),
                    overriding("log.cleaner.min.cleanable.ratio", "min.cleanable.dirty.ratio"),
                    overriding("log.cleaner.delete.retention.ms", "delete.retention.ms"),
                    overriding("log.cleaner.min.compaction.lag.ms", "min.compaction.lag.ms"),
                    overriding("log.cleaner.max.compaction.lag.ms", "max.compaction.lag.ms"));

    private static final List<TopicSetting> DURABILITY =
            List.of(
                    overriding("log.write.caching", "write.caching"),
                    overriding("log.flush.interval.messages", "flush.messages"),
                    withSynonyms(
                            ofLong(
                                            "flush.ms",
                                            Long.MAX_VALUE,
                                            "The maximum time that an appended record remains"
                                                    + " unflushed.")
                                    .withValidator(Range.atLeast(0)),
                            sameUnit("log.flush.interval.ms"),
                            sameUnit("log.flush.scheduler.interval.ms")),
                    overriding("min.insync.replicas"),
                    overriding("unclean.leader.election.enable"),
                    withoutSynonyms(
                            ofList(
                                            "leader.replication.throttled.replicas",
                                            "",
                                            "The replicas that leader.replication.throttled.rate"
                                                    + " applies to while they lead, as partition:node"
                                                    + " separated by commas, or * for all.")
                                    .withValidator(SettingValidators.THROTTLED_REPLICAS)),
                    withoutSynonyms(
                            ofList(
                                            "follower.replication.throttled.replicas",
                                            "",
                                            "The replicas that follower.replication.throttled.rate"
                                                    + " applies to while they follow, as partition:node"
                                                    + " separated by commas, or * for all.")
                                    .withValidator(SettingValidators.THROTTLED_REPLICAS)));

    private static final List<TopicSetting> RECORDS =
            List.of(
                    overriding("message.max.bytes", "max.message.bytes"),
                    overriding("max.decompressed.message.bytes"),
                    overriding("log.message.timestamp.type", "message.timestamp.type"),
                    overriding(
                            "log.message.timestamp.before.max.ms",
                            "message.timestamp.before.max.ms"),
                    overriding(
                            "log.message.timestamp.after.max.ms", "message.timestamp.after.max.ms"),
                    overriding("compression.type"),
                    overriding("compression.gzip.level"),
                    overriding("compression.lz4.level"),
                    overriding("compression.zstd.level"));

    private static final List<TopicSetting> GROUPS =
            List.of(
                    withoutSynonyms(
                            ofBoolean(
                                    "errors.deadletterqueue.group.enable",
                                    false,
                                    "Whether share groups may use this topic as a"
                                            + " dead-letter queue.")));

    /// Kafka's settings for tiered storage.
    private static final List<TopicSetting> TIERED =
            List.of(
                    withoutSynonyms(
                            ofBoolean(
                                    "remote.storage.enable",
                                    false,
                                    "Whether closed segments are copied to the object store that remote.storage.url names.")),
                    overriding("log.local.retention.ms", "local.retention.ms"),
                    overriding("log.local.retention.bytes", "local.retention.bytes"),
                    overriding("log.remote.copy.lag.ms", "remote.copy.lag.ms"),
                    overriding("log.remote.copy.lag.bytes", "remote.copy.lag.bytes"),
                    withoutSynonyms(
                            ofBoolean(
                                    "remote.log.copy.disable",
                                    false,
                                    "Whether uploads are stopped. The remote records remain readable, and new records stay local for the whole retention.")),
                    withoutSynonyms(
                            ofBoolean(
                                    "remote.log.delete.on.disable",
                                    false,
                                    "Whether remote.storage.enable may be set to false, which deletes the records that are only in the object store.")));

    private static final List<TopicSetting> SCHEMA_VALIDATION =
            Stream.of(
                            validation(ValidationRule.KEY_VALIDATION, "keys"),
                            validation(ValidationRule.VALUE_VALIDATION, "values"),
                            strategy(ValidationRule.KEY_STRATEGY, "key"),
                            strategy(ValidationRule.VALUE_STRATEGY, "value"),
                            ofString(
                                            ValidationRule.CONTEXT,
                                            ValidationRule.DEFAULT_CONTEXT,
                                            "The context of the schema registry in which validation looks up ids and subjects, such as .shop.")
                                    .withValidator(SettingValidators.SCHEMA_CONTEXT),
                            ofBoolean(
                                    ValidationRule.PAYLOAD,
                                    true,
                                    "Whether a validated key or value must also match its schema. If false, only the schema's id is checked, as in Confluent's broker."),
                            ofString(
                                            ValidationRule.MODE,
                                            ValidationRule.REJECT,
                                            "Whether a record that fails validation is rejected with its batch, or is stored and only reported.")
                                    .withValidator(
                                            ValidString.in(
                                                    ValidationRule.REJECT, ValidationRule.REPORT)),
                            ofString(
                                            ValidationRule.REGISTRATION,
                                            ValidationRule.WRITE,
                                            "With AlterConfigs, a new version of the topic's subjects needs that permission on the topic in addition to Write, so producers can use only the schemas that are registered.")
                                    .withValidator(
                                            ValidString.in(
                                                    ValidationRule.WRITE,
                                                    ValidationRule.ALTER_CONFIGS)))
                    .map(TopicSetting::withoutSynonyms)
                    .toList();

    static final List<TopicSetting> ALL =
            Stream.of(SEGMENTS, RETENTION, DURABILITY, RECORDS, GROUPS, TIERED, SCHEMA_VALIDATION)
                    .flatMap(List::stream)
                    .toList();

    private TopicSettings() {}

    private static Setting validation(String name, String parts) {
        return ofBoolean(
                name,
                false,
                "Whether the %s of produced records must have a schema that is registered for the topic. Null %s always pass."
                        .formatted(parts, parts));
    }

    private static Setting strategy(String name, String part) {
        return ofString(
                        name,
                        ValidationRule.TOPIC_NAME_STRATEGY,
                        "How validation derives the subject that must have the schema of a %s. Use the strategy of the producers."
                                .formatted(part))
                .withValidator(
                        ValidString.in(
                                ValidationRule.TOPIC_NAME_STRATEGY,
                                ValidationRule.RECORD_NAME_STRATEGY,
                                ValidationRule.TOPIC_RECORD_NAME_STRATEGY));
    }

    private static TopicSetting overriding(String name) {
        return overriding(name, name);
    }

    /// Defines a topic setting with the type, default, valid values and documentation of the broker
    /// setting that it overrides.
    private static TopicSetting overriding(String brokerName, String topicName) {
        var setting = BROKER_DEFAULTS.get(brokerName).withName(topicName);
        return withSynonyms(setting.withUpdateMode(UpdateMode.READ_ONLY), sameUnit(brokerName));
    }
}
