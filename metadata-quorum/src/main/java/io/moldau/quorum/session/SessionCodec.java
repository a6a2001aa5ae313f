package io.moldau.quorum.session;

import io.moldau.metadata.NodeMemory;
import io.moldau.metadata.codec.ImpairmentCodec;
import io.moldau.proto.cluster.DirectoryProgress;
import io.moldau.proto.cluster.DirectorySyncTime;
import io.moldau.proto.cluster.Progress;
import io.moldau.quorum.controller.ProgressReport;
import io.moldau.quorum.controller.ProgressReport.Directory;
import io.moldau.quorum.controller.ProgressReport.SyncTime;
import io.moldau.quorum.session.SessionHost.Heartbeat;
import io.moldau.quorum.session.SessionHost.HeartbeatResponse;

/// Converts heartbeats and their responses to and from their protobuf messages.
final class SessionCodec {
    private SessionCodec() {}

    static io.moldau.proto.cluster.Heartbeat encode(Heartbeat heartbeat) {
        var report = heartbeat.progress();
        var progress =
                Progress.newBuilder()
                        .setSentAtMs(report.sentAtMs())
                        .setMetadataStalledMs(report.metadataStalledMs());
        for (var directory : report.directories()) {
            var proto =
                    progress.addDirectoriesBuilder()
                            .setPath(directory.path())
                            .setStalledMs(directory.stalledMs())
                            .setLow(directory.isLow());
            if (directory.partitions() != null) {
                proto.setPartitions(ImpairmentCodec.encode(directory.partitions()));
            }
        }
        for (var time : report.syncTimes()) {
            progress.addSyncTimesBuilder()
                    .setPath(time.path())
                    .setMedianMicros(time.medianMicros())
                    .setAwaited(time.isAwaited())
                    .setHoldsMetadata(time.holdsMetadata());
        }
        var message = io.moldau.proto.cluster.Heartbeat.newBuilder();
        if (heartbeat.memory() != null) {
            message.setMemory(encode(heartbeat.memory()));
        }
        return message.setAppliedIndex(heartbeat.appliedIndex())
                .setVisibleIndex(heartbeat.visibleIndex())
                .setWantsShutdown(heartbeat.wantsShutdown())
                .setProgress(progress)
                .build();
    }

    static Heartbeat decode(io.moldau.proto.cluster.Heartbeat proto) {
        return new Heartbeat(
                proto.getAppliedIndex(),
                proto.getVisibleIndex(),
                proto.getWantsShutdown(),
                proto.hasProgress() ? decode(proto.getProgress()) : ProgressReport.NONE,
                proto.hasMemory() ? decode(proto.getMemory()) : null);
    }

    private static io.moldau.proto.cluster.NodeMemory encode(NodeMemory memory) {
        return io.moldau.proto.cluster.NodeMemory.newBuilder()
                .setNodeId(memory.nodeId())
                .setMetadataLimitBytes(memory.metadataLimitBytes())
                .setProducerLimitBytes(memory.producerLimitBytes())
                .setProducerBytes(memory.producerBytes())
                .build();
    }

    private static NodeMemory decode(io.moldau.proto.cluster.NodeMemory proto) {
        return new NodeMemory(
                proto.getNodeId(),
                proto.getMetadataLimitBytes(),
                proto.getProducerLimitBytes(),
                proto.getProducerBytes());
    }

    private static ProgressReport decode(Progress proto) {
        return new ProgressReport(
                proto.getSentAtMs(),
                proto.getMetadataStalledMs(),
                proto.getDirectoriesList().stream().map(SessionCodec::decode).toList(),
                proto.getSyncTimesList().stream().map(SessionCodec::decode).toList());
    }

    private static SyncTime decode(DirectorySyncTime proto) {
        return new SyncTime(
                proto.getPath(),
                proto.getMedianMicros(),
                proto.getAwaited(),
                proto.getHoldsMetadata());
    }

    private static Directory decode(DirectoryProgress proto) {
        return new Directory(
                proto.getPath(),
                proto.getStalledMs(),
                proto.getLow(),
                proto.hasPartitions() ? ImpairmentCodec.decode(proto.getPartitions()) : null);
    }

    static io.moldau.proto.cluster.HeartbeatResponse encode(HeartbeatResponse response) {
        var proto =
                io.moldau.proto.cluster.HeartbeatResponse.newBuilder()
                        .setCommittedIndex(response.committedIndex())
                        .setShutdownWaiting(response.shutdownWaiting());
        response.memory().forEach(memory -> proto.addMemory(encode(memory)));
        if (response.remainingLeaderships() != null) {
            proto.setRemainingLeaderships(ImpairmentCodec.encode(response.remainingLeaderships()));
        }
        return proto.build();
    }

    static HeartbeatResponse decode(io.moldau.proto.cluster.HeartbeatResponse proto) {
        return new HeartbeatResponse(
                proto.getCommittedIndex(),
                proto.getShutdownWaiting(),
                proto.hasRemainingLeaderships()
                        ? ImpairmentCodec.decode(proto.getRemainingLeaderships())
                        : null,
                proto.getMemoryList().stream().map(SessionCodec::decode).toList());
    }
}
