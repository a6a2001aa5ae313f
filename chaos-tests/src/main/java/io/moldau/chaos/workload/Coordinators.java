package io.moldau.chaos.workload;

import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/// Passes the clients' calls to coordinators through the [RequestGate], and decides whether a copy
/// of a repeated request could still take effect. Thread-safe.
@NullMarked
final class Coordinators implements AutoCloseable {
    /// A call that takes this long may have sent its request twice. It is below the request
    /// timeout, because a client also abandons a request if an earlier one on its connection times
    /// out.
    private static final long REPEATED_NANOS =
            ClientSettings.COORDINATOR_TIMEOUT_MS * 1_000_000L * 2 / 3;

    private final CoordinatorTracker tracker;
    private final RequestGate gate;
    private volatile boolean rejectsLateRequests = true;

    Coordinators(WorkloadConfig config) {
        tracker = new CoordinatorTracker(config);
        gate = new RequestGate(tracker::nodes);
    }

    void start() {
        tracker.start();
    }

    RequestGate gate() {
        return gate;
    }

    void expectFencing(boolean isExpected) {
        rejectsLateRequests = isExpected;
    }

    /// @param id the transactional id or group id whose coordinator receives the request
    <T> T call(CoordinatorRequest request, String id, Supplier<T> call) {
        return gate.pass(
                tracker.nodeOf(request.keyOf(id)),
                request.describe(id),
                request.holdProbability(),
                call);
    }

    void run(CoordinatorRequest request, String id, Runnable call) {
        var _ =
                call(
                        request,
                        id,
                        () -> {
                            call.run();
                            return true;
                        });
    }

    /// Like [#run], for a request that does not name its transaction.
    ///
    /// @param onCopyPending runs if the client may have repeated the request, and the cluster need
    ///   not reject the first copy
    void run(CoordinatorRequest request, String id, Runnable call, Runnable onCopyPending) {
        run(
                request,
                id,
                () -> {
                    long startNanos = System.nanoTime();
                    try {
                        call.run();
                    } finally {
                        if (!rejectsLateRequests
                                && System.nanoTime() - startNanos >= REPEATED_NANOS) {
                            onCopyPending.run();
                        }
                    }
                });
    }

    @Override
    public void close() {
        tracker.close();
        gate.relay().close();
    }
}
