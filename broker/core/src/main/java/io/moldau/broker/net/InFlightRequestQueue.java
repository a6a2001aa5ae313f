package io.moldau.broker.net;

import io.moldau.broker.api.RequestHandler;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

/// The in-flight requests of one connection, in arrival order.
///
/// Kafka responds in this order, and does not start a request until it has responded to the
/// previous one. Moldau does the same with one exception: requests with the same API key run
/// concurrently if their handler allows it ([RequestHandler#pipelines()]). One flush can then cover
/// all five in-flight requests of a producer. Their effects on a partition or group stay in order,
/// because handlers are called in arrival order on one thread and submit their work to the shard's
/// FIFO queue.
final class InFlightRequestQueue {
    /// The maximum number of concurrent requests. Clients that pipeline typically have five to ten
    /// in flight.
    static final int LENGTH_MAX = 100;

    private final Deque<InFlightRequest> queue = new ArrayDeque<>(4);
    private final AtomicReference<@Nullable InFlightRequest> oldest = new AtomicReference<>();
    private ApiKeys runningApiKey = ApiKeys.API_VERSIONS;

    /// Returns true if a request for `handler` may start now.
    boolean canStart(RequestHandler<?, ?> handler) {
        return queue.isEmpty()
                || (handler.pipelines()
                        && handler.key() == runningApiKey
                        && queue.size() < LENGTH_MAX);
    }

    void add(InFlightRequest inFlight) {
        queue.addLast(inFlight);
        oldest.lazySet(queue.peekFirst());
        runningApiKey = inFlight.context.apiKey();
    }

    /// Removes completed requests from the head of the queue and passes them to `out`.
    ///
    /// @return true if any request was removed
    boolean drainTo(Consumer<InFlightRequest> out) {
        boolean drained = false;
        for (var first = queue.peekFirst();
                first != null && !first.isInProgress();
                first = queue.peekFirst()) {
            queue.pollFirst();
            oldest.lazySet(queue.peekFirst());
            out.accept(first);
            drained = true;
        }
        return drained;
    }

    /// Thread-safe.
    @Nullable InFlightRequest oldest() {
        return oldest.get();
    }

    boolean isEmpty() {
        return queue.isEmpty();
    }
}
