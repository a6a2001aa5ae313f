package io.moldau.metadata.balancer.command;

import io.moldau.metadata.PartitionId;
import io.moldau.metadata.balancer.BalancerStatus;
import io.moldau.metadata.balancer.BalancerStatus.Blocked;
import io.moldau.metadata.balancer.BalancerStatus.LogDirMove;
import io.moldau.metadata.balancer.BalancerStatus.Move;
import io.moldau.metadata.balancer.BalancerStatus.Node;
import io.moldau.metadata.balancer.NodeLoad;
import io.moldau.proto.balancer.Load;
import io.moldau.proto.balancer.Partitions;
import io.moldau.proto.balancer.Status;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.Uuid;

/// Converts the balancer's status and the nodes' reports to and from their protobuf messages.
public final class BalancerStatusCodec {
    private BalancerStatusCodec() {}

    public static Load encode(NodeLoad load) {
        var proto =
                Load.newBuilder()
                        .setCapacityBytes(load.capacityBytes())
                        .setFreeBytes(load.freeBytes());
        var topics = new HashMap<Uuid, Load.Topic.Builder>();
        load.sizes()
                .forEach((id, size) ->
                        topics.computeIfAbsent(
                                        id.topicId(),
                                        key -> proto.addTopicsBuilder().setTopicId(key.toString()))
                                .addPartitions(id.partition())
                                .addSizes(size));
        load.logDirMoves().forEach(move -> proto.addLogDirMoves(encode(move)));
        load.disks().forEach(disk -> proto.addDisks(encode(disk)));
        proto.addAllOffline(encodeIds(load.offlineReplicas()));
        proto.addAllCorrupt(encodeIds(load.corruptReplicas()));
        return proto.build();
    }

    private static Load.Disk encode(NodeLoad.Disk disk) {
        return Load.Disk.newBuilder()
                .setCapacityBytes(disk.capacityBytes())
                .setFreeBytes(disk.freeBytes())
                .addAllIncoming(encodeIds(disk.incoming()))
                .build();
    }

    private static NodeLoad.Disk decode(Load.Disk proto) {
        return new NodeLoad.Disk(
                proto.getCapacityBytes(), proto.getFreeBytes(), decodeIds(proto.getIncomingList()));
    }

    private static List<Partitions> encodeIds(Set<PartitionId> ids) {
        var topics = new HashMap<Uuid, Partitions.Builder>();
        for (var id : ids) {
            topics.computeIfAbsent(
                            id.topicId(), key -> Partitions.newBuilder().setTopicId(key.toString()))
                    .addPartitions(id.partition());
        }
        return topics.values().stream().map(Partitions.Builder::build).toList();
    }

    private static Set<PartitionId> decodeIds(List<Partitions> topics) {
        var ids = new HashSet<PartitionId>();
        for (var topic : topics) {
            var topicId = Uuid.fromString(topic.getTopicId());
            topic.getPartitionsList().forEach(i -> ids.add(new PartitionId(topicId, i)));
        }
        return ids;
    }

    public static NodeLoad decode(Load proto) {
        var sizes = new HashMap<PartitionId, Long>();
        for (var topic : proto.getTopicsList()) {
            var topicId = Uuid.fromString(topic.getTopicId());
            for (int i = 0; i < topic.getPartitionsCount(); i++) {
                sizes.put(new PartitionId(topicId, topic.getPartitions(i)), topic.getSizes(i));
            }
        }
        return new NodeLoad(
                sizes,
                proto.getCapacityBytes(),
                proto.getFreeBytes(),
                proto.getLogDirMovesList().stream().map(BalancerStatusCodec::decode).toList(),
                proto.getDisksList().stream().map(BalancerStatusCodec::decode).toList(),
                decodeIds(proto.getOfflineList()),
                decodeIds(proto.getCorruptList()));
    }

    public static Status encode(BalancerStatus status) {
        var progress = status.progress();
        var proto =
                Status.newBuilder()
                        .setState(status.state().name())
                        .setDetail(status.detail())
                        .setRunningMoves(progress.runningMoves())
                        .setPlannedMoves(progress.plannedMoves())
                        .setBlockedMoves(progress.blockedMoves())
                        .setCopiedBytes(progress.copiedBytes())
                        .setRemainingBytes(progress.remainingBytes())
                        .setRemainingMs(progress.remainingMs())
                        .addAllResizingTopics(status.resizingTopics());
        status.nodes().forEach(node -> proto.addNodes(encode(node)));
        status.running().forEach(move -> proto.addRunning(encode(move)));
        status.planned().forEach(move -> proto.addPlanned(encode(move)));
        status.blocked().forEach(blocked -> proto.addBlocked(encode(blocked)));
        status.logDirMoves().forEach(move -> proto.addLogDirMoves(encode(move)));
        return proto.build();
    }

    public static BalancerStatus decode(Status proto) {
        return new BalancerStatus(
                BalancerStatus.State.valueOf(proto.getState()),
                proto.getDetail(),
                new BalancerStatus.Progress(
                        proto.getRunningMoves(),
                        proto.getPlannedMoves(),
                        proto.getBlockedMoves(),
                        proto.getCopiedBytes(),
                        proto.getRemainingBytes(),
                        proto.getRemainingMs()),
                proto.getNodesList().stream().map(BalancerStatusCodec::decode).toList(),
                proto.getRunningList().stream().map(BalancerStatusCodec::decode).toList(),
                proto.getPlannedList().stream().map(BalancerStatusCodec::decode).toList(),
                proto.getBlockedList().stream().map(BalancerStatusCodec::decode).toList(),
                proto.getLogDirMovesList().stream().map(BalancerStatusCodec::decode).toList(),
                List.copyOf(proto.getResizingTopicsList()));
    }

    private static Status.Node encode(Node node) {
        return Status.Node.newBuilder()
                .setNodeId(node.nodeId())
                .setState(node.state().name())
                .setReplicas(node.current().replicas())
                .setLeaders(node.current().leaders())
                .setBytes(node.current().bytes())
                .setPlannedReplicas(node.planned().replicas())
                .setPlannedLeaders(node.planned().leaders())
                .setPlannedBytes(node.planned().bytes())
                .setDiskUsedPercent(node.diskUsedPercent())
                .setBlockedReplicas(node.blockedReplicas())
                .build();
    }

    private static Node decode(Status.Node proto) {
        return new Node(
                proto.getNodeId(),
                BalancerStatus.NodeState.valueOf(proto.getState()),
                new BalancerStatus.Load(proto.getReplicas(), proto.getLeaders(), proto.getBytes()),
                new BalancerStatus.Load(
                        proto.getPlannedReplicas(),
                        proto.getPlannedLeaders(),
                        proto.getPlannedBytes()),
                proto.getDiskUsedPercent(),
                proto.getBlockedReplicas());
    }

    private static Status.Move encode(Move move) {
        return Status.Move.newBuilder()
                .setTopic(move.topic())
                .setPartition(move.partition())
                .setReason(BalancerCodec.encode(move.reason()))
                .addAllSource(move.source())
                .addAllTarget(move.target())
                .setCopiedBytes(move.copiedBytes())
                .setTotalBytes(move.totalBytes())
                .setStalledMs(move.stalledMs())
                .setWaitingFor(move.waitingFor())
                .build();
    }

    private static Move decode(Status.Move proto) {
        return new Move(
                proto.getTopic(),
                proto.getPartition(),
                BalancerCodec.decode(proto.getReason()),
                List.copyOf(proto.getSourceList()),
                List.copyOf(proto.getTargetList()),
                proto.getCopiedBytes(),
                proto.getTotalBytes(),
                proto.getStalledMs(),
                proto.getWaitingFor());
    }

    private static Status.Blocked encode(Blocked blocked) {
        return Status.Blocked.newBuilder()
                .setTopic(blocked.topic())
                .setPartition(blocked.partition())
                .setNodeId(blocked.nodeId())
                .setReason(BalancerCodec.encode(blocked.reason()))
                .setCause(blocked.cause())
                .setHasNoLeader(blocked.hasNoLeader())
                .build();
    }

    private static Blocked decode(Status.Blocked proto) {
        return new Blocked(
                proto.getTopic(),
                proto.getPartition(),
                proto.getNodeId(),
                BalancerCodec.decode(proto.getReason()),
                proto.getCause(),
                proto.getHasNoLeader());
    }

    private static Status.LogDirMove encode(LogDirMove move) {
        return Status.LogDirMove.newBuilder()
                .setNodeId(move.nodeId())
                .setTopic(move.topic())
                .setPartition(move.partition())
                .setSource(move.source())
                .setTarget(move.target())
                .setCopiedBytes(move.copiedBytes())
                .setTotalBytes(move.totalBytes())
                .build();
    }

    private static LogDirMove decode(Status.LogDirMove proto) {
        return new LogDirMove(
                proto.getNodeId(),
                proto.getTopic(),
                proto.getPartition(),
                proto.getSource(),
                proto.getTarget(),
                proto.getCopiedBytes(),
                proto.getTotalBytes());
    }
}
