package io.moldau.broker.registry.api;

import static io.moldau.broker.records.value.CodecException.quote;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.moldau.broker.registry.subject.RegistryException;
import io.moldau.broker.registry.subject.SubjectNames;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/// Reads the fields of an object in a request. A field that is null counts as missing, and a number
/// or a boolean is accepted as a text.
@NullMarked
record JsonFields(JsonNode json) {
    /// @param name of the object in an error
    static JsonFields of(JsonNode json, String name) {
        if (!json.isObject()) {
            throw wrongType(name, "an object");
        }
        return new JsonFields(json);
    }

    boolean has(String name) {
        return json.hasNonNull(name);
    }

    /// Returns an empty object for a missing one.
    JsonFields object(String name) {
        return has(name) ? of(json.get(name), name) : new JsonFields(MissingNode.getInstance());
    }

    List<String> names() {
        return json.propertyStream()
                .map(each -> checked(each.getKey(), "a name"))
                .sorted()
                .toList();
    }

    /// Returns an empty text for a missing one.
    String text(String name) {
        return has(name) ? text(json.get(name), name) : "";
    }

    boolean flag(String name) {
        var text = text(name);
        if (has(name) && !text.equalsIgnoreCase("true") && !text.equalsIgnoreCase("false")) {
            throw wrongType(name, "true or false");
        }
        return Boolean.parseBoolean(text);
    }

    List<JsonNode> list(String name) {
        if (has(name) && !json.get(name).isArray()) {
            throw wrongType(name, "an array");
        }
        return json.path(name).valueStream().toList();
    }

    /// Returns the texts of an array in order, each once.
    List<String> set(String name) {
        return list(name).stream().map(each -> text(each, name)).sorted().distinct().toList();
    }

    private static String text(JsonNode value, String name) {
        if (value.isContainerNode() || value.isNull()) {
            throw wrongType(name, "a string");
        }
        return checked(value.asText(), name);
    }

    private static String checked(String text, String name) {
        if (!SubjectNames.isUnicode(text)) {
            throw wrongType(name, "free of unpaired surrogates");
        }
        return text;
    }

    private static RegistryException wrongType(String name, String expected) {
        return new RegistryException(
                400, "In the body, %s must be %s.".formatted(quote(name), expected));
    }
}
