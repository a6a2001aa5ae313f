package io.moldau.broker.backup.verify;

import io.moldau.broker.backup.format.ObjectSources;
import io.moldau.broker.backup.work.BackupContext;
import io.moldau.broker.objectstore.ObjectStore;
import io.moldau.broker.objectstore.StoredObject;
import io.moldau.broker.tiering.Activity;
import io.moldau.broker.tiering.read.StoreCalls;
import io.moldau.metadata.ClusterImage;
import io.moldau.proto.backup.BackupChange;
import io.moldau.proto.backup.Verification;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Verifies the retained backups in the background. The first live broker does that. Thread-safe.
///
/// A scan finds missing objects by listing. A reading finds corrupt ones: it reads the objects in
/// the order of their keys, at a limited rate. The results and the position are in the metadata, so
/// another broker continues the work.
public final class BackupVerifier {
    /// How often damage is checked again, in case an operator has put the objects back.
    private static final int SLOW_TICKS_PER_RESCAN = 7_200;

    private static final int SLOW_TICKS_PER_SAVE = 120;

    /// A smaller object counts as this size, which limits the rate of requests.
    private static final long OBJECT_BYTES_MIN = 256 << 10;

    private final BackupContext context;
    private final Activity verifying;
    private volatile long readDueMs = Long.MIN_VALUE;

    /// Only the attempts of `verifying` use it.
    private volatile @Nullable Position position;

    /// The progress of a reading since the result with this version.
    private record Position(
            long version, long sinceMs, String afterKey, Deque<StoredObject> listed) {}

    public BackupVerifier(BackupContext context) {
        this.context = context;
        this.verifying = new Activity("verify the backups", "backup", context.clock());
    }

    public void tick(ClusterImage image) {
        var state = image.backups().state();
        var last = state.getVerification();
        if (context.store() == null
                || !context.access().isFound()
                || image.firstLiveBroker() != context.nodeId()
                || state.getAdopting()
                || (image.backups().byNumber().isEmpty() && last.getDamageCount() == 0)) {
            verifying.clearFailure();
            return;
        }
        long nowMs = context.clock().wallMs();
        long intervalMs = context.options().schedule().get().verifyIntervalMs();
        boolean isReading = last.getReadEndedMs() == 0;
        var next = last.toBuilder().setVersion(last.getVersion() + 1);
        if (last.getVersion() == 0) { // The intervals begin with the first backup.
            start(() -> next.setListedMs(nowMs).setReadBegunMs(nowMs).setReadEndedMs(nowMs));
        } else if (last.getRechecks() != state.getRechecks()
                || isOver(last.getListedMs(), scanIntervalMs(last, intervalMs))) {
            start(() -> scan(image, next.setListedMs(nowMs).setRechecks(state.getRechecks())));
        } else if (intervalMs >= 0 && isReading) {
            if (context.clock().monotonicMs() >= readDueMs) {
                start(() -> read(image, next));
            }
        } else if (isOver(last.getReadBegunMs(), intervalMs)) {
            start(() -> next.setReadBegunMs(nowMs).clearReadEndedMs().clearAfterKey());
        } else {
            verifying.clearFailure();
        }
    }

    /// Records what the copy of a restored topic has found. Its objects are not in the cluster's
    /// store yet, so the verification does not read them. Blocks, but does not wait for the quorum.
    public static void record(BackupContext context, String key, boolean isCorrupt)
            throws IOException {
        var image = context.metadata().image();
        var corrupt = new TreeSet<>(image.backups().corruptKeys());
        if (isCorrupt ? corrupt.add(key) : corrupt.remove(key)) {
            var last = image.backups().state().getVerification();
            var next =
                    new DamageScan(context, image, corrupt)
                            .run(last.toBuilder().setVersion(last.getVersion() + 1));
            var _ = context.submit(BackupChange.newBuilder().setVerify(next));
        }
    }

    private long scanIntervalMs(Verification last, long readIntervalMs) {
        long periodicMs = Math.min(readIntervalMs, context.options().sweepIntervalMs());
        long rescanMs = SLOW_TICKS_PER_RESCAN * context.options().slowTickMs();
        return last.getDamageCount() > 0 && (periodicMs < 0 || rescanMs < periodicMs)
                ? rescanMs
                : periodicMs;
    }

    /// A time far in the future comes from a wrong clock.
    private boolean isOver(long sinceMs, long intervalMs) {
        return intervalMs >= 0 && Math.abs(context.clock().wallMs() - sinceMs) >= intervalMs;
    }

    /// @param step returns null if it has nothing to record
    private void start(StoreCalls.Call<Verification.@Nullable Builder> step) {
        verifying.start(
                () ->
                        Activity.call(context.transfers(), step)
                                .thenCompose(result ->
                                        result == null
                                                ? CompletableFuture.completedFuture(null)
                                                : context.submit(
                                                        BackupChange.newBuilder()
                                                                .setVerify(result))),
                () -> {});
    }

    private Verification.Builder scan(ClusterImage image, Verification.Builder next)
            throws IOException {
        var check = new ObjectCheck(context.ownBackups(), image.backups());
        var corrupt = new TreeSet<String>();
        var inherited = ObjectSources.byPrefix(image).keySet();
        for (var key : new TreeSet<>(image.backups().corruptKeys())) {
            var object = check.find(key);
            if (object.isPresent()
                    ? check.isCorrupt(object.get())
                    : inherited.stream().anyMatch(key::startsWith)) {
                corrupt.add(key);
            }
        }
        var reading = position;
        if (reading != null && reading.version() == next.getVersion() - 1) {
            next.setAfterKey(reading.afterKey());
        }
        // The interval begins now, so that a slow scan leaves time for the reading.
        return new DamageScan(context, image, corrupt)
                .run(next)
                .setListedMs(context.clock().wallMs());
    }

    /// Reads as many objects as the rate allows in a slow tick, and at least one.
    private Verification.@Nullable Builder read(ClusterImage image, Verification.Builder next)
            throws IOException {
        var store = context.ownBackups();
        var check = new ObjectCheck(store, image.backups());
        var corrupt = new TreeSet<>(image.backups().corruptKeys());
        long startMs = context.clock().monotonicMs();
        long tickMs = context.options().slowTickMs();
        double bytesPerMs = context.options().schedule().get().verifyRate() / 1000.0;
        var at = position;
        position = null; // A failure discards the findings, so the objects must be read again.
        if (at == null || at.version() != next.getVersion() - 1) {
            at =
                    new Position(
                            next.getVersion() - 1, startMs, next.getAfterKey(), new ArrayDeque<>());
        }
        if (at.listed().isEmpty()) {
            at.listed()
                    .addAll(
                            store.store()
                                    .list(
                                            store.keys().of(""),
                                            at.afterKey(),
                                            ObjectStore.PAGE_OBJECTS)
                                    .objects());
            if (at.listed().isEmpty()) {
                return next.setReadEndedMs(context.clock().wallMs()).clearAfterKey();
            }
        }
        double costMs = 0;
        boolean hasFound = false;
        while (!at.listed().isEmpty()
                && Math.max(costMs, (double) (context.clock().monotonicMs() - startMs)) < tickMs) {
            var object = at.listed().getFirst();
            if (check.covers(object) && !corrupt.contains(object.key())) {
                costMs += Math.max(OBJECT_BYTES_MIN, object.sizeBytes()) / bytesPerMs;
                readDueMs = startMs + (long) costMs;
                hasFound |= check.isCorrupt(object) && corrupt.add(object.key());
            }
            at.listed().removeFirst();
            at = new Position(at.version(), at.sinceMs(), object.key(), at.listed());
        }
        // The position is kept only if nothing is lost with a failed command.
        position = hasFound ? null : at;
        next.setAfterKey(at.afterKey());
        if (hasFound) {
            return new DamageScan(context, image, corrupt).run(next);
        }
        return startMs - at.sinceMs() >= SLOW_TICKS_PER_SAVE * tickMs ? next : null;
    }

    public Activity activity() {
        return verifying;
    }
}
