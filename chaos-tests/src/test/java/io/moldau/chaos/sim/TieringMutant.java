package io.moldau.chaos.sim;

import io.moldau.broker.objectstore.ObjectContent;
import io.moldau.broker.objectstore.ObjectPage;
import io.moldau.broker.objectstore.ObjectStore;
import io.moldau.broker.objectstore.StoreException;
import io.moldau.broker.tiering.TieringOptions;
import io.moldau.broker.tiering.format.SegmentKey;
import io.moldau.chaos.sim.world.MutationHooks;
import io.moldau.chaos.sim.world.Scenario;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.ChangeTiering;
import io.moldau.metadata.tier.KeyPrefixes;
import io.moldau.proto.tiering.TieredLog;
import java.io.IOException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Bugs in tiered storage. The simulator must detect each of them.
public enum TieringMutant implements MutationHooks {
    /// The local retention does not wait for the upload.
    DELETES_BEFORE_UPLOAD("uploads are committed only up to") {
        @Override
        public boolean deletesBeforeUpload() {
            return true;
        }
    },

    /// The quorum commits the upload of a leader that has been replaced.
    COMMITS_UPLOAD_OF_STALE_LEADER("of a stale leader was committed") {
        @Override
        public MetadataCommand tieringCommand(MetadataCommand command, ClusterImage latest) {
            if (!(command instanceof ChangeTiering(var change)) || !change.getLog().hasCommit()) {
                return command;
            }
            var partitions = latest.topic(Scenario.TOPIC).partitions();
            int epoch = partitions.get(change.getLog().getPartition()).leaderEpoch();
            return new ChangeTiering(
                    change.toBuilder()
                            .setLog(change.getLog().toBuilder().setLeaderEpoch(epoch))
                            .build());
        }
    },

    /// An upload that has timed out is committed.
    COMMITS_FAILED_UPLOAD(".segment does not exist") {
        @Override
        public ObjectStore objectStore(ObjectStore store, Supplier<ClusterImage> image) {
            return new DelegatingObjectStore(store) {
                @Override
                public void put(String key, ObjectContent content) throws IOException {
                    try {
                        super.put(key, content);
                    } catch (StoreException e) {
                        if (!key.endsWith(".segment")) {
                            throw e;
                        }
                    }
                }
            };
        }
    },

    /// The sweep deletes every object beyond the committed end, also one whose commit is in flight.
    SWEEPS_UPLOAD_IN_FLIGHT(".segment") {
        @Override
        public ObjectStore objectStore(ObjectStore store, Supplier<ClusterImage> image) {
            return new DelegatingObjectStore(store) {
                @Override
                public ObjectPage list(String prefix, String afterKey, int limit)
                        throws IOException {
                    var page = super.list(prefix, afterKey, limit);
                    var log = logAt(prefix, image.get());
                    for (var object : page.objects()) {
                        var key = SegmentKey.parse(object.key().substring(prefix.length()));
                        if (log != null && key.orElseThrow().startOffset() >= log.getEndOffset()) {
                            delete(object.key());
                        }
                    }
                    return page;
                }
            };
        }
    },

    /// DeleteRecords moves the start to the last record of the object that contains its offset.
    DROPS_LATER_RECORDS("records were deleted only up to") {
        @Override
        public MetadataCommand tieringCommand(MetadataCommand command, ClusterImage latest) {
            if (!(command instanceof ChangeTiering(var change))
                    || !change.getLog().getMoveStart().hasOldest()) {
                return command;
            }
            var changed = change.toBuilder();
            var move = changed.getLogBuilder().getMoveStartBuilder();
            move.setOffset(move.getOldest().getEndOffset() - 1);
            return new ChangeTiering(changed.build());
        }
    },

    /// The objects of a deleted topic are deleted without waiting for the uploads in flight.
    FORGETS_DELETED_TOPIC_AT_ONCE("remains after all tiered topics were deleted") {
        @Override
        public TieringOptions tieringOptions(TieringOptions options) {
            return new TieringOptions(
                    options.cacheDirectory(),
                    options.cacheBytes(),
                    options.indexCacheBytes(),
                    options.objectBytes(),
                    options.chunkBytes(),
                    options.taskIntervalMs(),
                    options.sweepIntervalMs(),
                    0,
                    options.lookupTimeoutMs(),
                    options.concurrentUploads(),
                    options.uploadRate(),
                    options.downloadRate());
        }
    };

    private final String violation;

    TieringMutant(String violation) {
        this.violation = violation;
    }

    /// Returns a part of the message with which a seed must fail.
    String violation() {
        return violation;
    }

    private static @Nullable TieredLog logAt(String prefix, ClusterImage image) {
        var topic = image.topic(Scenario.TOPIC);
        for (int i = 0; topic != null && i < topic.partitions().size(); i++) {
            var log = image.tieredLogs().log(topic.id(), i);
            if (log != null && KeyPrefixes.ofLog(image.clusterId(), log).equals(prefix)) {
                return log;
            }
        }
        return null;
    }
}
