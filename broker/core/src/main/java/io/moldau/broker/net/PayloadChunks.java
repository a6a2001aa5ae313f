package io.moldau.broker.net;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.stream.ChunkedInput;
import java.io.EOFException;
import java.io.IOException;

/// Reads records from a file in chunks, as fast as the client receives them. Used on TLS
/// connections, where the bytes must be encrypted.
final class PayloadChunks implements ChunkedInput<ByteBuf> {
    /// The payload size of a TLS 1.3 record in the JDK.
    private static final int TLS_RECORD_BYTES = 16 * 1024 - 17;

    private static final int CHUNK_BYTES = 8 * TLS_RECORD_BYTES;

    private final PayloadRegion region;
    private final Runnable onReadFailure;
    private long sent;

    /// @param onReadFailure runs if the file cannot be read; it must close the connection, because
    ///   the client would interpret later bytes as the missing records
    PayloadChunks(PayloadRegion region, Runnable onReadFailure) {
        this.region = region;
        this.onReadFailure = onReadFailure;
    }

    @Override
    public ByteBuf readChunk(ByteBufAllocator allocator) throws IOException {
        int bytes = (int) Math.min(CHUNK_BYTES, region.count() - sent);
        var chunk = allocator.directBuffer(bytes, bytes);
        try {
            while (chunk.isWritable()) {
                long filePosition = region.position() + sent + chunk.writerIndex();
                if (chunk.writeBytes(
                                region.payload().channel(), filePosition, chunk.writableBytes())
                        < 0) {
                    throw new EOFException("unexpected end of file at position " + filePosition);
                }
            }
            sent += bytes;
            return chunk;
        } catch (IOException | RuntimeException e) {
            chunk.release();
            onReadFailure.run();
            throw e;
        }
    }

    @Override
    public boolean isEndOfInput() {
        return sent == region.count();
    }

    @Override
    public void close() {
        region.release();
    }

    @Override
    public long length() {
        return region.count();
    }

    @Override
    public long progress() {
        return sent;
    }

    @SuppressWarnings("InlineMeSuggester") // Required by Netty's interface; never called.
    @Deprecated
    @Override
    public ByteBuf readChunk(ChannelHandlerContext ctx) throws IOException {
        return readChunk(ctx.alloc());
    }
}
