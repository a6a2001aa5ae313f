package io.moldau.broker.objectstore.s3;

import java.net.http.HttpRequest;
import java.nio.ByteBuffer;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Publishes a payload from the thread that waits for the response. No thread of the HTTP client
/// therefore waits for a disk, and nothing reads the payload after the request has ended.
final class RequestBody implements HttpRequest.BodyPublisher {
    private final Payload payload;
    private final Runnable onDemand;
    private volatile @Nullable Subscription current;

    RequestBody(Payload payload, Runnable onDemand) {
        this.payload = payload;
        this.onDemand = onDemand;
    }

    @Override
    public long contentLength() {
        return payload.sizeBytes();
    }

    @Override
    public void subscribe(Flow.Subscriber<? super ByteBuffer> subscriber) {
        var subscription = new Subscription(subscriber);
        subscriber.onSubscribe(subscription);
        current = subscription;
        onDemand.run();
    }

    /// Sends a chunk and returns true, if the HTTP client has asked for one.
    boolean sendChunk() {
        var subscription = current;
        return subscription != null && subscription.sendChunk();
    }

    private final class Subscription implements Flow.Subscription {
        private final Flow.Subscriber<? super ByteBuffer> subscriber;
        private final AtomicLong demand = new AtomicLong();
        private volatile boolean isEnded;
        private long position;

        Subscription(Flow.Subscriber<? super ByteBuffer> subscriber) {
            this.subscriber = subscriber;
        }

        @Override
        public void request(long chunks) {
            demand.addAndGet(Math.min(chunks, Integer.MAX_VALUE));
            onDemand.run();
        }

        @Override
        public void cancel() {
            isEnded = true;
        }

        boolean sendChunk() {
            if (isEnded || demand.get() <= 0) {
                return false;
            }
            demand.decrementAndGet();
            // The client keeps the buffer until it is written.
            var chunk = payload.chunk(position, ByteBuffer.allocate(Payload.CHUNK_BYTES));
            position += chunk.remaining();
            subscriber.onNext(chunk);
            if (position == payload.sizeBytes()) {
                isEnded = true;
                subscriber.onComplete();
            }
            return true;
        }
    }
}
