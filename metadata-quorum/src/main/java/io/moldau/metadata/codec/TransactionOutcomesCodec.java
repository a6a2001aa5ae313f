package io.moldau.metadata.codec;

import static io.moldau.metadata.codec.ProtoValues.fromProto;
import static io.moldau.metadata.codec.ProtoValues.toProto;

import io.moldau.metadata.CommittedEpochs;
import io.moldau.metadata.ConfirmedMarkers;
import io.moldau.metadata.LogPosition;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.TransactionOutcomes;
import io.moldau.metadata.TransactionOutcomes.ProducerPartition;
import io.moldau.metadata.TransactionSpan;
import io.moldau.proto.metadata.SnapshotRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/// Converts [TransactionOutcomes] and [TransactionSpan] to and from their protobuf messages.
@NullMarked
final class TransactionOutcomesCodec {
    private static final Comparator<ProducerPartition> ORDER =
            Comparator.comparingLong((ProducerPartition key) -> key.producer().producerId())
                    .thenComparingInt(key -> key.producer().epoch())
                    .thenComparing(key -> key.partition().topicId())
                    .thenComparingInt(key -> key.partition().partition());

    private TransactionOutcomesCodec() {}

    /// Returns one record for each entry, in the same order on all nodes.
    static List<SnapshotRecord.Builder> encode(TransactionOutcomes outcomes) {
        var records = new ArrayList<SnapshotRecord.Builder>();
        for (boolean isOlder : List.of(true, false)) {
            outcomes.epochs().generation(isOlder).entrySet().stream()
                    .sorted(Map.Entry.comparingByKey())
                    .forEach(entry ->
                            records.add(encode(entry.getKey(), entry.getValue(), isOlder)));
            outcomes.markers().generation(isOlder).entrySet().stream()
                    .sorted(Map.Entry.comparingByKey(ORDER))
                    .forEach(entry ->
                            records.add(encode(entry.getKey(), entry.getValue(), isOlder)));
        }
        return records;
    }

    private static SnapshotRecord.Builder encode(
            long producerId, CommittedEpochs epochs, boolean isOlder) {
        var proto =
                io.moldau.proto.metadata.CommittedEpochs.newBuilder()
                        .setProducerId(producerId)
                        .setOlder(isOlder);
        epochs.runs()
                .forEach(run -> proto.addRunsBuilder().setFirst(run.first()).setLast(run.last()));
        return SnapshotRecord.newBuilder().setCommittedEpochs(proto);
    }

    static TransactionOutcomes restore(
            io.moldau.proto.metadata.CommittedEpochs proto, TransactionOutcomes outcomes) {
        var runs =
                proto.getRunsList().stream()
                        .map(run ->
                                new CommittedEpochs.Run(
                                        (short) run.getFirst(), (short) run.getLast()))
                        .toList();
        return new TransactionOutcomes(
                outcomes.epochs()
                        .restore(
                                proto.getProducerId(), new CommittedEpochs(runs), proto.getOlder()),
                outcomes.markers());
    }

    private static SnapshotRecord.Builder encode(
            ProducerPartition key, ConfirmedMarkers markers, boolean isOlder) {
        var proto =
                io.moldau.proto.metadata.ConfirmedMarkers.newBuilder()
                        .setProducer(toProto(key.producer()))
                        .setTopicId(toProto(key.partition().topicId()))
                        .setPartition(key.partition().partition())
                        .setStart(encode(markers.start()))
                        .setOlder(isOlder);
        for (var run : markers.runs()) {
            proto.addRunsBuilder()
                    .setEnd(encode(run.end()))
                    .setLastSequence(run.lastSequence())
                    .setCommit(run.isCommit());
        }
        return SnapshotRecord.newBuilder().setConfirmedMarkers(proto);
    }

    static TransactionOutcomes restore(
            io.moldau.proto.metadata.ConfirmedMarkers proto, TransactionOutcomes outcomes) {
        var key =
                new ProducerPartition(
                        fromProto(proto.getProducer()),
                        new PartitionId(fromProto(proto.getTopicId()), proto.getPartition()));
        var runs =
                proto.getRunsList().stream()
                        .map(run ->
                                new ConfirmedMarkers.Run(
                                        decode(run.getEnd()),
                                        run.getLastSequence(),
                                        run.getCommit()))
                        .toList();
        var markers = new ConfirmedMarkers(decode(proto.getStart()), runs);
        return new TransactionOutcomes(
                outcomes.epochs(), outcomes.markers().restore(key, markers, proto.getOlder()));
    }

    static io.moldau.proto.metadata.TransactionSpan encode(TransactionSpan span) {
        return io.moldau.proto.metadata.TransactionSpan.newBuilder()
                .setStart(encode(span.start()))
                .setEnd(encode(span.end()))
                .setLastSequence(span.lastSequence())
                .build();
    }

    static TransactionSpan decode(io.moldau.proto.metadata.TransactionSpan proto) {
        return new TransactionSpan(
                decode(proto.getStart()), decode(proto.getEnd()), proto.getLastSequence());
    }

    private static io.moldau.proto.metadata.LogPosition encode(LogPosition position) {
        return io.moldau.proto.metadata.LogPosition.newBuilder()
                .setLeaderEpoch(position.leaderEpoch())
                .setOffset(position.offset())
                .build();
    }

    private static LogPosition decode(io.moldau.proto.metadata.LogPosition proto) {
        return new LogPosition(proto.getLeaderEpoch(), proto.getOffset());
    }
}
