package io.moldau.broker.backup.create;

import io.moldau.broker.backup.format.BackupException;
import io.moldau.broker.backup.format.BackupKeys;
import io.moldau.broker.backup.format.BackupStore;
import io.moldau.broker.objectstore.StoredObject;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.backup.Backups;
import io.moldau.proto.backup.Backup;
import io.moldau.proto.backup.LogBackup;
import io.moldau.proto.backup.Piece;
import io.moldau.proto.tiering.TieredLog;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// One pass that deletes the objects to which no backup refers or can ever refer. An attempt shares
/// only objects of the backups that existed when it began and of unsettled attempts, so the state
/// may be of any age. Blocks.
final class BackupSweep {
    private BackupSweep() {}

    /// Returns the number of objects that were deleted.
    static int run(BackupStore store, Backups backups) throws IOException {
        var keys = store.keys();
        var live = new HashMap<String, Set<Piece>>();
        for (var backup : backups.byNumber().values()) {
            for (var log : readLogs(store, backup)) {
                live.computeIfAbsent(keys.pieces(log), _ -> new HashSet<>())
                        .addAll(
                                log.getPiecesList().stream()
                                        .map(BackupSweep::withoutSize)
                                        .toList());
            }
        }
        var unused = new ArrayList<String>();
        for (var prefix :
                List.of(
                        BackupKeys.MANIFESTS,
                        BackupKeys.METADATA,
                        BackupKeys.LOGS,
                        BackupKeys.RECORDS)) {
            store.list(
                    keys.of(prefix),
                    object -> {
                        long number = BackupKeys.numberOf(object).orElse(Long.MAX_VALUE);
                        if (number <= backups.state().getSettledNumber()
                                && !backups.byNumber().containsKey(number)
                                && !isShared(object, live)) {
                            unused.add(object.key());
                        }
                    });
        }
        // The lists are deleted last, so their absence shows that a backup's pieces are gone too.
        var byIsList =
                unused.stream()
                        .collect(
                                Collectors.partitioningBy(
                                        key -> key.startsWith(keys.of(BackupKeys.LOGS))));
        store.store().deleteAll(byIsList.get(false));
        store.store().deleteAll(byIsList.get(true));
        return unused.size();
    }

    /// Deletes the tiered objects below their logs' start offsets that only this backup has kept.
    /// Its manifest must be deleted. Returns false if an attempt suspends deletions.
    static boolean releasePins(BackupStore store, Backup deleted, ClusterImage image)
            throws IOException {
        var others = image.backups().without(deleted.getNumber());
        if (others.suspendsDeletion()) {
            return false;
        }
        var segments = store.segments();
        var logs =
                image.tieredLogs().topics().values().stream()
                        .filter(topic -> deleted.containsPins(topic.generation()))
                        .flatMap(topic -> topic.logs().values().stream())
                        .sorted(
                                Comparator.comparingLong(TieredLog::getGeneration)
                                        .thenComparingInt(TieredLog::getPartition))
                        .toList();
        for (var log : logs) {
            var pinned = deleted.getPinsOrThrow(log.getGeneration());
            if (log.getPartition() >= pinned.getStartOffsetsCount()
                    || pinned.getStartOffsets(log.getPartition()) >= log.getStartOffset()) {
                continue;
            }
            var unused = new ArrayList<String>();
            segments.list(
                    log,
                    (key, object) -> {
                        if (key.endOffset() <= log.getStartOffset()
                                && !others.pins(log, key.startOffset(), key.endOffset())) {
                            unused.add(object.key());
                        }
                        return key.startOffset() >= log.getStartOffset();
                    });
            store.store().deleteAll(unused);
        }
        return true;
    }

    /// Ignores the size, so that a truncated object is kept for its repair.
    private static boolean isShared(StoredObject object, Map<String, Set<Piece>> live) {
        var pieces = live.get(BackupKeys.prefixOf(object));
        return pieces != null
                && BackupKeys.parsePiece(object)
                        .map(BackupSweep::withoutSize)
                        .filter(pieces::contains)
                        .isPresent();
    }

    private static Piece withoutSize(Piece piece) {
        return piece.toBuilder().clearSizeBytes().build();
    }

    private static List<LogBackup> readLogs(BackupStore store, Backup backup) throws IOException {
        try {
            return store.readLogs(backup);
        } catch (BackupException e) {
            throw new IOException(
                    "The backup %1$s is damaged, so it is unknown which objects it needs. No space is freed until it is repaired, or removed with 'moldau backup delete %1$s'. %2$s"
                            .formatted(BackupKeys.idOf(backup), e.getMessage()),
                    e);
        }
    }
}
