package io.moldau.broker.api.records;

import io.moldau.broker.api.NodeAddresses;
import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.api.TopicNameRules;
import io.moldau.broker.partition.AppendJob;
import io.moldau.broker.partition.Partition;
import io.moldau.broker.partition.PartitionLookup;
import io.moldau.broker.partition.ReplicaManager;
import io.moldau.broker.partition.append.AppendOptions;
import io.moldau.broker.partition.append.LinkWriteCheck;
import io.moldau.broker.txn.TxnPartitionVerifier;
import io.moldau.broker.validation.BatchValidation;
import io.moldau.broker.validation.InvalidProducers;
import io.moldau.broker.validation.rule.ValidationRule;
import io.moldau.log.AppendResult;
import io.moldau.log.batch.BatchLayout;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.ProducerEpoch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.BatchIndexAndErrorMessage;
import org.apache.kafka.common.message.ProduceResponseData.LeaderIdAndEpoch;
import org.apache.kafka.common.message.ProduceResponseData.NodeEndpoint;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponse;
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
/// - v11: TRANSACTION_ABORTABLE (KIP-890); `VersionedErrors` replaces it in earlier versions
/// - v12: writing to a partition adds it to the producer's transaction (KIP-890)
/// - v13: topics by id (KIP-516)
///
/// With `acks=0` there is no response. An error closes the connection, which makes the producer
/// refresh its metadata.
public record ProduceHandler(
        ReplicaManager replicaManager, TxnPartitionVerifier transactions, NodeAddresses addresses)
        implements RequestHandler<ProduceRequestData, ProduceResponseData> {
    private static final short ACKS_ALL = -1;
    private static final short FIRST_WITH_ZSTD = 7;
    private static final short IMPLICIT_ADD_VERSION = 12;

    /// The errors that are returned with the log start offset. The producer uses it to distinguish
    /// deleted records from a sequence gap.
    private static final Set<Errors> ERRORS_WITH_LOG_START_OFFSET =
            EnumSet.of(
                    Errors.INVALID_PRODUCER_EPOCH,
                    Errors.INVALID_TIMESTAMP,
                    Errors.NOT_ENOUGH_REPLICAS,
                    Errors.OUT_OF_ORDER_SEQUENCE_NUMBER,
                    Errors.UNKNOWN_PRODUCER_ID);

    @Override
    public boolean keepsRequestBuffer() {
        return true;
    }

    /// A connection's batches are appended in order, so a request need not wait for the
    /// decompression or the disk write of the previous one.
    @Override
    public boolean pipelines() {
        return true;
    }

    @Override
    public CompletableFuture<ProduceResponseData> handle(
            RequestContext context, ProduceRequestData request) {
        if (request.acks() < -1 || request.acks() > 1) {
            return CompletableFuture.completedFuture(
                    reject(context, request, Errors.INVALID_REQUIRED_ACKS));
        }
        removeDuplicatePartitions(request);
        var items = itemsOf(context, request);
        var producer = producerOf(items);
        if (producer == null) {
            return append(context, request, items, 0);
        }
        if (request.transactionalId() == null) {
            // Without the id, WRITE on it cannot have been checked.
            return CompletableFuture.completedFuture(
                    reject(context, request, Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED));
        }
        if (hasOtherProducer(items, producer)) {
            return CompletableFuture.completedFuture(
                    reject(context, request, Errors.INVALID_PRODUCER_ID_MAPPING));
        }
        var existing = partitionsOf(items);
        if (existing.isEmpty()) {
            return append(
                    context, request, items, 0); // Rejects each batch, and opens no transaction.
        }
        return transactions.verify(
                request.transactionalId(),
                producer,
                existing,
                context.apiVersion() >= IMPLICIT_ADD_VERSION,
                request.timeoutMs(),
                context.connection()::schedule,
                context.producerRequest(() -> batchesOf(items)),
                result ->
                        append(
                                context,
                                request,
                                result.isVerified()
                                        ? items
                                        : items.stream()
                                                .map(item ->
                                                        afterVerification(context, item, result))
                                                .toList(),
                                result.aborts()));
    }

    /// Returns the item, or one with an error if its batch must not be appended.
    private static AppendJob.Item afterVerification(
            RequestContext context, AppendJob.Item item, TxnPartitionVerifier.Result result) {
        if (!(item.lookup() instanceof PartitionLookup.Found(var partition))) {
            return item;
        }
        if (result.ledElsewhere().contains(idOf(partition))) {
            var leadership = partition.leadership();
            return item.unavailable(
                    new PartitionLookup.Unavailable(
                            Errors.NOT_LEADER_OR_FOLLOWER,
                            leadership.leader(),
                            leadership.leaderEpoch()));
        }
        return result.error() == Errors.NONE
                ? item
                : item.unverified(result.error(), context.apiVersion() >= IMPLICIT_ADD_VERSION);
    }

    private static PartitionId idOf(Partition partition) {
        return new PartitionId(partition.topicId(), partition.name().partition());
    }

    private CompletableFuture<ProduceResponseData> append(
            RequestContext context,
            ProduceRequestData request,
            List<AppendJob.Item> items,
            int aborts) {
        var options =
                new AppendOptions(
                        request.acks() == ACKS_ALL,
                        request.timeoutMs(),
                        context.apiVersion() >= IMPLICIT_ADD_VERSION,
                        aborts,
                        null);
        return new AppendJob(replicaManager.appendScheduler(), items, options)
                .withClient(context.connection())
                .withLocalTime(context.localTime())
                .withWorkTime(context.connection().workTime())
                .start()
                .thenApply(
                        done -> applyAcks(context, request, buildResponse(context, request, done)));
    }

    private ProduceResponseData reject(
            RequestContext context, ProduceRequestData request, Errors error) {
        return applyAcks(context, request, errorResponse(request, error, null));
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
            if (item.lookup() instanceof PartitionLookup.Found(var partition)
                    && item.isTransactional()) {
                partitions.add(idOf(partition));
            }
        }
        return partitions;
    }

    private record BatchId(PartitionId partition, int sequence) {}

    private static List<BatchId> batchesOf(List<AppendJob.Item> items) {
        var batches = new ArrayList<BatchId>(items.size());
        for (var item : items) {
            if (item.lookup() instanceof PartitionLookup.Found(var partition)
                    && item.isTransactional()) {
                batches.add(new BatchId(idOf(partition), item.sequence()));
            }
        }
        return batches;
    }

    private record PartitionKey(Uuid topicId, String topic, int partition) {
        static PartitionKey of(TopicProduceData topic, PartitionProduceData data) {
            return new PartitionKey(topic.topicId(), topic.name(), data.index());
        }
    }

    /// If a partition appears more than once, keeps only its last records, as Kafka does. The
    /// response has one entry per partition.
    private static void removeDuplicatePartitions(ProduceRequestData request) {
        if (mayHaveDuplicates(request)) {
            keepLastOfEachPartition(request);
        }
    }

    /// Rules out duplicates without a map for the usual request, which has a few partitions of one
    /// topic.
    private static boolean mayHaveDuplicates(ProduceRequestData request) {
        if (request.topicData().size() != 1) {
            return true;
        }
        var partitions = request.topicData().iterator().next().partitionData();
        long seen = 0;
        for (int i = 0; i < partitions.size(); i++) {
            long bit = 1L << partitions.get(i).index(); // Modulo 64.
            if ((seen & bit) != 0) {
                return true;
            }
            seen |= bit;
        }
        return false;
    }

    private static void keepLastOfEachPartition(ProduceRequestData request) {
        var remaining = new HashMap<PartitionKey, Integer>();
        int count = 0;
        for (var topic : request.topicData()) {
            for (var data : topic.partitionData()) {
                remaining.merge(PartitionKey.of(topic, data), 1, Integer::sum);
                count++;
            }
        }
        if (remaining.size() < count) {
            for (var topic : request.topicData()) {
                topic.partitionData()
                        .removeIf(data ->
                                remaining.merge(PartitionKey.of(topic, data), -1, Integer::sum)
                                        > 0);
            }
            request.topicData().removeIf(topic -> topic.partitionData().isEmpty());
        }
    }

    /// Rejects client writes to internal topics. Leadership is not checked here: the partition's
    /// shard determines whether this node is, or is about to become, the leader.
    private static PartitionLookup rejectIfInternal(
            RequestContext context, PartitionLookup lookup) {
        return lookup instanceof PartitionLookup.Found(var partition)
                        && TopicNameRules.isWriteForbidden(
                                context.clientId(), partition.name().topic())
                ? new PartitionLookup.Unavailable(Errors.INVALID_TOPIC_EXCEPTION, -1, -1)
                : lookup;
    }

    private List<AppendJob.Item> itemsOf(RequestContext context, ProduceRequestData request) {
        var items = new ArrayList<AppendJob.Item>();
        for (var topic : request.topicData()) {
            Map<String, String> settings = null;
            for (var data : topic.partitionData()) {
                var records = recordsOf(data);
                var lookup = rejectIfInternal(context, find(context, topic, data.index()));
                if (lookup instanceof PartitionLookup.Found
                        && !isSupportedCodec(context, records)) {
                    lookup =
                            new PartitionLookup.Unavailable(
                                    Errors.UNSUPPORTED_COMPRESSION_TYPE, -1, -1);
                }
                var item = new AppendJob.Item(lookup, records);
                if (lookup instanceof PartitionLookup.Found(var partition)) {
                    settings = settings == null ? settingsOf(partition) : settings;
                    if (mayValidate(settings) && !LinkWriteCheck.isFromReversedLink(records)) {
                        addValidation(context, item, partition, settings);
                    }
                }
                items.add(item);
            }
        }
        return items;
    }

    private Map<String, String> settingsOf(Partition partition) {
        return replicaManager
                .image()
                .configs(new ConfigResource(ConfigResource.Type.TOPIC, partition.name().topic()));
    }

    /// Loads no class of the validation.
    private static boolean mayValidate(Map<String, String> settings) {
        return !settings.isEmpty()
                && (settings.containsKey(ValidationRule.VALUE_VALIDATION)
                        || settings.containsKey(ValidationRule.KEY_VALIDATION));
    }

    private void addValidation(
            RequestContext context,
            AppendJob.Item item,
            Partition partition,
            Map<String, String> settings) {
        var rule = ValidationRule.of(partition.name().topic(), settings);
        if (rule != null) {
            var principal = context.principal();
            var address = context.connection().clientAddress().getAddress();
            item.validateWith(
                    new BatchValidation(
                            replicaManager.validation(),
                            rule,
                            () ->
                                    new InvalidProducers.Producer(
                                            partition.topicId(),
                                            rule.topic(),
                                            principal.getPrincipalType()
                                                    + ":"
                                                    + principal.getName(),
                                            address.getHostAddress(),
                                            context.clientId())));
        }
    }

    private PartitionLookup find(RequestContext context, TopicProduceData topic, int index) {
        return context.apiVersion() >= 13
                ? replicaManager.findReplica(topic.topicId(), index, -1)
                : replicaManager.findReplica(new TopicPartition(topic.name(), index), -1);
    }

    /// Clients older than v7 cannot read zstd, so it is rejected in those versions (KIP-110).
    private static boolean isSupportedCodec(RequestContext context, ByteBuffer records) {
        return context.apiVersion() >= FIRST_WITH_ZSTD
                || records.remaining() < BatchLayout.HEADER_BYTES
                || BatchLayout.codec(records, records.position()) != CompressionType.ZSTD.id;
    }

    private static ByteBuffer recordsOf(PartitionProduceData data) {
        return data.records() instanceof MemoryRecords records
                ? records.buffer()
                : ByteBuffer.allocate(0);
    }

    private ProduceResponseData buildResponse(
            RequestContext context, ProduceRequestData request, List<AppendJob.Item> items) {
        var response = new ProduceResponseData();
        var hints = new LeaderHints(replicaManager::image, addresses, context);
        var next = items.iterator();
        for (var topic : request.topicData()) {
            var topicResponse = addTopicResponse(response, topic);
            for (var data : topic.partitionData()) {
                topicResponse
                        .partitionResponses()
                        .add(partitionResponse(data.index(), next.next(), hints));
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

    private static TopicProduceResponse addTopicResponse(
            ProduceResponseData response, TopicProduceData topic) {
        var topicResponse =
                new TopicProduceResponse().setName(topic.name()).setTopicId(topic.topicId());
        var earlier = response.responses().find(topicResponse);
        if (earlier != null) {
            return earlier;
        }
        response.responses().add(topicResponse);
        return topicResponse;
    }

    private static PartitionProduceResponse partitionResponse(
            int index, AppendJob.Item item, LeaderHints hints) {
        var response = new PartitionProduceResponse().setIndex(index).setBaseOffset(-1);
        if (item.lookup()
                instanceof PartitionLookup.Unavailable(var error, var leaderId, var leaderEpoch)) {
            if (error == Errors.NOT_LEADER_OR_FOLLOWER) {
                setCurrentLeader(response, leaderId, leaderEpoch, hints);
            }
            return response.setErrorCode(error.code());
        }
        return switch (item.result()) {
            case AppendResult.Appended appended ->
                    response.setBaseOffset(appended.baseOffset())
                            .setLogAppendTimeMs(appended.logAppendTimeMs())
                            .setLogStartOffset(item.logStartOffset());
            case AppendResult.Duplicate duplicate ->
                    response.setBaseOffset(duplicate.baseOffset())
                            .setLogAppendTimeMs(duplicate.logAppendTimeMs())
                            .setLogStartOffset(item.logStartOffset());
            case AppendResult.Rejected rejection -> {
                if (rejection.error() == Errors.NOT_LEADER_OR_FOLLOWER
                        && item.lookup() instanceof PartitionLookup.Found(var partition)) {
                    var leadership = partition.leadership();
                    setCurrentLeader(
                            response, leadership.leader(), leadership.leaderEpoch(), hints);
                }
                // Kafka fences a transactional producer before it reads the log's offsets.
                boolean isFenced =
                        item.isTransactional()
                                && rejection.error() == Errors.INVALID_PRODUCER_EPOCH;
                if (!isFenced && ERRORS_WITH_LOG_START_OFFSET.contains(rejection.error())) {
                    response.setLogStartOffset(item.logStartOffset());
                }
                setRejection(response, rejection);
                // The partition is not in the transaction. The producer can abort and continue.
                yield rejection.error() == Errors.INVALID_TXN_STATE && item.isTransactional()
                        ? response.setErrorCode(Errors.TRANSACTION_ABORTABLE.code())
                        : response;
            }
        };
    }

    private static void setCurrentLeader(
            PartitionProduceResponse response, int leaderId, int leaderEpoch, LeaderHints hints) {
        if (hints.isSupported()) {
            response.setCurrentLeader(
                    new LeaderIdAndEpoch().setLeaderId(leaderId).setLeaderEpoch(leaderEpoch));
            hints.add(leaderId);
        }
    }

    private static PartitionProduceResponse setRejection(
            PartitionProduceResponse response, AppendResult.Rejected rejection) {
        for (var record : rejection.records()) {
            response.recordErrors()
                    .add(
                            new BatchIndexAndErrorMessage()
                                    .setBatchIndex(record.index())
                                    .setBatchIndexErrorMessage(record.message()));
        }
        return response.setErrorCode(rejection.error().code()).setErrorMessage(rejection.message());
    }

    /// Returns null for `acks=0`, and in that case closes the connection if any partition failed.
    private static @Nullable ProduceResponseData applyAcks(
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
        removeDuplicatePartitions(request);
        var response = new ProduceResponseData();
        for (var topic : request.topicData()) {
            var topicResponse = addTopicResponse(response, topic);
            for (var data : topic.partitionData()) {
                topicResponse
                        .partitionResponses()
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
