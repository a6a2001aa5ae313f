package io.moldau.metadata;

import io.moldau.metadata.MetadataCommand.AllocateProducerIds;
import io.moldau.metadata.MetadataCommand.AlterConfigs;
import io.moldau.metadata.MetadataCommand.AlterReassignments;
import io.moldau.metadata.MetadataCommand.BeginProducer;
import io.moldau.metadata.MetadataCommand.BeginShutdown;
import io.moldau.metadata.MetadataCommand.ChangeConsumerGroup;
import io.moldau.metadata.MetadataCommand.ChangeIsr;
import io.moldau.metadata.MetadataCommand.ChangeIsrs;
import io.moldau.metadata.MetadataCommand.CommitBlock;
import io.moldau.metadata.MetadataCommand.CommitInTransaction;
import io.moldau.metadata.MetadataCommand.CommitOffsets;
import io.moldau.metadata.MetadataCommand.CreatePartitions;
import io.moldau.metadata.MetadataCommand.CreateTopic;
import io.moldau.metadata.MetadataCommand.DeleteGroup;
import io.moldau.metadata.MetadataCommand.DeleteOffsets;
import io.moldau.metadata.MetadataCommand.DeleteTopic;
import io.moldau.metadata.MetadataCommand.ElectLeaders;
import io.moldau.metadata.MetadataCommand.EndTransaction;
import io.moldau.metadata.MetadataCommand.FenceNode;
import io.moldau.metadata.MetadataCommand.ForgetProducers;
import io.moldau.metadata.MetadataCommand.GiveUpReplica;
import io.moldau.metadata.MetadataCommand.JoinTransaction;
import io.moldau.metadata.MetadataCommand.NameCluster;
import io.moldau.metadata.MetadataCommand.NoteMarkers;
import io.moldau.metadata.MetadataCommand.ObserveOnly;
import io.moldau.metadata.MetadataCommand.RaiseFeatureLevel;
import io.moldau.metadata.MetadataCommand.RegisterNode;
import io.moldau.metadata.MetadataCommand.RequireFeatureLevel;
import io.moldau.metadata.MetadataCommand.SaveGroup;
import io.moldau.metadata.MetadataCommand.SecurityCommand;
import io.moldau.metadata.MetadataCommand.UnfenceNode;
import io.moldau.metadata.MetadataCommand.UnregisterNode;
import org.apache.kafka.common.protocol.Errors;

/// Applies commands to images. It is a pure function: the result depends only on the command and
/// the image.
///
/// Committed offsets are not part of the image. [OffsetTable] updates them after a command has been
/// accepted here.
public final class MetadataMachine {
    private MetadataMachine() {}

    /// Applies `command` to `image`. Every node does this for every command and must get the same
    /// result, so it must handle any input without throwing, and must not use a clock, randomness
    /// or I/O.
    ///
    /// A "validate only" request calls this method without submitting the command.
    public static Decision decide(MetadataCommand command, ClusterImage image) {
        return switch (command) {
            case NameCluster name -> nameCluster(name, image);
            case RaiseFeatureLevel raise -> FeatureDecisions.raise(raise, image);
            case RequireFeatureLevel _ -> Decision.done(image);
            case RegisterNode register -> NodeDecisions.register(register, image);
            case AllocateProducerIds allocate -> NodeDecisions.producerIds(allocate, image);
            case CreateTopic create -> TopicDecisions.create(create, image);
            case DeleteTopic delete -> TopicDecisions.delete(delete, image);
            case CreatePartitions create -> TopicDecisions.createPartitions(create, image);
            case UnfenceNode unfence -> NodeDecisions.unfence(unfence, image);
            case FenceNode fence -> NodeDecisions.fence(fence, image);
            case BeginShutdown begin -> NodeDecisions.beginShutdown(begin, image);
            case UnregisterNode unregister -> NodeDecisions.unregister(unregister, image);
            case ObserveOnly observe -> NodeDecisions.observeOnly(observe, image);
            case ChangeIsr change -> LeaderDecisions.changeIsr(change, image);
            case ChangeIsrs changes -> LeaderDecisions.changeIsrs(changes, image);
            case GiveUpReplica give -> LeaderDecisions.giveUp(give, image);
            case ElectLeaders elect -> LeaderDecisions.elect(elect, image);
            case AlterReassignments alter -> ReassignmentDecisions.alter(alter, image);
            case AlterConfigs alter -> ConfigDecisions.alter(alter, image);
            case CommitOffsets commit -> GroupDecisions.commit(OffsetBlock.of(commit), image);
            case CommitBlock(var block) -> GroupDecisions.commit(block, image);
            case DeleteOffsets delete -> GroupDecisions.delete(delete, image);
            case SaveGroup save -> GroupDecisions.save(save, image);
            case DeleteGroup delete -> GroupDecisions.delete(delete, image);
            case ChangeConsumerGroup change -> GroupDecisions.change(change, image);
            case BeginProducer begin -> TransactionDecisions.begin(begin, image);
            case JoinTransaction join -> TransactionDecisions.join(join, image);
            case CommitInTransaction commit -> TransactionDecisions.commit(commit, image);
            case EndTransaction end -> TransactionDecisions.end(end, image);
            case NoteMarkers note -> TransactionDecisions.note(note, image);
            case ForgetProducers forget -> TransactionDecisions.forget(forget, image);
            case SecurityCommand security -> SecurityDecisions.decide(security, image);
        };
    }

    private static Decision nameCluster(NameCluster command, ClusterImage image) {
        if (command.clusterId().isEmpty()) {
            return Decision.refused(image, Errors.INVALID_REQUEST, "The cluster id is empty.");
        }
        if (image.clusterId().equals(command.clusterId())) {
            return Decision.done(image);
        }
        if (!image.clusterId().isEmpty()) {
            return Decision.refused(
                    image,
                    Errors.INCONSISTENT_CLUSTER_ID,
                    "The cluster ID is already %s and cannot be changed to %s."
                            .formatted(image.clusterId(), command.clusterId()));
        }
        return Decision.done(new ImageEdit(image).clusterId(command.clusterId()).done());
    }
}
