package io.moldau.broker.link;

import io.moldau.broker.link.common.LinkContext;
import io.moldau.broker.link.copy.LinkWorker;
import io.moldau.broker.link.copy.LinkedTopicStats;
import io.moldau.broker.link.failback.LogProbes;
import io.moldau.broker.link.peer.PeerMonitor;
import io.moldau.broker.link.peer.RoleLog;
import io.moldau.broker.link.peer.WriteGateRenewer;
import io.moldau.broker.link.promote.PartitionPromoter;
import io.moldau.broker.link.rewind.RewindWorker;
import io.moldau.broker.link.sync.LinkController;
import io.moldau.broker.partition.ReplicaManager;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.ImageListener;
import io.moldau.metadata.Role;
import io.moldau.proto.link.Link;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Starts and stops the threads of each link on this node. A cluster without links has none.
/// Thread-safe.
public final class LinkManager implements ImageListener, AutoCloseable {
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(2);

    /// The state of one link on this node.
    ///
    /// @param failedTopics the topics of the whole cluster that have failed
    /// @param canReadMetadata false if the controller cannot copy the source's metadata
    public record LinkStats(
            String link,
            long copiedBytes,
            long failedTopics,
            boolean canReadMetadata,
            Collection<LinkedTopicStats> topics) {}

    /// The threads of one link. Guarded by the manager, until it is removed or closed.
    private static final class Running {
        final LinkContext context;
        final LinkWorker worker;
        final LinkController controller;
        final List<Thread> threads = new ArrayList<>();

        /// Null until the link is part of a pair.
        private @Nullable PeerMonitor monitor;

        private @Nullable WriteGateRenewer renewer;

        Running(LinkContext context, LinkWorker worker, LinkController controller) {
            this.context = context;
            this.worker = worker;
            this.controller = controller;
            start("", worker);
            start("-controller", controller);
        }

        private void start(String suffix, Runnable task) {
            var name = "link-" + context.name() + suffix;
            threads.add(Thread.ofPlatform().daemon(true).name(name).start(task));
        }

        void onChanged(Link current) {
            if (monitor != null) {
                monitor.onChanged(current);
            } else if (current.hasPair()) {
                monitor = new PeerMonitor(context);
                renewer = new WriteGateRenewer(context, monitor);
                start("-peer", monitor);
                start("-gate", renewer);
            }
            worker.wake();
            controller.wake();
        }

        void stop() {
            worker.stop();
            controller.stop();
            if (renewer != null && monitor != null) {
                renewer.stop();
                monitor.stop();
            }
        }
    }

    private final Function<String, LinkContext> contexts;
    private final ReplicaManager replicaManager;
    private final LogProbes probes;
    private final Supplier<Optional<Role.Controller>> controllerRole;
    private final Map<String, Running> running = new HashMap<>();
    private @Nullable RewindWorker rewinds;
    private boolean closed;

    /// @param contexts returns the context for the name of a link
    public LinkManager(
            Function<String, LinkContext> contexts,
            ReplicaManager replicaManager,
            LogProbes probes,
            Supplier<Optional<Role.Controller>> controllerRole) {
        this.contexts = contexts;
        this.replicaManager = replicaManager;
        this.probes = probes;
        this.controllerRole = controllerRole;
    }

    /// Starts the links of the node's first image.
    public void start(ClusterImage image) {
        update(image.links().links());
        updateRewinds(image);
    }

    /// Progress reports change only the topics, and wake only a controller that waits for them.
    @Override
    @SuppressWarnings("ReferenceEquality") // Images share their unchanged parts.
    public void onImageChanged(ClusterImage before, ClusterImage after) {
        if (before.links().links() != after.links().links()) {
            RoleLog.onChanged(before.links(), after.links());
            update(after.links().links());
        }
        if (before.links().rewinds() != after.links().rewinds()) {
            updateRewinds(after);
        }
        if (before.links().topics() != after.links().topics()
                || before.links().rewinds() != after.links().rewinds()) {
            wakeWaitingControllers(after.links().links());
        }
    }

    private synchronized void wakeWaitingControllers(Map<String, Link> links) {
        running.forEach((name, each) -> {
            var current = links.get(name);
            if (current != null && LinkController.awaitsReports(current)) {
                each.controller.wake();
            }
        });
    }

    /// A replica may have to truncate its log after the link was deleted.
    private synchronized void updateRewinds(ClusterImage image) {
        if (rewinds == null && !closed && !image.links().rewinds().all().isEmpty()) {
            rewinds = RewindWorker.start(contexts.apply(""), replicaManager);
        }
        if (rewinds != null) {
            rewinds.wake();
        }
    }

    private synchronized void update(Map<String, Link> links) {
        if (closed) {
            return;
        }
        for (var name : List.copyOf(running.keySet())) {
            if (!links.containsKey(name)) {
                Thread.startVirtualThread(running.remove(name)::stop); // It may block.
            }
        }
        for (var current : links.values()) {
            running.computeIfAbsent(current.getName(), this::startLink).onChanged(current);
        }
    }

    private Running startLink(String name) {
        var context = contexts.apply(name);
        var worker =
                new LinkWorker(
                        context,
                        replicaManager,
                        (image, current) ->
                                PartitionPromoter.run(context, replicaManager, image, current));
        return new Running(context, worker, new LinkController(context, probes, controllerRole));
    }

    private synchronized Map<String, Running> snapshot() {
        return Map.copyOf(running);
    }

    public List<LinkStats> stats() {
        var links = replicaManager.image().links();
        return snapshot().entrySet().stream()
                .map(each -> {
                    var name = each.getKey();
                    var link = links.link(name);
                    var worker = each.getValue().worker;
                    return new LinkStats(
                            name,
                            worker.copiedBytes(),
                            links.topicsOf(name).stream()
                                    .filter(topic -> !topic.getFailure().isEmpty())
                                    .count(),
                            link == null || link.getReport().getProblem().isEmpty(),
                            worker.stats());
                })
                .toList();
    }

    @Override
    public void close() {
        RewindWorker worker;
        synchronized (this) {
            closed = true;
            worker = rewinds;
        }
        var links = snapshot().values();
        links.forEach(Running::stop);
        try {
            if (worker != null) {
                worker.stop(STOP_TIMEOUT);
            }
            for (var link : links) {
                for (var thread : link.threads) {
                    var _ = thread.join(STOP_TIMEOUT);
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
