package io.moldau.broker.app;

import io.moldau.broker.admin.resource.ProblemSource;
import io.moldau.broker.api.EnvelopeHandler;
import io.moldau.broker.api.HandlerDependencies;
import io.moldau.broker.api.topic.TopicCreator;
import io.moldau.broker.app.backup.BackupCalls;
import io.moldau.broker.app.backup.BackupMetrics;
import io.moldau.broker.app.backup.BackupSetup;
import io.moldau.broker.app.backup.OtherStores;
import io.moldau.broker.app.backup.ScheduleReader;
import io.moldau.broker.backup.BackupService;
import io.moldau.broker.backup.format.KeyRing;
import io.moldau.broker.backup.work.BackupContext;
import io.moldau.broker.backup.work.BackupOptions;
import io.moldau.broker.config.definition.BackupSettings;
import io.moldau.broker.config.definition.TieringSettings;
import io.moldau.broker.metrics.MetricSource;
import io.moldau.broker.objectstore.ObjectStore;
import io.moldau.broker.objectstore.PacedStore;
import io.moldau.broker.tiering.owner.StoreOwner;
import io.moldau.proto.backup.BackupCall;
import java.security.SecureRandom;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Backups and restores, on a broker that has `remote.storage.url` or `backup.key.file`.
///
/// @param isStartDeferred whether [ClusterRestore] starts the service
record BackupSubsystem(
        NodeContext node,
        BackupService service,
        BackupContext context,
        @Nullable StoreOwner owner,
        boolean isStartDeferred)
        implements Subsystem {
    private static final long TICK_MS = 50;
    private static final long COMMIT_TIMEOUT_MS_MIN = 30_000;
    private static final int UPLOADS = 2;
    private static final int DOWNLOADS = 4;
    private static final int CONTROL_THREADS = 6;

    /// @param owner null if the node can only restore
    static BackupSubsystem open(
            NodeContext node,
            StorageSubsystem storage,
            @Nullable StoreOwner owner,
            OtherStores others,
            IntFunction<CompletableFuture<List<Long>>> freeBytes) {
        var config = node.config();
        var settings = node.settings();
        var options =
                new BackupOptions(
                        BackupOptions.PIECE_BYTES,
                        TICK_MS,
                        Math.max(COMMIT_TIMEOUT_MS_MIN, 2 * node.quorum().failoverMs()),
                        config.getLong(TieringSettings.SWEEP_INTERVAL_MS),
                        config.getLong(TieringSettings.DELETION_DELAY_MS),
                        UPLOADS,
                        DOWNLOADS,
                        () -> settings.current().getLong(BackupSettings.UPLOAD_RATE),
                        new ScheduleReader(settings));
        var pace = storage.background().newPace();
        UnaryOperator<ObjectStore> paced =
                store -> new PacedStore(store, pace::awaitStep, pace::awaitStep);
        var context =
                new BackupContext(
                        storage.replicaManager(),
                        node.quorum(),
                        owner == null ? null : paced.apply(owner.store()),
                        owner,
                        url -> paced.apply(others.at(url)),
                        () -> KeyRing.read(BackupSetup.keyFile(config)),
                        overrides -> settings.current().topic(overrides),
                        freeBytes,
                        options,
                        node.transferPool("backup-transfer", UPLOADS + DOWNLOADS),
                        node.storePool("backup-control", CONTROL_THREADS),
                        node.clock(),
                        new SecureRandom()::nextLong);
        var service = node.components().add(new BackupService(context));
        node.quorum().onCut(service);
        node.quorum().onPublished(service);
        return new BackupSubsystem(node, service, context, owner, node.expectsRestore());
    }

    @Override
    public void start() {
        if (!isStartDeferred) {
            service.start();
        }
    }

    @Override
    public List<EnvelopeHandler.Service<?>> envelopeServices(HandlerDependencies shared) {
        var calls =
                new BackupCalls(
                        service,
                        context,
                        owner == null ? null : owner.operations(),
                        new TopicCreator(shared.metadata(), shared.settings(), shared.policies()),
                        node::isRestoring);
        return List.of(
                new EnvelopeHandler.Service<>(BackupCall.class, (_, call) -> calls.handle(call)));
    }

    @Override
    public List<MetricSource> metrics() {
        return List.of(new BackupMetrics(node::scheduleHealth, () -> service.failures().size()));
    }

    @Override
    public List<ProblemSource> problems() {
        return List.of((_, problems) -> node.scheduleHealth().addTo(problems));
    }

    /// Describes this node's work that keeps failing; null if there is none.
    @Nullable String problem() {
        var text =
                service.failures().stream()
                        .map(failure ->
                                "Node %s failed to %s: %s."
                                        .formatted(
                                                node.nodeId(),
                                                failure.activity(),
                                                failure.reason().replaceFirst("\\.$", "")))
                        .collect(Collectors.joining(" "));
        return text.isEmpty() ? null : text;
    }
}
