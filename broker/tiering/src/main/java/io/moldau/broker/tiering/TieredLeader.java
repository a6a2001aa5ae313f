package io.moldau.broker.tiering;

import io.moldau.broker.metrics.RemoteStats;
import io.moldau.broker.partition.Partition;
import io.moldau.broker.tiering.format.LogDiscovery;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.StoreClaims;
import io.moldau.proto.tiering.LogChange;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The background work for one tiered partition while this node leads it. Confined to the
/// partition's shard thread, except where noted.
final class TieredLeader {
    /// Retention is checked after each upload, and otherwise in every so many task intervals.
    private static final int RETENTION_INTERVALS = 5;

    private final Partition partition;
    private final TieringContext context;
    private final SegmentUploader uploader;
    private final RemoteRetention retention;
    private final Activity deletion;
    private final Activity adoption;
    private long retentionDueMs = Long.MIN_VALUE;
    private long sweepDueMs;
    private long sweptMoveId;
    private int sweptRewoundEpoch;
    private final UploadLag lag = new UploadLag();
    private volatile RemoteStats.@Nullable Led measured;

    TieredLeader(Partition partition, TieringContext context) {
        this.partition = partition;
        this.context = context;
        this.uploader =
                new SegmentUploader(
                        partition,
                        context,
                        () -> partition.shard().offer(this::onCommitted),
                        () -> partition.shard().offer(this::onAbandoned));
        this.retention = new RemoteRetention(partition, context);
        this.deletion = new Activity("delete objects", partition.name(), context.clock());
        this.adoption =
                new Activity(
                        "compare the recovered metadata with the object store",
                        partition.name(),
                        context.clock());
        this.sweptMoveId = lastMoveId();
        // A random start spreads the listings, and makes progress although leaders change.
        this.sweepDueMs =
                nowMs()
                        + Math.floorMod(
                                context.workers().random().getAsLong(),
                                context.options().sweepIntervalMs());
    }

    /// Starts the work that is due.
    void step() {
        var leadership = Leadership.of(partition);
        if (leadership == null) {
            return;
        }
        if (leadership.log().getAdopting()) {
            adopt(leadership);
            return;
        }
        // A query would open the log on the shard thread.
        if (!partition.replica().logHandle().isOpeningAsync()) {
            stepLocalLog(leadership);
        }
        deleteObjects(leadership);
    }

    private void stepLocalLog(Leadership leadership) {
        partition.query(
                local -> {
                    uploader.step(leadership, local);
                    measured =
                            lag.measure(
                                    partition, leadership.log(), local, context.clock().wallMs());
                    retention.commitLocalStart(leadership, local);
                    if (nowMs() >= retentionDueMs && !uploader.delaysRetention()) {
                        retentionDueMs =
                                nowMs() + RETENTION_INTERVALS * context.options().taskIntervalMs();
                        retention.step(leadership, local);
                    }
                    return true;
                },
                false);
    }

    private void onCommitted() {
        retentionDueMs = nowMs();
        step();
    }

    private void onAbandoned() {
        sweepDueMs = Math.min(sweepDueMs, nowMs() + context.options().deletionDelayMs());
    }

    private void adopt(Leadership leadership) {
        if (context.access().isFound()) {
            adoption.start(
                    () ->
                            Activity.call(
                                            context.workers().maintenance(),
                                            () ->
                                                    LogDiscovery.discover(
                                                            context.reader(), leadership.log()))
                                    .thenCompose(found ->
                                            submit(
                                                    leadership,
                                                    LogChange.newBuilder().setAdopt(found))),
                    () -> {});
        }
    }

    private void deleteObjects(Leadership leadership) {
        var log = leadership.log();
        boolean hasDeleted =
                log.getDeletedOffset() < log.getStartOffset() && log.getNextNumber() > 0;
        // The target of a move may have had earlier copies of objects that were deleted since.
        long moveId = lastMoveId();
        boolean isSwept = moveId == sweptMoveId && log.getRewoundEpoch() == sweptRewoundEpoch;
        sweepDueMs = isSwept ? sweepDueMs : nowMs();
        sweptRewoundEpoch = log.getRewoundEpoch();
        sweptMoveId = moveId;
        boolean sweeps = nowMs() >= sweepDueMs;
        var image = context.commands().metadata().image();
        if ((!hasDeleted && !sweeps)
                || image.backups().suspendsDeletion()
                || !deletion.isReady()
                || !context.access().mayDelete()) {
            return;
        }
        long intervalMs = context.options().sweepIntervalMs();
        sweepDueMs = sweeps ? nowMs() + intervalMs : sweepDueMs;
        var stats = context.stats().of(partition.name().topic());
        deletion.start(
                () ->
                        Activity.call(
                                        context.workers().maintenance(),
                                        () -> {
                                            new ObjectSweep(
                                                            context.reader(),
                                                            leadership,
                                                            image,
                                                            stats.deletions())
                                                    .run(sweeps);
                                            return LogChange.newBuilder()
                                                    .setDeletedOffset(log.getStartOffset());
                                        })
                                .whenComplete((_, failure) -> {
                                    if (failure != null) {
                                        stats.deletionErrors().increment();
                                        partition
                                                .shard()
                                                .offer(() ->
                                                        sweepDueMs = sweeps ? nowMs() : sweepDueMs);
                                    }
                                })
                                .thenCompose(change ->
                                        hasDeleted
                                                ? submit(leadership, change)
                                                : CompletableFuture.completedFuture(null)),
                () -> {});
    }

    private CompletableFuture<Outcome> submit(Leadership leadership, LogChange.Builder change) {
        return context.commands().submit(leadership.log(), leadership.epoch(), change);
    }

    private long lastMoveId() {
        return new StoreClaims(context.commands().metadata().image())
                .state()
                .getCompletedMove()
                .getId();
    }

    private long nowMs() {
        return context.clock().monotonicMs();
    }

    /// May be called from any thread.
    Stream<TieringFailure> failures() {
        return Stream.of(
                        adoption.failure(),
                        uploader.failure(),
                        retention.failure(),
                        deletion.failure())
                .filter(Objects::nonNull);
    }

    /// Returns the state at the last step, if there was one. May be called from any thread.
    Stream<RemoteStats.Led> measured() {
        return Stream.ofNullable(measured);
    }
}
