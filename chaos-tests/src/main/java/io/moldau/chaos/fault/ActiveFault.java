package io.moldau.chaos.fault;

import io.moldau.chaos.timeline.FaultSpan;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;

/// The state of a [PlannedFault] while it is being injected. Confined to the injecting thread.
final class ActiveFault {
    private final PlannedFault planned;
    private final FaultContext context;
    private final Random random;
    private final StartListener listener;
    private final List<String> details = new ArrayList<>();
    private String target = "";
    private long startNanos = -1;

    /// Is notified when the fault starts.
    @FunctionalInterface
    interface StartListener {
        void onStarted(FaultKind kind, String target);
    }

    ActiveFault(PlannedFault planned, FaultContext context, StartListener listener) {
        this.planned = planned;
        this.context = context;
        this.random = new Random(planned.seed());
        this.listener = listener;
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

    /// Marks the start of the fault. From this point on it counts as injected.
    void start(String description) {
        target = description;
        startNanos = context.clock().nanos();
        listener.onStarted(planned.kind(), description);
    }

    /// Waits for the planned duration of the fault, or until the run ends.
    void awaitDuration() throws InterruptedException {
        context.sleep(planned.durationMs());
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
