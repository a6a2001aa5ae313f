package io.moldau.metadata.decision;

import static io.moldau.metadata.decision.Decision.done;
import static io.moldau.metadata.decision.Decision.rejected;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.ImageEdit;
import io.moldau.metadata.Impairment.Cause;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.ChangeLink;
import io.moldau.metadata.MetadataCommand.ChangeStreamsGroup;
import io.moldau.metadata.MetadataCommand.RaiseFeatureLevel;
import io.moldau.metadata.MetadataCommand.SecurityCommand;
import io.moldau.metadata.NodeImage;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.schema.RegistryLevels;
import io.moldau.proto.link.LinkChange;
import java.util.Comparator;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Applies feature level upgrades, and rejects commands that require a higher level.
public final class FeatureDecisions {
    private FeatureDecisions() {}

    public static Decision raise(RaiseFeatureLevel command, ClusterImage image) {
        int level = command.level();
        if (!command.clusterId().equals(image.clusterId())) {
            return rejected(
                    image,
                    Errors.INCONSISTENT_CLUSTER_ID,
                    "This is cluster %s, not %s."
                            .formatted(image.clusterId(), command.clusterId()));
        }
        if (level == image.featureLevel()) {
            return done(image);
        }
        if (level < image.featureLevel()) {
            return rejected(
                    image,
                    Errors.INVALID_UPDATE_VERSION,
                    "The cluster has reached feature level %s and cannot be downgraded to %s."
                            .formatted(image.featureLevel(), level));
        }
        var oldest =
                image.nodes().values().stream()
                        .min(
                                Comparator.comparingInt(NodeImage::featureLevel)
                                        .thenComparingInt(NodeImage::id));
        return oldest.isPresent() && oldest.get().featureLevel() >= level
                ? done(withLevel(level, image))
                : rejected(
                        image,
                        Errors.INVALID_UPDATE_VERSION,
                        oldest.map(node -> upgradeRequiredMessage(node, level))
                                .orElse(
                                        "The feature level cannot be raised because no node is"
                                                + " registered."));
    }

    private static ClusterImage withLevel(int level, ClusterImage image) {
        var edit = new ImageEdit(image).featureLevel(level);
        boolean addsBalancer =
                !image.supports(FeatureLevel.BALANCER) && FeatureLevel.BALANCER.isIn(level);
        if (addsBalancer && image.isNew() && !image.kafkaImport().hasStarted()) {
            edit.balancer(image.balancer().withEnabledByDefault());
        }
        // Both levels may lower the effective minimum ISR, which ends eligibility.
        var raised =
                addsBalancer
                        ? BulkPartitionUpdate.apply(
                                edit.build(), PartitionImage::reassigning, _ -> {})
                        : edit.build();
        var derived =
                !image.supports(FeatureLevel.DERIVED_MIN_ISR)
                                && FeatureLevel.DERIVED_MIN_ISR.isIn(level)
                                && PartitionRules.hasDefaultMinIsr(image)
                        ? ConfigDecisions.reevaluateAll(raised)
                        : raised;
        return !image.supports(FeatureLevel.DERIVED_REPLICATION)
                        && FeatureLevel.DERIVED_REPLICATION.isIn(level)
                ? withoutStoredDefaults(derived)
                : derived;
    }

    /// This can only raise the effective `min.insync.replicas`, so every ELR stays valid.
    private static ClusterImage withoutStoredDefaults(ClusterImage image) {
        var stored = image.configs(PartitionRules.CLUSTER_DEFAULTS);
        var chosen = StoredDefaults.removeFrom(stored);
        return chosen.equals(stored)
                ? image
                : ConfigDecisions.reevaluateAll(
                        new ImageEdit(image)
                                .configs(PartitionRules.CLUSTER_DEFAULTS, chosen)
                                .build());
    }

    /// Returns a rejection if the cluster's feature level does not support the command, otherwise
    /// null. This must be checked before the command is written to the log, because a node cannot
    /// continue past a command that it does not support.
    public static Outcome.@Nullable Rejected checkSupported(
            MetadataCommand command, ClusterImage image) {
        if (command instanceof MetadataCommand.ShareCommand
                && !image.supports(FeatureLevel.SHARE_GROUPS)) {
            return levelTooLow("Share groups require");
        }
        if (command instanceof MetadataCommand.TrashCommand
                && !image.supports(FeatureLevel.TOPIC_TRASH)) {
            return new Outcome.Rejected(
                    Errors.UNSUPPORTED_VERSION,
                    "topic.trash.retention.ms requires a higher feature level: unset it, or upgrade"
                            + " every node to this version and run 'moldau cluster upgrade finalize'.");
        }
        if (command instanceof MetadataCommand.RestoreTopic restore
                && restore.keepsExpired()
                && !image.supports(FeatureLevel.UNDELETE_KEEPS_EXPIRED)) {
            return new Outcome.Rejected(
                    Errors.UNSUPPORTED_VERSION,
                    "Keeping the expired records of a restored topic requires a higher feature level: upgrade every node to this version and run 'moldau cluster upgrade finalize'.");
        }
        if (command instanceof MetadataCommand.KeepAdministrator
                && !image.supports(FeatureLevel.KEPT_ADMINISTRATOR)) {
            return levelTooLow("The protection of the last administrator requires");
        }
        if (command instanceof ChangeStreamsGroup && !image.supports(FeatureLevel.STREAMS_GROUPS)) {
            return levelTooLow("Streams groups require");
        }
        if (command instanceof MetadataCommand.ChangeBalancer
                && !image.supports(FeatureLevel.BALANCER)) {
            return levelTooLow("The balancer requires");
        }
        if (command instanceof MetadataCommand.LeaveIsr leave
                && leave.logLost()
                && !image.supports(FeatureLevel.REPLICA_REPAIRS)) {
            return levelTooLow("The report of a lost log requires");
        }
        if (command instanceof MetadataCommand.ComparisonCommand
                && !image.supports(FeatureLevel.LOG_COMPARISONS)) {
            return levelTooLow("The comparison of logs requires");
        }
        if (command instanceof MetadataCommand.SetImpairments
                && !image.supports(FeatureLevel.IMPAIRMENTS)) {
            return levelTooLow("Impairments require");
        }
        if (command instanceof MetadataCommand.SetImpairments set
                && set.impairments().stream().anyMatch(each -> each.cause() == Cause.DISK_SLOW)
                && !image.supports(FeatureLevel.SLOW_DISKS)) {
            return levelTooLow("The impairment of a slow disk requires");
        }
        if (!image.supports(FeatureLevel.TIERED_STORAGE)
                && (command instanceof MetadataCommand.ChangeTiering
                        || TieredTopicTracker.enables(command))) {
            return levelTooLow("Tiered storage requires");
        }
        if (command instanceof MetadataCommand.ChangeTiering(var change)
                && change.hasStore()
                && !image.supports(FeatureLevel.STORE_CLAIMS)) {
            return levelTooLow("Claims in the object store require");
        }
        if ((command instanceof MetadataCommand.ChangeBackups
                        || command instanceof MetadataCommand.LoadRestoredMetadata)
                && !image.supports(FeatureLevel.BACKUPS)) {
            return levelTooLow("Backups require");
        }
        if (command instanceof MetadataCommand.ChangeBackups(var change)
                && (change.hasVerify() || change.hasRecheck() || change.hasReportKeys())
                && !image.supports(FeatureLevel.BACKUP_CHECKS)) {
            return levelTooLow("The checks of backups require");
        }
        if (command instanceof MetadataCommand.ChangeRegistry
                && !image.supports(FeatureLevel.SCHEMA_REGISTRY)) {
            return levelTooLow("The schema registry requires");
        }
        if (command instanceof MetadataCommand.ChangeRegistry(var change)
                && !image.supports(FeatureLevel.SCHEMA_CONTEXTS)
                && RegistryLevels.needsContexts(change)) {
            return levelTooLow("Contexts, metadata, rules and this setting of schemas require");
        }
        if ((command instanceof MetadataCommand.ExpireOffsets
                        || command instanceof MetadataCommand.DropExpiredOffsets)
                && !image.supports(FeatureLevel.EXPIRED_OFFSETS)) {
            return levelTooLow("Keeping expired offsets requires");
        }
        if (command instanceof MetadataCommand.RecordRebalance
                && !image.supports(FeatureLevel.REBALANCE_LOG)) {
            return levelTooLow("Storing rebalances requires");
        }
        if (command instanceof ChangeLink && !image.supports(FeatureLevel.CLUSTER_LINKS)) {
            return levelTooLow("Cluster links require");
        }
        if (command instanceof ChangeLink(var change)
                && usesComparisons(change)
                && !image.supports(FeatureLevel.LINK_COMPARISONS)) {
            return levelTooLow("Recording or accepting the differences of a link requires");
        }
        if (command instanceof ChangeLink(var change)
                && (change.hasPair() || change.hasReportRewinds() || change.getCreate().hasPair())
                && !image.supports(FeatureLevel.STANDBY_PAIRS)) {
            return levelTooLow("A standby cluster requires");
        }
        return command instanceof SecurityCommand && !image.supports(FeatureLevel.SECURITY)
                ? levelTooLow("Users, ACLs and quotas require")
                : null;
    }

    private static boolean usesComparisons(LinkChange change) {
        return change.hasSaveComparison()
                || change.hasReportUnwritten()
                || change.getBeginCutover().getAcceptedCount() > 0
                || change.getEndCutover().getResult().hasComparison();
    }

    public static Outcome.Rejected levelTooLow(String subjectAndVerb) {
        return new Outcome.Rejected(
                Errors.UNSUPPORTED_VERSION,
                subjectAndVerb
                        + " a higher feature level: upgrade every node to this version, then run"
                        + " 'moldau cluster upgrade finalize'.");
    }

    private static String upgradeRequiredMessage(NodeImage oldest, int level) {
        return "Node %s supports feature level %s, not %s: upgrade it, or remove it if it is no longer in use."
                .formatted(oldest.id(), oldest.featureLevel(), level);
    }

    /// Returns the error message for a node that does not support the cluster's feature level.
    ///
    /// @param subject the subject of the sentence, such as "Node 1"
    public static String unsupportedLevelMessage(
            String subject, int supportedLevel, int finalizedLevel) {
        return "%s supports feature level %s, but the cluster has reached %s: start it with a newer version of Moldau."
                .formatted(subject, supportedLevel, finalizedLevel);
    }
}
