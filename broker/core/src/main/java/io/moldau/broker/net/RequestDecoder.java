package io.moldau.broker.net;

import io.moldau.broker.api.ClientConnection;
import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.api.RequestRouter;
import io.moldau.broker.api.security.SaslAuthenticateHandler;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.jspecify.annotations.Nullable;

/// Decodes a frame into a request with Kafka's generated classes. Records remain slices of the
/// frame.
///
/// Trailing bytes after a well-formed request are ignored, as in Kafka.
final class RequestDecoder {
    private static final int KEY_AND_VERSION_BYTES = 2 * Short.BYTES;

    /// A request that needs more heap is [Decoded.Large].
    private static final int SMALL_HEAP_BYTES_MAX = 64 * 1024;

    /// Lower, because every connection can have a fetch that waits for records.
    private static final int SMALL_FETCH_BYTES_MAX = 16 * 1024;

    /// The largest request that an event loop decodes, in a fraction of a millisecond.
    private static final int INLINE_ENTRIES_MAX = 1024;

    private static final int INLINE_FIELD_BYTES_MAX = 256 * 1024;

    private final RequestRouter router;
    private final RequestLimits inlineLimits;
    private final RequestLimits limits;

    RequestDecoder(RequestRouter router, RequestLimits limits) {
        this.router = router;
        this.limits = limits;
        this.inlineLimits =
                new RequestLimits(
                        Math.min(limits.entries(), INLINE_ENTRIES_MAX),
                        limits.keyedEntries(),
                        Math.min(limits.fieldBytes(), INLINE_FIELD_BYTES_MAX));
    }

    /// The result of decoding a frame.
    sealed interface Decoded {
        record Request(
                RequestHandler<ApiMessage, ApiMessage> handler,
                RequestContext context,
                ApiMessage request)
                implements Decoded {}

        /// An ApiVersions request with an unsupported version. Unlike other unsupported requests it
        /// gets a response, from which the client learns the version to use.
        record UnsupportedApiVersions(
                RequestHandler<ApiMessage, ApiMessage> handler, RequestContext context)
                implements Decoded {}

        /// An acceptable header of a request that is not decoded until its memory is reserved.
        ///
        /// @param heapBytes negative if even measuring it is too slow for an event loop
        record Large(long heapBytes) implements Decoded {
            boolean isMeasured() {
                return heapBytes >= 0;
            }
        }

        /// A malformed, unsupported or disallowed request. As in Kafka, the connection is closed
        /// without a response.
        record Rejected(String reason) implements Decoded {}
    }

    /// Returns the handler for the request in `frame` without decoding the request; null if there
    /// is none.
    @Nullable RequestHandler<ApiMessage, ApiMessage> peekHandler(ByteBuf frame) {
        return frame.readableBytes() < KEY_AND_VERSION_BYTES
                ? null
                : handler(frame.getShort(frame.readerIndex()));
    }

    @SuppressWarnings("unchecked") // The API key determines the request type.
    private @Nullable RequestHandler<ApiMessage, ApiMessage> handler(short apiKey) {
        return (RequestHandler<ApiMessage, ApiMessage>) router.handler(apiKey).orElse(null);
    }

    Decoded decode(ByteBuf frame, ClientConnection connection) {
        var authenticator = connection.saslAuthenticator();
        if (authenticator.isPresent() && authenticator.get().expectsRawToken()) {
            return decodeRawToken(frame, connection);
        }
        if (frame.readableBytes() < KEY_AND_VERSION_BYTES) {
            return new Decoded.Rejected(
                    "frame of %s bytes is too short for a request header"
                            .formatted(frame.readableBytes()));
        }
        short apiKey = frame.getShort(frame.readerIndex());
        short version = versionOf(frame);
        var handler = handler(apiKey);
        if (handler == null) {
            return new Decoded.Rejected("API key " + apiKey + " is not supported");
        }
        var key = handler.key();
        if (authenticator.isPresent() && !authenticator.get().accepts(key)) {
            return new Decoded.Rejected(
                    key + " request requires SASL authentication or re-authentication");
        }
        boolean supported = version >= handler.minVersion() && version <= handler.maxVersion();
        if (!supported && key != ApiKeys.API_VERSIONS) {
            return new Decoded.Rejected(key + " version " + version + " is not supported");
        }
        try {
            var bytes = frame.nioBuffer();
            long heapBytes =
                    supported ? RequestScanner.check(bytes, key, version, inlineLimits) : 0;
            long smallBytesMax =
                    key == ApiKeys.FETCH ? SMALL_FETCH_BYTES_MAX : SMALL_HEAP_BYTES_MAX;
            return heapBytes > smallBytesMax
                    ? new Decoded.Large(heapBytes)
                    : decode(bytes, handler, key, version, supported, connection);
        } catch (RequestScanner.LimitExceededException _) {
            return new Decoded.Large(-1);
        } catch (RuntimeException e) {
            return malformed(frame, e);
        }
    }

    /// Checks a [Decoded.Large] request against the limits, and returns it measured or rejected.
    /// Thread-safe.
    Decoded measure(ByteBuf frame) {
        try {
            return new Decoded.Large(
                    RequestScanner.check(
                            frame.nioBuffer(), keyOf(frame), versionOf(frame), limits));
        } catch (RequestScanner.LimitExceededException e) {
            // Most responses carry errors per entry only, so none can be built without decoding.
            return new Decoded.Rejected(keyOf(frame) + " request " + e.getMessage());
        } catch (RuntimeException e) {
            return malformed(frame, e);
        }
    }

    /// Decodes a [Decoded.Large] request that has been measured. Thread-safe.
    Decoded decodeMeasured(ByteBuf frame, ClientConnection connection) {
        var handler = Objects.requireNonNull(peekHandler(frame));
        try {
            return decode(
                    frame.nioBuffer(), handler, keyOf(frame), versionOf(frame), true, connection);
        } catch (RuntimeException e) {
            return malformed(frame, e);
        }
    }

    /// The generated readers throw various exceptions: underflow, schema, negative size.
    private static Decoded malformed(ByteBuf frame, RuntimeException cause) {
        return new Decoded.Rejected(
                keyOf(frame) + " version " + versionOf(frame) + " request is malformed: " + cause);
    }

    static ApiKeys keyOf(ByteBuf frame) {
        return ApiKeys.forId(frame.getShort(frame.readerIndex()));
    }

    private static short versionOf(ByteBuf frame) {
        return frame.getShort(frame.readerIndex() + Short.BYTES);
    }

    /// Wraps a raw SASL token, which follows SaslHandshake v0, in a SaslAuthenticate request.
    private Decoded decodeRawToken(ByteBuf frame, ClientConnection connection) {
        var key = ApiKeys.SASL_AUTHENTICATE;
        var handler = Objects.requireNonNull(handler(key.id));
        var context =
                new RequestContext(
                        key, SaslAuthenticateHandler.RAW_TOKEN_VERSION, 0, "", connection);
        var token = ByteBufUtil.getBytes(frame);
        return new Decoded.Request(
                handler, context, new SaslAuthenticateRequestData().setAuthBytes(token));
    }

    private static Decoded decode(
            ByteBuffer frame,
            RequestHandler<ApiMessage, ApiMessage> handler,
            ApiKeys key,
            short version,
            boolean supported,
            ClientConnection connection) {
        var bytes = new ByteBufferAccessor(frame);
        var header = new RequestHeaderData(bytes, key.requestHeaderVersion(version));
        var context =
                new RequestContext(
                        key,
                        version,
                        header.correlationId(),
                        Objects.requireNonNullElse(header.clientId(), ""),
                        connection);
        if (!supported) {
            return new Decoded.UnsupportedApiVersions(handler, context);
        }
        var request = key.messageType.newRequest();
        request.read(bytes, version);
        return new Decoded.Request(handler, context, request);
    }

    /// Returns an empty request that substitutes for the undecoded body of a
    /// [Decoded.UnsupportedApiVersions] when the error response is built.
    static ApiMessage emptyApiVersionsRequest() {
        return new ApiVersionsRequestData();
    }
}
