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

    private final RequestRouter router;
    private final RequestLimits limits;

    RequestDecoder(RequestRouter router, RequestLimits limits) {
        this.router = router;
        this.limits = limits;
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
        short version = frame.getShort(frame.readerIndex() + Short.BYTES);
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
            if (supported) {
                RequestScanner.check(bytes, key, version, limits);
            }
            return decode(bytes, handler, key, version, supported, connection);
        } catch (RequestScanner.LimitExceededException e) {
            // Most responses carry errors per entry only, so none can be built without decoding.
            return new Decoded.Rejected(key + " request " + e.getMessage());
        } catch (RuntimeException e) {
            // The generated readers throw various exceptions: underflow, schema, negative size.
            return new Decoded.Rejected(
                    key + " version " + version + " request is malformed: " + e);
        }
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
