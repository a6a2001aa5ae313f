package io.moldau.chaos.sim.cluster;

import io.moldau.chaos.sim.world.EventScheduler;
import io.moldau.chaos.sim.world.InvariantViolation;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.protocol.ApiKeys;

/// Checks that one incarnation of a node responds to each request by the request's own deadline.
/// Clients retry after a timeout, so no other checker notices a request without a response.
///
/// The time starts again when a pause or a fault of the data disk ends. Faults of the network, the
/// quorum and the object store explain no delay.
public final class RequestDeadlines {
    /// Covers the syncs and reads of a healthy disk, and a fetch's wait for the object store.
    private static final long MARGIN_MS = 1_200;

    /// The part of the margin for which a fetch without a delay may wait for the object store. The
    /// node measures it with its own clock.
    private static final long STORE_WAIT_MS = 500;

    private final BrokerHost node;
    private final EventScheduler scheduler;
    private final List<Request> requests = new ArrayList<>();

    private static final class Request {
        final ApiKeys api;
        final long arrivalMs;
        final long waitMs;
        boolean hasResponse;

        Request(ApiKeys api, long arrivalMs, long waitMs) {
            this.api = api;
            this.arrivalMs = arrivalMs;
            this.waitMs = waitMs;
        }
    }

    RequestDeadlines(BrokerHost node, EventScheduler scheduler) {
        this.node = node;
        this.scheduler = scheduler;
    }

    /// Registers a request that has just arrived, and returns the callback for its response.
    ///
    /// @param waitMs the request's maximum wait time or timeout
    public <T> Consumer<T> expect(ApiKeys api, long waitMs, Consumer<T> reply) {
        return expect(new Request(api, scheduler.nowMs(), node.toSimulationMs(waitMs)), reply);
    }

    /// Like [#expect(ApiKeys, long, Consumer)], for a fetch of a topic that may be tiered.
    <T> Consumer<T> expect(FetchRequestData fetch, Consumer<T> reply) {
        long waitMs = node.toSimulationMs(fetch.maxWaitMs());
        if (fetch.maxWaitMs() <= 0 || fetch.minBytes() <= 0) {
            waitMs = Math.max(waitMs, node.toSimulationMs(STORE_WAIT_MS) - STORE_WAIT_MS);
        }
        return expect(new Request(ApiKeys.FETCH, scheduler.nowMs(), waitMs), reply);
    }

    private <T> Consumer<T> expect(Request request, Consumer<T> reply) {
        requests.add(request);
        return response -> {
            request.hasResponse = true;
            reply.accept(response);
        };
    }

    /// @throws InvariantViolation if a request is overdue
    void check() {
        requests.removeIf(request -> request.hasResponse);
        for (var request : requests) {
            long startMs = Math.max(request.arrivalMs, node.delayedUntilMs());
            if (scheduler.nowMs() > startMs + request.waitMs + MARGIN_MS) {
                throw new InvariantViolation(
                        "node %s has not responded to the %s request of %s ms, which may wait for %s ms"
                                .formatted(
                                        node.id(),
                                        request.api.name,
                                        request.arrivalMs,
                                        request.waitMs));
            }
        }
    }
}
