package io.moldau.broker.app.backup;

import io.moldau.broker.backup.format.StoredBackup;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.backup.command.RestoreDecisions;
import io.moldau.metadata.tier.TieredLogs;
import io.moldau.proto.backup.Backup;
import io.moldau.proto.backup.BackupContents;
import io.moldau.proto.backup.BackupListing;
import io.moldau.proto.backup.RestoredTopic;
import java.util.HashSet;
import java.util.Objects;
import org.apache.kafka.common.Uuid;

/// Summarizes backups for the commands.
public final class BackupReports {
    private BackupReports() {}

    static BackupListing listing(
            ClusterImage image, long afterNumber, BrokerConfig config, long nowMs) {
        var backups = image.backups();
        var state = backups.state().toBuilder();
        var listing =
                BackupListing.newBuilder()
                        .setNowMs(nowMs)
                        .setHasKey(BackupSetup.keyFile(config) != null);
        backups.byNumber()
                .tailMap(afterNumber, false)
                .values()
                .forEach(backup -> listing.addBackups(summary(backup)));
        backups.complete().forEach(backup -> listing.setLastBegunMs(backup.getBegunMs()));
        if (state.hasRestore()) {
            if (!state.getRestore().getPublished()) {
                listing.addAllAwaitedNodes(
                        RestoreDecisions.awaitedNodes(state.getRestore(), image));
            }
            state.getRestoreBuilder()
                    .getTopicsBuilderList()
                    .forEach(RestoredTopic.Builder::clearPartitions);
        }
        for (var inheritance : state.getInheritancesList()) {
            listing.addCopyingTopics(
                    Objects.requireNonNullElse(
                            image.topicName(Uuid.fromString(inheritance.getTopicId())),
                            inheritance.getTopicId()));
        }
        return listing.setState(state).build();
    }

    private static Backup summary(Backup backup) {
        var summary = backup.toBuilder().clearPins().clearLogs().clearTopicDefaults();
        // Each scheduled backup may name thousands of topics. One shows that it is a selection.
        summary.getRequestBuilder()
                .clearTopics()
                .addAllTopics(backup.getRequest().getTopicsList().stream().limit(1).toList());
        return summary.build();
    }

    public static BackupContents contents(StoredBackup backup) {
        var image = backup.metadata().image();
        var groups = new HashSet<>(backup.metadata().offsets().groups());
        groups.addAll(image.shareGroups().groups().keySet());
        var contents =
                BackupContents.newBuilder()
                        .setBackup(summary(backup.manifest()))
                        .setUsers(image.users().size())
                        .setAcls(image.acls().size())
                        .setQuotas(image.quotas().size())
                        .setGroups(groups.size());
        for (var topic : backup.topics()) {
            var described =
                    contents.addTopicsBuilder()
                            .setName(topic.name())
                            .setTopicId(topic.id().toString());
            for (var log : backup.logsOf(topic)) {
                described
                        .addPartitionsBuilder()
                        .setStartOffset(log.getStartOffset())
                        .setEndOffset(log.getEndOffset())
                        .setSizeBytes(StoredBackup.sizeBytes(log))
                        .setTieredBytes(log.hasTier() ? TieredLogs.sizeBytes(log.getTier()) : 0);
            }
        }
        return contents.build();
    }
}
