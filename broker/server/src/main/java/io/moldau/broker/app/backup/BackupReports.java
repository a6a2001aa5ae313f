package io.moldau.broker.app.backup;

import io.moldau.broker.backup.format.StoredBackup;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.backup.Backups;
import io.moldau.metadata.backup.command.RestoreDecisions;
import io.moldau.metadata.tier.TieredLogs;
import io.moldau.proto.backup.Backup;
import io.moldau.proto.backup.BackupContents;
import io.moldau.proto.backup.BackupListing;
import io.moldau.proto.backup.BackupState;
import io.moldau.proto.backup.Damage;
import io.moldau.proto.backup.Gap;
import io.moldau.proto.backup.RestoredTopic;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.Uuid;

/// Summarizes backups for the commands.
public final class BackupReports {
    private static final int BACKUPS_WITH_GAPS_MAX = 20;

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
        // A response has up to 2,000 backups, and 'backup describe' has the gaps of each.
        listing.getBackupsBuilderList().reversed().stream()
                .skip(BACKUPS_WITH_GAPS_MAX)
                .forEach(Backup.Builder::clearGaps);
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

    /// Adds the damage that the cluster has found.
    static BackupContents contents(StoredBackup backup, Backups known) {
        var contents = contents(backup).toBuilder().setDamaged(known.isDamaged(backup.manifest()));
        for (var gap : damageOf(backup.manifest(), known.state())) {
            var name =
                    gap.getTopic().isEmpty()
                            ? ""
                            : backup.metadata()
                                    .image()
                                    .topicName(Uuid.fromString(gap.getTopicId()));
            if (name != null && (name.isEmpty() || backup.logs().containsKey(gap.getTopicId()))) {
                contents.addDamage(gap.toBuilder().setTopic(name));
            }
        }
        return contents.build();
    }

    /// Returns the listed damage of a backup. For a backup of selected topics, it may include that
    /// of other topics.
    public static List<Gap> damageOf(Backup backup, BackupState state) {
        var verification = state.getVerification();
        return verification.getDamagedNumbersList().contains(backup.getNumber())
                ? verification.getDamageList().stream()
                        .filter(each ->
                                each.getFirstNumber() <= backup.getNumber()
                                        && backup.getNumber() <= each.getLastNumber())
                        .map(Damage::getGap)
                        .toList()
                : List.of();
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
