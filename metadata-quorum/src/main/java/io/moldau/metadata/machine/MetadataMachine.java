package io.moldau.metadata.machine;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.ImageEdit;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.AddPartitionsToTxn;
import io.moldau.metadata.MetadataCommand.AllocateProducerIds;
import io.moldau.metadata.MetadataCommand.AlterConfigs;
import io.moldau.metadata.MetadataCommand.AlterPartition;
import io.moldau.metadata.MetadataCommand.AlterPartitionBatch;
import io.moldau.metadata.MetadataCommand.AlterReassignments;
import io.moldau.metadata.MetadataCommand.BeginControlledShutdown;
import io.moldau.metadata.MetadataCommand.ChangeConsumerGroup;
import io.moldau.metadata.MetadataCommand.ChangeLink;
import io.moldau.metadata.MetadataCommand.ChangeStreamsGroup;
import io.moldau.metadata.MetadataCommand.CommitBlock;
import io.moldau.metadata.MetadataCommand.CommitOffsets;
import io.moldau.metadata.MetadataCommand.ConfirmTxnMarkers;
import io.moldau.metadata.MetadataCommand.CreatePartitions;
import io.moldau.metadata.MetadataCommand.CreateTopic;
import io.moldau.metadata.MetadataCommand.DeleteGroup;
import io.moldau.metadata.MetadataCommand.DeleteOffsets;
import io.moldau.metadata.MetadataCommand.DeleteTopic;
import io.moldau.metadata.MetadataCommand.ElectLeaders;
import io.moldau.metadata.MetadataCommand.EndTransaction;
import io.moldau.metadata.MetadataCommand.ExpireTransactionalIds;
import io.moldau.metadata.MetadataCommand.FenceNode;
import io.moldau.metadata.MetadataCommand.InitProducerId;
import io.moldau.metadata.MetadataCommand.LeaveIsr;
import io.moldau.metadata.MetadataCommand.RaiseFeatureLevel;
import io.moldau.metadata.MetadataCommand.RegisterNode;
import io.moldau.metadata.MetadataCommand.RequireFeatureLevel;
import io.moldau.metadata.MetadataCommand.SaveGroup;
import io.moldau.metadata.MetadataCommand.SecurityCommand;
import io.moldau.metadata.MetadataCommand.SetClusterId;
import io.moldau.metadata.MetadataCommand.SetObserverOnly;
import io.moldau.metadata.MetadataCommand.TxnOffsetCommit;
import io.moldau.metadata.MetadataCommand.UnfenceNode;
import io.moldau.metadata.MetadataCommand.UnregisterNode;
import io.moldau.metadata.backup.command.BackupDecisions;
import io.moldau.metadata.backup.command.RestoreDecisions;
import io.moldau.metadata.balancer.command.BalancerDecisions;
import io.moldau.metadata.decision.ComparisonDecisions;
import io.moldau.metadata.decision.ConfigDecisions;
import io.moldau.metadata.decision.Decision;
import io.moldau.metadata.decision.FeatureDecisions;
import io.moldau.metadata.decision.GroupDecisions;
import io.moldau.metadata.decision.ImportDecisions;
import io.moldau.metadata.decision.LeaderDecisions;
import io.moldau.metadata.decision.NodeDecisions;
import io.moldau.metadata.decision.ReassignmentDecisions;
import io.moldau.metadata.decision.SchemaIdDecisions;
import io.moldau.metadata.decision.SecurityDecisions;
import io.moldau.metadata.decision.StoreDecisions;
import io.moldau.metadata.decision.TieredTopicTracker;
import io.moldau.metadata.decision.TopicDecisions;
import io.moldau.metadata.decision.TransactionDecisions;
import io.moldau.metadata.decision.TrashDecisions;
import io.moldau.metadata.link.command.LinkDecisions;
import io.moldau.metadata.schema.command.RegistryDecisions;
import io.moldau.metadata.share.command.ShareGroupDecisions;
import io.moldau.metadata.streams.command.StreamsGroupDecisions;
import org.apache.kafka.common.protocol.Errors;

/// Applies commands to images. It is a pure function: the result depends only on the command and
/// the image.
///
/// Committed offsets are not part of the image. `OffsetTable` updates them after a command has been
/// accepted here.
public final class MetadataMachine {
    private MetadataMachine() {}

    /// Applies `command` to `image`. Every node does this for every command and must get the same
    /// result, so it must handle any input without throwing, and must not use a clock, randomness
    /// or I/O.
    ///
    /// A "validate only" request calls this method without submitting the command.
    public static Decision decide(MetadataCommand command, ClusterImage image) {
        var rejection = RoleFence.checkOwnRole(command, image);
        if (rejection != null) {
            return new Decision(image, rejection);
        }
        var decision = TieredTopicTracker.update(command, image, dispatch(command, image));
        return FirstBrokerTracker.update(image, decision);
    }

    private static Decision dispatch(MetadataCommand command, ClusterImage image) {
        return switch (command) {
            case SetClusterId setId -> setClusterId(setId, image);
            case RaiseFeatureLevel raise ->
                    SchemaIdDecisions.update(FeatureDecisions.raise(raise, image));
            case RequireFeatureLevel _ -> Decision.done(image);
            case RegisterNode register ->
                    SchemaIdDecisions.update(NodeDecisions.register(register, image));
            case AllocateProducerIds allocate -> NodeDecisions.allocateProducerIds(allocate, image);
            case CreateTopic create -> TopicDecisions.create(create, image);
            case DeleteTopic delete -> TopicDecisions.delete(delete, image);
            case MetadataCommand.TrashCommand trash -> TrashDecisions.decide(trash, image);
            case CreatePartitions create -> TopicDecisions.createPartitions(create, image);
            case UnfenceNode unfence -> NodeDecisions.unfence(unfence, image);
            case FenceNode fence -> NodeDecisions.fence(fence, image);
            case BeginControlledShutdown begin ->
                    NodeDecisions.beginControlledShutdown(begin, image);
            case UnregisterNode unregister -> NodeDecisions.unregister(unregister, image);
            case SetObserverOnly observe -> NodeDecisions.setObserverOnly(observe, image);
            case MetadataCommand.SetImpairments set -> NodeDecisions.setImpairments(set, image);
            case AlterPartition change -> LeaderDecisions.alterPartition(change, image);
            case AlterPartitionBatch changes -> LeaderDecisions.alterPartitions(changes, image);
            case LeaveIsr leave -> LeaderDecisions.leaveIsr(leave, image);
            case MetadataCommand.ComparisonCommand step -> ComparisonDecisions.decide(step, image);
            case ElectLeaders elect -> LeaderDecisions.elect(elect, image);
            case AlterReassignments alter -> ReassignmentDecisions.alter(alter, image);
            case AlterConfigs alter -> ConfigDecisions.alter(alter, image);
            case CommitOffsets commit -> GroupDecisions.commit(commit.toBlock(), image);
            case CommitBlock(var block) -> GroupDecisions.commit(block, image);
            case DeleteOffsets delete -> GroupDecisions.delete(delete, image);
            case MetadataCommand.ExpireOffsets expire -> GroupDecisions.expire(expire, image);
            case MetadataCommand.DropExpiredOffsets _ -> Decision.done(image);
            case SaveGroup save -> GroupDecisions.save(save, image);
            case MetadataCommand.RecordRebalance record -> GroupDecisions.record(record, image);
            case DeleteGroup delete -> GroupDecisions.delete(delete, image);
            case ChangeConsumerGroup change -> GroupDecisions.change(change, image);
            case ChangeStreamsGroup change -> StreamsGroupDecisions.decide(change, image);
            case InitProducerId begin -> TransactionDecisions.initProducerId(begin, image);
            case AddPartitionsToTxn add -> TransactionDecisions.addPartitions(add, image);
            case TxnOffsetCommit commit -> TransactionDecisions.commitOffsets(commit, image);
            case EndTransaction end -> TransactionDecisions.end(end, image);
            case ConfirmTxnMarkers confirm -> TransactionDecisions.confirmMarkers(confirm, image);
            case ExpireTransactionalIds expire ->
                    TransactionDecisions.expireTransactionalIds(expire, image);
            case MetadataCommand.ImportFromKafka(var step) ->
                    SchemaIdDecisions.update(ImportDecisions.decide(step, image));
            case MetadataCommand.ShareCommand share -> ShareGroupDecisions.decide(share, image);
            case MetadataCommand.ChangeTiering(var change) -> StoreDecisions.decide(change, image);
            case MetadataCommand.ChangeBackups(var change) ->
                    StoreDecisions.decide(
                            change,
                            image,
                            () -> SchemaIdDecisions.update(BackupDecisions.decide(change, image)));
            case MetadataCommand.LoadRestoredMetadata load ->
                    SchemaIdDecisions.update(RestoreDecisions.load(load, image));
            case MetadataCommand.ChangeRegistry(var change) ->
                    SchemaIdDecisions.update(RegistryDecisions.decide(change, image));
            case ChangeLink change -> LinkDecisions.decide(change, image);
            case MetadataCommand.ChangeBalancer change -> BalancerDecisions.decide(change, image);
            case SecurityCommand security -> SecurityDecisions.decide(security, image);
        };
    }

    private static Decision setClusterId(SetClusterId command, ClusterImage image) {
        if (command.clusterId().isEmpty()) {
            return Decision.rejected(image, Errors.INVALID_REQUEST, "The cluster id is empty.");
        }
        if (image.clusterId().equals(command.clusterId())) {
            return Decision.done(image);
        }
        if (!image.clusterId().isEmpty()) {
            return Decision.rejected(
                    image,
                    Errors.INCONSISTENT_CLUSTER_ID,
                    "The cluster ID is already %s and cannot be changed to %s."
                            .formatted(image.clusterId(), command.clusterId()));
        }
        return Decision.done(new ImageEdit(image).clusterId(command.clusterId()).build());
    }
}
