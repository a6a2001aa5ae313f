package io.moldau.broker.net;

import io.moldau.env.Invariant;
import io.moldau.env.RepetitionLimiter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Passes the encoded responses of one connection to its socket.
///
/// A small response is written at once. A large one is written in chunks, each in a turn of its
/// own, and only after the socket has accepted the previous chunk. A client that does not read
/// therefore holds one chunk of memory, and costs no time.
///
/// Confined to the connection's event loop.
@SuppressWarnings("FutureReturnValueIgnored") // Write failures go to exceptionCaught.
final class ResponseQueue {
    private static final Logger LOGGER = LoggerFactory.getLogger(ResponseQueue.class);

    /// The payload size of a TLS 1.3 record in the JDK.
    private static final int TLS_RECORD_BYTES = 16 * 1024 - 17;

    static final int CHUNK_BYTES = 8 * TLS_RECORD_BYTES;

    /// The most file regions in one turn. Each costs two system calls, however small it is.
    private static final int REGIONS_MAX = 8;

    private static final long CHUNK_NANOS = 150_000;

    private final ChannelHandlerContext ctx;
    private final ConnectionWork work;
    private final ResponseBudget.Share memory;
    private final SendWindow window;
    private final boolean isEncrypted;
    private final Runnable onProgress;
    private final Deque<Entry> queue = new ArrayDeque<>(0);

    /// The entries that the current write has consumed. `sendfile` may still need their files.
    private final List<Entry> consumed = new ArrayList<>(0);

    private @Nullable Runnable whenEmpty;
    private int unflushedBytes;

    /// Whether a turn, a read of records or a write is pending.
    private boolean isBusy;

    private long readStartNanos;
    private boolean hasFailed;

    /// @param memoryBytes released with the part
    private record Entry(ResponsePart part, long memoryBytes) {}

    /// @param onProgress runs when the socket has accepted a chunk, or the queue has failed
    ResponseQueue(
            ChannelHandlerContext ctx,
            ConnectionWork work,
            ResponseBudget.Share memory,
            boolean isEncrypted,
            Runnable onProgress) {
        this.ctx = ctx;
        this.work = work;
        this.memory = memory;
        this.window = new SendWindow(ctx.channel());
        this.isEncrypted = isEncrypted;
        this.onProgress = onProgress;
    }

    /// Returns true while a response waits for a turn or for the client.
    boolean hasBacklog() {
        return isBusy || !queue.isEmpty();
    }

    /// Returns true if a disk has not returned records that were requested before `nanos`.
    boolean isReadingSince(long nanos) {
        return readStartNanos != 0 && readStartNanos - nanos <= 0;
    }

    /// See [SendWindow#extendTimeout].
    boolean extendTimeout(long timeoutMs) {
        boolean isExtended =
                memory.isStalledSince(System.nanoTime()) && window.extendTimeout(timeoutMs);
        if (isExtended) {
            memory.setBlocked(true);
        }
        return isExtended;
    }

    /// Takes ownership of the response. It is sent after the next [#flush()].
    void add(EncodedResponse response) {
        checkThread();
        var parts = response.parts();
        if (hasFailed) {
            response.release();
        } else if (!hasBacklog()
                && parts.size() == 1
                && response.sizeBytes() <= CHUNK_BYTES - unflushedBytes
                && parts.getFirst() instanceof ResponsePart.Bytes(var buffer)) {
            unflushedBytes += response.sizeBytes();
            ctx.write(buffer, ctx.voidPromise());
        } else {
            memory.reserve(response.memoryBytes());
            for (int i = 0; i < parts.size(); i++) {
                boolean isLast = i == parts.size() - 1;
                queue.addLast(new Entry(parts.get(i), isLast ? response.memoryBytes() : 0));
            }
        }
    }

    void flush() {
        int bytes = unflushedBytes;
        if (bytes > 0) {
            unflushedBytes = 0;
            ctx.flush(); // May detect that the client has disconnected.
            var outbound = ctx.channel().unsafe().outboundBuffer();
            if (outbound != null && outbound.totalPendingWriteBytes() > 0) {
                isBusy = true;
                await(ctx.writeAndFlush(Unpooled.EMPTY_BUFFER), bytes);
            }
        }
        if (!isBusy && !queue.isEmpty()) {
            isBusy = true;
            work.runOrYield(CHUNK_NANOS, this::writeNext);
        }
    }

    /// Runs `task` once all responses have been passed to the channel or discarded.
    void whenEmpty(Runnable task) {
        if (queue.isEmpty() && !isBusy) {
            task.run();
        } else {
            whenEmpty = task;
            flush();
        }
    }

    private void writeNext() {
        checkThread();
        if (queue.isEmpty() || !ctx.channel().isActive()) {
            onWritten(false);
            return;
        }
        int chunkBytes = memory.isScarce() ? TLS_RECORD_BYTES : CHUNK_BYTES;
        try {
            if (queue.getFirst().part() instanceof ResponsePart.Records records
                    && records.reader() != null) {
                readOn(records.reader(), records, records.nextBytes(chunkBytes));
            } else {
                writeTurn(chunkBytes);
            }
        } catch (IOException | RuntimeException | OutOfMemoryError e) {
            onReadFailure(e);
        }
    }

    /// Writes file regions and up to a chunk of the bytes around them, with one flush.
    private void writeTurn(int chunkBytes) throws IOException {
        // A slow reader must complete writes, so that it does not seem stalled.
        int regionBytesLeft = memory.isScarce() ? CHUNK_BYTES : window.bytes();
        int regions = 0;
        int copiedBytes = 0;
        ChannelFuture written = null;
        while (!queue.isEmpty()) {
            if (queue.getFirst().part() instanceof ResponsePart.Records records
                    && usesSendfile(records)) {
                if (regionBytesLeft == 0 || regions == REGIONS_MAX) {
                    break;
                }
                int bytes = records.nextBytes(regionBytesLeft);
                written = ctx.write(records.takeRegion(bytes));
                consumeIfEmpty();
                regionBytesLeft -= bytes;
                regions++;
            } else {
                int bytes = copyableBytes(chunkBytes - copiedBytes);
                if (bytes == 0) {
                    break;
                }
                written = ctx.write(gather(bytes));
                copiedBytes += bytes;
            }
        }
        ctx.flush();
        if (regions > 0 && !written.isDone()) {
            long startNanos = System.nanoTime();
            written.addListener(
                    _ -> window.onWaited(System.nanoTime() - startNanos, memory.isScarce()));
        }
        await(written, copiedBytes);
    }

    private boolean usesSendfile(ResponsePart.Records records) {
        return !isEncrypted && !records.isSmall() && records.reader() == null;
    }

    private int copyableBytes(int chunkBytes) {
        int bytes = 0;
        for (var entry : queue) {
            if (bytes >= chunkBytes
                    || (entry.part() instanceof ResponsePart.Records records
                            && (usesSendfile(records) || records.reader() != null))) {
                break;
            }
            bytes += entry.part().nextBytes(chunkBytes - bytes);
        }
        return bytes;
    }

    private ByteBuf gather(int bytes) throws IOException {
        var chunk = ctx.alloc().directBuffer(bytes, bytes);
        try {
            while (chunk.isWritable()) {
                var part = queue.getFirst().part();
                part.copyTo(chunk, part.nextBytes(chunk.writableBytes()));
                consumeIfEmpty();
            }
            return chunk;
        } catch (IOException | RuntimeException e) {
            chunk.release();
            throw e;
        }
    }

    private void consumeIfEmpty() {
        if (queue.getFirst().part().remainingBytes() == 0) {
            consumed.add(queue.removeFirst());
        }
    }

    /// Reads a chunk on a thread of its data directory, so that a disk that hangs does not block
    /// the event loop.
    private void readOn(Executor reader, ResponsePart.Records records, int bytes) {
        var chunk = ctx.alloc().directBuffer(bytes, bytes);
        var read = new CompletableFuture<Void>();
        memory.reserve(bytes);
        readStartNanos = System.nanoTime();
        read.whenComplete((_, failure) -> {
            memory.release(bytes);
            if (!work.offerTurn(() -> onRead(chunk, failure))) {
                chunk.release();
            }
        });
        try {
            work.measured(reader).execute(() -> copy(records, chunk, read));
        } catch (RejectedExecutionException e) {
            read.completeExceptionally(e);
        }
    }

    private static void copy(ResponsePart part, ByteBuf chunk, CompletableFuture<Void> read) {
        try {
            part.copyTo(chunk, chunk.writableBytes());
            read.complete(null);
        } catch (IOException | RuntimeException e) {
            read.completeExceptionally(e);
        }
    }

    private void onRead(ByteBuf chunk, @Nullable Throwable failure) {
        readStartNanos = 0;
        if (failure != null) {
            chunk.release();
            onReadFailure(failure);
        } else {
            int bytes = chunk.readableBytes();
            consumeIfEmpty();
            await(ctx.writeAndFlush(chunk), bytes);
        }
    }

    /// The client would take later bytes for the missing records, so the connection must close.
    private void onReadFailure(Throwable failure) {
        RepetitionLimiter.atError(LOGGER, "closing the connection: failed to write a response")
                .addKeyValue("client", ctx.channel().remoteAddress())
                .setCause(failure)
                .log();
        ctx.channel().close();
        onWritten(false);
    }

    /// @param bytes the memory that the write holds until it is done
    private void await(ChannelFuture written, int bytes) {
        if (written.isDone()) {
            onWritten(written.isSuccess());
            return;
        }
        memory.reserve(bytes);
        memory.setBlocked(true);
        written.addListener(done -> {
            memory.setBlocked(false);
            memory.release(bytes);
            work.run(() -> onWritten(done.isSuccess()));
        });
    }

    private void onWritten(boolean succeeded) {
        if (!succeeded) {
            hasFailed = true;
            consumed.addAll(queue);
            queue.clear();
        }
        for (var entry : consumed) {
            entry.part().release();
            memory.release(entry.memoryBytes());
        }
        consumed.clear();

        isBusy = !queue.isEmpty();
        if (isBusy && !work.offerTurn(this::writeNext)) {
            onWritten(false);
            return;
        }
        if (!isBusy && whenEmpty != null) {
            var task = whenEmpty;
            whenEmpty = null;
            task.run();
        }
        onProgress.run();
    }

    private void checkThread() {
        if (Invariant.TEST_CHECKS) {
            Invariant.checkThread(ctx.executor().inEventLoop(), "a connection's event loop");
        }
    }
}
