package io.moldau.broker.validation.rule;

import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// A topic's settings for the validation of produced records against the schema registry.
///
/// The names are constants, so that a node without validation does not load this class.
///
/// @param key null if keys are not validated
/// @param value null if values are not validated
/// @param context the registry's context of the schemas, such as `.shop`; `.` for the default one
/// @param rejects false if invalid records are only reported
@NullMarked
public record ValidationRule(
        String topic,
        @Nullable Strategy key,
        @Nullable Strategy value,
        String context,
        boolean checksPayload,
        boolean rejects) {
    public static final String KEY_VALIDATION = "confluent.key.schema.validation";
    public static final String VALUE_VALIDATION = "confluent.value.schema.validation";
    public static final String KEY_STRATEGY = "confluent.key.subject.name.strategy";
    public static final String VALUE_STRATEGY = "confluent.value.subject.name.strategy";
    public static final String CONTEXT = "confluent.schema.validation.context.name";
    public static final String PAYLOAD = "schema.validation.payload";
    public static final String MODE = "schema.validation.mode";
    public static final String REGISTRATION = "schema.registration.permission";

    public static final String REJECT = "reject";
    public static final String REPORT = "report";
    public static final String WRITE = "Write";
    public static final String ALTER_CONFIGS = "AlterConfigs";

    /// The value of [#CONTEXT] for the default context.
    public static final String DEFAULT_CONTEXT = "default";

    private static final String STRATEGIES = "io.confluent.kafka.serializers.subject.";
    public static final String TOPIC_NAME_STRATEGY = STRATEGIES + "TopicNameStrategy";
    public static final String RECORD_NAME_STRATEGY = STRATEGIES + "RecordNameStrategy";
    public static final String TOPIC_RECORD_NAME_STRATEGY = STRATEGIES + "TopicRecordNameStrategy";

    /// Derives the subject that must have a record's schema.
    public enum Strategy {
        /// `orders-key` or `orders-value`
        TOPIC_NAME,
        /// `shop.Order`
        RECORD_NAME,
        /// `orders-shop.Order`
        TOPIC_RECORD_NAME;

        /// @param part `key` or `value`
        /// @param typeName the full name of the record's type; ignored by [#TOPIC_NAME]
        public String subject(String topic, String part, String typeName) {
            return switch (this) {
                case TOPIC_NAME -> topic + "-" + part;
                case RECORD_NAME -> typeName;
                case TOPIC_RECORD_NAME -> topic + "-" + typeName;
            };
        }
    }

    /// Returns null if the topic validates neither keys nor values.
    public static @Nullable ValidationRule of(String topic, Map<String, String> settings) {
        boolean keys = Boolean.parseBoolean(settings.get(KEY_VALIDATION));
        boolean values = Boolean.parseBoolean(settings.get(VALUE_VALIDATION));
        return keys || values ? of(topic, settings, keys, values) : null;
    }

    /// Returns the rule that the topic would have if it validated these parts.
    public static ValidationRule of(
            String topic, Map<String, String> settings, boolean keys, boolean values) {
        return new ValidationRule(
                topic,
                keys ? strategy(settings.get(KEY_STRATEGY)) : null,
                values ? strategy(settings.get(VALUE_STRATEGY)) : null,
                context(settings.getOrDefault(CONTEXT, DEFAULT_CONTEXT)),
                !"false".equalsIgnoreCase(settings.get(PAYLOAD)),
                !REPORT.equals(settings.get(MODE)));
    }

    private static Strategy strategy(@Nullable String className) {
        return RECORD_NAME_STRATEGY.equals(className)
                ? Strategy.RECORD_NAME
                : TOPIC_RECORD_NAME_STRATEGY.equals(className)
                        ? Strategy.TOPIC_RECORD_NAME
                        : Strategy.TOPIC_NAME;
    }

    private static String context(String name) {
        return name.equals(DEFAULT_CONTEXT) ? "." : name.startsWith(".") ? name : "." + name;
    }

    /// Returns true for the names of the settings of this class.
    public static boolean isSetting(String name) {
        return switch (name) {
            case KEY_VALIDATION,
                    VALUE_VALIDATION,
                    KEY_STRATEGY,
                    VALUE_STRATEGY,
                    CONTEXT,
                    PAYLOAD,
                    MODE,
                    REGISTRATION ->
                    true;
            default -> false;
        };
    }

    /// Returns true if a check has to parse the record's schema.
    public boolean parsesSchemas() {
        return checksPayload
                || (key != null && key != Strategy.TOPIC_NAME)
                || (value != null && value != Strategy.TOPIC_NAME);
    }

    /// Returns the name of a subject of the rule's context, as the registry writes it.
    public String qualified(String subject) {
        return context.equals(".") ? subject : ":" + context + ":" + subject;
    }
}
