package io.moldau.broker.net;

import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.SaslAuthenticateHandler;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.util.List;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.MessageSizeAccumulator;
import org.apache.kafka.common.protocol.ObjectSerializationCache;

/// Encodes a response as a frame: length, header and body.
final class ResponseEncoder {
    /// The most space that is preallocated for copied records. The buffer grows if it needs more.
    private static final int ROOM_FOR_RECORDS_MAX = 128 * 1024;

    private ResponseEncoder() {}

    /// @param version the version of the body: that of the request, except for an unsupported
    ///     ApiVersions request
    /// @return the messages to write to the channel, in order. They take ownership of the
    ///     response's records; if this method throws, the caller still owns them.
    static List<Object> encode(
            ByteBufAllocator allocator, RequestContext context, short version, ApiMessage answer) {
        if (version == SaslAuthenticateHandler.BARE_TOKEN) {
            return List.of(bareToken(allocator, (SaslAuthenticateResponseData) answer));
        }
        var sizes = new MessageSizeAccumulator();
        var cache = new ObjectSerializationCache();
        answer.addSize(sizes, cache, version);
        boolean taggedHeader = context.apiKey().responseHeaderVersion(version) >= 1;
        int frameBytes = Integer.BYTES + (taggedHeader ? 1 : 0) + sizes.totalSize();
        int recordBytes = sizes.totalSize() - sizes.sizeExcludingZeroCopy();

        var out =
                allocator.directBuffer(
                        Integer.BYTES
                                + frameBytes
                                - recordBytes
                                + Math.min(recordBytes, ROOM_FOR_RECORDS_MAX));
        try {
            var buffer = new ResponseBuffer(out);
            buffer.writeInt(frameBytes);
            buffer.writeInt(context.correlationId());
            if (taggedHeader) {
                buffer.writeUnsignedVarint(0); // No tagged fields.
            }
            answer.write(buffer, cache, version);
            if (buffer.sizeBytes() != Integer.BYTES + frameBytes) {
                throw new IllegalStateException(
                        "%s response has a computed size of %s bytes, but %s were written"
                                .formatted(
                                        context.apiKey(),
                                        frameBytes,
                                        buffer.sizeBytes() - Integer.BYTES));
            }
            return buffer.parts();
        } catch (RuntimeException | Error e) {
            out.release();
            throw e;
        }
    }

    private static ByteBuf bareToken(
            ByteBufAllocator allocator, SaslAuthenticateResponseData answer) {
        var token = answer.authBytes();
        return allocator
                .directBuffer(Integer.BYTES + token.length)
                .writeInt(token.length)
                .writeBytes(token);
    }
}
