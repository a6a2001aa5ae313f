package io.moldau.broker.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.DefaultMaxMessagesRecvByteBufAllocator;
import org.jspecify.annotations.NullMarked;

/// Reads sockets into the heap. Netty would read into direct memory, for which the server would
/// need a pool of its own, or compete with the node's clients.
@NullMarked
final class HeapReads extends DefaultMaxMessagesRecvByteBufAllocator {
    private static final int READ_BYTES = HttpMemory.UNCOUNTED_BYTES;

    @Override
    public ExtendedHandle newHandle() {
        return new MaxMessageHandle() {
            @Override
            public int guess() {
                return READ_BYTES;
            }

            @Override
            public ByteBuf allocate(ByteBufAllocator allocator) {
                return allocator.heapBuffer(READ_BYTES);
            }
        };
    }
}
