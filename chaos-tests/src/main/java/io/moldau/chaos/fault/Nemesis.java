package io.moldau.chaos.fault;

import io.moldau.chaos.timeline.FaultSpan;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;

/// Injects the faults of an episode, each on its own thread. The name is Jepsen's term for this
/// role.
public final class Nemesis {
    private final FaultContext context;
    private final Listener listener;

    /// Receives fault events on the threads that inject the faults.
    public interface Listener {
        void onStarted(FaultKind kind, String target);

        void onEnded(FaultSpan span);

        /// Called if injecting or reverting a fault failed, or if the cluster misbehaved during it.
        void onFailed(FaultKind kind, FaultTarget target, String reason);

        /// Called if the preconditions of a fault were not met. This is not an error.
        void onSkipped(FaultKind kind, FaultTarget target, String reason);
    }

    public Nemesis(FaultContext context, Listener listener) {
        this.context = context;
        this.listener = listener;
    }

    /// Runs an episode and returns after all its faults are reverted.
    ///
    /// @return the injected faults, ordered by start time
    public List<FaultSpan> run(FaultEpisode episode) {
        context.liveness().onEpisodeStarted();
        var injected = new ArrayList<FaultSpan>();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (var fault : episode.faults()) {
                threads.execute(() ->
                        inject(fault)
                                .ifPresent(span -> {
                                    synchronized (injected) {
                                        injected.add(span);
                                    }
                                }));
            }
        }
        injected.sort((one, other) -> Long.compare(one.startNanos(), other.startNanos()));
        return injected;
    }

    private Optional<FaultSpan> inject(PlannedFault fault) {
        var active = new ActiveFault(fault, context, listener::onStarted);
        try {
            context.sleep(fault.startDelayMs());
            if (context.isStopped()) {
                return Optional.empty();
            }
            FaultInjectors.of(fault.kind()).inject(active);
        } catch (FaultSkippedException skipped) {
            listener.onSkipped(fault.kind(), fault.target(), skipped.getMessage());
            return Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        } catch (Exception failure) {
            active.addDetail("FAILED: " + ProcessFaultInjector.firstLine(failure));
            listener.onFailed(fault.kind(), fault.target(), failure.toString());
        }
        if (!active.hasStarted()) {
            return Optional.empty();
        }
        active.affect(List.of());
        active.violations()
                .forEach(message -> listener.onFailed(fault.kind(), fault.target(), message));
        var span = active.span();
        listener.onEnded(span);
        return Optional.of(span);
    }
}
