package io.moldau.broker.admin.rest;

import io.moldau.broker.text.Json;
import io.moldau.broker.text.TextContent;
import java.io.IOException;
import java.io.Writer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// A response, and what the metrics count of it.
///
/// @param failure the one that decides the status; null if there is none
@NullMarked
record RestResponse(
        int status,
        TextContent body,
        @Nullable RestException failure,
        int storedRecords,
        int failedRecords) {
    static final RestResponse EMPTY = new RestResponse(200, new TextContent.Whole(""), null, 0, 0);

    private static final int PIECE_CHARS = 8 << 10;

    static RestResponse of(Object json) {
        return new RestResponse(200, Json.content(json), null, 0, 0);
    }

    /// The body is a line, because it may end a stream.
    static RestResponse of(RestException failure) {
        var json = appendError(new StringBuilder("{"), failure).append("}\r\n").toString();
        return new RestResponse(failure.status(), new TextContent.Whole(json), failure, 0, 0);
    }

    /// Appends the fields `error_code` and `message`.
    static StringBuilder appendError(StringBuilder json, RestException failure) {
        return json.append("\"error_code\":")
                .append(failure.code())
                .append(",\"message\":")
                .append(Json.of(failure.message()));
    }

    /// Keeps the text of a long response from growing with the number of records.
    static void flushIfFull(StringBuilder json, Writer out) throws IOException {
        if (json.length() >= PIECE_CHARS) {
            out.append(json);
            json.setLength(0);
        }
    }
}
