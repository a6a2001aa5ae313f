package io.moldau.broker.balancer;

import io.moldau.env.DaemonThreads;
import io.moldau.metadata.BalancerCommand;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.ChangeBalancer;
import io.moldau.metadata.MinimumLevel;
import io.moldau.metadata.Role;
import io.moldau.metadata.balancer.BalancerStatus;
import io.moldau.metadata.balancer.NodeLoad;
import io.moldau.quorum.MetadataQuorum;
import io.moldau.quorum.balancer.BalancerCore;
import io.moldau.quorum.balancer.BalancerEffect;
import io.moldau.quorum.balancer.BalancerEvent;
import io.moldau.quorum.balancer.BalancerSettings;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Passes events to a [BalancerCore] and performs its effects while this node is the quorum leader.
///
/// It has its own thread, so that planning does not delay the controller's failure detection. The
/// methods may be called from any thread.
final class BalancerRunner implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(BalancerRunner.class);
    private static final long TICK_MS = 250;

    private final MetadataQuorum quorum;
    private final Supplier<BalancerSettings> settings;
    private final IntFunction<CompletableFuture<NodeLoad>> loads;
    private final ScheduledExecutorService thread = DaemonThreads.onDemandScheduler("balancer");
    private final AtomicBoolean isTicking = new AtomicBoolean();

    /// The latest request to each node. It completes when the core has received the result.
    private final Map<Integer, CompletableFuture<?>> loadRequests = new HashMap<>();

    private @Nullable BalancerCore core;
    private Role role = Role.NONE;

    /// @param loads requests a node's load; the future must complete within seconds
    BalancerRunner(
            MetadataQuorum quorum,
            Supplier<BalancerSettings> settings,
            IntFunction<CompletableFuture<NodeLoad>> loads) {
        this.quorum = quorum;
        this.settings = settings;
        this.loads = loads;
    }

    /// A single node has nothing to balance, so the ticks begin when that changes.
    void start() {
        quorum.onPublished((_, image) -> maybeStartTicking(image));
        maybeStartTicking(quorum.image());
    }

    private static boolean mayHaveWork(ClusterImage image) {
        var state = image.balancer();
        return image.nodes().size() > 1
                || !state.drains().isEmpty()
                || !state.replicationFactors().isEmpty()
                || !state.moves().isEmpty();
    }

    private void maybeStartTicking(ClusterImage image) {
        if (isTicking.get() || !mayHaveWork(image) || isTicking.getAndSet(true)) {
            return;
        }
        try {
            DaemonThreads.repeat(thread, TICK_MS, this::tick, LOGGER, "balancer step failed");
        } catch (RejectedExecutionException closed) {
            LOGGER.atDebug().setCause(closed).log("balancer is closed");
        }
    }

    /// Completes with the status after the nodes have reported, or with empty if this node is not
    /// the controller.
    CompletableFuture<Optional<BalancerStatus>> describe(boolean preview) {
        return CompletableFuture.completedFuture(null)
                .thenComposeAsync(_ -> refreshReports(), thread)
                .thenApplyAsync(
                        _ -> {
                            tick();
                            return Optional.ofNullable(core)
                                    .map(active -> active.describe(preview, nowMs()));
                        },
                        thread);
    }

    /// Completes with empty if this node is not the controller. Sends no requests to other nodes.
    CompletableFuture<Optional<BalancerStats>> stats() {
        if (!isTicking.get()) {
            thread.execute(this::tick);
        }
        return CompletableFuture.supplyAsync(
                () ->
                        Optional.ofNullable(core)
                                .map(active ->
                                        new BalancerStats(
                                                active.describe(false, nowMs()),
                                                active.totals().moves(),
                                                active.totals().bytes())),
                thread);
    }

    private CompletableFuture<Void> refreshReports() {
        tick();
        if (core != null) {
            step(core, new BalancerEvent.StatusRequested());
        }
        return CompletableFuture.allOf(loadRequests.values().toArray(CompletableFuture[]::new));
    }

    private void tick() {
        var current = quorum.controllerRole();
        // A request for metrics or the status also leads here, before the balancer is started.
        if (current.isEmpty() || !MinimumLevel.isReached(quorum.image())) {
            core = null;
            return;
        }
        if (core == null || !role.equals(current.get())) {
            role = current.get();
            core = new BalancerCore(settings.get());
        }
        step(core, new BalancerEvent.Tick(quorum.image(), settings.get()));
    }

    /// Ignores the event if `receiver` belongs to an earlier period of leadership.
    private void step(BalancerCore receiver, BalancerEvent event) {
        if (receiver.equals(core)) {
            receiver.step(event, nowMs()).forEach(effect -> perform(effect, receiver));
        }
    }

    private void perform(BalancerEffect effect, BalancerCore requester) {
        switch (effect) {
            case BalancerEffect.RequestLoad(int nodeId) ->
                    loadRequests.put(
                            nodeId,
                            onCompletion(
                                    () -> loads.apply(nodeId),
                                    requester,
                                    load -> new BalancerEvent.LoadReported(nodeId, load)));
            case BalancerEffect.Submit(var command) -> {
                log(command);
                var _ =
                        onCompletion(
                                () -> quorum.submit(role, command),
                                requester,
                                _ -> new BalancerEvent.CommandCompleted());
            }
        }
    }

    /// Reports the end of a request even if it fails to start, because the core waits for it.
    private <T> CompletableFuture<?> onCompletion(
            Supplier<CompletableFuture<T>> request,
            BalancerCore requester,
            Function<@Nullable T, BalancerEvent> toEvent) {
        return CompletableFuture.completedFuture(request)
                .thenCompose(Supplier::get)
                .handleAsync(
                        (result, failure) -> {
                            if (failure != null) {
                                LOGGER.atDebug().setCause(failure).log("balancer request failed");
                            }
                            step(requester, toEvent.apply(result));
                            return null;
                        },
                        thread);
    }

    private void log(MetadataCommand command) {
        if (command instanceof ChangeBalancer(BalancerCommand.MoveReplicas(var moves))) {
            var image = quorum.image();
            for (var move : moves) {
                LOGGER.atInfo()
                        .addKeyValue("topic", image.topicName(move.id().topicId()))
                        .addKeyValue("partition", move.id().partition())
                        .addKeyValue("target", move.target())
                        .addKeyValue("reason", move.reason())
                        .log(move.target().isEmpty() ? "cancelling a move" : "moving a partition");
            }
        }
    }

    private static long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
