package io.moldau.broker.net;

import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.security.SaslAuthenticateHandler;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.MessageSizeAccumulator;
import org.apache.kafka.common.protocol.ObjectSerializationCache;

/// Encodes a response as a frame: length, header and body.
final class ResponseEncoder {
    /// A response with more bytes of records copies none of them, so that it holds little memory
    /// until the client reads it.
    private static final int COPIED_BYTES_MAX = 96 * 1024;

    private ResponseEncoder() {}

    /// @param version the version of the body: that of the request, except for an unsupported
    ///   ApiVersions request
    /// @return the frame, which takes ownership of the response's records; if this method throws,
    ///   the caller still owns them
    static EncodedResponse encode(
            ByteBufAllocator allocator,
            RequestContext context,
            short version,
            ApiMessage response) {
        if (version == SaslAuthenticateHandler.RAW_TOKEN_VERSION) {
            return new ResponseBuffer(
                            encodeRawToken(allocator, (SaslAuthenticateResponseData) response),
                            false)
                    .finish();
        }
        var sizes = new MessageSizeAccumulator();
        var cache = new ObjectSerializationCache();
        try {
            response.addSize(sizes, cache, version);
        } catch (RuntimeException e) {
            if (LongErrorMessages.shortenIn(response)) {
                return encode(allocator, context, version, response);
            }
            throw e;
        }
        boolean taggedHeader = context.apiKey().responseHeaderVersion(version) >= 1;
        int frameBytes = Integer.BYTES + (taggedHeader ? 1 : 0) + sizes.totalSize();
        int recordBytes = sizes.totalSize() - sizes.sizeExcludingZeroCopy();

        boolean copiesRecords = recordBytes <= COPIED_BYTES_MAX;
        var out =
                allocator.directBuffer(
                        Integer.BYTES
                                + frameBytes
                                - recordBytes
                                + (copiesRecords ? recordBytes : 0));
        try {
            var buffer = new ResponseBuffer(out, copiesRecords);
            buffer.writeInt(frameBytes);
            buffer.writeInt(context.correlationId());
            if (taggedHeader) {
                buffer.writeUnsignedVarint(0); // No tagged fields.
            }
            response.write(buffer, cache, version);
            if (buffer.sizeBytes() != Integer.BYTES + frameBytes) {
                throw new IllegalStateException(
                        "%s response has a computed size of %s bytes, but %s were written"
                                .formatted(
                                        context.apiKey(),
                                        frameBytes,
                                        buffer.sizeBytes() - Integer.BYTES));
            }
            return buffer.finish();
        } catch (RuntimeException | Error e) {
            out.release();
            throw e;
        }
    }

    private static ByteBuf encodeRawToken(
            ByteBufAllocator allocator, SaslAuthenticateResponseData response) {
        var token = response.authBytes();
        return allocator
                .directBuffer(Integer.BYTES + token.length)
                .writeInt(token.length)
                .writeBytes(token);
    }
}
