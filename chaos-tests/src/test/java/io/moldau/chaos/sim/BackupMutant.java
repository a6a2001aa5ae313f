package io.moldau.chaos.sim;

import io.moldau.broker.objectstore.ObjectContent;
import io.moldau.broker.objectstore.ObjectStore;
import io.moldau.broker.objectstore.StoreException;
import io.moldau.chaos.sim.world.MutationHooks;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.ImageEdit;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.backup.Backups;
import java.io.IOException;

/// Bugs in backups and restores. The simulator must detect each of them.
public enum BackupMutant implements MutationHooks {
    /// A leader notes the end of its log after it has acted on later metadata.
    CUTS_LATE("whose transaction was not committed at the cut") {
        @Override
        public long cutDelayMs() {
            return 60;
        }
    },

    /// Tiered storage deletes the objects that a backup has pinned.
    IGNORES_PINS(".segment") {
        @Override
        public ClusterImage tieringImage(ClusterImage applied) {
            return new ImageEdit(applied)
                    .backups(Backups.EMPTY.with(applied.backups().state().toBuilder()))
                    .build();
        }
    },

    /// The sweep deletes the objects of the attempt in progress, and those that it may reuse.
    SWEEPS_UNSETTLED_OBJECTS("is missing") {
        @Override
        public ClusterImage backupImage(ClusterImage applied) {
            var state = applied.backups().state();
            return new ImageEdit(applied)
                    .backups(
                            applied.backups()
                                    .with(
                                            state.toBuilder()
                                                    .setSettledNumber(state.getLastNumber())))
                    .build();
        }
    },

    /// A piece whose upload has timed out counts as stored.
    IGNORES_FAILED_UPLOAD(".records is missing") {
        @Override
        public ObjectStore backupStore(ObjectStore store) {
            return new DelegatingObjectStore(store) {
                @Override
                public void put(String key, ObjectContent content) throws IOException {
                    try {
                        super.put(key, content);
                    } catch (StoreException e) {
                        if (!key.endsWith(".records")) {
                            throw e;
                        }
                    }
                }
            };
        }
    },

    /// Only the downloaded replicas forget the producers of the restored batches.
    REBUILDS_FOREIGN_PRODUCERS("knows a producer of its source") {
        @Override
        public MetadataCommand backupCommand(MetadataCommand command) {
            if (!(command instanceof MetadataCommand.ChangeBackups(var change))
                    || !change.hasBeginRestore()) {
                return command;
            }
            var changed = change.toBuilder();
            for (var topic : changed.getBeginRestoreBuilder().getTopicsBuilderList()) {
                topic.getPartitionsBuilderList()
                        .forEach(each -> each.setPartitionEpoch(topic.getLeaderEpoch()));
            }
            return new MetadataCommand.ChangeBackups(changed.build());
        }
    },

    /// A node confirms its replicas while it still downloads them.
    CONFIRMS_REPLICAS_EARLY("is incomplete") {
        @Override
        public MetadataCommand backupCommand(MetadataCommand command) {
            if (!(command instanceof MetadataCommand.ChangeBackups(var change))
                    || !change.hasReportRestore()) {
                return command;
            }
            var changed = change.toBuilder();
            changed.getReportRestoreBuilder().getReportBuilder().setComplete(true);
            return new MetadataCommand.ChangeBackups(changed.build());
        }
    };

    private final String violation;

    BackupMutant(String violation) {
        this.violation = violation;
    }

    /// Returns a part of the message with which a seed must fail.
    String violation() {
        return violation;
    }
}
