package io.moldau.broker.backup.create;

import io.moldau.broker.backup.format.BackupException;
import io.moldau.broker.backup.format.BackupKeys;
import io.moldau.broker.backup.format.BackupStore;
import io.moldau.broker.backup.work.BackupContext;
import io.moldau.broker.tiering.Activity;
import io.moldau.broker.tiering.UploadSlots;
import io.moldau.env.ExponentialBackoff;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.OffsetCapture;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.Role;
import io.moldau.metadata.TopicImage;
import io.moldau.proto.backup.Attempt;
import io.moldau.proto.backup.Backup;
import io.moldau.proto.backup.BackupChange;
import io.moldau.proto.backup.BackupRequest;
import io.moldau.proto.backup.BackupState;
import io.moldau.proto.backup.BeginAttempt;
import io.moldau.proto.backup.Failure;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Takes this node's part in backups. The first live broker also requests the scheduled ones and
/// begins each attempt. Thread-safe.
public final class BackupRunner {
    private static final Logger LOGGER = LoggerFactory.getLogger(BackupRunner.class);

    /// After a scheduled backup has failed for good, the next one is requested within this time.
    private static final long RESCHEDULE_MS = 60_000;

    private static final long PAUSE_MS_MAX = 60_000;

    /// What this node does in the attempt with this number.
    private record Part(
            long number, @Nullable NodeUpload upload, @Nullable AttemptCoordinator coordinator) {}

    private final BackupContext context;
    private final UploadSlots slots;
    private final Activity beginning;
    private final AtomicReference<@Nullable Part> current = new AtomicReference<>();
    private Failure lastFailure;
    private long retryAtMs = Long.MIN_VALUE;

    public BackupRunner(BackupContext context, UploadSlots slots) {
        this.context = context;
        this.slots = slots;
        this.beginning = new Activity("begin a backup", "backup", context.clock());
        this.lastFailure = context.metadata().image().backups().state().getFailure();
    }

    /// See [CutListener#onCut]. Takes no lock, because [#tick()] may wait for the quorum.
    public void onCut(ClusterImage image, Supplier<OffsetCapture> offsets) {
        var attempt = image.backups().state().getAttempt();
        var upload = NodeUpload.begin(context, slots, image);
        var coordinator =
                attempt.getCoordinator() == context.nodeId()
                        ? new AttemptCoordinator(context, image, offsets.get())
                        : null;
        cancel(current.getAndSet(new Part(attempt.getNumber(), upload, coordinator)));
    }

    private static void cancel(@Nullable Part part) {
        if (part != null && part.upload() != null) {
            part.upload().cancel();
        }
    }

    /// One thread at a time may call this.
    public void tick() {
        var part = current.get(); // Read first, so that the image is at least as new.
        var image = context.metadata().image();
        var state = image.backups().state();
        if (part != null && part.number() != image.backups().attemptNumber()) {
            current.compareAndSet(part, null);
            cancel(part);
            part = null;
        }
        if (part != null && part.upload() != null) {
            part.upload().tick(state.getAttempt());
        }
        if (part != null && part.coordinator() != null) {
            part.coordinator().tick(image);
        } else if (state.hasAttempt()) {
            failIfOrphaned(image, state);
        } else if (image.firstLiveBroker() == context.nodeId() && !state.getAdopting()) {
            noteFailure(state);
            if (!state.hasRequest()) {
                schedule(image);
            } else if (context.access() != null && context.access().isPreparing()) {
                context.access().tick();
            } else if (state.getRequest().getFailures() == 0
                    || context.clock().monotonicMs() >= retryAtMs) {
                beginning.start(
                        () ->
                                context.call(() -> begin(image))
                                        .thenCompose(change ->
                                                context.submit(Role.FirstBroker.of(image), change)),
                        () -> {});
            }
        }
    }

    private void noteFailure(BackupState state) {
        if (state.hasFailure() && !state.getFailure().equals(lastFailure)) {
            lastFailure = state.getFailure();
            retryAtMs =
                    context.clock().monotonicMs()
                            + ExponentialBackoff.doubled(
                                    context.options().slowTickMs(),
                                    Math.min(state.getRequest().getFailures(), 6));
            LOGGER.atWarn()
                    .addKeyValue("reason", lastFailure.getReason())
                    .log(state.hasRequest() ? "backup failed; retrying" : "backup failed");
        }
    }

    /// The node that began the attempt has stopped, or has not seen the cut.
    private void failIfOrphaned(ClusterImage image, BackupState state) {
        int owner = state.getAttempt().getCoordinator();
        var node = image.node(owner);
        if (owner == context.nodeId()) {
            // The image of the cut is visible before onCut is called.
            beginning.start(
                    () ->
                            context.metadata()
                                    .barrier()
                                    .thenCompose(_ ->
                                            hasSeenCut(state)
                                                    ? CompletableFuture.completedFuture(null)
                                                    : failOrphan(
                                                            new Role.BackupCoordinator(
                                                                    state.getAttempt().getNumber()),
                                                            state)),
                    () -> {});
        } else if (image.firstLiveBroker() == context.nodeId() && (node == null || node.fenced())) {
            beginning.start(() -> failOrphan(Role.FirstBroker.of(image), state), () -> {});
        }
    }

    private boolean hasSeenCut(BackupState state) {
        var part = current.get();
        return part != null && part.number() == state.getAttempt().getNumber();
    }

    private CompletableFuture<Outcome> failOrphan(Role role, BackupState state) {
        var reason =
                "Node %s stopped before it had completed the backup."
                        .formatted(state.getAttempt().getCoordinator());
        return context.submit(role, AttemptCoordinator.failure(state, reason, false, context));
    }

    private BackupChange.Builder begin(ClusterImage image) {
        var state = image.backups().state();
        try {
            var store = context.ownBackups();
            var _ = context.keys().load();
            var obstacle = context.access().obstacle();
            if (obstacle == null || context.access().isFound()) {
                checkNoLaterBackup(store, state.getLastNumber());
            }
            if (obstacle != null) {
                throw new BackupException(obstacle + ".");
            }
        } catch (IOException e) {
            return AttemptCoordinator.failure(
                    state,
                    "Node %s: %s".formatted(context.nodeId(), BackupException.describe(e)),
                    e instanceof BackupException,
                    context);
        }
        var obstacle = Selection.obstacle(image);
        if (obstacle != null) {
            return AttemptCoordinator.failure(state, obstacle, false, context);
        }
        var attempt =
                Attempt.newBuilder()
                        .setNumber(state.getLastNumber() + 1)
                        .setBegunMs(context.clock().wallMs())
                        .setCoordinator(context.nodeId());
        return BackupChange.newBuilder()
                .setBegin(
                        BeginAttempt.newBuilder()
                                .setRequestId(state.getRequest().getId())
                                .setAttempt(attempt));
    }

    /// A cluster that was started empty with a fixed ID would overwrite the objects of its
    /// predecessor's backups, and later sweep them.
    private static void checkNoLaterBackup(BackupStore store, long lastNumber) throws IOException {
        var prefix = store.keys().manifest("");
        store.list(
                prefix,
                object -> {
                    if (BackupKeys.numberOf(object).orElse(0L) > lastNumber) {
                        throw new BackupException(
                                "The store has the backup %s, which another cluster with the ID %s has made, or this one before its metadata was replaced by an older copy. A new backup would damage it. Use another remote.storage.url or cluster ID. If that cluster no longer runs, 'moldau remote take-over' adopts its backups under %s."
                                        .formatted(
                                                object.key().substring(prefix.length()),
                                                store.keys().clusterId(),
                                                store.keys().of("backups/")));
                    }
                });
    }

    /// A cluster without topics is not backed up: it may be about to be restored.
    private void schedule(ClusterImage image) {
        var schedule = context.options().schedule().get();
        if (schedule.intervalMs() < 0
                || image.backups().isRestoringCluster()
                || !beginning.isReady()) {
            return;
        }
        long nowMs = context.clock().wallMs();
        var last =
                image.backups().byNumber().values().stream()
                        .filter(backup -> backup.getRequest().getScheduled())
                        .reduce(Backup.getDefaultInstance(), (_, later) -> later);
        // An attempt suspends deletions, so they need a pause between backups that outlast the
        // interval.
        long pauseMs = Math.min(schedule.intervalMs() / 4, PAUSE_MS_MAX);
        var state = image.backups().state();
        if (isWithin(last.getBegunMs(), schedule.intervalMs(), nowMs)
                || isWithin(last.getCompletedMs(), pauseMs, nowMs)
                || (state.hasFailure()
                        && isWithin(
                                state.getFailure().getTimeMs(),
                                Math.min(schedule.intervalMs(), RESCHEDULE_MS),
                                nowMs))) {
            return;
        }
        var pattern = schedule.topics();
        var names =
                Selection.topicsOf(image).stream()
                        .map(TopicImage::name)
                        .filter(name -> pattern == null || pattern.matcher(name).matches())
                        .toList();
        if (!names.isEmpty()) {
            var request =
                    BackupRequest.newBuilder()
                            .setId(context.random().getAsLong())
                            .setRequestedMs(nowMs)
                            .setScheduled(true)
                            .addAllTopics(pattern == null ? List.of() : names);
            beginning.start(
                    () ->
                            context.submit(
                                    Role.FirstBroker.of(image),
                                    BackupChange.newBuilder().setRequest(request)),
                    () -> {});
        }
    }

    /// A time far in the future comes from a wrong clock, and must not stop the schedule.
    private static boolean isWithin(long timeMs, long intervalMs, long nowMs) {
        return timeMs > 0 && Math.abs(nowMs - timeMs) < intervalMs;
    }

    public void close() {
        cancel(current.getAndSet(null));
    }
}
