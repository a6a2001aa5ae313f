package io.moldau.broker.admin.rest;

import static io.moldau.broker.records.value.CodecException.quote;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.io.JsonEOFException;
import io.moldau.broker.records.value.Bytes;
import io.moldau.broker.records.value.CodecException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Reads a request's body token by token, without a tree. It rejects unknown and repeated fields,
/// whose data would be lost. Each method reads the value at the current token.
@NullMarked
final class JsonInput {
    private static final byte[] BYTE_ORDER_MARK = {(byte) 0xef, (byte) 0xbb, (byte) 0xbf};

    private static final StreamReadConstraints CONSTRAINTS =
            StreamReadConstraints.builder().maxStringLength(Integer.MAX_VALUE).build();

    /// Names a feature of Jackson, which no user can enable.
    private static final Pattern PARSER_ADVICE =
            Pattern.compile(": enable `.*| \\(not recognized as one.*");

    @FunctionalInterface
    interface Reader<T> {
        T read(JsonInput in) throws IOException;
    }

    /// The fields of one object.
    final class Fields {
        private final List<String> known;
        private int seen;

        private Fields(List<String> known) {
            this.known = known;
        }

        /// Advances to the value of the next field, and returns its name; null after the last.
        @Nullable String next() throws IOException {
            var name = parser.nextFieldName();
            if (name == null) {
                return null;
            }
            int index = known.indexOf(name);
            if (index < 0) {
                throw invalid(
                        "The field %s is unknown. The fields here are %s"
                                .formatted(quote(name), String.join(", ", known)));
            }
            if ((seen & (1 << index)) != 0) {
                throw invalid("The field %s is repeated".formatted(quote(name)));
            }
            seen |= 1 << index;
            parser.nextToken();
            return name;
        }

        boolean has(String name) {
            return (seen & (1 << known.indexOf(name))) != 0;
        }
    }

    private final byte[] body;
    private final JsonFactory factory;
    private final JsonParser parser;

    private JsonInput(byte[] body, JsonFactory factory, JsonParser parser) {
        this.body = body;
        this.factory = factory;
        this.parser = parser;
    }

    /// Calls `reader` at the first token.
    ///
    /// @throws RestException if the body is empty or malformed, or `reader` leaves a part of it
    static <T> T read(byte[] received, Reader<T> reader) {
        var body = withoutByteOrderMark(received);
        if (!Bytes.isUtf8(ByteBuffer.wrap(body))) {
            throw new RestException(RestException.MALFORMED, "The body is not UTF-8 text.");
        }
        // A shared factory would keep the field names of all requests.
        var factory =
                JsonFactory.builder()
                        .disable(JsonFactory.Feature.CHARSET_DETECTION)
                        .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
                        .streamReadConstraints(CONSTRAINTS)
                        .build();
        try (var parser = factory.createParser(body)) {
            if (parser.nextToken() == null) {
                throw new RestException(RestException.NO_BODY, "The request has no body.");
            }
            var result = reader.read(new JsonInput(body, factory, parser));
            if (parser.nextToken() != null) {
                throw new RestException(
                        RestException.MALFORMED, "More text follows the JSON object of the body.");
            }
            return result;
        } catch (JsonEOFException _) {
            throw new RestException(RestException.MALFORMED, "The JSON of the body is incomplete.");
        } catch (JsonProcessingException malformed) {
            var location = malformed.getLocation();
            var context =
                    "The body is not JSON"
                            + (location == null ? "" : " at byte " + location.getByteOffset());
            var reason = PARSER_ADVICE.matcher(malformed.getOriginalMessage()).replaceAll("");
            throw new RestException(
                    RestException.MALFORMED,
                    String.valueOf(CodecException.of(context, reason).getMessage()));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read an array", e);
        }
    }

    private static byte[] withoutByteOrderMark(byte[] body) {
        int length = BYTE_ORDER_MARK.length;
        return body.length >= length && Arrays.equals(body, 0, length, BYTE_ORDER_MARK, 0, length)
                ? Arrays.copyOfRange(body, length, body.length)
                : body;
    }

    /// @param known at most 32 names
    Fields object(List<String> known) {
        require(JsonToken.START_OBJECT, "an object");
        return new Fields(known);
    }

    /// Must precede the first [#nextElement] of an array.
    void requireArray() {
        require(JsonToken.START_ARRAY, "an array");
    }

    /// Advances to the next element of an array, or to the next value of the body.
    boolean nextElement() throws IOException {
        var token = parser.nextToken();
        return token != null && token != JsonToken.END_ARRAY;
    }

    boolean isArray() {
        return parser.currentToken() == JsonToken.START_ARRAY;
    }

    boolean isNull() {
        return parser.currentToken() == JsonToken.VALUE_NULL;
    }

    @Nullable String string() throws IOException {
        if (isNull()) {
            return null;
        }
        require(JsonToken.VALUE_STRING, "a string");
        return parser.getText();
    }

    /// Like Confluent's proxy, also accepts a string of digits.
    @Nullable Integer integer() throws IOException {
        if (isNull()) {
            return null;
        }
        if (parser.currentToken() == JsonToken.VALUE_STRING
                && parser.getText().matches("[0-9]{1,9}")) {
            return Integer.valueOf(parser.getText());
        }
        if (parser.currentToken() != JsonToken.VALUE_NUMBER_INT
                || parser.getNumberType() != JsonParser.NumberType.INT) {
            throw invalid("Expected an integer of 32 bits");
        }
        return parser.getIntValue();
    }

    <E extends Enum<E>> @Nullable E constant(E[] constants) throws IOException {
        var name = string();
        for (var constant : constants) {
            if (constant.name().equals(name)) {
                return constant;
            }
        }
        if (name != null) {
            throw invalid("%s is not one of %s".formatted(quote(name), List.of(constants)));
        }
        return null;
    }

    /// Skips any value, whose format may follow it in the body. Returns null for JSON's null.
    @Nullable JsonSlice slice() throws IOException {
        if (isNull()) {
            return null;
        }
        int start = (int) parser.currentTokenLocation().getByteOffset();
        parser.skipChildren().finishToken();
        int end = (int) parser.currentLocation().getByteOffset();
        return new JsonSlice(body, start, end - start, factory);
    }

    private void require(JsonToken token, String description) {
        if (parser.currentToken() != token) {
            throw invalid("Expected " + description);
        }
    }

    /// @param problem a sentence without its period
    RestException invalid(String problem) {
        return new RestException(
                RestException.INVALID,
                "%s (at byte %s of the body)."
                        .formatted(problem, parser.currentTokenLocation().getByteOffset()));
    }
}
