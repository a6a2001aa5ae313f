package io.moldau.metadata.machine;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.EndTransaction;
import io.moldau.metadata.Outcome.Rejected;
import io.moldau.metadata.ProducerEpoch;
import io.moldau.metadata.Role;
import io.moldau.metadata.TransactionImage.LastOperation;
import io.moldau.metadata.TransactionImage.OperationType;
import io.moldau.metadata.link.Pairs;
import io.moldau.metadata.link.WriteRefusal;
import io.moldau.proto.link.Link;
import io.moldau.proto.link.LinkedTopic;
import io.moldau.proto.link.PairRole;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Rejects the commands that only the open primary of a pair accepts. No `switch` here has a
/// `default`, so a new command does not compile until it is classified.
@NullMarked
public final class PairFence {
    /// Whose write a command is, which decides its error.
    private enum Writer {
        /// The command changes nothing that the other cluster has.
        NONE,
        ADMINISTRATOR,
        /// A producer or a member of a group. It stops on an error that it does not expect, so it
        /// gets one that makes it look for its coordinator or leader again.
        APPLICATION
    }

    private PairFence() {}

    /// Returns null if the cluster's role allows the command.
    ///
    /// @param link the link of the cluster's pair
    public static @Nullable Rejected check(
            Link link, Role role, MetadataCommand command, ClusterImage image) {
        var pair = link.getPair();
        boolean isAllowed =
                Pairs.acceptsWrites(pair)
                        && !(pair.hasHandover() && beginsTransaction(command, image));
        return isAllowed ? null : reject(WriteRefusal.of(link), role, command, image);
    }

    /// Returns null unless the command is a write of a client.
    public static @Nullable Rejected reject(
            WriteRefusal refusal, Role role, MetadataCommand command, ClusterImage image) {
        var writer = role instanceof Role.LinkController ? Writer.NONE : of(command, role, image);
        return switch (writer) {
            case NONE -> null;
            case ADMINISTRATOR ->
                    new Rejected(
                            refusal.isBrief() ? Errors.NOT_CONTROLLER : Errors.POLICY_VIOLATION,
                            refusal.message());
            case APPLICATION ->
                    new Rejected(
                            role instanceof Role.PartitionLeader
                                    ? Errors.LEADER_NOT_AVAILABLE
                                    : Errors.COORDINATOR_NOT_AVAILABLE,
                            refusal.message());
        };
    }

    private static Writer of(MetadataCommand command, Role role, ClusterImage image) {
        return switch (command) {
            case MetadataCommand.CreateTopic create -> ofTopic(create.name());
            case MetadataCommand.CreatePartitions create -> ofTopic(create.topic());
            case MetadataCommand.DeleteTopic delete -> ofDeletion(delete.topicId(), image);
            case MetadataCommand.TrashTopic trash -> ofDeletion(trash.topicId(), image);
            case MetadataCommand.PurgeTopic _ ->
                    administratorIf(!(role instanceof Role.Controller));
            case MetadataCommand.AlterConfigs alter -> ofConfigs(alter.resource());
            case MetadataCommand.ChangeBackups(var change) ->
                    administratorIf(change.hasBeginRestore() || change.hasPublishTopics());
            case MetadataCommand.LoadRestoredMetadata _,
                    MetadataCommand.ChangeRegistry _,
                    MetadataCommand.RestoreTopic _,
                    MetadataCommand.ImportFromKafka _,
                    MetadataCommand.AlterUser _,
                    MetadataCommand.EnsureUser _,
                    MetadataCommand.CreateAcl _,
                    MetadataCommand.DeleteAcl _,
                    MetadataCommand.KeepAdministrator _,
                    MetadataCommand.AlterQuotas _,
                    MetadataCommand.DeleteGroup _,
                    MetadataCommand.DeleteOffsets _,
                    MetadataCommand.AlterShareOffsets _ ->
                    Writer.ADMINISTRATOR;
            case EndTransaction end -> mayEnd(end, image) ? Writer.NONE : Writer.APPLICATION;
            case MetadataCommand.CommitOffsets _,
                    MetadataCommand.CommitBlock _,
                    MetadataCommand.ExpireOffsets _,
                    MetadataCommand.SaveGroup _,
                    MetadataCommand.RecordRebalance _,
                    MetadataCommand.ChangeConsumerGroup _,
                    MetadataCommand.ChangeStreamsGroup _,
                    MetadataCommand.ChangeShareGroup _,
                    MetadataCommand.SaveSharePartitions _,
                    MetadataCommand.InitProducerId _,
                    MetadataCommand.AddPartitionsToTxn _,
                    MetadataCommand.TxnOffsetCommit _,
                    MetadataCommand.ExpireTransactionalIds _ ->
                    Writer.APPLICATION;
            case MetadataCommand.SetClusterId _,
                    MetadataCommand.RaiseFeatureLevel _,
                    MetadataCommand.RequireFeatureLevel _,
                    MetadataCommand.RegisterNode _,
                    MetadataCommand.UnfenceNode _,
                    MetadataCommand.FenceNode _,
                    MetadataCommand.BeginControlledShutdown _,
                    MetadataCommand.UnregisterNode _,
                    MetadataCommand.SetObserverOnly _,
                    MetadataCommand.SetImpairments _,
                    MetadataCommand.AllocateProducerIds _,
                    MetadataCommand.AlterPartition _,
                    MetadataCommand.AlterPartitionBatch _,
                    MetadataCommand.LeaveIsr _,
                    MetadataCommand.ReportLogs _,
                    MetadataCommand.EndComparisons _,
                    MetadataCommand.ElectLeaders _,
                    MetadataCommand.AlterReassignments _,
                    MetadataCommand.ChangeBalancer _,
                    MetadataCommand.ConfirmTxnMarkers _,
                    MetadataCommand.DropExpiredOffsets _,
                    MetadataCommand.IssueToken _,
                    MetadataCommand.SetTokenExpiry _,
                    MetadataCommand.RemoveExpiredTokens _,
                    MetadataCommand.ChangeTiering _,
                    MetadataCommand.ChangeLink _ ->
                    Writer.NONE;
        };
    }

    private static Writer ofConfigs(ConfigResource resource) {
        return switch (resource.type()) {
            case TOPIC -> ofTopic(resource.name());
            case GROUP, CLIENT_METRICS -> Writer.ADMINISTRATOR;
            case BROKER, BROKER_LOGGER, UNKNOWN -> Writer.NONE;
        };
    }

    /// An operator deletes a failed copy, so that the standby copies the topic again.
    private static Writer ofDeletion(Uuid topicId, ClusterImage image) {
        var topic = image.topic(topicId);
        if (topic == null) {
            return Writer.ADMINISTRATOR;
        }
        var linked = image.links().topic(topic.name());
        var link = image.links().pairLink();
        boolean isFailedCopy =
                linked != null
                        && linked.getState() == LinkedTopic.State.FAILED
                        && link != null
                        && Pairs.is(link, PairRole.STANDBY);
        return isFailedCopy ? Writer.NONE : ofTopic(topic.name());
    }

    private static Writer ofTopic(String name) {
        return administratorIf(!Topic.isInternal(name));
    }

    private static Writer administratorIf(boolean isCopiedState) {
        return isCopiedState ? Writer.ADMINISTRATOR : Writer.NONE;
    }

    private static boolean beginsTransaction(MetadataCommand command, ClusterImage image) {
        if (command instanceof MetadataCommand.AddPartitionsToTxn add) {
            return !isOpen(add.transactionalId(), add.producer(), image);
        }
        return command instanceof MetadataCommand.TxnOffsetCommit commit
                && !isOpen(commit.transactionalId(), commit.producer(), image);
    }

    private static boolean isOpen(String id, ProducerEpoch producer, ClusterImage image) {
        var transaction = image.transactions().get(id);
        return transaction != null
                && transaction.open() != null
                && transaction.producer().equals(producer);
    }

    /// An open transaction can be aborted in any role, and a retry learns its outcome. A fenced
    /// cluster acknowledges no commit, because the primary does not have that transaction.
    private static boolean mayEnd(EndTransaction end, ClusterImage image) {
        if (isOpen(end.transactionalId(), end.producer(), image)) {
            return !end.isCommit() || isInHandover(image.links().pairLink());
        }
        var transaction = image.transactions().get(end.transactionalId());
        var type = end.isCommit() ? OperationType.COMMITTED : OperationType.ABORTED;
        return transaction != null
                && new LastOperation(end.producer(), type).equals(transaction.lastOperation());
    }

    private static boolean isInHandover(@Nullable Link link) {
        return link != null && Pairs.is(link, PairRole.PRIMARY) && link.getPair().hasHandover();
    }
}
