package io.moldau.metadata.codec;

import static io.moldau.metadata.codec.ProtoValues.fromProto;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.CommittedOffsetRows;
import io.moldau.metadata.DeletedTopics;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.ImageEdit;
import io.moldau.metadata.NodeImage;
import io.moldau.metadata.OffsetBlock;
import io.moldau.metadata.OffsetTable;
import io.moldau.metadata.balancer.command.BalancerCodec;
import io.moldau.metadata.decision.FeatureLevelException;
import io.moldau.metadata.link.Links;
import io.moldau.metadata.machine.MetadataState;
import io.moldau.metadata.schema.StoredSchema;
import io.moldau.metadata.schema.SubjectImage;
import io.moldau.metadata.share.command.ShareGroupCodec;
import io.moldau.metadata.streams.command.StreamsGroupCodec;
import io.moldau.metadata.tier.TieredTopic;
import io.moldau.proto.metadata.GroupOffsets;
import io.moldau.proto.metadata.Node;
import io.moldau.proto.metadata.SnapshotHeader;
import io.moldau.proto.metadata.SnapshotRecord;
import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;

/// Reads a snapshot written by [SnapshotCodec], and rejects an incomplete one.
final class SnapshotReader {
    private final InputStream in;
    private long count;

    SnapshotReader(InputStream in) {
        this.in = in;
    }

    void readInto(MetadataState state) throws IOException {
        var first = next();
        if (!first.hasHeader()) {
            throw new IOException("the metadata snapshot does not begin with its header");
        }
        var header = first.getHeader();
        if (header.getVersion() != SnapshotCodec.VERSION) {
            throw new IOException(
                    "the metadata snapshot has format version %s, but this version of Moldau supports %s"
                            .formatted(header.getVersion(), SnapshotCodec.VERSION));
        }
        if (header.getFeatureLevel() > FeatureLevel.NEWEST) {
            throw new FeatureLevelException(header.getFeatureLevel());
        }
        var edit = edit(header);
        for (var record = next(); !record.hasEnd(); record = next()) {
            restore(record, edit, state.offsetTable());
        }
        state.restoreImage(edit.build().at(header.getAppliedIndex()));
    }

    private SnapshotRecord next() throws IOException {
        var record = SnapshotRecord.parseDelimitedFrom(in);
        if (record == null) {
            throw new IOException(
                    "the metadata snapshot is truncated after %s records".formatted(count));
        }
        if (record.hasEnd() && record.getEnd().getRecordCount() != count) {
            throw new IOException(
                    "the metadata snapshot has %s records, but %s were written"
                            .formatted(count, record.getEnd().getRecordCount()));
        }
        count++;
        return record;
    }

    private static ImageEdit edit(SnapshotHeader header) {
        return new ImageEdit(ClusterImage.empty())
                .clusterId(header.getClusterId())
                .featureLevel(header.getFeatureLevel())
                .lastNodeEpoch(header.getLastNodeEpoch())
                .firstBrokerEpoch(header.getFirstBrokerEpoch())
                .nextProducerId(header.getNextProducerId());
    }

    private static void restore(SnapshotRecord record, ImageEdit edit, OffsetTable offsets)
            throws IOException {
        switch (record.getKindCase()) {
            case NODE -> edit.put(node(record.getNode()));
            case TOPIC -> edit.put(fromProto(record.getTopic()));
            case TRASH_ENTRY -> {
                var trashed = TrashCodec.decode(record.getTrashEntry());
                edit.put(trashed);
                offsets.addToTrash(trashed.id(), TrashCodec.offsets(record.getTrashEntry()));
            }
            case DELETED_TOPICS -> {
                var ids = record.getDeletedTopics().getIdsList().stream();
                edit.deletedTopics(DeletedTopics.of(ids.map(ProtoValues::fromProto).toList()));
            }
            case CONFIGS ->
                    edit.configs(
                            ProtoValues.resource(
                                    record.getConfigs().getResourceType(),
                                    record.getConfigs().getResourceName()),
                            ProtoValues.map(record.getConfigs().getEntriesList()));
            case GROUP -> edit.put(fromProto(record.getGroup()));
            case OFFSETS -> restore(record.getOffsets(), offsets);
            case OFFSET_BLOCK ->
                    restore(new OffsetBlock(record.getOffsetBlock().toByteArray()), edit, offsets);
            case TRANSACTION -> edit.put(TransactionCodec.decode(record.getTransaction()));
            case DECIDED_TRANSACTION ->
                    edit.put(TransactionCodec.decode(record.getDecidedTransaction()));
            case COMMITTED_EPOCHS ->
                    edit.changeOutcomes(outcomes ->
                            TransactionOutcomesCodec.restore(
                                    record.getCommittedEpochs(), outcomes));
            case CONFIRMED_MARKERS ->
                    edit.changeOutcomes(outcomes ->
                            TransactionOutcomesCodec.restore(
                                    record.getConfirmedMarkers(), outcomes));
            case KAFKA_IMPORT -> edit.put(ImportCodec.decodeState(record.getKafkaImport()));
            case USER -> edit.put(UserCodec.decode(record.getUser()));
            case DELEGATION_TOKEN -> edit.put(TokenCodec.decode(record.getDelegationToken()));
            case ACL -> edit.put(AclCodec.decode(record.getAcl()));
            case QUOTAS ->
                    edit.quotas(
                            QuotaCodec.decode(record.getQuotas().getEntity()),
                            QuotaCodec.values(record.getQuotas()));
            case BALANCER -> edit.balancer(BalancerCodec.decode(record.getBalancer()));
            case TIERING_STATE -> edit.tieredLogs(edit.tieredLogs().with(record.getTieringState()));
            case TIERED_TOPIC ->
                    edit.tieredLogs(
                            edit.tieredLogs().with(TieredTopic.of(record.getTieredTopic())));
            case BACKUP_STATE ->
                    edit.backups(edit.backups().with(record.getBackupState().toBuilder()));
            case BACKUP -> edit.backups(edit.backups().with(record.getBackup()));
            case REGISTRY_STATE -> edit.schemas(edit.schemas().with(record.getRegistryState()));
            case SCHEMA -> edit.schemas(edit.schemas().with(StoredSchema.of(record.getSchema())));
            case SUBJECT -> edit.schemas(edit.schemas().with(SubjectImage.of(record.getSubject())));
            case REBALANCES -> {
                var stored = record.getRebalances();
                edit.rebalances(log -> log.with(stored.getGroup(), stored.getRebalancesList()));
            }
            case LINKS -> edit.links(Links.of(record.getLinks()));
            case CONSUMER_GROUP -> edit.put(ConsumerGroupCodec.decode(record.getConsumerGroup()));
            case SHARE_GROUP ->
                    edit.shareGroups(
                            edit.shareGroups()
                                    .with(ShareGroupCodec.decode(record.getShareGroup())));
            case LAST_SHARE_STATE_EPOCH ->
                    edit.shareGroups(
                            edit.shareGroups().withLastStateEpoch(record.getLastShareStateEpoch()));
            case STREAMS_GROUP -> edit.put(StreamsGroupCodec.decode(record.getStreamsGroup()));
            case OFFSET_HISTORY -> {
                var history = record.getOffsetHistory();
                for (var entry : history.getEntriesList()) {
                    offsets.history().add(history.getGroup(), new OffsetBlock(entry.toByteArray()));
                }
            }
            case HEADER, END, KIND_NOT_SET ->
                    throw new IOException(
                            "the metadata snapshot contains a record that this version of Moldau"
                                    + " does not support");
        }
    }

    private static NodeImage node(Node proto) {
        return new NodeImage(
                proto.getId(),
                fromProto(proto.getIncarnation()),
                proto.getNodeEpoch(),
                fromProto(proto.getDirectoryId()),
                ProtoValues.endpoints(proto.getEndpointsList()),
                proto.hasClusterAddress() ? fromProto(proto.getClusterAddress()) : null,
                proto.hasRack() ? proto.getRack() : null,
                proto.getFenced(),
                proto.getShuttingDown(),
                proto.getObserverOnly(),
                proto.getFeatureLevel(),
                ImpairmentCodec.decode(proto.getImpairmentsList()));
    }

    private static void restore(OffsetBlock block, ImageEdit edit, OffsetTable offsets)
            throws IOException {
        for (int i = 0; i < block.topicCount(); i++) {
            if (edit.topic(block.topicId(i)) == null) {
                throw new IOException(
                        "the metadata snapshot contains offsets of the topic %s, but not the topic"
                                .formatted(block.topicId(i)));
            }
        }
        block.read((topicId, rows) -> {
            var topic = Objects.requireNonNull(edit.topic(topicId));
            offsets.restore(block.group(), topic.name(), topicId, rows);
        });
    }

    /// Restores offsets in the format used before feature level 2.
    private static void restore(GroupOffsets proto, OffsetTable offsets) {
        var topicId = fromProto(proto.getTopicId());
        for (int i = 0; i < proto.getPartitionsCount(); i++) {
            offsets.restore(
                    proto.getGroup(),
                    proto.getTopic(),
                    topicId,
                    CommittedOffsetRows.of(
                            proto.getPartitions(i), ProtoValues.offset(proto, i, topicId)));
        }
    }
}
