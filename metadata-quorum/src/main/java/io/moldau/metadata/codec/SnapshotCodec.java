package io.moldau.metadata.codec;

import static io.moldau.metadata.codec.ProtoValues.toProto;

import com.google.protobuf.UnsafeByteOperations;
import io.moldau.metadata.BalancerImage;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.DecidedTransaction;
import io.moldau.metadata.DeletedTopics;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.NodeImage;
import io.moldau.metadata.OffsetBlock;
import io.moldau.metadata.OffsetCapture;
import io.moldau.metadata.OffsetCapture.TopicOffsets;
import io.moldau.metadata.ProducerEpoch;
import io.moldau.metadata.TopicImage;
import io.moldau.metadata.TransactionImage;
import io.moldau.metadata.TransactionsImage;
import io.moldau.metadata.backup.Backups;
import io.moldau.metadata.balancer.command.BalancerCodec;
import io.moldau.metadata.link.Links;
import io.moldau.metadata.machine.MetadataState;
import io.moldau.metadata.schema.SchemasImage;
import io.moldau.metadata.schema.StoredSchema;
import io.moldau.metadata.schema.SubjectImage;
import io.moldau.metadata.share.command.ShareGroupCodec;
import io.moldau.metadata.streams.command.StreamsGroupCodec;
import io.moldau.metadata.tier.TieredLogs;
import io.moldau.proto.metadata.DeletedTopicIds;
import io.moldau.proto.metadata.GroupOffsets;
import io.moldau.proto.metadata.GroupRebalances;
import io.moldau.proto.metadata.Node;
import io.moldau.proto.metadata.OffsetHistory;
import io.moldau.proto.metadata.SnapshotEnd;
import io.moldau.proto.metadata.SnapshotHeader;
import io.moldau.proto.metadata.SnapshotRecord;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.config.ConfigResource;

/// Converts the metadata state to and from a stream of length-prefixed records:
///
/// ```
/// header | nodes | topics | trash | configs | groups | offsets by group and topic | transactions
///     | users | delegation tokens | ACLs | quotas | links | consumer groups | share groups
///     | streams groups | balancer | tiered storage | backups | schemas | rebalances
///     | deleted topics | offset history | end
/// ```
///
/// Records are sorted by key, so that equal states are encoded as equal bytes. The deleted topics
/// and the offset history are written in eviction order.
public final class SnapshotCodec {
    /// The version of the file format.
    static final int VERSION = 1;

    /// Receives the records in their order, and may modify them.
    interface RecordSink {
        void accept(SnapshotRecord.Builder record) throws IOException;
    }

    private final RecordSink sink;
    private long count;

    private SnapshotCodec(RecordSink sink) {
        this.sink = sink;
    }

    /// Writes `state`. No command may be applied concurrently.
    public static void write(MetadataState state, OutputStream out) throws IOException {
        try (var offsets = state.offsetTable().capture()) {
            write(state.image(), offsets, out);
        }
    }

    /// Writes an image and the offsets that were captured at its index. Commands may be applied
    /// concurrently.
    public static void write(ClusterImage image, OffsetCapture offsets, OutputStream out)
            throws IOException {
        forEachRecord(image, offsets, record -> record.build().writeDelimitedTo(out));
    }

    static void forEachRecord(ClusterImage image, OffsetCapture offsets, RecordSink sink)
            throws IOException {
        new SnapshotCodec(sink).write(image, offsets);
    }

    /// Restores a snapshot into an empty `state`.
    ///
    /// @throws IOException if the stream is truncated or is not a metadata snapshot
    public static void read(MetadataState state, InputStream in) throws IOException {
        new SnapshotReader(in).readInto(state);
    }

    private void write(ClusterImage image, OffsetCapture offsets) throws IOException {
        write(SnapshotRecord.newBuilder().setHeader(header(image)));
        for (var node : new TreeMap<>(image.nodes()).values()) {
            write(SnapshotRecord.newBuilder().setNode(encode(node)));
        }
        for (var topic : sorted(image.topics(), Comparator.comparing(TopicImage::name))) {
            write(SnapshotRecord.newBuilder().setTopic(toProto(topic)));
        }
        for (var trashed : image.trash().oldestFirst()) {
            var entry = TrashCodec.encode(trashed, offsets.trashed(trashed.id()));
            write(SnapshotRecord.newBuilder().setTrashEntry(entry));
        }
        var byTypeAndName =
                Comparator.comparingInt((ConfigResource resource) -> resource.type().id())
                        .thenComparing(ConfigResource::name);
        for (var resource : sorted(image.configResources(), byTypeAndName)) {
            write(
                    SnapshotRecord.newBuilder()
                            .setConfigs(toProto(resource, image.configs(resource))));
        }
        for (var id : new TreeSet<>(image.groupIds())) {
            var group = Objects.requireNonNull(image.group(id));
            write(SnapshotRecord.newBuilder().setGroup(toProto(group)));
        }
        for (var group : offsets.groups()) {
            for (var topic : offsets.take(group)) {
                write(encode(topic, image.featureLevel()));
            }
        }
        writeTransactions(image.transactions());
        if (image.kafkaImport().hasStarted()) {
            write(
                    SnapshotRecord.newBuilder()
                            .setKafkaImport(ImportCodec.encode(image.kafkaImport())));
        }
        for (var user : new TreeMap<>(image.users()).values()) {
            write(SnapshotRecord.newBuilder().setUser(UserCodec.encode(user)));
        }
        for (var token : new TreeMap<>(image.tokens()).values()) {
            write(SnapshotRecord.newBuilder().setDelegationToken(TokenCodec.encode(token)));
        }
        for (var acl : image.acls().sorted()) {
            write(SnapshotRecord.newBuilder().setAcl(AclCodec.encode(acl)));
        }
        for (var quotas : QuotaCodec.encode(image.parts().quotas())) {
            write(SnapshotRecord.newBuilder().setQuotas(quotas));
        }
        if (!image.links().equals(Links.EMPTY)) {
            write(SnapshotRecord.newBuilder().setLinks(image.links().toSnapshot()));
        }
        for (var group : new TreeMap<>(image.consumerGroups()).values()) {
            write(
                    SnapshotRecord.newBuilder()
                            .setConsumerGroup(
                                    ConsumerGroupCodec.encode(
                                            group,
                                            image.supports(FeatureLevel.SHARED_SUBSCRIPTIONS))));
        }
        for (var group : new TreeMap<>(image.shareGroups().groups()).values()) {
            write(SnapshotRecord.newBuilder().setShareGroup(ShareGroupCodec.encode(group)));
        }
        if (image.shareGroups().lastStateEpoch() > 0) {
            write(
                    SnapshotRecord.newBuilder()
                            .setLastShareStateEpoch(image.shareGroups().lastStateEpoch()));
        }
        for (var group : new TreeMap<>(image.streamsGroups()).values()) {
            write(SnapshotRecord.newBuilder().setStreamsGroup(StreamsGroupCodec.encode(group)));
        }
        if (!image.balancer().equals(BalancerImage.EMPTY)) {
            write(SnapshotRecord.newBuilder().setBalancer(BalancerCodec.encode(image.balancer())));
        }
        writeTieredLogs(image.tieredLogs());
        writeBackups(image.backups());
        writeSchemas(image.schemas());
        for (var group : new TreeMap<>(image.rebalances().byGroup()).entrySet()) {
            var rebalances =
                    GroupRebalances.newBuilder()
                            .setGroup(group.getKey())
                            .addAllRebalances(group.getValue());
            write(SnapshotRecord.newBuilder().setRebalances(rebalances));
        }
        writeDeletedTopics(image.parts().deletedTopics());
        for (var group : offsets.history().entrySet()) {
            var history = OffsetHistory.newBuilder().setGroup(group.getKey());
            group.getValue()
                    .forEach(entry ->
                            history.addEntries(UnsafeByteOperations.unsafeWrap(entry.bytes())));
            write(SnapshotRecord.newBuilder().setOffsetHistory(history));
        }
        write(SnapshotRecord.newBuilder().setEnd(SnapshotEnd.newBuilder().setRecordCount(count)));
    }

    private void writeTieredLogs(TieredLogs logs) throws IOException {
        if (logs.state().getLastGeneration() > 0 || logs.state().hasStore()) {
            write(SnapshotRecord.newBuilder().setTieringState(logs.state()));
        }
        for (var topic : new TreeMap<>(logs.topics()).values()) {
            write(SnapshotRecord.newBuilder().setTieredTopic(topic.toSnapshot()));
        }
    }

    private void writeBackups(Backups backups) throws IOException {
        if (!backups.state().equals(Backups.EMPTY.state())) {
            write(SnapshotRecord.newBuilder().setBackupState(backups.state()));
        }
        for (var backup : backups.byNumber().values()) {
            write(SnapshotRecord.newBuilder().setBackup(backup));
        }
    }

    private void writeSchemas(SchemasImage registry) throws IOException {
        var state = registry.state();
        if (!state.equals(SchemasImage.EMPTY.state())) {
            write(SnapshotRecord.newBuilder().setRegistryState(state));
        }
        for (var schema :
                sorted(
                        registry.schemas().values(),
                        Comparator.comparing(StoredSchema::context)
                                .thenComparingInt(StoredSchema::id))) {
            write(SnapshotRecord.newBuilder().setSchema(schema.toProto()));
        }
        for (var subject :
                sorted(registry.subjects().values(), Comparator.comparing(SubjectImage::name))) {
            write(SnapshotRecord.newBuilder().setSubject(subject.toProto()));
        }
    }

    private void writeDeletedTopics(DeletedTopics deleted) throws IOException {
        if (!deleted.ids().isEmpty()) {
            var ids = DeletedTopicIds.newBuilder();
            deleted.ids().forEach(id -> ids.addIds(toProto(id)));
            write(SnapshotRecord.newBuilder().setDeletedTopics(ids));
        }
    }

    private void writeTransactions(TransactionsImage transactions) throws IOException {
        var byId = Comparator.comparing(TransactionImage::transactionalId);
        for (var producer : sorted(transactions.all(), byId)) {
            write(SnapshotRecord.newBuilder().setTransaction(TransactionCodec.encode(producer)));
        }
        var byProducer =
                Comparator.comparing(
                        DecidedTransaction::producer,
                        Comparator.comparingLong(ProducerEpoch::producerId)
                                .thenComparingInt(ProducerEpoch::epoch));
        for (var transaction : sorted(transactions.decided(), byProducer)) {
            write(
                    SnapshotRecord.newBuilder()
                            .setDecidedTransaction(TransactionCodec.encode(transaction)));
        }
        for (var record : TransactionOutcomesCodec.encode(transactions.outcomes())) {
            write(record);
        }
    }

    private void write(SnapshotRecord.Builder record) throws IOException {
        sink.accept(record);
        count++;
    }

    private static SnapshotHeader header(ClusterImage image) {
        return SnapshotHeader.newBuilder()
                .setVersion(VERSION)
                .setAppliedIndex(image.appliedIndex())
                .setClusterId(image.clusterId())
                .setFeatureLevel(image.featureLevel())
                .setLastNodeEpoch(image.parts().lastNodeEpoch())
                .setFirstBrokerEpoch(image.parts().firstBrokerEpoch())
                .setNextProducerId(image.parts().nextProducerId())
                .build();
    }

    private static Node encode(NodeImage node) {
        var proto =
                Node.newBuilder()
                        .setId(node.id())
                        .setIncarnation(toProto(node.incarnation()))
                        .setNodeEpoch(node.nodeEpoch())
                        .setDirectoryId(toProto(node.directoryId()))
                        .setFenced(node.fenced())
                        .setShuttingDown(node.shuttingDown())
                        .setObserverOnly(node.observerOnly())
                        .setFeatureLevel(node.featureLevel())
                        .addAllImpairments(ImpairmentCodec.encode(node.impairments()));
        if (node.clusterAddress() != null) {
            proto.setClusterAddress(toProto(node.clusterAddress()));
        }
        node.endpoints().forEach(endpoint -> proto.addEndpoints(toProto(endpoint)));
        ProtoValues.setIfPresent(node.rack(), proto::setRack);
        return proto.build();
    }

    private static <T> List<T> sorted(Collection<T> values, Comparator<T> order) {
        return values.stream().sorted(order).toList();
    }

    /// Uses the old format until the cluster has left feature level 1, so that nodes at that level
    /// can read the snapshot.
    private static SnapshotRecord.Builder encode(TopicOffsets offsets, int featureLevel) {
        var record = SnapshotRecord.newBuilder();
        return FeatureLevel.OFFSET_BLOCKS.isIn(featureLevel)
                ? record.setOffsetBlock(UnsafeByteOperations.unsafeWrap(offsets.block().bytes()))
                : record.setOffsets(encode(offsets.topic(), offsets.block()));
    }

    private static GroupOffsets encode(String topic, OffsetBlock block) {
        var proto =
                GroupOffsets.newBuilder()
                        .setGroup(block.group())
                        .setTopicId(toProto(block.topicId(0)))
                        .setTopic(topic);
        block.read((_, rows) -> {
            for (int row = 0; row < rows.count(); row++) {
                var committed = rows.get(rows.partition(row));
                ProtoValues.addOffset(proto, rows.partition(row), committed);
            }
        });
        return proto.build();
    }
}
