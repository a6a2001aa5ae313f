package io.moldau.broker.registry.format;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.core.util.DefaultPrettyPrinter;
import com.fasterxml.jackson.core.util.Separators;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/// Reads and writes JSON without changing its numbers or the order of its members.
@NullMarked
public final class JsonTrees {
    private static final JsonMapper MAPPER =
            JsonMapper.builder(
                            JsonFactory.builder()
                                    .streamReadConstraints(
                                            StreamReadConstraints.builder()
                                                    .maxNestingDepth(ParsedSchema.DEPTH_MAX)
                                                    .build())
                                    // The default would keep the names of all requests.
                                    .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
                                    .build())
                    .enable(
                            DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS,
                            DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                    .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
                    .build();

    /// For each container, member and element.
    private static final int VALUE_BYTES = 100;

    /// Bounds the length of an indented text.
    private static final int INDENTATION_MAX = 32;

    private JsonTrees() {}

    /// Counts the memory of a schema that is about to be parsed from a text. The peak has room for
    /// the further trees of the parser, or of the normalized text.
    public static void hold(String text, Deadline deadline) {
        long bytes = treeBytes(text);
        deadline.hold(3 * bytes);
        deadline.release(3 * bytes / 2);
    }

    /// Returns about the memory of a text and its tree.
    private static long treeBytes(String text) {
        long bytes = 4L * text.length() + VALUE_BYTES;
        boolean isInString = false;
        for (int i = 0; i < text.length(); i++) {
            char next = text.charAt(i);
            if (next == '"') {
                isInString = !isInString;
            } else if (isInString) {
                i += next == '\\' ? 1 : 0;
            } else if (next == '/') {
                // A comment may contain a single quotation mark.
                return bytes + (long) VALUE_BYTES * structuralChars(text, i);
            } else if (isStructural(next)) {
                bytes += VALUE_BYTES;
            }
        }
        return bytes;
    }

    private static long structuralChars(String text, int start) {
        return text.chars().skip(start).filter(JsonTrees::isStructural).count();
    }

    private static boolean isStructural(int character) {
        return character == '{' || character == '[' || character == ',' || character == ':';
    }

    /// @throws InvalidSchemaException if the text is not one JSON value
    public static JsonNode parse(String text) {
        return parse(MAPPER.reader(), text);
    }

    /// Also accepts NaN and the infinities, and closing brackets or separators after the value, as
    /// Confluent's registry does in a JSON Schema.
    public static JsonNode parseSchema(String text) {
        var reader = MAPPER.reader().with(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS);
        try {
            return parse(reader, text);
        } catch (InvalidSchemaException invalid) {
            try (var tokens = reader.createParser(text)) {
                tokens.nextToken();
                int end = (int) tokens.skipChildren().currentLocation().getCharOffset();
                if (end > 0
                        && text.chars()
                                .skip(end)
                                .allMatch(each -> "}],; \t\r\n".indexOf(each) >= 0)) {
                    return parse(reader, text.substring(0, Math.clamp(end, 0, text.length())));
                }
            } catch (IOException _) {
                // The first error says more.
            }
            throw invalid;
        }
    }

    /// Avro's parser also accepts comments.
    public static JsonNode parseWithComments(String text) {
        return parse(MAPPER.reader().with(JsonReadFeature.ALLOW_JAVA_COMMENTS), text);
    }

    private static JsonNode parse(ObjectReader reader, String text) {
        try {
            var tree = reader.readTree(text);
            if (tree.isMissingNode()) {
                throw new InvalidSchemaException("The text is empty.");
            }
            return tree;
        } catch (StreamConstraintsException _) {
            throw new InvalidSchemaException(
                    "The JSON is nested more than %s levels deep, or has an excessively long name or number."
                            .formatted(ParsedSchema.DEPTH_MAX));
        } catch (JsonProcessingException invalid) {
            var at = invalid.getLocation();
            var reason =
                    invalid.getOriginalMessage()
                            .replaceFirst("(?s) ?\\(?(for \\w+ starting|start marker) at .*", "");
            throw InvalidSchemaException.of(
                    at == null
                            ? "The text is not JSON"
                            : "The text is not JSON at line %s, column %s"
                                    .formatted(at.getLineNr(), at.getColumnNr()),
                    new IOException(reason));
        } catch (NumberFormatException invalid) {
            throw InvalidSchemaException.of("The text is not JSON", invalid);
        }
    }

    /// Returns a copy whose objects have their members in the order of their names.
    public static JsonNode sorted(JsonNode node) {
        if (node.isArray()) {
            var copy = JsonNodeFactory.instance.arrayNode();
            node.forEach(element -> copy.add(sorted(element)));
            return copy;
        }
        if (!node.isObject()) {
            return node;
        }
        var members = new TreeMap<String, JsonNode>();
        node.properties()
                .forEach(member -> members.put(member.getKey(), sorted(member.getValue())));
        return JsonNodeFactory.instance.objectNode().setAll(members);
    }

    static String indented(JsonNode node) {
        var indenter =
                new DefaultPrettyPrinter.NopIndenter() {
                    private static final long serialVersionUID = 1;

                    @Override
                    public void writeIndentation(JsonGenerator out, int level) throws IOException {
                        out.writeRaw("\n" + "  ".repeat(Math.min(level, INDENTATION_MAX)));
                    }

                    @Override
                    public boolean isInline() {
                        return false;
                    }
                };
        var printer =
                new DefaultPrettyPrinter(
                                Separators.createDefaultInstance()
                                        .withObjectFieldValueSpacing(Separators.Spacing.AFTER)
                                        .withObjectEmptySeparator("")
                                        .withArrayEmptySeparator(""))
                        .withObjectIndenter(indenter)
                        .withArrayIndenter(indenter);
        try {
            return MAPPER.writer(printer).writeValueAsString(node);
        } catch (JsonProcessingException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }
}
