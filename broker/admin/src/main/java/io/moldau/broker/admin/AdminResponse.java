package io.moldau.broker.admin;

import io.moldau.broker.admin.route.ApiException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;

/// An HTTP response.
///
/// @param body valid up to `length`
@SuppressWarnings("ArrayRecordComponent") // Never compared.
record AdminResponse(
        int status, String contentType, byte[] body, int length, Map<String, String> headers) {
    AdminResponse(int status, String contentType, byte[] body, int length) {
        this(status, contentType, body, length, Map.of());
    }

    /// Returns a plain text response. A final newline is appended to `line`.
    static AdminResponse line(int status, String line) {
        return text(status, line + "\n");
    }

    static AdminResponse text(int status, String body) {
        return of(status, "text/plain; charset=utf-8", body);
    }

    static AdminResponse json(int status, String body) {
        return of(status, "application/json", body + "\n");
    }

    static AdminResponse tabSeparated(String body) {
        return of(200, "text/tab-separated-values; charset=utf-8", body);
    }

    /// Returns an error as plain text.
    static AdminResponse rejection(ApiException cause, String advice) {
        return line(cause.status(), cause.getMessage() + advice).withRetryAfter(cause);
    }

    AdminResponse withRetryAfter(ApiException cause) {
        return status == 429 ? withHeader("Retry-After", Long.toString(cause.retryAfterS())) : this;
    }

    AdminResponse withHeader(String name, String value) {
        var all = new HashMap<>(headers);
        all.put(name, value);
        return new AdminResponse(status, contentType, body, length, all);
    }

    private static AdminResponse of(int status, String contentType, String body) {
        var bytes = body.getBytes(StandardCharsets.UTF_8);
        return new AdminResponse(status, contentType, bytes, bytes.length);
    }
}
