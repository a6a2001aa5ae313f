package io.moldau.metadata.codec;

import static io.moldau.metadata.codec.ProtoValues.fromProto;
import static io.moldau.metadata.codec.ProtoValues.toProto;

import com.google.protobuf.UnsafeByteOperations;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.AddPartitionsToTxn;
import io.moldau.metadata.MetadataCommand.AllocateProducerIds;
import io.moldau.metadata.MetadataCommand.AlterConfigs;
import io.moldau.metadata.MetadataCommand.AlterPartition;
import io.moldau.metadata.MetadataCommand.AlterPartitionBatch;
import io.moldau.metadata.MetadataCommand.AlterQuotas;
import io.moldau.metadata.MetadataCommand.AlterReassignments;
import io.moldau.metadata.MetadataCommand.AlterUser;
import io.moldau.metadata.MetadataCommand.BeginControlledShutdown;
import io.moldau.metadata.MetadataCommand.ChangeConsumerGroup;
import io.moldau.metadata.MetadataCommand.ChangeLink;
import io.moldau.metadata.MetadataCommand.ChangeStreamsGroup;
import io.moldau.metadata.MetadataCommand.CommitBlock;
import io.moldau.metadata.MetadataCommand.CommitOffsets;
import io.moldau.metadata.MetadataCommand.ConfigChange;
import io.moldau.metadata.MetadataCommand.ConfigOp;
import io.moldau.metadata.MetadataCommand.ConfirmTxnMarkers;
import io.moldau.metadata.MetadataCommand.CreateAcl;
import io.moldau.metadata.MetadataCommand.CreatePartitions;
import io.moldau.metadata.MetadataCommand.CreateTopic;
import io.moldau.metadata.MetadataCommand.DeleteAcl;
import io.moldau.metadata.MetadataCommand.DeleteGroup;
import io.moldau.metadata.MetadataCommand.DeleteOffsets;
import io.moldau.metadata.MetadataCommand.DeleteTopic;
import io.moldau.metadata.MetadataCommand.ElectLeaders;
import io.moldau.metadata.MetadataCommand.EndTransaction;
import io.moldau.metadata.MetadataCommand.EnsureUser;
import io.moldau.metadata.MetadataCommand.ExpireTransactionalIds;
import io.moldau.metadata.MetadataCommand.FenceNode;
import io.moldau.metadata.MetadataCommand.InitProducerId;
import io.moldau.metadata.MetadataCommand.IssueToken;
import io.moldau.metadata.MetadataCommand.LeaveIsr;
import io.moldau.metadata.MetadataCommand.RaiseFeatureLevel;
import io.moldau.metadata.MetadataCommand.RegisterNode;
import io.moldau.metadata.MetadataCommand.RemoveExpiredTokens;
import io.moldau.metadata.MetadataCommand.RequireFeatureLevel;
import io.moldau.metadata.MetadataCommand.SaveGroup;
import io.moldau.metadata.MetadataCommand.SetClusterId;
import io.moldau.metadata.MetadataCommand.SetObserverOnly;
import io.moldau.metadata.MetadataCommand.SetTokenExpiry;
import io.moldau.metadata.MetadataCommand.TxnOffsetCommit;
import io.moldau.metadata.MetadataCommand.UnfenceNode;
import io.moldau.metadata.MetadataCommand.UnregisterNode;
import io.moldau.metadata.OffsetBlock;
import io.moldau.metadata.PartitionCommit;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.TopicCommits;
import io.moldau.metadata.TopicPartitions;
import io.moldau.metadata.balancer.command.BalancerCodec;
import io.moldau.metadata.election.SyncedTopics;
import io.moldau.metadata.share.command.ShareGroupCodec;
import io.moldau.metadata.streams.command.StreamsGroupCodec;
import io.moldau.proto.metadata.Command;
import io.moldau.proto.metadata.ConfigChange.Op;
import io.moldau.proto.metadata.RecordRebalance;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;

/// Converts commands to and from their protobuf messages. Decoding an encoded command returns an
/// equal command.
public final class CommandCodec {
    private CommandCodec() {}

    /// Returns the representation of `command` to write to the log.
    public static MetadataCommand forLog(MetadataCommand command) {
        return command instanceof CommitOffsets commit
                ? new CommitBlock(commit.toBlock())
                : command;
    }

    /// Returns true if a cluster at `featureLevel` supports [AlterPartitionBatch].
    public static boolean supportsIsrBatches(int featureLevel) {
        return FeatureLevel.ALTER_PARTITION_BATCHES.isIn(featureLevel);
    }

    public static Command encode(MetadataCommand command) {
        return toBuilder(command).build();
    }

    static Command.Builder toBuilder(MetadataCommand command) {
        var proto = Command.newBuilder();
        switch (command) {
            case SetClusterId(var clusterId) ->
                    proto.getSetClusterIdBuilder().setClusterId(clusterId);
            case RaiseFeatureLevel(var clusterId, var level) ->
                    proto.getSetClusterIdBuilder().setClusterId(clusterId).setFeatureLevel(level);
            case RequireFeatureLevel(var level) ->
                    proto.getRequireFeatureLevelBuilder().setLevel(level);
            case RegisterNode register -> proto.setRegisterNode(encode(register));
            case CreateTopic create -> proto.setCreateTopic(encode(create));
            case DeleteTopic(var topicId) ->
                    proto.getDeleteTopicBuilder().setTopicId(toProto(topicId));
            case MetadataCommand.TrashCommand trash -> TrashCodec.encode(trash, proto);
            case CreatePartitions create ->
                    proto.getCreatePartitionsBuilder()
                            .setTopic(create.topic())
                            .setNewTotal(create.newTotal())
                            .addAllAssignment(ProtoValues.toReplicas(create.assignment()))
                            .setSeed(create.seed())
                            .setManual(create.manual());
            case AlterConfigs alter -> proto.setAlterConfigs(encode(alter));
            case AllocateProducerIds(var nodeId, var nodeEpoch) ->
                    proto.getAllocateProducerIdsBuilder().setNodeId(nodeId).setNodeEpoch(nodeEpoch);
            case CommitOffsets commit -> proto.setCommitOffsets(encode(commit));
            case CommitBlock(var block) ->
                    proto.setCommitBlock(UnsafeByteOperations.unsafeWrap(block.bytes()));
            case DeleteOffsets delete -> proto.setDeleteOffsets(encode(delete));
            case MetadataCommand.ExpireOffsets(
                            var group,
                            var topics,
                            var removesGroup,
                            var epoch) ->
                    proto.getExpireOffsetsBuilder()
                            .setOffsets(encode(new DeleteOffsets(group, topics, epoch)))
                            .setRemovesGroup(removesGroup);
            case MetadataCommand.DropExpiredOffsets(var groups) ->
                    proto.getDropExpiredOffsetsBuilder().addAllGroups(groups);
            case SaveGroup(var group, var coordinatorEpoch) ->
                    proto.getSaveGroupBuilder()
                            .setGroup(toProto(group))
                            .setCoordinatorEpoch(coordinatorEpoch);
            case DeleteGroup(var group, var coordinatorEpoch) ->
                    proto.getDeleteGroupBuilder()
                            .setGroup(group)
                            .setCoordinatorEpoch(coordinatorEpoch);
            case ChangeConsumerGroup change ->
                    proto.setChangeConsumerGroup(ConsumerGroupCodec.encode(change));
            case MetadataCommand.ShareCommand share -> ShareGroupCodec.encode(share, proto);
            case ChangeStreamsGroup change ->
                    proto.setChangeStreamsGroup(StreamsGroupCodec.encode(change));
            case AlterPartition change ->
                    proto.setAlterPartition(LeaderCommandCodec.encode(change));
            case AlterPartitionBatch changes ->
                    proto.setAlterPartitionBatch(LeaderCommandCodec.encode(changes));
            case LeaveIsr leave -> proto.setLeaveIsr(LeaderCommandCodec.encode(leave));
            case UnfenceNode(var id, var epoch) ->
                    proto.getUnfenceNodeBuilder().setNodeId(id).setNodeEpoch(epoch);
            case FenceNode(var id, var epoch) ->
                    proto.getFenceNodeBuilder().setNodeId(id).setNodeEpoch(epoch);
            case BeginControlledShutdown(var id, var epoch) ->
                    proto.getBeginControlledShutdownBuilder().setNodeId(id).setNodeEpoch(epoch);
            case UnregisterNode(var id) -> proto.getUnregisterNodeBuilder().setNodeId(id);
            case SetObserverOnly(var id, var observerOnly) ->
                    proto.getSetObserverOnlyBuilder().setNodeId(id).setObserverOnly(observerOnly);
            case MetadataCommand.SetImpairments set ->
                    proto.setSetImpairments(ImpairmentCodec.encode(set));
            case MetadataCommand.ReportLogs report ->
                    proto.setReportLogs(ComparisonCodec.encode(report));
            case MetadataCommand.EndComparisons end ->
                    proto.setEndComparisons(ComparisonCodec.encode(end));
            case ElectLeaders elect -> proto.setElectLeaders(LeaderCommandCodec.encode(elect));
            case AlterReassignments alter ->
                    proto.setAlterReassignments(LeaderCommandCodec.encode(alter));
            case InitProducerId init -> proto.setInitProducerId(TransactionCodec.encode(init));
            case AddPartitionsToTxn add ->
                    proto.setAddPartitionsToTxn(TransactionCodec.encode(add));
            case TxnOffsetCommit commit ->
                    proto.setTxnOffsetCommit(TransactionCodec.encode(commit));
            case EndTransaction end -> proto.setEndTransaction(TransactionCodec.encode(end));
            case ConfirmTxnMarkers confirm ->
                    proto.setConfirmTxnMarkers(TransactionCodec.encode(confirm));
            case ExpireTransactionalIds expire ->
                    proto.setExpireTransactionalIds(TransactionCodec.encode(expire));
            case MetadataCommand.ImportFromKafka(var step) ->
                    proto.setKafkaImport(ImportCodec.encode(step));
            case AlterUser alter -> proto.setAlterUser(UserCodec.encode(alter));
            case EnsureUser(var user) -> proto.setEnsureUser(UserCodec.encode(user));
            case IssueToken(var token) -> proto.setIssueToken(TokenCodec.encode(token));
            case SetTokenExpiry set -> proto.setSetTokenExpiry(TokenCodec.encode(set));
            case RemoveExpiredTokens(var beforeMs) ->
                    proto.getRemoveExpiredTokensBuilder().setExpiredBeforeMs(beforeMs);
            case CreateAcl(var acl) -> proto.setCreateAcl(AclCodec.encode(acl));
            case MetadataCommand.KeepAdministrator(var change, var remaining) ->
                    proto.setKeepAdministrator(
                            UserCodec.encode(remaining).setChange(encode(change)));
            case DeleteAcl(var acl) -> proto.setDeleteAcl(AclCodec.encode(acl));
            case ChangeLink(var change) -> proto.setChangeLink(change);
            case MetadataCommand.ChangeTiering(var change) -> proto.setChangeTiering(change);
            case MetadataCommand.RecordRebalance(var group, var coordinatorEpoch, var rebalance) ->
                    proto.setRecordRebalance(
                            RecordRebalance.newBuilder()
                                    .setGroup(group)
                                    .setCoordinatorEpoch(coordinatorEpoch)
                                    .setRebalance(rebalance));
            case MetadataCommand.ChangeRegistry(var change) -> proto.setChangeRegistry(change);
            case MetadataCommand.ChangeBackups(var change) -> proto.setChangeBackups(change);
            case MetadataCommand.LoadRestoredMetadata load ->
                    proto.setLoadRestoredMetadata(ImportCodec.encode(load));
            case MetadataCommand.ChangeBalancer(var change) ->
                    proto.setChangeBalancer(BalancerCodec.encode(change));
            case AlterQuotas alter -> proto.setAlterQuotas(QuotaCodec.encode(alter));
        }
        return proto;
    }

    /// @throws IllegalArgumentException if a newer version of Moldau wrote a command that this one
    ///   does not support
    public static MetadataCommand decode(Command proto) {
        return switch (proto.getKindCase()) {
            case SET_CLUSTER_ID -> decode(proto.getSetClusterId());
            case REQUIRE_FEATURE_LEVEL ->
                    new RequireFeatureLevel(proto.getRequireFeatureLevel().getLevel());
            case REGISTER_NODE -> decode(proto.getRegisterNode());
            case CREATE_TOPIC -> decode(proto.getCreateTopic());
            case DELETE_TOPIC -> new DeleteTopic(fromProto(proto.getDeleteTopic().getTopicId()));
            case TRASH_TOPIC -> TrashCodec.decode(proto.getTrashTopic());
            case RESTORE_TOPIC ->
                    new MetadataCommand.RestoreTopic(fromProto(proto.getRestoreTopic()));
            case RESTORE_TOPIC_WITH_EXPIRED ->
                    new MetadataCommand.RestoreTopic(
                            fromProto(proto.getRestoreTopicWithExpired()), true);
            case PURGE_TOPIC -> new MetadataCommand.PurgeTopic(fromProto(proto.getPurgeTopic()));
            case CREATE_PARTITIONS -> decode(proto.getCreatePartitions());
            case ALTER_CONFIGS -> decode(proto.getAlterConfigs());
            case ALLOCATE_PRODUCER_IDS ->
                    new AllocateProducerIds(
                            proto.getAllocateProducerIds().getNodeId(),
                            proto.getAllocateProducerIds().getNodeEpoch());
            case COMMIT_OFFSETS -> decode(proto.getCommitOffsets());
            case COMMIT_BLOCK ->
                    new CommitBlock(new OffsetBlock(proto.getCommitBlock().toByteArray()));
            case DELETE_OFFSETS -> decode(proto.getDeleteOffsets());
            case EXPIRE_OFFSETS -> {
                var offsets = decode(proto.getExpireOffsets().getOffsets());
                yield new MetadataCommand.ExpireOffsets(
                        offsets.group(),
                        offsets.topics(),
                        proto.getExpireOffsets().getRemovesGroup(),
                        offsets.coordinatorEpoch());
            }
            case DROP_EXPIRED_OFFSETS ->
                    new MetadataCommand.DropExpiredOffsets(
                            List.copyOf(proto.getDropExpiredOffsets().getGroupsList()));
            case SAVE_GROUP ->
                    new SaveGroup(
                            fromProto(proto.getSaveGroup().getGroup()),
                            proto.getSaveGroup().getCoordinatorEpoch());
            case DELETE_GROUP ->
                    new DeleteGroup(
                            proto.getDeleteGroup().getGroup(),
                            proto.getDeleteGroup().getCoordinatorEpoch());
            case CHANGE_CONSUMER_GROUP -> ConsumerGroupCodec.decode(proto.getChangeConsumerGroup());
            case CHANGE_SHARE_GROUP -> ShareGroupCodec.decode(proto.getChangeShareGroup());
            case ALTER_SHARE_OFFSETS -> ShareGroupCodec.decode(proto.getAlterShareOffsets());
            case SAVE_SHARE_PARTITIONS -> ShareGroupCodec.decode(proto.getSaveSharePartitions());
            case CHANGE_STREAMS_GROUP -> StreamsGroupCodec.decode(proto.getChangeStreamsGroup());
            case ALTER_PARTITION -> LeaderCommandCodec.decode(proto.getAlterPartition());
            case ALTER_PARTITION_BATCH -> LeaderCommandCodec.decode(proto.getAlterPartitionBatch());
            case LEAVE_ISR -> LeaderCommandCodec.decode(proto.getLeaveIsr());
            case UNFENCE_NODE ->
                    new UnfenceNode(
                            proto.getUnfenceNode().getNodeId(),
                            proto.getUnfenceNode().getNodeEpoch());
            case FENCE_NODE ->
                    new FenceNode(
                            proto.getFenceNode().getNodeId(), proto.getFenceNode().getNodeEpoch());
            case BEGIN_CONTROLLED_SHUTDOWN ->
                    new BeginControlledShutdown(
                            proto.getBeginControlledShutdown().getNodeId(),
                            proto.getBeginControlledShutdown().getNodeEpoch());
            case UNREGISTER_NODE -> new UnregisterNode(proto.getUnregisterNode().getNodeId());
            case SET_OBSERVER_ONLY ->
                    new SetObserverOnly(
                            proto.getSetObserverOnly().getNodeId(),
                            proto.getSetObserverOnly().getObserverOnly());
            case SET_IMPAIRMENTS -> ImpairmentCodec.decode(proto.getSetImpairments());
            case REPORT_LOGS -> ComparisonCodec.decode(proto.getReportLogs());
            case END_COMPARISONS -> ComparisonCodec.decode(proto.getEndComparisons());
            case ELECT_LEADERS -> LeaderCommandCodec.decode(proto.getElectLeaders());
            case ALTER_REASSIGNMENTS -> LeaderCommandCodec.decode(proto.getAlterReassignments());
            case INIT_PRODUCER_ID -> TransactionCodec.decode(proto.getInitProducerId());
            case ADD_PARTITIONS_TO_TXN -> TransactionCodec.decode(proto.getAddPartitionsToTxn());
            case TXN_OFFSET_COMMIT -> TransactionCodec.decode(proto.getTxnOffsetCommit());
            case END_TRANSACTION -> TransactionCodec.decode(proto.getEndTransaction());
            case CONFIRM_TXN_MARKERS -> TransactionCodec.decode(proto.getConfirmTxnMarkers());
            case EXPIRE_TRANSACTIONAL_IDS ->
                    TransactionCodec.decode(proto.getExpireTransactionalIds());
            case KAFKA_IMPORT ->
                    new MetadataCommand.ImportFromKafka(
                            ImportCodec.decodeCommand(proto.getKafkaImport()));
            case ALTER_USER -> UserCodec.decode(proto.getAlterUser());
            case ENSURE_USER -> new EnsureUser(UserCodec.decode(proto.getEnsureUser()));
            case ISSUE_TOKEN -> new IssueToken(TokenCodec.decode(proto.getIssueToken()));
            case SET_TOKEN_EXPIRY -> TokenCodec.decode(proto.getSetTokenExpiry());
            case REMOVE_EXPIRED_TOKENS ->
                    new RemoveExpiredTokens(proto.getRemoveExpiredTokens().getExpiredBeforeMs());
            case CREATE_ACL -> new CreateAcl(AclCodec.decode(proto.getCreateAcl()));
            case KEEP_ADMINISTRATOR ->
                    new MetadataCommand.KeepAdministrator(
                            (MetadataCommand.SecurityCommand)
                                    decode(proto.getKeepAdministrator().getChange()),
                            UserCodec.decode(proto.getKeepAdministrator()));
            case DELETE_ACL -> new DeleteAcl(AclCodec.decode(proto.getDeleteAcl()));
            case CHANGE_TIERING -> new MetadataCommand.ChangeTiering(proto.getChangeTiering());
            case RECORD_REBALANCE ->
                    new MetadataCommand.RecordRebalance(
                            proto.getRecordRebalance().getGroup(),
                            proto.getRecordRebalance().getCoordinatorEpoch(),
                            proto.getRecordRebalance().getRebalance());
            case CHANGE_REGISTRY -> new MetadataCommand.ChangeRegistry(proto.getChangeRegistry());
            case CHANGE_BACKUPS -> new MetadataCommand.ChangeBackups(proto.getChangeBackups());
            case LOAD_RESTORED_METADATA -> ImportCodec.decode(proto.getLoadRestoredMetadata());
            case CHANGE_LINK -> new ChangeLink(proto.getChangeLink());
            case CHANGE_BALANCER ->
                    new MetadataCommand.ChangeBalancer(
                            BalancerCodec.decode(proto.getChangeBalancer()));
            case ALTER_QUOTAS -> QuotaCodec.decode(proto.getAlterQuotas());
            case KIND_NOT_SET -> throw ProtoValues.unknown("metadata command");
        };
    }

    private static MetadataCommand decode(io.moldau.proto.metadata.SetClusterId proto) {
        return proto.getFeatureLevel() == 0
                ? new SetClusterId(proto.getClusterId())
                : new RaiseFeatureLevel(proto.getClusterId(), proto.getFeatureLevel());
    }

    private static io.moldau.proto.metadata.RegisterNode encode(RegisterNode register) {
        var proto =
                io.moldau.proto.metadata.RegisterNode.newBuilder()
                        .setNodeId(register.nodeId())
                        .setIncarnation(toProto(register.incarnation()))
                        .setDirectoryId(toProto(register.directoryId()))
                        .setFeatureLevel(register.featureLevel())
                        .setKnownEpoch(register.knownEpoch())
                        .setClean(register.clean());
        if (register.clusterAddress() != null) {
            proto.setClusterAddress(toProto(register.clusterAddress()));
        }
        register.endpoints().forEach(endpoint -> proto.addEndpoints(toProto(endpoint)));
        ProtoValues.setIfPresent(register.rack(), proto::setRack);
        var intact = new TreeMap<Uuid, TreeSet<Integer>>();
        register.intact()
                .forEach(id ->
                        intact.computeIfAbsent(id.topicId(), _ -> new TreeSet<>())
                                .add(id.partition()));
        intact.forEach((topicId, partitions) ->
                proto.addIntactBuilder().setTopicId(toProto(topicId)).addAllPartitions(partitions));
        if (!register.synced().equals(SyncedTopics.NONE)) {
            proto.setSynced(ComparisonCodec.encode(register.synced()));
        }
        return proto.build();
    }

    private static RegisterNode decode(io.moldau.proto.metadata.RegisterNode proto) {
        var intact = new ArrayList<PartitionId>();
        for (var topic : proto.getIntactList()) {
            topic.getPartitionsList()
                    .forEach(index ->
                            intact.add(new PartitionId(fromProto(topic.getTopicId()), index)));
        }
        return new RegisterNode(
                proto.getNodeId(),
                fromProto(proto.getIncarnation()),
                fromProto(proto.getDirectoryId()),
                ProtoValues.endpoints(proto.getEndpointsList()),
                proto.hasClusterAddress() ? fromProto(proto.getClusterAddress()) : null,
                proto.hasRack() ? proto.getRack() : null,
                proto.getFeatureLevel(),
                proto.getKnownEpoch(),
                proto.getClean(),
                PartitionId.copyOf(intact),
                ComparisonCodec.decode(proto.getSynced()));
    }

    private static io.moldau.proto.metadata.CreateTopic encode(CreateTopic create) {
        return io.moldau.proto.metadata.CreateTopic.newBuilder()
                .setName(create.name())
                .setTopicId(toProto(create.topicId()))
                .setPartitionCount(create.partitionCount())
                .setReplicationFactor(create.replicationFactor())
                .addAllAssignment(ProtoValues.toReplicas(create.assignment()))
                .addAllConfigs(ProtoValues.toKeyValues(create.configs()))
                .setSeed(create.seed())
                .setManual(create.manual())
                .build();
    }

    private static CreateTopic decode(io.moldau.proto.metadata.CreateTopic proto) {
        return new CreateTopic(
                proto.getName(),
                fromProto(proto.getTopicId()),
                proto.getPartitionCount(),
                (short) proto.getReplicationFactor(),
                ProtoValues.assignment(proto.getAssignmentList()),
                ProtoValues.map(proto.getConfigsList()),
                proto.getSeed(),
                proto.getManual());
    }

    private static CreatePartitions decode(io.moldau.proto.metadata.CreatePartitions proto) {
        return new CreatePartitions(
                proto.getTopic(),
                proto.getNewTotal(),
                ProtoValues.assignment(proto.getAssignmentList()),
                proto.getSeed(),
                proto.getManual());
    }

    private static io.moldau.proto.metadata.AlterConfigs encode(AlterConfigs alter) {
        var proto =
                io.moldau.proto.metadata.AlterConfigs.newBuilder()
                        .setResourceType(alter.resource().type().id())
                        .setResourceName(alter.resource().name())
                        .setReplaceAll(alter.replaceAll());
        for (var change : alter.changes()) {
            var protoChange =
                    proto.addChangesBuilder()
                            .setName(change.name())
                            .setOp(
                                    switch (change.op()) {
                                        case SET -> Op.SET;
                                        case DELETE -> Op.DELETE;
                                        case APPEND -> Op.APPEND;
                                        case SUBTRACT -> Op.SUBTRACT;
                                    });
            ProtoValues.setIfPresent(change.value(), protoChange::setValue);
            ProtoValues.setIfPresent(change.fallback(), protoChange::setFallback);
        }
        return proto.build();
    }

    private static AlterConfigs decode(io.moldau.proto.metadata.AlterConfigs proto) {
        var changes = new ArrayList<ConfigChange>(proto.getChangesCount());
        for (var protoChange : proto.getChangesList()) {
            changes.add(
                    new ConfigChange(
                            protoChange.getName(),
                            switch (protoChange.getOp()) {
                                case SET -> ConfigOp.SET;
                                case DELETE -> ConfigOp.DELETE;
                                case APPEND -> ConfigOp.APPEND;
                                case SUBTRACT -> ConfigOp.SUBTRACT;
                                case UNRECOGNIZED ->
                                        throw ProtoValues.unknown("configuration operation");
                            },
                            protoChange.hasValue() ? protoChange.getValue() : null,
                            protoChange.hasFallback() ? protoChange.getFallback() : null));
        }
        ConfigResource resource =
                ProtoValues.resource(proto.getResourceType(), proto.getResourceName());
        return new AlterConfigs(resource, List.copyOf(changes), proto.getReplaceAll());
    }

    private static io.moldau.proto.metadata.CommitOffsets encode(CommitOffsets commit) {
        var proto =
                io.moldau.proto.metadata.CommitOffsets.newBuilder()
                        .setGroup(commit.group())
                        .setCommitTimestampMs(commit.commitTimestampMs())
                        .setExpireTimestampMs(commit.expireTimestampMs())
                        .setCoordinatorEpoch(commit.coordinatorEpoch());
        for (var topic : commit.topics()) {
            var columns =
                    proto.addTopicsBuilder()
                            .setTopicId(toProto(topic.topicId()))
                            .setTopic(topic.topic());
            boolean hasEpochs = false;
            boolean hasMetadata = false;
            for (var partition : topic.partitions()) {
                columns.addPartitions(partition.partition()).addOffsets(partition.offset());
                hasEpochs |= partition.leaderEpoch() != -1;
                hasMetadata |= !partition.metadata().isEmpty();
            }
            for (var partition : topic.partitions()) {
                if (hasEpochs) {
                    columns.addLeaderEpochs(partition.leaderEpoch());
                }
                if (hasMetadata) {
                    columns.addMetadata(partition.metadata());
                }
            }
        }
        return proto.build();
    }

    private static CommitOffsets decode(io.moldau.proto.metadata.CommitOffsets proto) {
        var topics = new ArrayList<TopicCommits>(proto.getTopicsCount());
        for (var columns : proto.getTopicsList()) {
            boolean hasEpochs = columns.getLeaderEpochsCount() > 0;
            boolean hasMetadata = columns.getMetadataCount() > 0;
            var partitions = new ArrayList<PartitionCommit>(columns.getPartitionsCount());
            for (int i = 0; i < columns.getPartitionsCount(); i++) {
                partitions.add(
                        new PartitionCommit(
                                columns.getPartitions(i),
                                columns.getOffsets(i),
                                hasEpochs ? columns.getLeaderEpochs(i) : -1,
                                hasMetadata ? columns.getMetadata(i) : ""));
            }
            topics.add(
                    new TopicCommits(
                            fromProto(columns.getTopicId()), columns.getTopic(), partitions));
        }
        return new CommitOffsets(
                proto.getGroup(),
                proto.getCommitTimestampMs(),
                proto.getExpireTimestampMs(),
                topics,
                proto.getCoordinatorEpoch());
    }

    private static io.moldau.proto.metadata.DeleteOffsets encode(DeleteOffsets delete) {
        var proto =
                io.moldau.proto.metadata.DeleteOffsets.newBuilder()
                        .setGroup(delete.group())
                        .setCoordinatorEpoch(delete.coordinatorEpoch());
        for (var topic : delete.topics()) {
            proto.addTopicsBuilder().setTopic(topic.topic()).addAllPartitions(topic.partitions());
        }
        return proto.build();
    }

    private static DeleteOffsets decode(io.moldau.proto.metadata.DeleteOffsets proto) {
        var topics = new ArrayList<TopicPartitions>(proto.getTopicsCount());
        for (var topic : proto.getTopicsList()) {
            topics.add(
                    new TopicPartitions(topic.getTopic(), List.copyOf(topic.getPartitionsList())));
        }
        return new DeleteOffsets(
                proto.getGroup(), List.copyOf(topics), proto.getCoordinatorEpoch());
    }
}
