package io.moldau.metadata.codec;

import static io.moldau.metadata.codec.ProtoValues.fromProto;
import static io.moldau.metadata.codec.ProtoValues.toProto;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.moldau.metadata.DecidedTransaction;
import io.moldau.metadata.MetadataCommand.AddPartitionsToTxn;
import io.moldau.metadata.MetadataCommand.ConfirmTxnMarkers;
import io.moldau.metadata.MetadataCommand.EndTransaction;
import io.moldau.metadata.MetadataCommand.ExpireTransactionalIds;
import io.moldau.metadata.MetadataCommand.InitProducerId;
import io.moldau.metadata.MetadataCommand.TxnMarker;
import io.moldau.metadata.MetadataCommand.TxnOffsetCommit;
import io.moldau.metadata.OffsetBlock;
import io.moldau.metadata.OpenTransaction;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.PendingCommit;
import io.moldau.metadata.ProducerEpoch;
import io.moldau.metadata.TransactionImage;
import io.moldau.metadata.TransactionImage.LastOperation;
import io.moldau.metadata.TransactionImage.OperationType;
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

    static io.moldau.proto.metadata.InitProducerId encode(InitProducerId init) {
        var proto =
                io.moldau.proto.metadata.InitProducerId.newBuilder()
                        .setTransactionalId(init.transactionalId())
                        .setTimeoutMs(init.timeoutMs())
                        .setNowMs(init.nowMs());
        if (init.currentProducer() != null) {
            proto.setCurrentProducer(toProto(init.currentProducer()));
        }
        return proto.build();
    }

    static InitProducerId decode(io.moldau.proto.metadata.InitProducerId proto) {
        return new InitProducerId(
                proto.getTransactionalId(),
                proto.getTimeoutMs(),
                proto.hasCurrentProducer() ? fromProto(proto.getCurrentProducer()) : null,
                proto.getNowMs());
    }

    static io.moldau.proto.metadata.AddPartitionsToTxn encode(AddPartitionsToTxn add) {
        return io.moldau.proto.metadata.AddPartitionsToTxn.newBuilder()
                .setTransactionalId(add.transactionalId())
                .setProducer(toProto(add.producer()))
                .addAllPartitions(ProtoValues.byTopic(add.partitions()))
                .addAllGroups(add.groups())
                .setNowMs(add.nowMs())
                .build();
    }

    static AddPartitionsToTxn decode(io.moldau.proto.metadata.AddPartitionsToTxn proto) {
        return new AddPartitionsToTxn(
                proto.getTransactionalId(),
                fromProto(proto.getProducer()),
                ProtoValues.partitions(proto.getPartitionsList()),
                List.copyOf(proto.getGroupsList()),
                proto.getNowMs());
    }

    static io.moldau.proto.metadata.TxnOffsetCommit encode(TxnOffsetCommit commit) {
        return io.moldau.proto.metadata.TxnOffsetCommit.newBuilder()
                .setTransactionalId(commit.transactionalId())
                .setProducer(toProto(commit.producer()))
                .setAddsGroup(commit.addsGroup())
                .setOffsets(encode(commit.offsets()))
                .setAborts(commit.aborts())
                .setNowMs(commit.nowMs())
                .build();
    }

    static TxnOffsetCommit decode(io.moldau.proto.metadata.TxnOffsetCommit proto) {
        return new TxnOffsetCommit(
                proto.getTransactionalId(),
                fromProto(proto.getProducer()),
                proto.getAddsGroup(),
                decode(proto.getOffsets()),
                proto.getNowMs(),
                proto.getAborts());
    }

    static io.moldau.proto.metadata.EndTransaction encode(EndTransaction end) {
        return io.moldau.proto.metadata.EndTransaction.newBuilder()
                .setTransactionalId(end.transactionalId())
                .setProducer(toProto(end.producer()))
                .setCommit(end.isCommit())
                .setBumpEpoch(end.bumpEpoch())
                .setNowMs(end.nowMs())
                .build();
    }

    static EndTransaction decode(io.moldau.proto.metadata.EndTransaction proto) {
        return new EndTransaction(
                proto.getTransactionalId(),
                fromProto(proto.getProducer()),
                proto.getCommit(),
                proto.getBumpEpoch(),
                proto.getNowMs());
    }

    static io.moldau.proto.metadata.ConfirmTxnMarkers encode(ConfirmTxnMarkers confirm) {
        var proto = io.moldau.proto.metadata.ConfirmTxnMarkers.newBuilder();
        Map<ProducerEpoch, List<PartitionId>> byProducer = new LinkedHashMap<>();
        for (var marker : confirm.markers()) {
            var span = marker.span();
            if (span == null) {
                byProducer
                        .computeIfAbsent(marker.producer(), _ -> new ArrayList<>())
                        .add(marker.partition());
            } else {
                proto.addMarkersBuilder()
                        .setProducer(toProto(marker.producer()))
                        .addAllPartitions(ProtoValues.byTopic(List.of(marker.partition())))
                        .setSpan(TransactionOutcomesCodec.encode(span));
            }
        }
        byProducer.forEach((producer, partitions) ->
                proto.addMarkersBuilder()
                        .setProducer(toProto(producer))
                        .addAllPartitions(ProtoValues.byTopic(partitions)));
        return proto.build();
    }

    static ConfirmTxnMarkers decode(io.moldau.proto.metadata.ConfirmTxnMarkers proto) {
        var markers = new ArrayList<TxnMarker>();
        for (var marked : proto.getMarkersList()) {
            var producer = fromProto(marked.getProducer());
            var span = marked.hasSpan() ? TransactionOutcomesCodec.decode(marked.getSpan()) : null;
            ProtoValues.partitions(marked.getPartitionsList())
                    .forEach(partition -> markers.add(new TxnMarker(producer, partition, span)));
        }
        return new ConfirmTxnMarkers(List.copyOf(markers));
    }

    static io.moldau.proto.metadata.ExpireTransactionalIds encode(ExpireTransactionalIds expire) {
        return io.moldau.proto.metadata.ExpireTransactionalIds.newBuilder()
                .addAllTransactionalIds(expire.transactionalIds())
                .setUnusedSinceMs(expire.unusedSinceMs())
                .build();
    }

    static ExpireTransactionalIds decode(io.moldau.proto.metadata.ExpireTransactionalIds proto) {
        return new ExpireTransactionalIds(
                List.copyOf(proto.getTransactionalIdsList()), proto.getUnusedSinceMs());
    }

    // ---- state ----

    static Transaction encode(TransactionImage transaction) {
        var proto =
                Transaction.newBuilder()
                        .setTransactionalId(transaction.transactionalId())
                        .setProducer(toProto(transaction.producer()))
                        .setTimeoutMs(transaction.timeoutMs())
                        .setChangedAtMs(transaction.changedAtMs())
                        .setAborts(transaction.aborts());
        var open = transaction.open();
        if (open != null) {
            proto.setOpen(encode(open));
        }
        proto.addAllExpected(ProtoValues.byTopic(transaction.expected()));
        var lastOperation = transaction.lastOperation();
        if (lastOperation != null) {
            proto.setLastOperationProducer(toProto(lastOperation.producer()))
                    .setLastOperationType(encode(lastOperation.type()));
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
                fromProto(proto.getProducer()),
                proto.getTimeoutMs(),
                proto.getChangedAtMs(),
                proto.hasOpen() ? decode(proto.getOpen()) : null,
                HashTreePSet.from(ProtoValues.partitions(proto.getExpectedList())),
                decodeLastOperation(proto),
                proto.getAborts());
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

    private static Transaction.OperationType encode(OperationType type) {
        return switch (type) {
            case REPLACED -> Transaction.OperationType.REPLACED;
            case COMMITTED -> Transaction.OperationType.COMMITTED;
            case ABORTED -> Transaction.OperationType.ABORTED;
        };
    }

    private static @Nullable LastOperation decodeLastOperation(Transaction proto) {
        var producer = fromProto(proto.getLastOperationProducer());
        return switch (proto.getLastOperationType()) {
            case NONE -> null;
            case REPLACED -> new LastOperation(producer, OperationType.REPLACED);
            case COMMITTED -> new LastOperation(producer, OperationType.COMMITTED);
            case ABORTED -> new LastOperation(producer, OperationType.ABORTED);
            case UNRECOGNIZED -> throw ProtoValues.unknown("transaction operation");
        };
    }

    static io.moldau.proto.metadata.DecidedTransaction encode(DecidedTransaction decided) {
        return io.moldau.proto.metadata.DecidedTransaction.newBuilder()
                .setTransactionalId(decided.transactionalId())
                .setProducer(toProto(decided.producer()))
                .setMarkerEpoch(decided.markerEpoch())
                .setCommit(decided.isCommit())
                .setDecidedMs(decided.decidedMs())
                .addAllPendingMarkers(ProtoValues.byTopic(decided.pendingMarkers()))
                .build();
    }

    static DecidedTransaction decode(io.moldau.proto.metadata.DecidedTransaction proto) {
        return new DecidedTransaction(
                proto.getTransactionalId(),
                fromProto(proto.getProducer()),
                (short) proto.getMarkerEpoch(),
                proto.getCommit(),
                HashTreePSet.from(ProtoValues.partitions(proto.getPendingMarkersList())),
                proto.getDecidedMs());
    }

    // ---- shared values ----

    private static ByteString encode(OffsetBlock block) {
        return UnsafeByteOperations.unsafeWrap(block.bytes());
    }

    private static OffsetBlock decode(ByteString block) {
        return new OffsetBlock(block.toByteArray());
    }
}
