package io.moldau.chaos.sim.tier;

import static io.moldau.chaos.sim.world.InvariantViolation.require;

import com.google.protobuf.InvalidProtocolBufferException;
import io.moldau.broker.tiering.format.SegmentKey;
import io.moldau.chaos.sim.invariant.ReplicationChecker;
import io.moldau.chaos.sim.world.Scenario;
import io.moldau.chaos.sim.world.SimContext;
import io.moldau.chaos.sim.world.SimFault;
import io.moldau.chaos.sim.world.TieringScenario;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.StoreClaims;
import io.moldau.metadata.tier.KeyPrefixes;
import io.moldau.proto.tiering.RemoteSegment;
import io.moldau.proto.tiering.SegmentIndex;
import io.moldau.proto.tiering.TieredLog;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Compares the objects in the store with the metadata.
///
/// - A committed object exists, and has the committed records of its offsets.
/// - An object is committed only in the leader epoch in which it was uploaded.
/// - No object is deleted or replaced while the metadata refers to it.
/// - No object of another cluster is written or deleted.
/// - Without faults, the objects that are not needed are deleted.
public final class ObjectChecker {
    private record Committed(int partition, String logPrefix, long endOffset) {}

    private final SimContext context;
    private final SimObjectStore store;
    private final ReplicationChecker records;
    private final String clusterPrefix;
    private final long deletionDelayMs;
    private final Map<String, Committed> committed = new HashMap<>();
    private final Map<String, Long> droppedAtMs = new HashMap<>();

    /// The objects that appeared under a dropped prefix later than the deletion waits for them.
    private final Set<String> tooLate = new HashSet<>();

    private ClusterImage image;

    public ObjectChecker(
            SimContext context,
            SimObjectStore store,
            ReplicationChecker records,
            ClusterImage initialImage) {
        this.context = context;
        this.store = store;
        this.records = records;
        image = initialImage;
        clusterPrefix = KeyPrefixes.ofCluster(image.clusterId());
        // A clock that runs fast or jumps shortens the delay by any amount.
        deletionDelayMs =
                context.scenario().has(SimFault.CLOCK)
                        ? 0
                        : TieringScenario.options(context.scenario()).deletionDelayMs();
        addOtherCluster(image.clusterId() + "-2");
        addOtherCluster(image.clusterId() + "2");
        store.listen(this::onWritten, this::onDeleted);
    }

    /// The other cluster has the same topic ID, as after an import, and its ID starts with this
    /// one's.
    private void addOtherCluster(String clusterId) {
        var key = KeyPrefixes.ofLog(clusterId, logOf(0)) + new SegmentKey(0, 1, 0, 0).name();
        store.preload(key);
        store.preload(KeyPrefixes.ofCluster(clusterId) + "markers/0");
    }

    /// Returns null unless the data topic is tiered.
    private @Nullable TieredLog logOf(int partition) {
        var topic = image.topic(Scenario.TOPIC);
        return topic == null ? null : image.tieredLogs().log(topic.id(), partition);
    }

    private String prefixOf(TieredLog log) {
        return KeyPrefixes.ofLog(image.clusterId(), log);
    }

    /// Must be called for each image that changes the tiered logs or the topics.
    public void onImage(ClusterImage next) {
        image = next;
        var state = image.tieredLogs().state();
        for (var prefix : state.getDroppedPrefixesList()) {
            droppedAtMs.putIfAbsent(prefix, context.scheduler().nowMs());
        }
        require(
                state.getMarker().isEmpty() || store.objects().containsKey(state.getMarker()),
                "the committed marker %s does not exist",
                state.getMarker());
        require(
                !state.getStore().hasWritten()
                        || store.keysUnder(claimPrefix()).stream().anyMatch(this::isWrittenClaim),
                "the committed claim %s does not exist",
                state.getStore().getWritten().getSequence());
        for (int partition = 0; partition < context.scenario().partitions(); partition++) {
            var log = logOf(partition);
            if (log != null && log.hasNewest()) {
                checkCommitted(log, log.getNewest());
            }
        }
    }

    private String claimPrefix() {
        return clusterPrefix + "claims/";
    }

    private boolean isWrittenClaim(String key) {
        var state = image.tieredLogs().state().getStore();
        return state.hasWritten()
                && key.startsWith(claimPrefix())
                && key.endsWith(HexFormat.of().toHexDigits(state.getWritten().getNonce()));
    }

    private void checkCommitted(TieredLog log, RemoteSegment segment) {
        var prefix = prefixOf(log);
        var key = prefix + SegmentKey.of(segment).name();
        if (committed.put(key, new Committed(log.getPartition(), prefix, segment.getEndOffset()))
                == null) {
            var object = store.objects().get(key);
            require(object != null, "the committed object %s does not exist", key);
            if (segment.getStartOffset() > log.getStartOffset()) {
                checkCommitted(
                        log, predecessorOf(segment, object)); // One command can commit several.
            }
            // The alignment of a new leader's log and its sweep both rely on this.
            int leaderEpoch =
                    image.topic(Scenario.TOPIC).partitions().get(log.getPartition()).leaderEpoch();
            require(
                    segment.getUploadEpoch() == leaderEpoch,
                    "%s of a stale leader was committed in epoch %s",
                    key,
                    leaderEpoch);
            records.onUploadCommitted(
                    log.getPartition(),
                    segment.getStartOffset(),
                    segment.getEndOffset(),
                    ByteBuffer.wrap(object, 0, segment.getRecordsBytes()));
        }
    }

    private static RemoteSegment predecessorOf(RemoteSegment segment, byte[] object) {
        try {
            return SegmentIndex.parseFrom(
                            ByteBuffer.wrap(
                                    object, segment.getRecordsBytes(), segment.getIndexBytes()))
                    .getEarlierList()
                    .getLast()
                    .getLast();
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError("a committed object has an invalid index", e);
        }
    }

    private void onWritten(String key) {
        require(key.startsWith(clusterPrefix), "%s of another cluster was written", key);
        require(!committed.containsKey(key), "the committed object %s was replaced", key);
        require(
                !key.equals(claimPrefix() + "objection"),
                "a node took a claim of its own cluster for a foreign one");
        if (key.startsWith(claimPrefix())
                && !new StoreClaims(image).isStoreInUse()
                && !image.tieredLogs().state().getStore().hasWritten()) {
            tooLate.add(key);
        }
        droppedAtMs.forEach((prefix, atMs) -> {
            if (key.startsWith(prefix) && context.scheduler().nowMs() >= atMs + deletionDelayMs) {
                tooLate.add(key);
            }
        });
    }

    private void onDeleted(String key) {
        require(key.startsWith(clusterPrefix), "%s of another cluster was deleted", key);
        require(!isReferenced(key), "%s was deleted, but the metadata refers to it", key);
    }

    private boolean isReferenced(String key) {
        var object = committed.get(key);
        if (object == null) {
            return key.equals(image.tieredLogs().state().getMarker()) || isWrittenClaim(key);
        }
        var log = logOf(object.partition());
        return log != null
                && object.endOffset() > log.getStartOffset()
                && prefixOf(log).equals(object.logPrefix());
    }

    /// Returns the key of an object that can never be needed, or null if there is none. An upload
    /// that starts at the end of its log or later could still be committed.
    public @Nullable String unneededObject() {
        for (int partition = 0; partition < context.scenario().partitions(); partition++) {
            var log = logOf(partition);
            var prefix = log == null ? null : prefixOf(log);
            for (var key : prefix == null ? Set.<String>of() : store.keysUnder(prefix)) {
                if (!isReferenced(key)
                        && SegmentKey.parse(key.substring(prefix.length()))
                                        .orElseThrow()
                                        .startOffset()
                                < log.getEndOffset()) {
                    return key;
                }
            }
        }
        return null;
    }

    /// Returns the key of an object of this cluster other than a claim, or null if there is none.
    /// It excludes those that were written more than `deletionDelayMs` after their topic was
    /// deleted.
    public @Nullable String remainingObject() {
        return store.keysUnder(clusterPrefix).stream()
                .filter(key -> !tooLate.contains(key) && !key.startsWith(claimPrefix()))
                .findFirst()
                .orElse(null);
    }

    /// Returns the key of a claim that was written before the cluster released the store, or null.
    /// A cluster that has made backups keeps its claims, because it still sweeps.
    public @Nullable String remainingClaim() {
        return image.backups().state().getLastNumber() > 0
                ? null
                : store.keysUnder(claimPrefix()).stream()
                        .filter(key -> !tooLate.contains(key))
                        .findFirst()
                        .orElse(null);
    }

    /// Returns a key for a segment of the first partition, which must be tiered.
    public String newKey() {
        return prefixOf(logOf(0)) + new SegmentKey(0, 1, 0, 0).name();
    }

    /// Adds an empty object, as a write of a node would.
    public void write(String key) {
        store.preload(key);
        onWritten(key);
    }

    public int committedObjects() {
        return committed.size();
    }
}
