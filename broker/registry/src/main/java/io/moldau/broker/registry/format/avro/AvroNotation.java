package io.moldau.broker.registry.format.avro;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Comparator;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.avro.Schema;
import org.jspecify.annotations.NullMarked;

/// Removes the differences between canonical texts that do not count, other than the order of
/// members.
@NullMarked
final class AvroNotation {
    private static final Set<String> FRACTIONS = Set.of("float", "double");

    private AvroNotation() {}

    private static boolean isRecord(JsonNode type) {
        var kind = type.path("type").asText();
        return kind.equals("record") || kind.equals("error");
    }

    /// Compares the names of types and fields as far as the text of `declared` has them.
    static boolean hasOutline(Schema schema, JsonNode declared) {
        if (declared.isArray()) {
            if (!schema.isUnion() || schema.getTypes().size() != declared.size()) {
                return false;
            }
            var names = schema.getTypes().stream().map(Schema::getName).collect(Collectors.toSet());
            return declared.valueStream()
                    .allMatch(branch -> branch.isObject() || names.contains(simpleName(branch)));
        }
        if (!declared.isObject()) {
            return !schema.isUnion() && schema.getName().equals(simpleName(declared));
        }
        return switch (declared.path("type").asText()) {
            case "record", "error" ->
                    schema.getType() == Schema.Type.RECORD
                            && hasOutline(schema, declared.path("name"))
                            && hasFields(schema, declared.path("fields"));
            case "enum", "fixed" -> hasOutline(schema, declared.path("name"));
            case "array" ->
                    schema.getType() == Schema.Type.ARRAY
                            && hasOutline(schema.getElementType(), declared.path("items"));
            case "map" ->
                    schema.getType() == Schema.Type.MAP
                            && hasOutline(schema.getValueType(), declared.path("values"));
            default -> hasOutline(schema, declared.path("type"));
        };
    }

    private static String simpleName(JsonNode name) {
        return name.asText().substring(name.asText().lastIndexOf('.') + 1);
    }

    private static boolean hasFields(Schema record, JsonNode fields) {
        for (var field : record.getFields()) {
            var declared = fields.path(field.pos());
            if (!field.name().equals(declared.path("name").asText())
                    || !hasOutline(field.schema(), declared.path("type"))) {
                return false;
            }
        }
        return record.getFields().size() == fields.size();
    }

    /// Changes the tree of a canonical text.
    static void unify(JsonNode type, boolean normalizes) {
        if (!(type instanceof ObjectNode declared)) {
            type.forEach(branch -> unify(branch, normalizes));
            return;
        }
        sortAliases(declared);
        if (normalizes && "".equals(declared.path("doc").textValue())) {
            declared.remove("doc");
        }
        if (!isRecord(declared)) {
            unify(declared.path("items"), normalizes);
            unify(declared.path("values"), normalizes);
            return;
        }
        declared.put("type", "record");
        for (var each : declared.path("fields")) {
            var field = (ObjectNode) each;
            sortAliases(field);
            if (normalizes
                    && FRACTIONS.contains(field.path("type").asText())
                    && field.path("default").isNumber()) {
                field.put("default", field.path("default").doubleValue());
            }
            unify(field.path("type"), normalizes);
        }
    }

    private static void sortAliases(ObjectNode owner) {
        if (owner.get("aliases") instanceof ArrayNode aliases) {
            var sorted =
                    aliases.valueStream().sorted(Comparator.comparing(JsonNode::asText)).toList();
            aliases.removeAll().addAll(sorted);
        }
    }
}
