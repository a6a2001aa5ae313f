package io.moldau.broker.registry.api;

import static io.moldau.broker.records.value.CodecException.quote;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.moldau.broker.registry.subject.RegistryError;
import io.moldau.broker.registry.subject.SubjectNames;
import io.moldau.proto.registry.Compatibility;
import io.moldau.proto.registry.CompatibilityPolicy;
import io.moldau.proto.registry.RuleSet;
import io.moldau.proto.registry.SchemaMetadata;
import io.moldau.proto.registry.Settings;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/// Reads and renders the settings other than the mode.
@NullMarked
final class ConfigJson {
    static final String LEVEL = "compatibility";

    /// The name of [#LEVEL] in the response to a read. Some clients send it back.
    static final String READ_LEVEL = "compatibilityLevel";

    /// Each but the last two is the JSON name of a field of `Settings`.
    static final Set<String> FIELDS =
            Set.of(
                    LEVEL,
                    "normalize",
                    "alias",
                    "validateFields",
                    "validateNewSchemas",
                    "validateRules",
                    "compatibilityPolicy",
                    "compatibilityGroup",
                    "defaultMetadata",
                    "overrideMetadata",
                    "defaultRuleSet",
                    "overrideRuleSet",
                    READ_LEVEL,
                    "aliasForDeks");

    private ConfigJson() {}

    /// Returns the change that a body makes. A field that is null removes its setting, and so does
    /// an empty alias or group.
    static UnaryOperator<Settings.Builder> parse(JsonNode json) {
        var fields = new JsonFields(json);
        if (!fields.text("aliasForDeks").isEmpty()) {
            throw RegistryError.unsupported("aliasForDeks, because it has no service for keys");
        }
        var named = new ArrayList<FieldDescriptor>();
        var values = Settings.newBuilder();
        for (var field : Settings.getDescriptor().getFields()) {
            var name = field.getJsonName();
            if (name.equals(LEVEL) && !fields.has(LEVEL) && fields.has(READ_LEVEL)) {
                name = READ_LEVEL;
            }
            if (FIELDS.contains(name) && json.has(name)) {
                named.add(field);
                var value = fields.has(name) ? valueOf(fields, name) : "";
                if (!value.equals("")) {
                    values.setField(field, value);
                }
            }
        }
        return settings -> {
            named.forEach(settings::clearField);
            return settings.mergeFrom(values.build());
        };
    }

    private static Object valueOf(JsonFields fields, String name) {
        return switch (name) {
            case LEVEL, READ_LEVEL ->
                    parse(
                                    fields.text(name),
                                    Compatibility.class,
                                    RegistryError.INVALID_COMPATIBILITY)
                            .getValueDescriptor();
            case "compatibilityPolicy" ->
                    parse(
                                    fields.text(name),
                                    CompatibilityPolicy.class,
                                    RegistryError.INVALID_COMPATIBILITY)
                            .getValueDescriptor();
            case "alias" ->
                    fields.text(name).isEmpty() ? "" : SubjectNames.parse(fields.text(name));
            case "compatibilityGroup" -> fields.text(name);
            case "defaultMetadata", "overrideMetadata" ->
                    ContractJson.metadata(fields.object(name));
            case "defaultRuleSet", "overrideRuleSet" -> ContractJson.ruleSet(fields.object(name));
            default -> fields.flag(name);
        };
    }

    /// @param levelName [#LEVEL] or [#READ_LEVEL]
    static Map<String, Object> of(Settings settings, String levelName) {
        var json = new LinkedHashMap<String, Object>();
        settings.toBuilder()
                .clearMode()
                .clearAssociations()
                .getAllFields()
                .forEach((field, value) ->
                        json.put(
                                field.getJsonName().equals(LEVEL) ? levelName : field.getJsonName(),
                                switch (value) {
                                    case SchemaMetadata metadata -> ContractJson.of(metadata);
                                    case RuleSet rules -> ContractJson.of(rules);
                                    case EnumValueDescriptor constant -> constant.getName();
                                    default -> value;
                                }));
        return json;
    }

    static <E extends Enum<E>> E parse(String text, Class<E> type, RegistryError error) {
        var known =
                Stream.of(type.getEnumConstants())
                        .filter(each -> !each.name().equals("UNRECOGNIZED"))
                        .toList();
        return known.stream()
                .filter(each -> each.name().equalsIgnoreCase(text))
                .findAny()
                .orElseThrow(() ->
                        error.with(
                                "%s is not one of %s."
                                        .formatted(
                                                quote(text),
                                                known.stream()
                                                        .map(Enum::name)
                                                        .collect(Collectors.joining(", ")))));
    }
}
