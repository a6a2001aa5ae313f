package io.moldau.chaos.sim.backup;

import static io.moldau.chaos.sim.world.InvariantViolation.require;

import io.moldau.broker.backup.format.StoredBackup;
import io.moldau.broker.backup.restore.InheritingStore;
import io.moldau.chaos.sim.cluster.SimCluster;
import io.moldau.chaos.sim.cluster.SimNode;
import io.moldau.chaos.sim.world.SimFault;
import io.moldau.chaos.sim.world.SimRandom;
import io.moldau.log.PartitionLog;
import io.moldau.metadata.MetadataCommand;
import io.moldau.proto.backup.Restore;
import io.moldau.proto.backup.RestoredTopic;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// Checks the topics that are restored into the running cluster, and then deletes them.
///
/// Each of the planned replicas is complete as soon as its log is open, in every incarnation of its
/// node, and equals the others. A topic whose disks were damaged meanwhile is not checked, because
/// the limits of the data loss faults do not cover it.
final class RestoredTopics {
    private static final long POLL_MS = 20;

    private final SimCluster cluster;
    private final BackupModel model;
    private final ListedBackups backups;
    private final SimRandom random;
    private final List<Tracked> topics = new ArrayList<>();
    private long damagesAtBegin;
    private boolean healed;
    private boolean keepsNext;
    private @Nullable String kept;

    RestoredTopics(SimCluster cluster, BackupModel model, ListedBackups backups) {
        this.cluster = cluster;
        this.model = model;
        this.backups = backups;
        random = new SimRandom(cluster.scenario().seed(), 6058);
        cluster.metadata().listen((_, _, before) -> onImage(before.backups().state().getRestore()));
        poll();
    }

    void heal() {
        healed = true;
    }

    boolean isEmpty() {
        return topics.isEmpty();
    }

    /// Makes the next topic that passes the checks stay.
    void keepNext() {
        keepsNext = true;
    }

    /// Returns the name of that topic, or null if there is none yet.
    @Nullable String kept() {
        return kept;
    }

    private long damages() {
        if (!healed && cluster.scenario().has(SimFault.SWAPPED_DISK)) {
            return -1 - cluster.scheduler().nowMs(); // A swap lasts, so any moment may be damaging.
        }
        var counts = cluster.faultCounts();
        return counts.getOrDefault(SimFault.TRUNCATION, 0L)
                + counts.getOrDefault(SimFault.DISK_LOSS, 0L);
    }

    private void onImage(Restore before) {
        var restore = cluster.latestImage().backups().state().getRestore();
        if (restore.getId() != before.getId()) {
            damagesAtBegin = damages();
        } else if (restore.getPublished() && !before.getPublished()) {
            topics.add(
                    new Tracked(
                            restore.getTopics(0),
                            backups.get(restore.getSource().getNumber()),
                            damagesAtBegin));
        }
    }

    private void poll() {
        for (var topic : List.copyOf(topics)) {
            if (topic.check()) {
                topics.remove(topic);
                if (!topic.planned.getName().equals(kept)) {
                    cluster.metadata().commit(new MetadataCommand.DeleteTopic(topic.id));
                }
            }
        }
        cluster.schedule(POLL_MS, this::poll);
    }

    private final class Tracked {
        private final RestoredTopic planned;
        private final StoredBackup backup;
        private final Uuid id;
        private final long damagesBefore;
        private final long keptUntilMs = cluster.scheduler().nowMs() + random.below(600);
        private final boolean awaitsCopy = random.chance(0.8);
        private final Map<Integer, List<ByteBuffer>> batches = new HashMap<>();

        /// The incarnation in which each replica was checked, by partition and node.
        private final Map<List<Integer>, Long> checkedIn = new HashMap<>();

        private boolean wasInherited;

        Tracked(RestoredTopic planned, StoredBackup backup, long damagesBefore) {
            this.planned = planned;
            this.backup = backup;
            this.damagesBefore = damagesBefore;
            id = Uuid.fromString(planned.getTopicId());
        }

        /// Returns true if nothing more will be checked.
        boolean check() {
            var image = cluster.latestImage();
            boolean isInherited =
                    image.backups().state().getInheritancesList().stream()
                            .anyMatch(each -> each.getTopicId().equals(planned.getTopicId()));
            if (wasInherited && !isInherited) {
                checkedIn.clear();
            }
            wasInherited = isInherited;
            boolean isDone =
                    cluster.scheduler().nowMs() >= keptUntilMs && !(isInherited && awaitsCopy);
            for (int i = 0; i < planned.getPartitionsCount(); i++) {
                var replicas = planned.getPartitions(i).getReplicasList();
                if (damages() != damagesBefore
                        || !image.partition(planned.getName(), i)
                                .replicas()
                                .containsAll(replicas)) {
                    return true;
                }
                for (int nodeId : replicas) {
                    isDone &= check(i, cluster.node(nodeId));
                }
            }
            if (isDone) {
                kept = keepsNext && kept == null ? planned.getName() : kept;
                cluster.context().backupCounts().onRestore();
            }
            return isDone;
        }

        /// Returns true if the replica has been checked.
        private boolean check(int index, SimNode node) {
            var replica = List.of(index, node.id());
            var broker = node.broker();
            var partition =
                    broker == null
                            ? null
                            : broker.replicaManager()
                                    .partition(new TopicPartition(planned.getName(), index));
            if (partition != null && checkedIn.getOrDefault(replica, -1L) != node.incarnation()) {
                var log =
                        healed
                                ? partition.<@Nullable PartitionLog>query(open -> open, null)
                                : partition.openLog();
                if (log != null) {
                    var store = cluster.store().withoutFaults();
                    var restored =
                            RestoredLog.read(
                                    log,
                                    cluster.latestImage(),
                                    new InheritingStore(store, cluster::latestImage, _ -> store));
                    model.check(backup, planned.getSourceTopicId(), index, restored);
                    require(
                            restored.batches()
                                    .equals(
                                            batches.computeIfAbsent(
                                                    index, _ -> restored.batches())),
                            "the replicas of the restored %s differ",
                            partition.name());
                    checkedIn.put(replica, node.incarnation());
                }
            }
            return checkedIn.containsKey(replica);
        }
    }
}
