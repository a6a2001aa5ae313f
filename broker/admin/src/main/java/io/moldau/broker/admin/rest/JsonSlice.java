package io.moldau.broker.admin.rest;

import static io.moldau.broker.records.value.CodecException.quote;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import io.moldau.broker.records.value.Bytes;
import io.moldau.broker.records.value.CodecException;
import io.moldau.broker.records.value.JsonValues;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Base64;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// A valid JSON value in a request's body. Its conversions share the body's bytes where they can,
/// and throw [CodecException].
@NullMarked
@SuppressWarnings("ArrayRecordComponent") // Never compared.
record JsonSlice(byte[] body, int start, int length, JsonFactory factory) {
    /// Returns the JSON as Jackson writes it, so that a key does not depend on the client's white
    /// space or escapes. Numbers keep their digits.
    ByteBuffer asJson() {
        if (isCompact()) {
            return ByteBuffer.wrap(body, start, length);
        }
        var compact = new ByteArrayOutputStream(length);
        try (var in = factory.createParser(body, start, length);
                var out = factory.createGenerator(compact)) {
            while (in.nextToken() != null) {
                if (in.currentToken().isNumeric()) {
                    out.writeNumber(in.getText());
                } else {
                    out.copyCurrentEvent(in);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot copy valid JSON", e);
        }
        return ByteBuffer.wrap(compact.toByteArray());
    }

    private boolean isCompact() {
        boolean isInString = false;
        for (int i = start; i < start + length; i++) {
            int next = body[i] & 0xff;
            if (next == '"') {
                isInString = !isInString;
            } else if (next == '\\' || next >= 0xf0 || (next <= ' ' && !isInString)) {
                return false; // Jackson escapes a character of four bytes.
            }
        }
        return true;
    }

    /// Returns a string as UTF-8.
    ByteBuffer asText() {
        if (body[start] != '"') {
            throw new CodecException("%s is not a string.".formatted(quote(source())));
        }
        for (int i = start; i < start + length; i++) {
            if (body[i] == '\\') {
                return ByteBuffer.wrap(Bytes.fromText(String.valueOf(asValue())));
            }
        }
        return ByteBuffer.wrap(body, start + 1, length - 2);
    }

    /// Returns the bytes of a string in Base64.
    ByteBuffer asBinary() {
        try {
            return Base64.getDecoder().decode(asText());
        } catch (IllegalArgumentException | CodecException _) {
            throw new CodecException("%s is not a string in Base64.".formatted(quote(source())));
        }
    }

    @Nullable Object asValue() {
        return JsonValues.parse(source());
    }

    private String source() {
        return new String(body, start, length, UTF_8);
    }
}
