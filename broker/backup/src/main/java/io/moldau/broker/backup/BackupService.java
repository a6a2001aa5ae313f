package io.moldau.broker.backup;

import io.moldau.broker.backup.create.BackupKeeper;
import io.moldau.broker.backup.create.BackupRunner;
import io.moldau.broker.backup.create.KeyReporter;
import io.moldau.broker.backup.create.PieceRepair;
import io.moldau.broker.backup.restore.InheritanceCopier;
import io.moldau.broker.backup.restore.RestorePlan;
import io.moldau.broker.backup.restore.RestorePlanner;
import io.moldau.broker.backup.restore.RestoreRequest;
import io.moldau.broker.backup.restore.RestoreRunner;
import io.moldau.broker.backup.verify.BackupVerifier;
import io.moldau.broker.backup.work.BackupContext;
import io.moldau.broker.replica.ReplicationThrottle;
import io.moldau.broker.tiering.Activity;
import io.moldau.broker.tiering.TieringFailure;
import io.moldau.broker.tiering.UploadSlots;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.CutListener;
import io.moldau.metadata.ImageListener;
import io.moldau.metadata.OffsetCapture;
import io.moldau.proto.backup.Backup;
import io.moldau.proto.backup.BackupChange;
import io.moldau.proto.backup.BackupRequest;
import io.moldau.proto.backup.FailAttempt;
import io.moldau.proto.backup.Failure;
import io.moldau.proto.backup.Restore;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Backups and restores on one broker. Thread-safe.
///
/// The operations only submit a command. Their progress and results are in the metadata
/// ([io.moldau.metadata.backup.Backups]). A future fails with a [BackupException], another
/// `IOException` of the store, or an `ApiException` that has the quorum's reason.
public final class BackupService implements CutListener, ImageListener, AutoCloseable {
    private final BackupContext context;
    private final UploadSlots slots;
    private final BackupRunner backups;
    private final BackupKeeper keeper;
    private final KeyReporter keys;
    private final BackupVerifier verifier;
    private final PieceRepair repair;
    private final RestoreRunner restores;
    private final InheritanceCopier copier;
    private final AtomicBoolean isTicking = new AtomicBoolean();
    private long tickDueMs = Long.MIN_VALUE;
    private volatile boolean isStarted;
    private volatile boolean isClosed;

    /// The caller must register this as the [CutListener], and should as an [ImageListener].
    /// Nothing else runs until [#start()].
    public BackupService(BackupContext context) {
        var options = context.options();
        this.context = context;
        this.slots =
                new UploadSlots(
                        options.concurrentUploads(),
                        new ReplicationThrottle(
                                options.uploadRate(), context.clock().monotonicNanos()),
                        context.clock());
        this.backups = new BackupRunner(context, slots);
        this.keeper = new BackupKeeper(context);
        this.keys = new KeyReporter(context);
        this.verifier = new BackupVerifier(context);
        this.repair = new PieceRepair(context, slots);
        this.restores = new RestoreRunner(context);
        this.copier = new InheritanceCopier(context, slots);
    }

    /// The node must be registered. Every shard runs the work, because any one of them may be
    /// waiting for its disk.
    public void start() {
        isStarted = true;
        context.replicas().shards().all().forEach(shard -> shard.repeat(this::tickMs, this::tick));
    }

    private long tickMs() {
        if (isClosed) {
            return -1;
        }
        var options = context.options();
        return isBusy(context.metadata().image()) ? options.tickMs() : options.slowTickMs();
    }

    private static boolean isBusy(ClusterImage image) {
        var known = image.backups();
        var newest = known.byNumber().isEmpty() ? null : known.byNumber().lastEntry();
        return known.state().hasRequest()
                || known.state().hasRestore()
                || known.state().getInheritancesCount() > 0
                || (newest != null && newest.getValue().getState() == Backup.State.PUBLISHING);
    }

    /// When work begins, ticks until the slow timers of [#start()] have noticed it.
    @Override
    public void onImageChanged(ClusterImage before, ClusterImage after) {
        if (!isStarted || !isBusy(after) || isBusy(before)) {
            return;
        }
        var options = context.options();
        long endMs = context.clock().monotonicMs() + options.slowTickMs();
        LongSupplier delayMs = () -> context.clock().monotonicMs() < endMs ? options.tickMs() : -1;
        for (var shard : context.replicas().shards().all()) {
            shard.offer(() -> {
                tick();
                shard.repeat(delayMs, this::tick);
            });
        }
    }

    /// No shard waits for another, or repeats its work.
    private void tick() {
        if (isClosed || !isTicking.compareAndSet(false, true)) {
            return;
        }
        try {
            long nowMs = context.clock().monotonicMs();
            if (nowMs >= tickDueMs) {
                tickDueMs = nowMs + context.options().tickMs() / 2;
                slots.grant();
                backups.tick();
                keeper.tick(context.metadata().image());
                keys.tick(context.metadata().image());
                verifier.tick(context.metadata().image());
                repair.tick(context.metadata().image());
                restores.tick();
                copier.tick(context.metadata().image());
            }
        } finally {
            isTicking.set(false);
        }
    }

    /// Until the node has registered, the leaderships in the image are those of its previous
    /// process.
    @Override
    public void onCut(ClusterImage image, Supplier<OffsetCapture> offsets) {
        if (isStarted && !isClosed) {
            backups.onCut(image, offsets);
        }
    }

    /// Requests a backup, and returns the ID of the request.
    ///
    /// @param topics empty for all
    /// @param full true to share no records with earlier backups
    public CompletableFuture<Long> create(Collection<String> topics, boolean full) {
        var request =
                BackupRequest.newBuilder()
                        .setId(context.random().getAsLong())
                        .setRequestedMs(context.clock().wallMs())
                        .addAllTopics(new TreeSet<>(topics))
                        .setFull(full)
                        .build();
        return context.call(
                        () -> {
                            var _ = context.ownBackups();
                            return context.keys().load();
                        })
                .thenCompose(_ -> context.submit(BackupChange.newBuilder().setRequest(request)))
                .thenApply(_ -> {
                    // An operator may have put objects back.
                    if (context.metadata()
                                    .image()
                                    .backups()
                                    .state()
                                    .getVerification()
                                    .getDamageCount()
                            > 0) {
                        context.requestRecheck();
                    }
                    return request.getId();
                });
    }

    /// Gives up the backup request with this ID.
    public CompletableFuture<?> cancelBackup(long requestId) {
        var failure =
                Failure.newBuilder()
                        .setRequestId(requestId)
                        .setTimeMs(context.clock().wallMs())
                        .setReason("An operator cancelled the backup.");
        return context.submit(
                BackupChange.newBuilder()
                        .setFail(FailAttempt.newBuilder().setFailure(failure).setPermanent(true)));
    }

    public CompletableFuture<?> delete(long number) {
        return context.submit(BackupChange.newBuilder().setDelete(number));
    }

    /// Returns what a restore would do, after it has checked the key and the list of objects.
    public CompletableFuture<RestorePlan> plan(RestoreRequest request) {
        return context.metadata()
                .barrier()
                .thenCompose(_ -> context.call(() -> RestorePlanner.plan(context, request)));
    }

    /// Begins a result of [#plan].
    public CompletableFuture<?> restore(RestorePlan plan) {
        return context.submit(BackupChange.newBuilder().setBeginRestore(plan.restore()));
    }

    /// Gives up a restore whose topics do not exist yet.
    public CompletableFuture<?> cancelRestore(Restore restore) {
        return context.submit(
                RestoreRunner.end(restore, "An operator cancelled the restore.", context));
    }

    /// Returns the background work of this node that keeps failing and is not in the metadata.
    public List<TieringFailure> failures() {
        return Stream.concat(
                        keeper.activities(),
                        Stream.of(
                                verifier.activity(),
                                repair.activity(),
                                restores.activity(),
                                copier.activity()))
                .map(Activity::failure)
                .filter(Objects::nonNull)
                .toList();
    }

    /// Starts no more work. The owner of the stores and the executors ends the work in progress.
    @Override
    public void close() {
        isClosed = true;
        backups.close();
        restores.close();
    }
}
