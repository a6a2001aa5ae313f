package io.moldau.chaos.fault;

import io.moldau.chaos.workload.RequestGate;
import java.time.Duration;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/// Pauses a coordinator with requests that it has not completed, until their clients have continued
/// at its successor. When the node resumes, it finds these requests before it learns that it has
/// lost its role, and the clients are in the middle of later transactions.
@NullMarked
final class CoordinatorPauseInjector {
    private static final Duration FIRST_REQUEST_TIMEOUT = Duration.ofSeconds(5);

    /// The time in which the clients reach a point at which they are held.
    private static final long COLLECT_MS = 2_000;

    /// The clients cannot continue if other faults prevent the election of a successor.
    private static final Duration CONTINUE_TIMEOUT = Duration.ofSeconds(8);

    /// The time in which the resumed node handles its requests.
    private static final long RESUMED_MS = 1_000;

    private static final double IN_PROGRESS_PROBABILITY = 0.25;

    private CoordinatorPauseInjector() {}

    static void inject(ActiveFault fault) throws InterruptedException {
        var context = fault.context();
        var coordinators = context.requests().coordinators();
        if (coordinators.isEmpty()) {
            throw new FaultSkippedException("no client uses a coordinator");
        }
        int id = coordinators.get(fault.random().nextInt(coordinators.size()));
        var ids = context.reserve(Set.of(id));
        try (var hold = context.requests().hold(id, fault.random().nextLong())) {
            if (!hold.awaitFirst(FIRST_REQUEST_TIMEOUT)) {
                throw new FaultSkippedException("no client sent a request to the coordinator");
            }
            context.sleep(COLLECT_MS);
            fault.start(ActiveFault.describeNodes(ids) + ", a coordinator", ids);
            pause(fault, id, hold);
        } finally {
            context.release(ids);
        }
    }

    /// The requests either arrive just before the signal, so that the node may be at any step of
    /// handling them, or just after it, so that they wait in its sockets.
    private static void pause(ActiveFault fault, int id, RequestGate.Hold hold)
            throws InterruptedException {
        var context = fault.context();
        try {
            if (fault.random().nextDouble() < IN_PROGRESS_PROBABILITY) {
                hold.release();
            }
            context.nodes().pause(id);
            hold.release();
            fault.addDetail(String.join(", ", hold.requests()));
            fault.awaitDurationAndLiveness();
            if (!context.isStopped() && !hold.awaitReturned(CONTINUE_TIMEOUT)) {
                fault.addDetail("a client was still waiting");
            }
        } finally {
            resumeDuringTransactions(context, id);
        }
    }

    private static void resumeDuringTransactions(FaultContext context, int id)
            throws InterruptedException {
        try (var _ = context.requests().holdTransactions()) {
            try {
                context.sleep(COLLECT_MS);
            } finally {
                context.nodes().resume(id);
            }
            context.sleep(RESUMED_MS);
        }
    }
}
