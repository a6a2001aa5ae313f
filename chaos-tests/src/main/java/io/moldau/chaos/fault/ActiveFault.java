package io.moldau.chaos.fault;

import io.moldau.chaos.fault.LivenessCheck.Verdict;
import io.moldau.chaos.timeline.FaultSpan;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;

/// The state of a [PlannedFault] while it is being injected. Confined to the injecting thread.
final class ActiveFault {
    /// Shorter faults are not prolonged, because they test what happens before a failure is
    /// detected.
    private static final long PROLONGED_MS_MIN = 3_000;

    private static final long POLL_INTERVAL_MS = 100;

    private final PlannedFault planned;
    private final FaultContext context;
    private final Random random;
    private final BiConsumer<FaultKind, String> onStarted;
    private final List<String> details = new ArrayList<>();
    private final List<String> violations = new ArrayList<>();
    private String target = "";
    private long startNanos = -1;

    ActiveFault(
            PlannedFault planned, FaultContext context, BiConsumer<FaultKind, String> onStarted) {
        this.planned = planned;
        this.context = context;
        this.random = new Random(planned.seed());
        this.onStarted = onStarted;
    }

    PlannedFault planned() {
        return planned;
    }

    FaultContext context() {
        return context;
    }

    Random random() {
        return random;
    }

    /// Marks the start of the fault. From this point on it counts as injected. It may affect any
    /// node.
    void start(String description) {
        start(description, planned.kind().affectsNodes() ? context.nodes().ids() : List.of());
    }

    /// Marks the start of a fault that leaves all nodes healthy except `affectedNodes`.
    void start(String description, Collection<Integer> affectedNodes) {
        affect(affectedNodes);
        target = description;
        startNanos = context.clock().nanos();
        onStarted.accept(planned.kind(), description);
    }

    /// Waits for the planned duration of the fault, or until the run ends.
    void awaitDuration() throws InterruptedException {
        context.sleep(planned.durationMs());
    }

    /// Marks nodes as unhealthy for the rest of the episode.
    void affect(Collection<Integer> ids) {
        context.liveness().onChange(ids, context.clock().nanos());
    }

    /// A part of a fault that takes up to a second.
    @FunctionalInterface
    interface Step {
        void run() throws InterruptedException;
    }

    /// Waits for the planned duration, and then until writes and commits have resumed or missed the
    /// deadline of the [LivenessCheck]. Reverting the fault earlier would hide that they depend on
    /// it.
    void awaitDurationAndLiveness() throws InterruptedException {
        if (planned.durationMs() < PROLONGED_MS_MIN) {
            awaitDuration();
        } else {
            awaitDurationAndLiveness(() -> context.sleep(POLL_INTERVAL_MS));
        }
    }

    /// @param step is repeated meanwhile
    void awaitDurationAndLiveness(Step step) throws InterruptedException {
        long endNanos =
                context.clock().nanos() + TimeUnit.MILLISECONDS.toNanos(planned.durationMs());
        while (!context.isStopped()) {
            step.run();
            var verdict = context.liveness().evaluate(endNanos);
            if (verdict instanceof Verdict.Violated(var message)) {
                addViolation(message);
                return;
            }
            if (verdict instanceof Verdict.Satisfied && context.clock().nanos() >= endNanos) {
                return;
            }
        }
    }

    /// Records wrong behavior of the cluster during the fault, which fails the run.
    void addViolation(String message) {
        violations.add(
                "%s, from second %s: %s"
                        .formatted(target, TimeUnit.NANOSECONDS.toSeconds(startNanos), message));
    }

    List<String> violations() {
        return List.copyOf(violations);
    }

    /// Adds a detail to the fault's entry in the report.
    void addDetail(String detail) {
        details.add(detail);
    }

    boolean hasStarted() {
        return startNanos >= 0;
    }

    FaultSpan span() {
        return new FaultSpan(
                planned.kind().label(),
                target,
                startNanos,
                context.clock().nanos(),
                String.join("; ", details));
    }

    static String describeNodes(Collection<Integer> ids) {
        return (ids.size() == 1 ? "node " : "nodes ")
                + ids.stream().sorted().map(String::valueOf).collect(Collectors.joining(","));
    }
}
