package io.moldau.broker.api;

import io.moldau.broker.partition.AppendJob;
import io.moldau.broker.partition.AppendOptions;
import io.moldau.broker.partition.Lookup;
import io.moldau.broker.partition.Partitions;
import io.moldau.broker.txn.TransactionGate;
import io.moldau.log.AppendResult;
import io.moldau.log.batch.BatchLayout;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.ProducerEpoch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.BatchIndexAndErrorMessage;
import org.apache.kafka.common.message.ProduceResponseData.LeaderIdAndEpoch;
import org.apache.kafka.common.message.ProduceResponseData.NodeEndpoint;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;

/// `Produce`, API key 0, versions 3–13. Versions 0–2 are advertised but rejected, because
/// librdkafka assumes that a broker with a higher minimum does not support compression
/// (KAFKA-18659).
///
/// - v3: record batches of format v2; exactly one for each partition
/// - v5: the response includes the log start offset
/// - v7: zstd compression (KIP-110)
/// - v8: per-record errors for a rejected batch (KIP-467)
/// - v10: the leader's address with NOT_LEADER_OR_FOLLOWER (KIP-951)
/// - v11: TRANSACTION_ABORTABLE (KIP-890); [VersionedErrors] replaces it in earlier versions
/// - v12: writing to a partition adds it to the producer's transaction (KIP-890)
/// - v13: topics by id (KIP-516)
///
/// With `acks=0` there is no response. An error closes the connection, which makes the producer
/// refresh its metadata.
public final class ProduceHandler
        implements RequestHandler<ProduceRequestData, ProduceResponseData> {
    private static final short ALL = -1;
    private static final short FIRST_WITH_ZSTD = 7;
    private static final short JOINS_VERSION = 12;

    /// The errors that are returned with the log start offset. The producer uses it to distinguish
    /// deleted records from a sequence gap.
    private static final Set<Errors> TELL_WHERE_THE_LOG_BEGINS =
            EnumSet.of(
                    Errors.INVALID_PRODUCER_EPOCH,
                    Errors.INVALID_TIMESTAMP,
                    Errors.NOT_ENOUGH_REPLICAS,
                    Errors.OUT_OF_ORDER_SEQUENCE_NUMBER,
                    Errors.UNKNOWN_PRODUCER_ID);

    private final Partitions partitions;
    private final TransactionGate transactions;
    private final NodeAddresses addresses;

    public ProduceHandler(
            Partitions partitions, TransactionGate transactions, NodeAddresses addresses) {
        this.partitions = partitions;
        this.transactions = transactions;
        this.addresses = addresses;
    }

    @Override
    public ApiKeys key() {
        return ApiKeys.PRODUCE;
    }

    @Override
    public boolean keepsRequestBuffer() {
        return true;
    }

    /// Requests reach each shard in order, so a request need not wait for the disk write of the
    /// previous one.
    @Override
    public boolean pipelines() {
        return true;
    }

    @Override
    public CompletableFuture<ProduceResponseData> handle(
            RequestContext context, ProduceRequestData request) {
        if (request.acks() < -1 || request.acks() > 1) {
            return CompletableFuture.completedFuture(
                    refused(context, request, Errors.INVALID_REQUIRED_ACKS));
        }
        leaveOutReplaced(request);
        var items = itemsOf(context, request);
        var producer = producerOf(items);
        if (producer == null) {
            return append(context, request, items);
        }
        if (request.transactionalId() == null) {
            // Without the id, WRITE on it cannot have been checked.
            return CompletableFuture.completedFuture(
                    refused(context, request, Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED));
        }
        if (hasOtherProducer(items, producer)) {
            return CompletableFuture.completedFuture(
                    refused(context, request, Errors.INVALID_PRODUCER_ID_MAPPING));
        }
        var existing = partitionsOf(items);
        if (existing.isEmpty()) {
            return append(context, request, items); // Rejects each batch, and opens no transaction.
        }
        return transactions.enter(
                request.transactionalId(),
                producer,
                existing,
                context.apiVersion() >= JOINS_VERSION,
                error ->
                        error == Errors.NONE
                                ? append(context, request, items)
                                : CompletableFuture.completedFuture(
                                        refused(context, request, error)));
    }

    private CompletableFuture<ProduceResponseData> append(
            RequestContext context, ProduceRequestData request, List<AppendJob.Item> items) {
        var options =
                new AppendOptions(
                        request.acks() == ALL,
                        request.timeoutMs(),
                        context.apiVersion() >= JOINS_VERSION);
        return new AppendJob(items, options)
                .countedBy(context.connection().workTime())
                .start()
                .thenApply(done -> finish(context, request, answer(context, request, done)));
    }

    private ProduceResponseData refused(
            RequestContext context, ProduceRequestData request, Errors error) {
        return finish(context, request, errorResponse(request, error, null));
    }

    /// Returns the producer of the first transactional batch, or null if there is none.
    private static @Nullable ProducerEpoch producerOf(List<AppendJob.Item> items) {
        for (var item : items) {
            if (item.isTransactional()) {
                return item.producer();
            }
        }
        return null;
    }

    /// The transactional id of a request is verified for one producer id only.
    private static boolean hasOtherProducer(List<AppendJob.Item> items, ProducerEpoch producer) {
        for (var item : items) {
            if (item.isTransactional() && item.producer().producerId() != producer.producerId()) {
                return true;
            }
        }
        return false;
    }

    private static List<PartitionId> partitionsOf(List<AppendJob.Item> items) {
        var partitions = new ArrayList<PartitionId>(items.size());
        for (var item : items) {
            if (item.lookup() instanceof Lookup.Found(var partition) && item.isTransactional()) {
                partitions.add(new PartitionId(partition.topicId(), partition.name().partition()));
            }
        }
        return partitions;
    }

    private record Place(Uuid topicId, String topic, int partition) {
        static Place of(TopicProduceData topic, PartitionProduceData data) {
            return new Place(topic.topicId(), topic.name(), data.index());
        }
    }

    /// If a partition appears more than once, keeps only its last records, as Kafka does. The
    /// response has one entry per partition.
    private static void leaveOutReplaced(ProduceRequestData request) {
        if (request.topicData().size() == 1
                && request.topicData().iterator().next().partitionData().size() == 1) {
            return;
        }
        var toCome = new HashMap<Place, Integer>();
        int count = 0;
        for (var topic : request.topicData()) {
            for (var data : topic.partitionData()) {
                toCome.merge(Place.of(topic, data), 1, Integer::sum);
                count++;
            }
        }
        if (toCome.size() < count) {
            for (var topic : request.topicData()) {
                topic.partitionData()
                        .removeIf(
                                data -> toCome.merge(Place.of(topic, data), -1, Integer::sum) > 0);
            }
            request.topicData().removeIf(topic -> topic.partitionData().isEmpty());
        }
    }

    /// Rejects client writes to internal topics. Leadership is not checked here: the partition's
    /// shard determines whether this node is, or is about to become, the leader.
    private static Lookup allowed(RequestContext context, Lookup lookup) {
        return lookup instanceof Lookup.Found(var partition)
                        && TopicNames.isClosedTo(context.clientId(), partition.name().topic())
                ? new Lookup.NotHere(Errors.INVALID_TOPIC_EXCEPTION, -1, -1)
                : lookup;
    }

    private List<AppendJob.Item> itemsOf(RequestContext context, ProduceRequestData request) {
        var items = new ArrayList<AppendJob.Item>();
        for (var topic : request.topicData()) {
            for (var data : topic.partitionData()) {
                var records = recordsOf(data);
                var lookup = allowed(context, find(context, topic, data.index()));
                if (lookup instanceof Lookup.Found && !isKnownCodec(context, records)) {
                    lookup = new Lookup.NotHere(Errors.UNSUPPORTED_COMPRESSION_TYPE, -1, -1);
                }
                items.add(new AppendJob.Item(lookup, records));
            }
        }
        return items;
    }

    private Lookup find(RequestContext context, TopicProduceData topic, int index) {
        return context.apiVersion() >= 13
                ? partitions.keeping(topic.topicId(), index, -1)
                : partitions.keeping(new TopicPartition(topic.name(), index), -1);
    }

    /// Clients older than v7 cannot read zstd, so it is rejected in those versions (KIP-110).
    private static boolean isKnownCodec(RequestContext context, ByteBuffer records) {
        return context.apiVersion() >= FIRST_WITH_ZSTD
                || records.remaining() < BatchLayout.HEADER_BYTES
                || BatchLayout.codec(records, records.position()) != CompressionType.ZSTD.id;
    }

    private static ByteBuffer recordsOf(PartitionProduceData data) {
        return data.records() instanceof MemoryRecords records
                ? records.buffer()
                : ByteBuffer.allocate(0);
    }

    private ProduceResponseData answer(
            RequestContext context, ProduceRequestData request, List<AppendJob.Item> items) {
        var response = new ProduceResponseData();
        var hints = new LeaderHints(partitions::image, addresses, context);
        var next = items.iterator();
        for (var topic : request.topicData()) {
            var answers = topicAnswer(response, topic);
            for (var data : topic.partitionData()) {
                answers.partitionResponses().add(partitionAnswer(data.index(), next.next(), hints));
            }
        }
        hints.writeTo((id, host, port, rack) ->
                response.nodeEndpoints()
                        .add(
                                new NodeEndpoint()
                                        .setNodeId(id)
                                        .setHost(host)
                                        .setPort(port)
                                        .setRack(rack)));
        return response;
    }

    private static TopicProduceResponse topicAnswer(
            ProduceResponseData response, TopicProduceData topic) {
        var answer = new TopicProduceResponse().setName(topic.name()).setTopicId(topic.topicId());
        response.responses().add(answer);
        return answer;
    }

    private static PartitionProduceResponse partitionAnswer(
            int index, AppendJob.Item item, LeaderHints hints) {
        var answer = new PartitionProduceResponse().setIndex(index).setBaseOffset(-1);
        if (item.lookup() instanceof Lookup.NotHere(var error, var leaderId, var leaderEpoch)) {
            if (error == Errors.NOT_LEADER_OR_FOLLOWER) {
                tellLeader(answer, leaderId, leaderEpoch, hints);
            }
            return answer.setErrorCode(error.code());
        }
        return switch (item.result()) {
            case AppendResult.Appended appended ->
                    answer.setBaseOffset(appended.baseOffset())
                            .setLogAppendTimeMs(appended.logAppendTimeMs())
                            .setLogStartOffset(item.logStartOffset());
            case AppendResult.Duplicate first ->
                    answer.setBaseOffset(first.baseOffset())
                            .setLogAppendTimeMs(first.logAppendTimeMs())
                            .setLogStartOffset(item.logStartOffset());
            case AppendResult.Refused refused -> {
                if (refused.error() == Errors.NOT_LEADER_OR_FOLLOWER
                        && item.lookup() instanceof Lookup.Found(var partition)) {
                    var now = partition.leadership();
                    tellLeader(answer, now.leader(), now.leaderEpoch(), hints);
                }
                if (TELL_WHERE_THE_LOG_BEGINS.contains(refused.error())) {
                    answer.setLogStartOffset(item.logStartOffset());
                }
                refusedAnswer(answer, refused);
                // The partition is not in the transaction. The producer can abort and continue.
                yield refused.error() == Errors.INVALID_TXN_STATE && item.isTransactional()
                        ? answer.setErrorCode(Errors.TRANSACTION_ABORTABLE.code())
                        : answer;
            }
        };
    }

    private static void tellLeader(
            PartitionProduceResponse answer, int leaderId, int leaderEpoch, LeaderHints hints) {
        if (hints.understood()) {
            answer.setCurrentLeader(
                    new LeaderIdAndEpoch().setLeaderId(leaderId).setLeaderEpoch(leaderEpoch));
            hints.add(leaderId);
        }
    }

    private static PartitionProduceResponse refusedAnswer(
            PartitionProduceResponse answer, AppendResult.Refused refused) {
        for (var record : refused.records()) {
            answer.recordErrors()
                    .add(
                            new BatchIndexAndErrorMessage()
                                    .setBatchIndex(record.index())
                                    .setBatchIndexErrorMessage(record.message()));
        }
        return answer.setErrorCode(refused.error().code()).setErrorMessage(refused.message());
    }

    /// Returns null for `acks=0`, and in that case closes the connection if any partition failed.
    private static @Nullable ProduceResponseData finish(
            RequestContext context, ProduceRequestData request, ProduceResponseData response) {
        if (request.acks() != 0) {
            return response;
        }
        boolean failed =
                response.responses().stream()
                        .flatMap(topic -> topic.partitionResponses().stream())
                        .anyMatch(partition -> partition.errorCode() != Errors.NONE.code());
        if (failed) {
            context.connection().close();
        }
        return null;
    }

    @Override
    public ProduceResponseData errorResponse(
            ProduceRequestData request, Errors error, @Nullable String message) {
        var response = new ProduceResponseData();
        for (var topic : request.topicData()) {
            var answers = topicAnswer(response, topic);
            for (var data : topic.partitionData()) {
                answers.partitionResponses()
                        .add(
                                new PartitionProduceResponse()
                                        .setIndex(data.index())
                                        .setBaseOffset(-1)
                                        .setErrorCode(error.code())
                                        .setErrorMessage(message));
            }
        }
        return response;
    }
}
