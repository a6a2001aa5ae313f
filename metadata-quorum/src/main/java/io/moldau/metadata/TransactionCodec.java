package io.moldau.metadata;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.moldau.metadata.MetadataCommand.BeginProducer;
import io.moldau.metadata.MetadataCommand.CommitInTransaction;
import io.moldau.metadata.MetadataCommand.EndTransaction;
import io.moldau.metadata.MetadataCommand.ForgetProducers;
import io.moldau.metadata.MetadataCommand.JoinTransaction;
import io.moldau.metadata.MetadataCommand.Marker;
import io.moldau.metadata.MetadataCommand.NoteMarkers;
import io.moldau.metadata.TransactionImage.Past;
import io.moldau.metadata.TransactionImage.Step;
import io.moldau.proto.metadata.Producer;
import io.moldau.proto.metadata.Transaction;
import io.moldau.proto.metadata.Transaction.Open.CommitOrder;
import io.moldau.proto.metadata.Transaction.Open.GroupCommits;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashTreePMap;
import org.pcollections.HashTreePSet;
import org.pcollections.PVector;
import org.pcollections.TreePVector;

/// Converts transaction commands and transaction state to and from their protobuf messages.
final class TransactionCodec {
    private TransactionCodec() {}

    // ---- commands ----

    static io.moldau.proto.metadata.BeginProducer encode(BeginProducer begin) {
        var proto =
                io.moldau.proto.metadata.BeginProducer.newBuilder()
                        .setTransactionalId(begin.transactionalId())
                        .setTimeoutMs(begin.timeoutMs())
                        .setNowMs(begin.nowMs());
        if (begin.known() != null) {
            proto.setKnown(encode(begin.known()));
        }
        return proto.build();
    }

    static BeginProducer decode(io.moldau.proto.metadata.BeginProducer proto) {
        return new BeginProducer(
                proto.getTransactionalId(),
                proto.getTimeoutMs(),
                proto.hasKnown() ? decode(proto.getKnown()) : null,
                proto.getNowMs());
    }

    static io.moldau.proto.metadata.JoinTransaction encode(JoinTransaction join) {
        return io.moldau.proto.metadata.JoinTransaction.newBuilder()
                .setTransactionalId(join.transactionalId())
                .setProducer(encode(join.producer()))
                .addAllPartitions(ProtoValues.byTopic(join.partitions()))
                .addAllGroups(join.groups())
                .setNowMs(join.nowMs())
                .build();
    }

    static JoinTransaction decode(io.moldau.proto.metadata.JoinTransaction proto) {
        return new JoinTransaction(
                proto.getTransactionalId(),
                decode(proto.getProducer()),
                ProtoValues.partitions(proto.getPartitionsList()),
                List.copyOf(proto.getGroupsList()),
                proto.getNowMs());
    }

    static io.moldau.proto.metadata.CommitInTransaction encode(CommitInTransaction commit) {
        return io.moldau.proto.metadata.CommitInTransaction.newBuilder()
                .setTransactionalId(commit.transactionalId())
                .setProducer(encode(commit.producer()))
                .setJoins(commit.joins())
                .setOffsets(encode(commit.offsets()))
                .setNowMs(commit.nowMs())
                .build();
    }

    static CommitInTransaction decode(io.moldau.proto.metadata.CommitInTransaction proto) {
        return new CommitInTransaction(
                proto.getTransactionalId(),
                decode(proto.getProducer()),
                proto.getJoins(),
                decode(proto.getOffsets()),
                proto.getNowMs());
    }

    static io.moldau.proto.metadata.EndTransaction encode(EndTransaction end) {
        return io.moldau.proto.metadata.EndTransaction.newBuilder()
                .setTransactionalId(end.transactionalId())
                .setProducer(encode(end.producer()))
                .setCommit(end.isCommit())
                .setNextEpoch(end.nextEpoch())
                .setNowMs(end.nowMs())
                .build();
    }

    static EndTransaction decode(io.moldau.proto.metadata.EndTransaction proto) {
        return new EndTransaction(
                proto.getTransactionalId(),
                decode(proto.getProducer()),
                proto.getCommit(),
                proto.getNextEpoch(),
                proto.getNowMs());
    }

    static io.moldau.proto.metadata.NoteMarkers encode(NoteMarkers note) {
        Map<ProducerEpoch, List<PartitionId>> byProducer = new LinkedHashMap<>();
        for (var marker : note.markers()) {
            byProducer
                    .computeIfAbsent(marker.producer(), _ -> new ArrayList<>())
                    .add(marker.partition());
        }
        var proto = io.moldau.proto.metadata.NoteMarkers.newBuilder();
        byProducer.forEach((producer, partitions) ->
                proto.addMarkedBuilder()
                        .setProducer(encode(producer))
                        .addAllPartitions(ProtoValues.byTopic(partitions)));
        return proto.build();
    }

    static NoteMarkers decode(io.moldau.proto.metadata.NoteMarkers proto) {
        var markers = new ArrayList<Marker>();
        for (var marked : proto.getMarkedList()) {
            var producer = decode(marked.getProducer());
            ProtoValues.partitions(marked.getPartitionsList())
                    .forEach(partition -> markers.add(new Marker(producer, partition)));
        }
        return new NoteMarkers(List.copyOf(markers));
    }

    static io.moldau.proto.metadata.ForgetProducers encode(ForgetProducers forget) {
        return io.moldau.proto.metadata.ForgetProducers.newBuilder()
                .addAllTransactionalIds(forget.transactionalIds())
                .setUnusedSinceMs(forget.unusedSinceMs())
                .build();
    }

    static ForgetProducers decode(io.moldau.proto.metadata.ForgetProducers proto) {
        return new ForgetProducers(
                List.copyOf(proto.getTransactionalIdsList()), proto.getUnusedSinceMs());
    }

    // ---- state ----

    static Transaction encode(TransactionImage transaction) {
        var proto =
                Transaction.newBuilder()
                        .setTransactionalId(transaction.transactionalId())
                        .setProducer(encode(transaction.producer()))
                        .setTimeoutMs(transaction.timeoutMs())
                        .setChangedAtMs(transaction.changedAtMs());
        var open = transaction.open();
        if (open != null) {
            proto.setOpen(encode(open));
        }
        proto.addAllExpected(ProtoValues.byTopic(transaction.expected()));
        var past = transaction.past();
        if (past != null) {
            proto.setPast(encode(past.producer())).setPastStep(encode(past.step()));
        }
        return proto.build();
    }

    private static Transaction.Open encode(OpenTransaction open) {
        var proto =
                Transaction.Open.newBuilder()
                        .setStartedAtMs(open.startedAtMs())
                        .addAllPartitions(ProtoValues.byTopic(open.partitions()));
        new TreeMap<>(open.offsets())
                .forEach((group, commits) -> proto.addOffsets(encode(group, commits)));
        return proto.build();
    }

    private static GroupCommits encode(String group, List<PendingCommit> commits) {
        var proto = GroupCommits.newBuilder().setGroup(group);
        for (var commit : commits) {
            proto.addBlocks(encode(commit.block()))
                    .addOrdersBuilder()
                    .setSequence(commit.sequence())
                    .addAllSuperseded(ProtoValues.byTopic(commit.superseded()));
        }
        if (proto.getOrdersList().stream().allMatch(CommitOrder.getDefaultInstance()::equals)) {
            proto.clearOrders(); // The format of the levels below 5.
        }
        return proto.build();
    }

    private static PVector<PendingCommit> decode(GroupCommits proto) {
        var commits = new ArrayList<PendingCommit>();
        for (int i = 0; i < proto.getBlocksCount(); i++) {
            var block = decode(proto.getBlocks(i));
            var order =
                    i < proto.getOrdersCount()
                            ? proto.getOrders(i)
                            : CommitOrder.getDefaultInstance();
            var partitions = new HashSet<>(block.partitions());
            partitions.addAll(ProtoValues.partitions(order.getSupersededList()));
            commits.add(new PendingCommit(block, order.getSequence(), partitions));
        }
        return TreePVector.from(commits);
    }

    static TransactionImage decode(Transaction proto) {
        return new TransactionImage(
                proto.getTransactionalId(),
                decode(proto.getProducer()),
                proto.getTimeoutMs(),
                proto.getChangedAtMs(),
                proto.hasOpen() ? decode(proto.getOpen()) : null,
                HashTreePSet.from(ProtoValues.partitions(proto.getExpectedList())),
                past(proto));
    }

    private static OpenTransaction decode(Transaction.Open proto) {
        var offsets = HashTreePMap.<String, PVector<PendingCommit>>empty();
        for (var group : proto.getOffsetsList()) {
            offsets = offsets.plus(group.getGroup(), decode(group));
        }
        return new OpenTransaction(
                proto.getStartedAtMs(),
                HashTreePSet.from(ProtoValues.partitions(proto.getPartitionsList())),
                offsets);
    }

    private static Transaction.Step encode(Step step) {
        return switch (step) {
            case REPLACED -> Transaction.Step.REPLACED;
            case COMMITTED -> Transaction.Step.COMMITTED;
            case ABORTED -> Transaction.Step.ABORTED;
        };
    }

    private static @Nullable Past past(Transaction proto) {
        return switch (proto.getPastStep()) {
            case NONE -> null;
            case REPLACED -> new Past(decode(proto.getPast()), Step.REPLACED);
            case COMMITTED -> new Past(decode(proto.getPast()), Step.COMMITTED);
            case ABORTED -> new Past(decode(proto.getPast()), Step.ABORTED);
            case UNRECOGNIZED ->
                    throw new IllegalArgumentException(
                            "unknown transaction operation: it was written by a newer version of Moldau");
        };
    }

    static io.moldau.proto.metadata.DecidedTransaction encode(DecidedTransaction decided) {
        return io.moldau.proto.metadata.DecidedTransaction.newBuilder()
                .setTransactionalId(decided.transactionalId())
                .setProducer(encode(decided.producer()))
                .setMarkerEpoch(decided.markerEpoch())
                .setCommit(decided.isCommit())
                .addAllUnmarked(ProtoValues.byTopic(decided.unmarked()))
                .build();
    }

    static DecidedTransaction decode(io.moldau.proto.metadata.DecidedTransaction proto) {
        return new DecidedTransaction(
                proto.getTransactionalId(),
                decode(proto.getProducer()),
                (short) proto.getMarkerEpoch(),
                proto.getCommit(),
                HashTreePSet.from(ProtoValues.partitions(proto.getUnmarkedList())));
    }

    // ---- shared values ----

    private static Producer encode(ProducerEpoch producer) {
        return Producer.newBuilder()
                .setId(producer.producerId())
                .setEpoch(producer.epoch())
                .build();
    }

    private static ProducerEpoch decode(Producer proto) {
        return new ProducerEpoch(proto.getId(), (short) proto.getEpoch());
    }

    private static ByteString encode(OffsetBlock block) {
        return UnsafeByteOperations.unsafeWrap(block.bytes());
    }

    private static OffsetBlock decode(ByteString block) {
        return new OffsetBlock(block.toByteArray());
    }
}
