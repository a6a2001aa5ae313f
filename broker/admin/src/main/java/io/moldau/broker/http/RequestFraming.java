package io.moldau.broker.http;

import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.netty.util.AsciiString;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/// Finds where requests end, and those that the server cannot parse. Such a request is the last of
/// its connection.
@NullMarked
final class RequestFraming {
    static final Rejection TOO_MANY_HEADERS =
            new Rejection(
                    431,
                    "A request must not have more than " + HttpLimits.HEADERS_MAX + " headers.");

    static final Rejection BAD_BODY =
            new Rejection(400, "The body is incomplete, or has a malformed chunk.");

    static final Rejection NOT_HTTP = new Rejection(400, "This port accepts only HTTP requests.");

    record Rejection(int status, String message) {}

    private RequestFraming() {}

    static HttpRequestDecoder decoder(int headBytesMax) {
        // A header may end with a bare LF (RFC 9112, section 2.2). The lines of chunks never may.
        var config =
                new HttpDecoderConfig()
                        .setMaxInitialLineLength(headBytesMax)
                        .setMaxHeaderSize(headBytesMax)
                        .setStrictLineParsing(false);
        return new HttpRequestDecoder(config) {
            private int contentLengths;

            @Override
            protected HttpMessage createMessage(String[] requestLine) throws Exception {
                contentLengths = 0;
                return super.createMessage(requestLine);
            }

            /// RFC 9112, section 6.3. In HTTP/1.0, Netty would use the first of several lengths.
            @Override
            protected AsciiString splitHeaderName(byte[] line, int start, int length) {
                var name = super.splitHeaderName(line, start, length);
                if (HttpHeaderNames.CONTENT_LENGTH.contentEqualsIgnoreCase(name)
                        && ++contentLengths > 1) {
                    throw new IllegalArgumentException("Content-Length is repeated");
                }
                return name;
            }

            /// RFC 9112, section 6.3. Netty would take 8 bytes of the next request as the body of
            /// one that has the headers of an old draft of WebSocket.
            @Override
            protected boolean isContentAlwaysEmpty(HttpMessage request) {
                return !request.headers().contains(HttpHeaderNames.CONTENT_LENGTH)
                        && !request.headers().contains(HttpHeaderNames.TRANSFER_ENCODING);
            }
        };
    }

    /// The decoder would wait for the end of a line, which a Kafka client never sends.
    static boolean canStartWith(byte first) {
        return first >= ' ' || first == '\r' || first == '\n';
    }

    static Optional<Rejection> check(HttpRequest request) {
        var failure = request.decoderResult().cause();
        var headers = request.headers();
        var codings = headers.getAll(HttpHeaderNames.TRANSFER_ENCODING);
        if (failure instanceof TooLongHttpLineException) {
            return reject(414, "The path and the query are too long.");
        }
        if (failure instanceof TooLongHttpHeaderException) {
            return reject(431, "The headers are too large.");
        }
        if (headers.size() > HttpLimits.HEADERS_MAX) {
            return Optional.of(TOO_MANY_HEADERS);
        }
        if (!codings.isEmpty()) {
            if (headers.contains(HttpHeaderNames.CONTENT_LENGTH)) {
                return reject(400, "A request cannot have Content-Length and Transfer-Encoding.");
            }
            var list = String.join(",", codings);
            if (!list.equalsIgnoreCase("chunked")) {
                // Unless chunked is last, the body has no known end (RFC 9112, section 6.3).
                return reject(
                        list.matches("(?i).*,\\s*chunked") ? 501 : 400,
                        "The Transfer-Encoding header can only be chunked.");
            }
        }
        if (failure != null) {
            return reject(400, "The request line or a header is malformed.");
        }
        return RequestTarget.check(request);
    }

    private static Optional<Rejection> reject(int status, String message) {
        return Optional.of(new Rejection(status, message));
    }
}
