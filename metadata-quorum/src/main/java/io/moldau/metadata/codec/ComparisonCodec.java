package io.moldau.metadata.codec;

import io.moldau.metadata.MetadataCommand.ComparedPartition;
import io.moldau.metadata.MetadataCommand.EndComparisons;
import io.moldau.metadata.MetadataCommand.ReportLogs;
import io.moldau.metadata.MetadataCommand.ReportedLog;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.election.FormerLeadership;
import io.moldau.metadata.election.LogComparison;
import io.moldau.metadata.election.LogRange;
import io.moldau.metadata.election.LogReport;
import io.moldau.metadata.election.PossibleLoss;
import io.moldau.metadata.election.SyncedTopics;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/// Converts the commands and the state of elections that compare logs to and from their protobuf
/// messages.
@NullMarked
final class ComparisonCodec {
    private ComparisonCodec() {}

    static io.moldau.proto.metadata.ReportLogs encode(ReportLogs command) {
        var proto =
                io.moldau.proto.metadata.ReportLogs.newBuilder()
                        .setNodeId(command.nodeId())
                        .setNodeEpoch(command.nodeEpoch())
                        .setNowMs(command.nowMs());
        for (var each : command.logs()) {
            var log =
                    proto.addLogsBuilder()
                            .setPartition(encode(each.partition()))
                            .setLog(encode(each.log()));
            if (each.former() != null) {
                log.setFormer(encode(each.former()));
            }
        }
        return proto.build();
    }

    static ReportLogs decode(io.moldau.proto.metadata.ReportLogs proto) {
        var logs =
                proto.getLogsList().stream()
                        .map(each ->
                                new ReportedLog(
                                        decode(each.getPartition()),
                                        decode(each.getLog()),
                                        each.hasFormer() ? decode(each.getFormer()) : null));
        return new ReportLogs(
                proto.getNodeId(), proto.getNodeEpoch(), proto.getNowMs(), logs.toList());
    }

    static io.moldau.proto.metadata.EndComparisons encode(EndComparisons command) {
        var proto = io.moldau.proto.metadata.EndComparisons.newBuilder();
        command.partitions().forEach(each -> proto.addPartitions(encode(each)));
        return proto.build();
    }

    static EndComparisons decode(io.moldau.proto.metadata.EndComparisons proto) {
        return new EndComparisons(
                proto.getPartitionsList().stream().map(ComparisonCodec::decode).toList());
    }

    private static io.moldau.proto.metadata.ComparedPartition encode(ComparedPartition partition) {
        return io.moldau.proto.metadata.ComparedPartition.newBuilder()
                .setTopicId(ProtoValues.toProto(partition.id().topicId()))
                .setPartition(partition.id().partition())
                .setLeaderEpoch(partition.leaderEpoch())
                .build();
    }

    private static ComparedPartition decode(io.moldau.proto.metadata.ComparedPartition proto) {
        return new ComparedPartition(
                new PartitionId(ProtoValues.fromProto(proto.getTopicId()), proto.getPartition()),
                proto.getLeaderEpoch());
    }

    static io.moldau.proto.metadata.LogComparison encode(LogComparison comparison) {
        var proto =
                io.moldau.proto.metadata.LogComparison.newBuilder()
                        .addAllLastInSync(comparison.lastInSync())
                        .addAllSynced(comparison.synced())
                        .setRequested(comparison.isRequested());
        if (comparison.retainedLeadership() != null) {
            proto.setRetainedLeadership(encode(comparison.retainedLeadership()));
        }
        for (var each : comparison.reports()) {
            var report =
                    proto.addReportsBuilder()
                            .setNodeId(each.nodeId())
                            .setLog(encode(each.log()))
                            .setTimestampMs(each.timestampMs());
            if (each.former() != null) {
                report.setFormer(encode(each.former()));
            }
        }
        return proto.build();
    }

    static LogComparison decode(io.moldau.proto.metadata.LogComparison proto) {
        var reports =
                proto.getReportsList().stream()
                        .map(each ->
                                new LogReport(
                                        each.getNodeId(),
                                        decode(each.getLog()),
                                        each.hasFormer() ? decode(each.getFormer()) : null,
                                        each.getTimestampMs()));
        return new LogComparison(
                List.copyOf(proto.getLastInSyncList()),
                List.copyOf(proto.getSyncedList()),
                reports.toList(),
                proto.getRequested(),
                proto.hasRetainedLeadership() ? decode(proto.getRetainedLeadership()) : null);
    }

    private static io.moldau.proto.metadata.LogRange encode(LogRange log) {
        var proto =
                io.moldau.proto.metadata.LogRange.newBuilder()
                        .setDeletedUpTo(log.deletedUpTo())
                        .setHighWatermark(log.highWatermark())
                        .setEndOffset(log.endOffset())
                        .setLostUpTo(log.lostUpTo())
                        .setUnstableOffsets(log.endOffset() - log.stableOffset());
        log.epochs()
                .forEach(each ->
                        proto.addEpochsBuilder()
                                .setEpoch(each.epoch())
                                .setFirstOffset(each.firstOffset()));
        return proto.build();
    }

    private static LogRange decode(io.moldau.proto.metadata.LogRange proto) {
        var epochs =
                proto.getEpochsList().stream()
                        .map(each -> new LogRange.Epoch(each.getEpoch(), each.getFirstOffset()));
        return new LogRange(
                proto.getDeletedUpTo(),
                proto.getHighWatermark(),
                proto.getEndOffset() - proto.getUnstableOffsets(),
                proto.getEndOffset(),
                epochs.toList(),
                proto.getLostUpTo());
    }

    private static io.moldau.proto.metadata.FormerLeadership encode(FormerLeadership former) {
        return io.moldau.proto.metadata.FormerLeadership.newBuilder()
                .setPartitionEpoch(former.partitionEpoch())
                .setLeader(former.leader())
                .addAllIsr(former.isr())
                .build();
    }

    private static FormerLeadership decode(io.moldau.proto.metadata.FormerLeadership proto) {
        return new FormerLeadership(
                proto.getPartitionEpoch(), proto.getLeader(), List.copyOf(proto.getIsrList()));
    }

    static io.moldau.proto.metadata.PossibleLoss encode(PossibleLoss loss) {
        var proto = io.moldau.proto.metadata.PossibleLoss.newBuilder();
        var divergence = loss.divergence();
        if (divergence != null) {
            proto.setDivergence(
                    io.moldau.proto.metadata.PossibleLoss.Divergence.newBuilder()
                            .setOffset(divergence.offset())
                            .setLeaderEpoch(divergence.leaderEpoch()));
        }
        return proto.setFirstOffset(loss.firstOffset())
                .setEndOffset(loss.endOffset())
                .setLeaderEpoch(loss.leaderEpoch())
                .setDeletedUpTo(loss.deletedUpTo())
                .setTimestampMs(loss.timestampMs())
                .setRuledOut(loss.isRuledOut())
                .build();
    }

    static PossibleLoss decode(io.moldau.proto.metadata.PossibleLoss proto) {
        return new PossibleLoss(
                proto.getFirstOffset(),
                proto.getEndOffset(),
                proto.getLeaderEpoch(),
                proto.getDeletedUpTo(),
                proto.getTimestampMs(),
                proto.getRuledOut(),
                proto.hasDivergence()
                        ? new PossibleLoss.Divergence(
                                proto.getDivergence().getOffset(),
                                proto.getDivergence().getLeaderEpoch())
                        : null);
    }

    static io.moldau.proto.metadata.SyncedTopics encode(SyncedTopics topics) {
        return io.moldau.proto.metadata.SyncedTopics.newBuilder()
                .setByDefault(topics.byDefault())
                .addAllExceptions(
                        topics.exceptions().stream().sorted().map(ProtoValues::toProto).toList())
                .build();
    }

    static SyncedTopics decode(io.moldau.proto.metadata.SyncedTopics proto) {
        return new SyncedTopics(
                proto.getByDefault(),
                proto.getExceptionsList().stream()
                        .map(ProtoValues::fromProto)
                        .collect(Collectors.toUnmodifiableSet()));
    }
}
