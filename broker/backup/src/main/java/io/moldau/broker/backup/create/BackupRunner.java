package io.moldau.broker.backup.create;

import io.moldau.broker.backup.format.BackupException;
import io.moldau.broker.backup.work.BackupContext;
import io.moldau.broker.tiering.Activity;
import io.moldau.broker.tiering.UploadSlots;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.OffsetCapture;
import io.moldau.metadata.TopicImage;
import io.moldau.proto.backup.Attempt;
import io.moldau.proto.backup.Backup;
import io.moldau.proto.backup.BackupChange;
import io.moldau.proto.backup.BackupRequest;
import io.moldau.proto.backup.BackupState;
import io.moldau.proto.backup.BeginAttempt;
import io.moldau.proto.backup.Failure;
import java.util.List;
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

    private final BackupContext context;
    private final UploadSlots slots;
    private final Activity beginning;
    private volatile @Nullable NodeUpload upload;
    private volatile @Nullable AttemptCoordinator coordinator;
    private Failure lastFailure;
    private long retryAtMs = Long.MIN_VALUE;

    public BackupRunner(BackupContext context, UploadSlots slots) {
        this.context = context;
        this.slots = slots;
        this.beginning = new Activity("begin a backup", "backup", context.clock());
        this.lastFailure = context.metadata().image().backups().state().getFailure();
    }

    /// See [CutListener#onCut].
    public synchronized void onCut(ClusterImage image, Supplier<OffsetCapture> offsets) {
        endEarlier(image);
        upload = NodeUpload.begin(context, slots, image);
        if (image.backups().state().getAttempt().getCoordinator() == context.nodeId()) {
            coordinator = new AttemptCoordinator(context, image, offsets.get());
        }
    }

    private void endEarlier(ClusterImage image) {
        long number = image.backups().attemptNumber();
        if (upload != null && upload.number() != number) {
            upload.cancel();
            upload = null;
        }
        if (coordinator != null && coordinator.number() != number) {
            coordinator = null;
        }
    }

    public synchronized void tick() {
        var image = context.metadata().image();
        var state = image.backups().state();
        endEarlier(image);
        if (upload != null) {
            upload.tick(state.getAttempt());
        }
        if (coordinator != null) {
            coordinator.tick(image);
        } else if (state.hasAttempt()) {
            failIfOrphaned(image, state);
        } else if (image.firstLiveBroker() == context.nodeId()
                && image.supports(FeatureLevel.BACKUPS)
                && !state.getAdopting()) {
            noteFailure(state);
            if (!state.hasRequest()) {
                schedule(image);
            } else if (state.getRequest().getFailures() == 0
                    || context.clock().monotonicMs() >= retryAtMs) {
                beginning.start(
                        () -> context.call(() -> begin(image)).thenCompose(context::submit),
                        () -> {});
            }
        }
    }

    private void noteFailure(BackupState state) {
        if (state.hasFailure() && !state.getFailure().equals(lastFailure)) {
            lastFailure = state.getFailure();
            retryAtMs =
                    context.clock().monotonicMs()
                            + (context.options().slowTickMs()
                                    << Math.min(state.getRequest().getFailures(), 6));
            LOGGER.atWarn()
                    .addKeyValue("reason", lastFailure.getReason())
                    .log(state.hasRequest() ? "backup failed; retrying" : "backup failed");
        }
    }

    /// The node that began the attempt has stopped, or has not seen the cut.
    private void failIfOrphaned(ClusterImage image, BackupState state) {
        int owner = state.getAttempt().getCoordinator();
        var node = image.node(owner);
        if (owner == context.nodeId()
                || (image.firstLiveBroker() == context.nodeId()
                        && (node == null || node.fenced()))) {
            var reason = "Node %s stopped before it had completed the backup.".formatted(owner);
            beginning.start(
                    () -> context.submit(AttemptCoordinator.failure(state, reason, false, context)),
                    () -> {});
        }
    }

    private BackupChange.Builder begin(ClusterImage image) {
        var state = image.backups().state();
        try {
            var _ = context.ownBackups();
            var _ = context.keys().load();
        } catch (BackupException e) {
            return AttemptCoordinator.failure(
                    state,
                    "Node %s: %s".formatted(context.nodeId(), e.getMessage()),
                    true,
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

    /// A cluster without topics is not backed up: it may be about to be restored.
    private void schedule(ClusterImage image) {
        var schedule = context.options().schedule().get();
        if (schedule.intervalMs() < 0
                || image.backups().isRestoringCluster()
                || !beginning.isReady()) {
            return;
        }
        long nowMs = context.clock().wallMs();
        long lastMs =
                image.backups().byNumber().values().stream()
                        .filter(backup -> backup.getRequest().getScheduled())
                        .map(Backup::getBegunMs)
                        .reduce(0L, (_, later) -> later);
        var state = image.backups().state();
        if (isWithin(lastMs, schedule.intervalMs(), nowMs)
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
                    () -> context.submit(BackupChange.newBuilder().setRequest(request)), () -> {});
        }
    }

    /// A time far in the future comes from a wrong clock, and must not stop the schedule.
    private static boolean isWithin(long timeMs, long intervalMs, long nowMs) {
        return timeMs > 0 && Math.abs(nowMs - timeMs) < intervalMs;
    }

    public synchronized void close() {
        endEarlier(ClusterImage.empty());
    }
}
