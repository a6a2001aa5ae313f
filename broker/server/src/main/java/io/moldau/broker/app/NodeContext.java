package io.moldau.broker.app;

import io.moldau.broker.app.backup.ScheduleHealth;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.ConfigService;
import io.moldau.broker.config.definition.Setting;
import io.moldau.broker.limits.LimitedStore;
import io.moldau.broker.limits.MetadataMemory;
import io.moldau.broker.pair.GatedStore;
import io.moldau.broker.pair.WriteGate;
import io.moldau.env.Clock;
import io.moldau.env.DaemonThreads;
import io.moldau.env.MemoryBudget;
import io.moldau.metadata.MetadataStore;
import io.moldau.quorum.MetadataQuorum;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadPoolExecutor;

/// The state that all subsystems of a node share. It exists once the node belongs to a cluster.
///
/// @param config the static settings, with the node id
/// @param settings the settings including dynamic changes
/// @param components receives everything that must be closed when the node stops
/// @param failure completed with a message when a fatal error requires the process to stop
/// @param expectsRestore whether `moldau restore` has started the node
record NodeContext(
        BrokerConfig config,
        ConfigService settings,
        MetadataQuorum quorum,
        Clock clock,
        MemoryBudget memory,
        MetadataMemory metadataMemory,
        WriteGate writeGate,
        Components components,
        CompletableFuture<String> failure,
        boolean expectsRestore) {
    private static final long THREAD_IDLE_S = 30;

    /// Returns the quorum for commands that clients cause.
    MetadataStore gatedStore() {
        return new GatedStore(quorum, writeGate);
    }

    /// Like [#gatedStore()], within the limits on state.
    MetadataStore limitedStore() {
        return new LimitedStore(gatedStore(), settings::current, metadataMemory);
    }

    int nodeId() {
        return config.nodeId();
    }

    /// Returns true while clients must be refused, because the cluster is being restored or is
    /// about to be.
    boolean isRestoring() {
        var backups = quorum.image().backups();
        return backups.isRestoringCluster() || (expectsRestore && !backups.state().hasOrigin());
    }

    /// Returns an executor for calls to an object store. Its threads are never interrupted, because
    /// that would close the segment files that they share with the shards. Closing the store ends
    /// their calls.
    Executor storePool(String name, int threads) {
        return closedWithNode(DaemonThreads.pool(name, threads, THREAD_IDLE_S));
    }

    /// Returns a [#storePool] for records, whose threads leave the cores to requests first.
    Executor transferPool(String name, int threads) {
        return closedWithNode(DaemonThreads.transferPool(name, threads, THREAD_IDLE_S));
    }

    /// Returns a pool whose size follows a dynamic setting.
    Executor storePool(String name, Setting threads) {
        return resizedBy(threads, DaemonThreads.pool(name, 1, THREAD_IDLE_S));
    }

    /// Returns a pool whose size follows a dynamic setting.
    Executor transferPool(String name, Setting threads) {
        return resizedBy(threads, DaemonThreads.transferPool(name, 1, THREAD_IDLE_S));
    }

    private Executor resizedBy(Setting threads, ThreadPoolExecutor pool) {
        Runnable resize =
                () -> {
                    synchronized (pool) {
                        DaemonThreads.resize(pool, settings.current().getInt(threads));
                    }
                };
        settings.onBrokerConfigChanged(_ -> resize.run());
        resize.run();
        return closedWithNode(pool);
    }

    private Executor closedWithNode(ExecutorService pool) {
        components.<AutoCloseable>add(pool::shutdown);
        return pool;
    }

    ScheduleHealth scheduleHealth() {
        return new ScheduleHealth(quorum.image(), settings.current(), clock.wallMs());
    }
}
