package io.moldau.broker.backup.create;

import io.moldau.broker.backup.format.BackupCatalog;
import io.moldau.broker.backup.format.BackupException;
import io.moldau.broker.backup.format.BackupKeys;
import io.moldau.broker.backup.work.BackupContext;
import io.moldau.broker.backup.work.Lanes;
import io.moldau.broker.backup.work.Manifests;
import io.moldau.broker.tiering.Activity;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.Role;
import io.moldau.metadata.StoreClaims;
import io.moldau.metadata.backup.Backups;
import io.moldau.proto.backup.Adoption;
import io.moldau.proto.backup.Backup;
import io.moldau.proto.backup.BackupChange;
import io.moldau.proto.backup.BackupState;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Makes the store agree with the list of backups: writes and deletes manifests, applies the
/// retention and sweeps. The first live broker does that. Thread-safe.
public final class BackupKeeper {
    private static final Logger LOGGER = LoggerFactory.getLogger(BackupKeeper.class);

    /// An adoption takes several commands if its backups are larger than this.
    private static final int ADOPTION_BYTES_MAX = 512 << 10;

    /// A backup that is being deleted, and when this node had deleted its manifest.
    private record Unlisted(Backup backup, long atMs) {}

    private final BackupContext context;
    private final Activity publication;
    private final Activity deletion;
    private final Activity sweep;

    private final Map<Long, Unlisted> unlisted = new ConcurrentHashMap<>();

    /// The backups that this node has deleted because of the retention.
    private final Set<Long> expiring = ConcurrentHashMap.newKeySet();

    private volatile long sweepDueMs = Long.MIN_VALUE;
    private long sweptMoveId;

    public BackupKeeper(BackupContext context) {
        this.context = context;
        this.publication =
                new Activity("list a backup in the object store", "backup", context.clock());
        this.deletion = new Activity("delete a backup", "backup", context.clock());
        this.sweep =
                new Activity("delete the objects of deleted backups", "backup", context.clock());
    }

    /// One thread at a time may call this.
    public void tick(ClusterImage image) {
        var backups = image.backups();
        var role = Role.FirstBroker.of(image);
        if (context.store() == null || role.nodeId() != context.nodeId()) {
            activities().forEach(Activity::clearFailure);
            expiring.clear();
            sweepDueMs = Long.MIN_VALUE;
        } else if (!context.access().isFound()) {
            // The check of the store reports why.
            activities().forEach(Activity::clearFailure);
        } else if (backups.state().getAdopting()) {
            publication.start(
                    () ->
                            context.call(() -> adopt(backups))
                                    .thenCompose(changes ->
                                            Lanes.run(
                                                    changes,
                                                    1,
                                                    change ->
                                                            context.submit(role, change)
                                                                    .thenApply(_ -> true))),
                    () -> {});
        } else if (backups.state().getLastNumber() > 0) {
            for (var each : unlisted.values()) {
                if (!backups.byNumber().containsKey(each.backup().getNumber())) {
                    onForgotten(each.backup());
                }
            }
            publish(role, backups);
            expire(role, backups);
            // The target of a move may have had earlier copies of objects that were deleted since.
            long moveId = new StoreClaims(image).state().getCompletedMove().getId();
            sweepDueMs = moveId == sweptMoveId ? sweepDueMs : Long.MIN_VALUE;
            sweptMoveId = moveId;
            if (!context.access().mayDelete()) {
                return;
            }
            delete(role, backups);
            if (context.clock().monotonicMs() >= sweepDueMs && sweep.isReady()) {
                sweepDueMs = context.clock().monotonicMs() + context.options().sweepIntervalMs();
                sweep.start(
                        () ->
                                context.call(() -> BackupSweep.run(context.ownBackups(), backups))
                                        .whenComplete((_, cause) -> {
                                            if (cause != null) {
                                                sweepDueMs = Long.MIN_VALUE;
                                            }
                                        }),
                        () -> {});
            }
        }
    }

    /// A store without any of the known backups is more likely the wrong one.
    private Deque<BackupChange.Builder> adopt(Backups known) throws IOException {
        var store = context.ownBackups();
        var entries = BackupCatalog.list(store.store(), store.keys().clusterId());
        if (entries.isEmpty() && !known.published().isEmpty()) {
            throw new BackupException(
                    "The store has none of this cluster's backups. Correct remote.storage.url, or remove them from the list with 'moldau backup delete'.");
        }
        var changes = new ArrayDeque<BackupChange.Builder>();
        var last = Adoption.newBuilder();
        var part = Adoption.newBuilder().setPartial(true);
        long partBytes = 0;
        for (var entry : entries) {
            var before = known.byNumber().get(entry.number());
            var backup =
                    entry.backup() == null
                                    || (before != null
                                            && before.getState() == Backup.State.DELETING)
                            ? before
                            : entry.backup();
            if (backup == null) {
                continue;
            }
            last.addNumbers(backup.getNumber());
            if (!backup.equals(before)) {
                part.addBackups(backup);
                partBytes += backup.getSerializedSize();
            }
            if (partBytes > ADOPTION_BYTES_MAX) {
                changes.add(BackupChange.newBuilder().setAdopt(part));
                part.clearBackups();
                partBytes = 0;
            }
        }
        changes.add(BackupChange.newBuilder().setAdopt(last.addAllBackups(part.getBackupsList())));
        return changes;
    }

    private void publish(Role role, Backups backups) {
        inState(backups, Backup.State.PUBLISHING)
                .findFirst()
                .ifPresentOrElse(
                        backup ->
                                publication.start(
                                        () ->
                                                context.call(
                                                                () -> {
                                                                    Manifests.write(
                                                                            context, backup);
                                                                    return BackupChange.newBuilder()
                                                                            .setPublish(
                                                                                    backup
                                                                                            .getNumber());
                                                                })
                                                        .thenCompose(change ->
                                                                context.submit(role, change)),
                                        () ->
                                                LOGGER.atInfo()
                                                        .addKeyValue("id", BackupKeys.idOf(backup))
                                                        .addKeyValue(
                                                                "uploadedBytes",
                                                                backup.getUploadedBytes())
                                                        .log("backup complete")),
                        publication::clearFailure);
    }

    private static Stream<Backup> inState(Backups backups, Backup.State state) {
        return backups.byNumber().values().stream().filter(backup -> backup.getState() == state);
    }

    /// Changes only the metadata, so that backups continue while nothing may be deleted.
    private void expire(Role role, Backups backups) {
        if (!deletion.isReady()) {
            return;
        }
        var expired =
                Retention.next(
                        backups,
                        context.options().schedule().get().retentionMs(),
                        2 * context.options().deletionDelayMs(),
                        context.clock().wallMs());
        if (expired.isPresent()) {
            expiring.add(expired.get().getNumber());
            deletion.start(
                    () ->
                            context.submit(
                                    role,
                                    BackupChange.newBuilder().setDelete(expired.get().getNumber())),
                    () -> {});
        }
    }

    private void delete(Role role, Backups backups) {
        if (!deletion.isReady()) {
            return;
        }
        if (hasAbandonedAttempts(backups.state())) {
            deletion.start(
                    () ->
                            context.submit(
                                    role,
                                    BackupChange.newBuilder()
                                            .setSettle(backups.state().getLastNumber())),
                    () -> sweepDueMs = Long.MIN_VALUE);
            return;
        }
        var deleting = inState(backups, Backup.State.DELETING).toList();
        var listed =
                deleting.stream()
                        .filter(backup -> !unlisted.containsKey(backup.getNumber()))
                        .findFirst();
        if (listed.isPresent()) {
            deletion.start(
                    () -> unlist(listed.get()),
                    () ->
                            unlisted.put(
                                    listed.get().getNumber(),
                                    new Unlisted(listed.get(), context.clock().monotonicMs())));
        } else if (!backups.state().hasAttempt()) {
            deleting.stream()
                    .filter(this::hasNoWritesInFlight)
                    .findFirst()
                    .ifPresent(backup -> deletion.start(() -> forget(role, backup), () -> {}));
        }
    }

    /// The leaders' periodic sweeps delete the tiered objects of an expired backup.
    private CompletableFuture<?> forget(Role role, Backup backup) {
        return unlist(backup)
                .thenCompose(_ ->
                        expiring.contains(backup.getNumber())
                                ? CompletableFuture.completedFuture(true)
                                : context.call(() ->
                                        BackupSweep.releasePins(
                                                context.ownBackups(),
                                                backup,
                                                context.metadata().image())))
                .thenCompose(isReleased ->
                        isReleased
                                ? context.submit(
                                        role,
                                        BackupChange.newBuilder().setForget(backup.getNumber()))
                                : CompletableFuture.completedFuture(null));
    }

    /// Returns true if a request has failed for good, and none has followed that reuses its pieces.
    private boolean hasAbandonedAttempts(BackupState state) {
        return !state.hasRequest()
                && state.getSettledNumber() < state.getLastNumber()
                && Math.abs(context.clock().wallMs() - state.getFailure().getTimeMs())
                        >= context.options().sweepIntervalMs();
    }

    /// Until then, writes that timed out could list the backup again.
    private boolean hasNoWritesInFlight(Backup backup) {
        long delayMs = context.options().deletionDelayMs();
        return context.clock().wallMs() - backup.getCompletedMs() > 2 * delayMs
                || context.clock().monotonicMs() - unlisted.get(backup.getNumber()).atMs()
                        >= delayMs;
    }

    private CompletableFuture<Boolean> unlist(Backup backup) {
        return context.call(() -> {
            var store = context.ownBackups();
            store.store().delete(store.keys().manifest(BackupKeys.idOf(backup)));
            store.store().delete(store.keys().of(backup.getMetadata().getKey()));
            return true;
        });
    }

    /// A sweep reads the lists of all backups, so it does not follow each expiry.
    private void onForgotten(Backup backup) {
        unlisted.remove(backup.getNumber());
        if (!expiring.remove(backup.getNumber())) {
            sweepDueMs = Long.MIN_VALUE;
        }
        LOGGER.atInfo().addKeyValue("id", BackupKeys.idOf(backup)).log("backup deleted");
    }

    public Stream<Activity> activities() {
        return Stream.of(publication, deletion, sweep);
    }
}
