package io.moldau.chaos.fault;

import io.moldau.chaos.timeline.FaultSpan;
import java.util.List;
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
        void onFailed(FaultKind kind, String reason);

        /// Called if the preconditions of a fault were not met. This is not an error.
        void onSkipped(FaultKind kind, String reason);
    }

    public Nemesis(FaultContext context, Listener listener) {
        this.context = context;
        this.listener = listener;
    }

    /// Runs an episode and returns after all its faults are reverted.
    public void run(FaultEpisode episode) {
        context.liveness().onEpisodeStarted();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            episode.faults().forEach(fault -> threads.execute(() -> inject(fault)));
        }
    }

    private void inject(PlannedFault fault) {
        var active = new ActiveFault(fault, context, listener::onStarted);
        try {
            context.sleep(fault.startDelayMs());
            if (context.isStopped()) {
                return;
            }
            FaultInjectors.of(fault.kind()).inject(active);
        } catch (FaultSkippedException skipped) {
            listener.onSkipped(fault.kind(), skipped.getMessage());
            return;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return;
        } catch (Exception failure) {
            active.addDetail("FAILED: " + ProcessFaultInjector.firstLine(failure));
            listener.onFailed(fault.kind(), failure.toString());
        }
        if (!active.hasStarted()) {
            return;
        }
        active.affect(List.of());
        active.violations().forEach(message -> listener.onFailed(fault.kind(), message));
        listener.onEnded(active.span());
    }
}
