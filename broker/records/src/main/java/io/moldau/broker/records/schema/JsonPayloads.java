package io.moldau.broker.records.schema;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonStreamContext;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.moldau.broker.records.value.ValueBudget;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Iterator;
import org.jspecify.annotations.NullMarked;

/// Parses a JSON payload into the tree that the validator needs, within limits.
@NullMarked
final class JsonPayloads {
    private static final int TOKENS_MAX = 1_000_000;
    private static final int DEPTH_MAX = 500;

    /// The heap of a token in the tree.
    private static final int TOKEN_BYTES = 64;

    /// The copies of a payload: its bytes, its text, and the strings of its tree.
    private static final int TEXT_FACTOR = 5;

    private static final ObjectMapper MAPPER =
            JsonMapper.builder(
                            JsonFactory.builder()
                                    .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
                                    .streamReadConstraints(
                                            StreamReadConstraints.builder()
                                                    .maxTokenCount(TOKENS_MAX)
                                                    .maxNestingDepth(DEPTH_MAX)
                                                    .build())
                                    .build())
                    .nodeFactory(new Nodes())
                    .enable(DeserializationFeature.FAIL_ON_READING_DUP_TREE_KEY)
                    .build();

    private JsonPayloads() {}

    static long memoryBytes(long payloadBytes) {
        long bytes = Math.min(payloadBytes, ValueBudget.BYTES_MAX);
        return TEXT_FACTOR * bytes + TOKEN_BYTES * Math.min(bytes, TOKENS_MAX);
    }

    /// Unlike a payload, a schema may repeat a name, and have `NaN`.
    static JsonNode parseSchema(String text) {
        try {
            return MAPPER.reader()
                    .without(DeserializationFeature.FAIL_ON_READING_DUP_TREE_KEY)
                    .with(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS)
                    .with(JsonNodeFactory.instance)
                    .readTree(text);
        } catch (JsonProcessingException malformed) {
            throw new IllegalArgumentException(malformed.getOriginalMessage(), malformed);
        }
    }

    /// @throws InvalidPayload whose cause, unlike the parser's message, does not quote the text
    static JsonNode parse(String text) {
        try (var parser = MAPPER.createParser(text)) {
            try {
                JsonNode value = MAPPER.readTree(parser);
                if (value == null) {
                    throw new InvalidPayload("The text is empty, and so is not JSON.");
                }
                if (parser.nextToken() != null) {
                    throw new InvalidPayload("More text follows the JSON value.");
                }
                return value;
            } catch (StreamConstraintsException _) {
                throw new InvalidPayload(
                        "The JSON value has more than %s tokens or %s levels of nesting, or a very long name or number."
                                .formatted(TOKENS_MAX, DEPTH_MAX));
            } catch (MismatchedInputException _) {
                throw at(parser.getParsingContext(), "The JSON object repeats this name.");
            } catch (JsonProcessingException _) {
                throw new InvalidPayload(
                        "The text is not JSON near character %s."
                                .formatted(parser.currentLocation().getCharOffset()));
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read a string", e);
        }
    }

    private static InvalidPayload at(JsonStreamContext innermost, String cause) {
        var invalid = new InvalidPayload(cause);
        for (var level = innermost; level != null; level = level.getParent()) {
            if (level.hasPathSegment()) {
                invalid.in(level.inArray() ? level.getCurrentIndex() : level.getCurrentName());
            }
        }
        return invalid;
    }

    /// `uniqueItems` is one step, and takes quadratic time if the items have equal hash codes. So
    /// the iterator of an array reports to the budget.
    private static final class Nodes extends JsonNodeFactory {
        private static final long serialVersionUID = 1;

        @Override
        public ArrayNode arrayNode() {
            return new BudgetedArray(this);
        }
    }

    @SuppressWarnings("unchecked") // ArrayNode narrows the generic result of deepCopy.
    private static final class BudgetedArray extends ArrayNode {
        private static final long serialVersionUID = 1;

        BudgetedArray(JsonNodeFactory factory) {
            super(factory);
        }

        @Override
        public Iterator<JsonNode> elements() {
            var items = super.elements();
            if (!ValidationBudget.CURRENT.isBound()) {
                return items;
            }
            var budget = ValidationBudget.CURRENT.get();
            return new Iterator<>() {
                @Override
                public boolean hasNext() {
                    return items.hasNext();
                }

                @Override
                public JsonNode next() {
                    budget.tick();
                    return items.next();
                }
            };
        }
    }
}
