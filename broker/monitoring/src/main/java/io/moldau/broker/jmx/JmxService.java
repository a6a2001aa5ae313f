package io.moldau.broker.jmx;

import io.moldau.broker.config.NodeRole;
import io.moldau.broker.net.BoundListener;
import io.moldau.env.Tasks;
import java.util.HashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.apache.kafka.common.metrics.JmxReporter;
import org.apache.kafka.common.metrics.Metrics;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Publishes a node's metrics as MBeans and to its reporters, and keeps them current on a thread of
/// its own.
public final class JmxService implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(JmxService.class);

    /// The interval at which Kafka's meters update their rates.
    private static final long TICK_INTERVAL_S = 5;

    /// The MBeans of a partition take 5 to 10 KB, so this keeps them below a tenth of the heap.
    private static final long HEAP_BYTES_PER_ITEM = 128 * 1024;

    /// The names contain no node id, so only one node of a process can register them.
    private static final AtomicBoolean NAMES_TAKEN = new AtomicBoolean();

    private final boolean ownsNames = NAMES_TAKEN.compareAndSet(false, true);
    private final Metrics metrics = new Metrics();
    private final MetricScope root;
    private final ScheduledExecutorService ticker =
            Executors.newSingleThreadScheduledExecutor(
                    Thread.ofPlatform().name("jmx").daemon().factory());

    private JmxService(MonitoredNode node) {
        Predicate<String> filter =
                ownsNames ? JmxReporter.compilePredicate(node.config().originals()) : _ -> false;
        root =
                new MetricScope(
                        metrics,
                        filter,
                        node.clock(),
                        Runtime.getRuntime().maxMemory() / HEAP_BYTES_PER_ITEM);
    }

    /// Returns when the MBeans are registered. The reporters start in the background.
    public static JmxService start(MonitoredNode node) {
        var service = new JmxService(node);
        service.define(node);
        service.addReporters(node);
        var _ =
                service.ticker.scheduleWithFixedDelay(
                        () ->
                                Tasks.runSafely(
                                        service.root::tick, LOGGER, "failed to update the MBeans"),
                        TICK_INTERVAL_S,
                        TICK_INTERVAL_S,
                        TimeUnit.SECONDS);
        return service;
    }

    private void define(MonitoredNode node) {
        ServerBeans.define(root, node);
        QuorumBeans.define(root, node);
        if (node.config().role() != NodeRole.BROKER) {
            ControllerBeans.define(root, node);
        }
        if (node.config().role() != NodeRole.CONTROLLER) {
            var counters =
                    new ClientCounters(
                            node.server().listeners().stream().map(BoundListener::name).toList());
            node.server().requestTimes().setObserver(counters);
            RequestBeans.define(root, node, counters);
            NetworkBeans.define(root, node, counters);
            GroupBeans.define(root, node, counters);
            QuotaBeans.define(root, node);
            TopicBeans.define(root, node);
            StorageBeans.define(root, node);
            if (node.remoteStats() != null) {
                TieringBeans.define(root, node.remoteStats());
            }
            new ReplicaBeans(node).define(root);
        }
    }

    private void addReporters(MonitoredNode node) {
        var id = Integer.toString(node.id());
        var settings = new HashMap<>(node.config().originals());
        settings.put("node.id", id);
        settings.put("broker.id", id);
        var context = ReporterPlugin.context(settings, node.quorum().image().clusterId());
        if (ownsNames) {
            var jmx = new JmxReporter();
            jmx.configure(settings);
            jmx.contextChange(context);
            metrics.addReporter(jmx);
        }
        for (var className : JmxUsers.reporterClasses(node.config())) {
            var reporter = new ReporterPlugin(className, node.config().plugins(), context);
            reporter.configure(settings);
            metrics.addReporter(reporter);
        }
    }

    @Override
    public void close() {
        ticker.close();
        // The reporters close first, so that they can report the final values.
        metrics.close();
        metrics.reporters().clear();
        root.close();
        if (ownsNames) {
            NAMES_TAKEN.set(false);
        }
    }
}
