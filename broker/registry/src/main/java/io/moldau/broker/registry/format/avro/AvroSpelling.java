package io.moldau.broker.registry.format.avro;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Comparator;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/// Removes the differences between canonical texts that do not count, other than the order of
/// members.
@NullMarked
final class AvroSpelling {
    private static final Set<String> FRACTIONS = Set.of("float", "double");

    private AvroSpelling() {}

    static boolean isRecord(JsonNode type) {
        var kind = type.path("type").asText();
        return kind.equals("record") || kind.equals("error");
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
