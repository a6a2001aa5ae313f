package io.moldau.broker.records.schema;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Set;
import org.apache.avro.SchemaParseException;
import org.jspecify.annotations.NullMarked;

/// Replaces `{"type": "Name"}` with `"Name"`. Avro accepted both until 1.12.1, and ignored the
/// other members.
@NullMarked
final class AvroTypeNames {
    private static final Set<String> SIMPLE =
            Set.of(
                    "null", "boolean", "int", "long", "float", "double", "bytes", "string", "enum",
                    "fixed");

    private AvroTypeNames() {}

    static String unwrap(String text) {
        var mapper = new JsonMapper(AvroParser.JSON.copy());
        try {
            return unwrap(mapper.readTree(text)).toString();
        } catch (JsonProcessingException invalid) {
            throw new SchemaParseException(invalid);
        }
    }

    private static JsonNode unwrap(JsonNode type) {
        if (type instanceof ArrayNode union) {
            for (int i = 0; i < union.size(); i++) {
                union.set(i, unwrap(union.get(i)));
            }
        }
        var kind = type.path("type");
        if (!kind.isTextual() || SIMPLE.contains(kind.asText())) {
            return type;
        }
        switch (kind.asText()) {
            case "record", "error" -> type.path("fields").forEach(field -> unwrap(field, "type"));
            case "array" -> unwrap(type, "items");
            case "map" -> unwrap(type, "values");
            default -> {
                return kind;
            }
        }
        return type;
    }

    private static void unwrap(JsonNode owner, String member) {
        if (owner instanceof ObjectNode object && object.has(member)) {
            object.set(member, unwrap(object.get(member)));
        }
    }
}
