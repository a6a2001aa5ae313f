package io.moldau.metadata.backup;

import io.moldau.proto.backup.Backup;
import io.moldau.proto.backup.BackupState;
import io.moldau.proto.backup.Damage;
import io.moldau.proto.backup.Inheritance;
import io.moldau.proto.backup.Restore;
import io.moldau.proto.backup.Source;
import io.moldau.proto.tiering.TieredLog;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/// The backups of a cluster, and the backup or restore in progress. Immutable. `backup.proto`
/// documents the fields of the values.
public record Backups(PSortedMap<Long, Backup> byNumber, BackupState state) {
    public static final Backups EMPTY =
            new Backups(TreePMap.empty(), BackupState.getDefaultInstance());

    /// The most backups that a cluster keeps.
    public static final int BACKUPS_MAX = 2_000;

    /// The most gaps that a backup lists.
    public static final int GAPS_MAX = 20;

    /// The most damaged objects that the state lists.
    public static final int DAMAGE_MAX = 200;

    public Backups with(Backup backup) {
        return new Backups(byNumber.plus(backup.getNumber(), backup), state);
    }

    public Backups with(BackupState.Builder changed) {
        return new Backups(byNumber, changed.build());
    }

    public Backups without(long number) {
        return new Backups(byNumber.minus(number), state);
    }

    /// Returns the backups that have a manifest, oldest first.
    public List<Backup> published() {
        return byNumber.values().stream()
                .filter(backup -> backup.getState() == Backup.State.COMPLETE)
                .toList();
    }

    /// Returns the published backups that have neither gaps nor known damage, oldest first.
    public List<Backup> complete() {
        return published().stream()
                .filter(backup -> backup.getGapCount() == 0 && !isDamaged(backup))
                .toList();
    }

    /// Returns true if the verification has found that the backup needs a missing or corrupt
    /// object.
    public boolean isDamaged(Backup backup) {
        return Collections.binarySearch(
                        state.getVerification().getDamagedNumbersList(), backup.getNumber())
                >= 0;
    }

    /// Returns the keys of the objects that the store lists, but that are known to be corrupt.
    public Set<String> corruptKeys() {
        return state.getVerification().getDamageList().stream()
                .filter(Damage::getCorrupt)
                .map(damage -> damage.getGap().getKey())
                .collect(Collectors.toSet());
    }

    /// Returns the number of the attempt in progress, or 0.
    public long attemptNumber() {
        return state.getAttempt().getNumber();
    }

    public @Nullable Restore restore() {
        return state.hasRestore() ? state.getRestore() : null;
    }

    /// Returns true while the metadata is only partly restored, so that no client may be served.
    public boolean isRestoringCluster() {
        return state.getRestore().getWholeCluster();
    }

    /// Returns the partitions that the node downloads in the restore in progress, by topic ID.
    public Map<Uuid, Set<Integer>> stagedReplicas(int nodeId) {
        var replicas = new HashMap<Uuid, Set<Integer>>();
        if (!state.getRestore().getPublished()) {
            for (var topic : state.getRestore().getTopicsList()) {
                for (int i = 0; i < topic.getPartitionsCount(); i++) {
                    if (topic.getPartitions(i).getReplicasList().contains(nodeId)) {
                        replicas.computeIfAbsent(
                                        Uuid.fromString(topic.getTopicId()), _ -> new HashSet<>())
                                .add(i);
                    }
                }
            }
        }
        return replicas;
    }

    /// Returns true while a backup may need tiered objects that no pin names yet.
    public boolean suspendsDeletion() {
        return state.hasAttempt() || state.getAdopting();
    }

    /// Returns true if a backup needs objects of the tiered topic with this generation.
    public boolean pins(long generation) {
        return suspendsDeletion()
                || byNumber.values().stream().anyMatch(backup -> backup.containsPins(generation));
    }

    /// Returns how many backups have objects of the tiered topic with this generation.
    public long countPinning(long generation) {
        return byNumber.values().stream().filter(backup -> backup.containsPins(generation)).count();
    }

    /// Returns true if a backup needs any of the log's tiered records from `start` up to `end`.
    public boolean pins(TieredLog log, long start, long end) {
        return suspendsDeletion()
                || byNumber.values().stream().anyMatch(backup -> pins(backup, log, start, end));
    }

    /// Like [#pins(TieredLog, long, long)], for one backup.
    public static boolean pins(Backup backup, TieredLog log, long start, long end) {
        var pinned = backup.getPinsMap().get(log.getGeneration());
        return pinned != null
                && log.getPartition() < pinned.getEndOffsetsCount()
                && start < pinned.getEndOffsets(log.getPartition())
                && end > pinned.getStartOffsets(log.getPartition());
    }

    /// Returns true if this cluster cannot have made, or deleted, a backup that has its ID. That is
    /// the backup of an earlier cluster, as before a start with empty directories and a fixed ID.
    public boolean isUnlisted(Source source) {
        return !byNumber.containsKey(source.getNumber())
                && (source.getNumber() > state.getLastNumber() || !source.getUrl().isEmpty());
    }

    /// Returns true if a restore of this cluster still reads the objects of its own backup.
    public boolean isBeingRead(Backup backup) {
        var sources =
                Stream.concat(
                        Stream.ofNullable(restore()).map(Restore::getSource),
                        state.getInheritancesList().stream().map(Inheritance::getSource));
        return sources.anyMatch(source ->
                source.getClusterId().equals(backup.getClusterId())
                        && source.getNumber() == backup.getNumber());
    }
}
