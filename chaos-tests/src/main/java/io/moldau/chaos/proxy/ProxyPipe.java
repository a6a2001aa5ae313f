package io.moldau.chaos.proxy;

import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;

/// One direction of a proxied connection. One thread reads from the source, and another writes to
/// the destination when the [TrafficShaper] permits it.
///
/// The queue between them models data in flight. EOF and resets pass through the same queue, so
/// they arrive after the data that preceded them.
final class ProxyPipe {
    private static final int CHUNK_BYTES = 32 * 1024;
    private static final int CHUNKS_IN_FLIGHT_MAX = 128;

    /// The interval at which a blocked thread checks whether the connection is closed.
    private static final long POLL_INTERVAL_MS = 500;

    private final TrafficShaper shaper;
    private final ProxyDirection direction;
    private final ProxyConnection connection;
    private final Socket from;
    private final Socket to;
    private final BlockingQueue<Event> inFlight = new ArrayBlockingQueue<>(CHUNKS_IN_FLIGHT_MAX);

    private sealed interface Event {
        record Bytes(ByteBuffer bytes, long dueNanos) implements Event {}

        /// The sender closed its side of the connection.
        record Eof(long dueNanos) implements Event {}

        /// The connection was reset.
        record Reset(long dueNanos) implements Event {}
    }

    ProxyPipe(
            TrafficShaper shaper,
            ProxyDirection direction,
            ProxyConnection connection,
            Socket from,
            Socket to) {
        this.shaper = shaper;
        this.direction = direction;
        this.connection = connection;
        this.from = from;
        this.to = to;
    }

    void start() {
        Thread.ofVirtual().name("link-read").start(() -> resetOnFailure(this::read));
        Thread.ofVirtual().name("link-write").start(() -> resetOnFailure(this::write));
    }

    private interface IoTask {
        void run() throws IOException, InterruptedException;
    }

    private void resetOnFailure(IoTask task) {
        try {
            task.run();
        } catch (IOException e) {
            connection.reset();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            connection.reset();
        }
    }

    private void read() throws InterruptedException {
        var buffer = new byte[CHUNK_BYTES];
        try {
            var in = from.getInputStream();
            for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                enqueue(
                        new Event.Bytes(
                                ByteBuffer.wrap(Arrays.copyOf(buffer, count)), shaper.dueNanos()));
            }
            connection.onReadEnded(direction);
            enqueue(new Event.Eof(shaper.dueNanos()));
        } catch (IOException e) {
            connection.onReadEnded(direction);
            enqueue(new Event.Reset(shaper.dueNanos()));
        }
    }

    private void enqueue(Event event) throws InterruptedException {
        boolean enqueued = false;
        while (!enqueued && connection.isAlive()) {
            enqueued = inFlight.offer(event, POLL_INTERVAL_MS, TimeUnit.MILLISECONDS);
        }
    }

    private void write() throws IOException, InterruptedException {
        var out = to.getOutputStream();
        while (connection.isAlive()) {
            switch (inFlight.poll(POLL_INTERVAL_MS, TimeUnit.MILLISECONDS)) {
                case null -> {
                    // Timed out; check whether the connection is still open.
                }
                case Event.Bytes(var bytes, long dueNanos) -> forward(bytes, dueNanos, out);
                case Event.Eof(long dueNanos) -> {
                    shaper.awaitPermit(direction, 0, dueNanos, connection::isAlive);
                    connection.forwardEof(direction, to);
                    return;
                }
                case Event.Reset(long dueNanos) -> {
                    shaper.awaitPermit(direction, 0, dueNanos, connection::isAlive);
                    connection.reset();
                    return;
                }
            }
        }
    }

    private void forward(ByteBuffer bytes, long dueNanos, OutputStream out)
            throws IOException, InterruptedException {
        while (bytes.hasRemaining() && connection.isAlive()) {
            int count = Math.min(bytes.remaining(), shaper.writeBytesMax());
            shaper.awaitPermit(direction, count, dueNanos, connection::isAlive);
            if (!connection.shouldDiscard()) {
                out.write(bytes.array(), bytes.arrayOffset() + bytes.position(), count);
            }
            bytes.position(bytes.position() + count);
        }
    }
}
