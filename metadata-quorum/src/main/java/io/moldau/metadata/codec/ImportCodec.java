package io.moldau.metadata.codec;

import static io.moldau.metadata.codec.ProtoValues.fromProto;
import static io.moldau.metadata.codec.ProtoValues.toProto;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.moldau.metadata.ImportCommand;
import io.moldau.metadata.ImportCommand.LoadImportChunk;
import io.moldau.metadata.ImportCommand.OfferImport;
import io.moldau.metadata.ImportEntry;
import io.moldau.metadata.ImportImage;
import io.moldau.metadata.ImportOffer;
import io.moldau.metadata.LogEnd;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.OffsetAndMetadata;
import io.moldau.metadata.share.command.ShareGroupCodec;
import io.moldau.proto.kafkaimport.Chunk;
import io.moldau.proto.kafkaimport.Entry;
import io.moldau.proto.kafkaimport.ImportState;
import io.moldau.proto.kafkaimport.ImportStep;
import io.moldau.proto.kafkaimport.Offer;
import io.moldau.proto.metadata.GroupOffsets;
import io.moldau.proto.metadata.LoadRestoredMetadata;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/// Converts the commands and the state of an import from Kafka to and from protobuf messages.
final class ImportCodec {
    private ImportCodec() {}

    static ByteString encode(ImportCommand command) {
        var step =
                switch (command) {
                    case OfferImport(var offer) ->
                            ImportStep.newBuilder().setOffer(encodeOffer(offer));
                    case LoadImportChunk chunk ->
                            ImportStep.newBuilder().setChunk(encodeChunk(chunk));
                };
        return step.build().toByteString();
    }

    /// @throws IllegalArgumentException if a newer version of Moldau wrote the command
    static ImportCommand decodeCommand(ByteString bytes) {
        try {
            var step = ImportStep.parseFrom(bytes);
            return switch (step.getKindCase()) {
                case OFFER -> new OfferImport(decodeOffer(step.getOffer()));
                case CHUNK -> decodeChunk(step.getChunk());
                case KIND_NOT_SET -> throw ProtoValues.unknown("import command");
            };
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException("an import command cannot be decoded", e);
        }
    }

    static LoadRestoredMetadata encode(MetadataCommand.LoadRestoredMetadata load) {
        var chunk = Chunk.newBuilder();
        load.entries().forEach(entry -> chunk.addEntries(encodeEntry(entry)));
        return LoadRestoredMetadata.newBuilder()
                .setRestoreId(load.restoreId())
                .setEntries(chunk.build().toByteString())
                .build();
    }

    static MetadataCommand.LoadRestoredMetadata decode(LoadRestoredMetadata proto) {
        try {
            return new MetadataCommand.LoadRestoredMetadata(
                    proto.getRestoreId(),
                    decodeChunk(Chunk.parseFrom(proto.getEntries())).entries());
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException("the restored metadata is invalid", e);
        }
    }

    static ByteString encode(ImportImage progress) {
        var state =
                ImportState.newBuilder()
                        .addAllLoadedParts(new TreeSet<>(progress.loadedParts()))
                        .addAllUnfencedNodes(new TreeSet<>(progress.unfencedNodes()));
        new TreeMap<>(progress.offers())
                .values()
                .forEach(offer -> state.addOffers(encodeOffer(offer)));
        return state.build().toByteString();
    }

    static ImportImage decodeState(ByteString bytes) throws InvalidProtocolBufferException {
        var state = ImportState.parseFrom(bytes);
        var progress = ImportImage.NONE;
        for (var offer : state.getOffersList()) {
            progress = progress.with(decodeOffer(offer));
        }
        for (var part : state.getLoadedPartsList()) {
            progress = progress.withLoaded(part);
        }
        for (int nodeId : state.getUnfencedNodesList()) {
            progress = progress.withUnfenced(nodeId);
        }
        return progress;
    }

    static Offer encodeOffer(ImportOffer offer) {
        var proto =
                Offer.newBuilder()
                        .setNodeId(offer.nodeId())
                        .setClean(offer.clean())
                        .addAllRequiredNodes(offer.requiredNodes());
        new TreeMap<>(offer.logs())
                .forEach((part, end) ->
                        proto.addLogsBuilder()
                                .setPart(part)
                                .setEpoch(end.epoch())
                                .setEndOffset(end.endOffset()));
        new TreeMap<>(offer.candidates())
                .forEach((part, nodes) ->
                        proto.addCandidatesBuilder().setPart(part).addAllNodes(nodes));
        new TreeMap<>(offer.brokerEpochs())
                .forEach((id, epoch) ->
                        proto.addBrokerEpochsBuilder().setNodeId(id).setEpoch(epoch));
        if (offer.replicas() != null) {
            proto.setReplicas(ImportedLogsCodec.encode(offer.replicas()));
        }
        return proto.build();
    }

    static ImportOffer decodeOffer(Offer proto) {
        var logs = new HashMap<String, LogEnd>();
        for (var log : proto.getLogsList()) {
            logs.put(log.getPart(), new LogEnd(log.getEpoch(), log.getEndOffset()));
        }
        var candidates = new HashMap<String, List<Integer>>();
        for (var part : proto.getCandidatesList()) {
            candidates.put(part.getPart(), List.copyOf(part.getNodesList()));
        }
        var brokerEpochs = new HashMap<Integer, Long>();
        for (var broker : proto.getBrokerEpochsList()) {
            brokerEpochs.put(broker.getNodeId(), broker.getEpoch());
        }
        return new ImportOffer(
                proto.getNodeId(),
                proto.getClean(),
                Map.copyOf(logs),
                List.copyOf(proto.getRequiredNodesList()),
                Map.copyOf(candidates),
                Map.copyOf(brokerEpochs),
                proto.hasReplicas() ? ImportedLogsCodec.decode(proto.getReplicas()) : null);
    }

    static Chunk encodeChunk(LoadImportChunk chunk) {
        return Chunk.newBuilder()
                .setPart(chunk.part())
                .addAllEntries(chunk.entries().stream().map(ImportCodec::encodeEntry).toList())
                .setLast(chunk.isLast())
                .build();
    }

    static LoadImportChunk decodeChunk(Chunk proto) {
        var entries = proto.getEntriesList().stream().map(ImportCodec::decodeEntry).toList();
        return new LoadImportChunk(proto.getPart(), entries, proto.getLast());
    }

    static Entry encodeEntry(ImportEntry entry) {
        var proto = Entry.newBuilder();
        switch (entry) {
            case ImportEntry.NextProducerId(var id) -> proto.setNextProducerId(id);
            case ImportEntry.Topic(var topic) -> proto.setTopic(toProto(topic));
            case ImportEntry.Configs(var resource, var overrides) ->
                    proto.setConfigs(toProto(resource, overrides));
            case ImportEntry.User(var user) -> proto.setUser(UserCodec.encode(user));
            case ImportEntry.Token(var token) -> proto.setToken(TokenCodec.encode(token));
            case ImportEntry.Acl(var acl) -> proto.setAcl(AclCodec.encode(acl));
            case ImportEntry.Quotas(var entity, var values) ->
                    proto.setQuotas(QuotaCodec.encode(Map.of(entity, values)).getFirst());
            case ImportEntry.Transaction(var transaction) ->
                    proto.setTransaction(TransactionCodec.encode(transaction));
            case ImportEntry.Markers markers -> proto.setMarkers(encodeMarkers(markers));
            case ImportEntry.ProducerHistory history ->
                    proto.setProducerHistory(encodeHistory(history));
            case ImportEntry.ClassicGroup(var group) -> proto.setClassicGroup(toProto(group));
            case ImportEntry.ConsumerGroup(var group) ->
                    proto.setConsumerGroup(ConsumerGroupCodec.encode(group, false));
            case ImportEntry.ShareGroup(var group) ->
                    proto.setShareGroup(ShareGroupCodec.encode(group));
            case ImportEntry.Offsets offsets -> proto.setOffsets(encodeOffsets(offsets));
        }
        return proto.build();
    }

    private static ImportEntry decodeEntry(Entry proto) {
        return switch (proto.getKindCase()) {
            case NEXT_PRODUCER_ID -> new ImportEntry.NextProducerId(proto.getNextProducerId());
            case TOPIC -> new ImportEntry.Topic(fromProto(proto.getTopic()));
            case CONFIGS -> {
                var configs = proto.getConfigs();
                yield new ImportEntry.Configs(
                        ProtoValues.resource(configs.getResourceType(), configs.getResourceName()),
                        ProtoValues.map(configs.getEntriesList()));
            }
            case USER -> new ImportEntry.User(UserCodec.decode(proto.getUser()));
            case TOKEN -> new ImportEntry.Token(TokenCodec.decode(proto.getToken()));
            case ACL -> new ImportEntry.Acl(AclCodec.decode(proto.getAcl()));
            case QUOTAS ->
                    new ImportEntry.Quotas(
                            QuotaCodec.decode(proto.getQuotas().getEntity()),
                            QuotaCodec.values(proto.getQuotas()));
            case TRANSACTION ->
                    new ImportEntry.Transaction(TransactionCodec.decode(proto.getTransaction()));
            case MARKERS -> decodeMarkers(proto.getMarkers());
            case PRODUCER_HISTORY -> decodeHistory(proto.getProducerHistory());
            case CLASSIC_GROUP -> new ImportEntry.ClassicGroup(fromProto(proto.getClassicGroup()));
            case CONSUMER_GROUP ->
                    new ImportEntry.ConsumerGroup(
                            ConsumerGroupCodec.decode(proto.getConsumerGroup()));
            case SHARE_GROUP ->
                    new ImportEntry.ShareGroup(ShareGroupCodec.decode(proto.getShareGroup()));
            case OFFSETS -> decodeOffsets(proto.getOffsets());
            case KIND_NOT_SET -> throw ProtoValues.unknown("import command");
        };
    }

    private static Entry.Markers encodeMarkers(ImportEntry.Markers markers) {
        var proto =
                Entry.Markers.newBuilder()
                        .setTransactionalId(markers.transactionalId())
                        .setProducer(toProto(markers.producer()))
                        .setMarkerEpoch(markers.markerEpoch())
                        .setCommit(markers.isCommit());
        for (var topic : markers.topics()) {
            proto.addTopicsBuilder().setTopic(topic.topic()).addAllPartitions(topic.partitions());
        }
        return proto.build();
    }

    private static ImportEntry.Markers decodeMarkers(Entry.Markers proto) {
        return new ImportEntry.Markers(
                proto.getTransactionalId(),
                fromProto(proto.getProducer()),
                (short) proto.getMarkerEpoch(),
                proto.getCommit(),
                ProtoValues.topicPartitions(proto.getTopicsList()));
    }

    private static Entry.ProducerHistory encodeHistory(ImportEntry.ProducerHistory history) {
        var proto =
                Entry.ProducerHistory.newBuilder()
                        .setTransactionalId(history.transactionalId())
                        .setProducerId(history.producerId())
                        .setCommitEpoch(history.writes().commitEpoch())
                        .setCommitOpenAtMs(history.writes().commitOpenAtMs())
                        .setLaterEpoch(history.writes().laterEpoch());
        for (var topic : history.topics()) {
            proto.addTopicsBuilder().setTopic(topic.topic()).addAllPartitions(topic.partitions());
        }
        return proto.build();
    }

    private static ImportEntry.ProducerHistory decodeHistory(Entry.ProducerHistory proto) {
        return new ImportEntry.ProducerHistory(
                proto.getTransactionalId(),
                proto.getProducerId(),
                new ImportEntry.LastWrites(
                        (short) proto.getCommitEpoch(),
                        proto.getCommitOpenAtMs(),
                        (short) proto.getLaterEpoch()),
                ProtoValues.topicPartitions(proto.getTopicsList()));
    }

    /// All offsets of the entry must have the same topic ID.
    private static Entry.Offsets encodeOffsets(ImportEntry.Offsets entry) {
        var rows = GroupOffsets.newBuilder().setGroup(entry.group()).setTopic(entry.topic());
        new TreeMap<>(entry.offsets())
                .forEach((partition, offset) -> {
                    rows.setTopicId(toProto(offset.topicId()));
                    ProtoValues.addOffset(rows, partition, offset);
                });
        var proto = Entry.Offsets.newBuilder().setOffsets(rows);
        if (entry.producer() != null) {
            proto.setProducer(toProto(entry.producer()));
        }
        return proto.build();
    }

    private static ImportEntry.Offsets decodeOffsets(Entry.Offsets proto) {
        var rows = proto.getOffsets();
        var topicId = fromProto(rows.getTopicId());
        var offsets = new TreeMap<Integer, OffsetAndMetadata>();
        for (int i = 0; i < rows.getPartitionsCount(); i++) {
            offsets.put(rows.getPartitions(i), ProtoValues.offset(rows, i, topicId));
        }
        var producer = proto.hasProducer() ? fromProto(proto.getProducer()) : null;
        return new ImportEntry.Offsets(rows.getGroup(), rows.getTopic(), offsets, producer);
    }
}
