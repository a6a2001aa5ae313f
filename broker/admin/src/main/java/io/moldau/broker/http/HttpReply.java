package io.moldau.broker.http;

import java.nio.ByteBuffer;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/// A response. The server adds `Content-Length`, `Date` and `Connection`, and omits the body for
/// HEAD.
@NullMarked
public record HttpReply(int status, Map<String, String> headers, HttpBody body) {
    /// @param body is not copied, so it must not change
    public HttpReply(int status, Map<String, String> headers, ByteBuffer body) {
        this(status, headers, new HttpBody.Bytes(body));
    }
}
