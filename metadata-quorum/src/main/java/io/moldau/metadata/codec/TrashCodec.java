package io.moldau.metadata.codec;

import static io.moldau.metadata.codec.ProtoValues.fromProto;
import static io.moldau.metadata.codec.ProtoValues.toProto;

import com.google.protobuf.UnsafeByteOperations;
import io.moldau.metadata.MetadataCommand.PurgeTopic;
import io.moldau.metadata.MetadataCommand.RestoreTopic;
import io.moldau.metadata.MetadataCommand.TrashCommand;
import io.moldau.metadata.MetadataCommand.TrashTopic;
import io.moldau.metadata.OffsetBlock;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.ProducerEpoch;
import io.moldau.metadata.TrashedTopic;
import io.moldau.metadata.share.command.ShareGroupCodec;
import io.moldau.proto.metadata.Command;
import io.moldau.proto.metadata.TrashEntry;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.pcollections.HashTreePMap;
import org.pcollections.HashTreePSet;
import org.pcollections.PMap;
import org.pcollections.PSet;

/// Converts the commands and the snapshot records of the topic trash.
final class TrashCodec {
    private TrashCodec() {}

    static void encode(TrashCommand command, Command.Builder proto) {
        switch (command) {
            case TrashTopic(var topicId, var deletedAtMs, var expiresAtMs) ->
                    proto.getTrashTopicBuilder()
                            .setTopicId(toProto(topicId))
                            .setDeletedAtMs(deletedAtMs)
                            .setExpiresAtMs(expiresAtMs);
            case RestoreTopic(var topicId, var keepsExpired) when keepsExpired ->
                    proto.setRestoreTopicWithExpired(toProto(topicId));
            case RestoreTopic(var topicId, _) -> proto.setRestoreTopic(toProto(topicId));
            case PurgeTopic(var topicId) -> proto.setPurgeTopic(toProto(topicId));
        }
    }

    static TrashTopic decode(io.moldau.proto.metadata.TrashTopic proto) {
        return new TrashTopic(
                fromProto(proto.getTopicId()), proto.getDeletedAtMs(), proto.getExpiresAtMs());
    }

    static TrashEntry encode(TrashedTopic trashed, List<OffsetBlock> offsets) {
        var proto =
                TrashEntry.newBuilder()
                        .setTopic(toProto(trashed.topic()))
                        .addAllConfigs(ProtoValues.toKeyValues(trashed.configs()))
                        .setDeletedAtMs(trashed.deletedAtMs())
                        .setExpiresAtMs(trashed.expiresAtMs());
        trashed.shareGroups().forEach(group -> proto.addShareGroups(ShareGroupCodec.encode(group)));
        trashed.openTransactions().entrySet().stream()
                .sorted(
                        Map.Entry.comparingByKey(
                                Comparator.comparingLong(ProducerEpoch::producerId)))
                .forEach(open ->
                        proto.addOpenTransactionsBuilder()
                                .setProducerId(open.getKey().producerId())
                                .setProducerEpoch(open.getKey().epoch())
                                .addAllPartitions(ProtoValues.byTopic(open.getValue())));
        trashed.decidedTransactions()
                .forEach(decided -> proto.addDecidedTransactions(TransactionCodec.encode(decided)));
        offsets.forEach(
                block -> proto.addOffsetBlocks(UnsafeByteOperations.unsafeWrap(block.bytes())));
        return proto.build();
    }

    static TrashedTopic decode(TrashEntry proto) {
        PMap<ProducerEpoch, PSet<PartitionId>> open = HashTreePMap.empty();
        for (var each : proto.getOpenTransactionsList()) {
            open =
                    open.plus(
                            new ProducerEpoch(
                                    each.getProducerId(), (short) each.getProducerEpoch()),
                            HashTreePSet.from(ProtoValues.partitions(each.getPartitionsList())));
        }
        return new TrashedTopic(
                fromProto(proto.getTopic()),
                Map.copyOf(ProtoValues.map(proto.getConfigsList())),
                proto.getDeletedAtMs(),
                proto.getExpiresAtMs(),
                proto.getShareGroupsList().stream().map(ShareGroupCodec::decode).toList(),
                open,
                proto.getDecidedTransactionsList().stream().map(TransactionCodec::decode).toList());
    }

    static List<OffsetBlock> offsets(TrashEntry proto) {
        return proto.getOffsetBlocksList().stream()
                .map(bytes -> new OffsetBlock(bytes.toByteArray()))
                .toList();
    }
}
