package io.moldau.broker.admin.resource;

import io.moldau.broker.admin.cluster.ApiCall;
import io.moldau.broker.admin.cluster.LogOffsets;
import io.moldau.broker.admin.cluster.NodeQueries;
import io.moldau.broker.admin.cluster.NodeQueries.SegmentsReport;
import io.moldau.broker.admin.cluster.NodeQueries.TopicUsage;
import io.moldau.broker.admin.cluster.NodeQueries.TopicsReport;
import io.moldau.broker.admin.cluster.NodeResults;
import io.moldau.broker.admin.cluster.ReportCache;
import io.moldau.broker.admin.model.Page;
import io.moldau.broker.admin.model.TopicModel.CreatePartitionsRequest;
import io.moldau.broker.admin.model.TopicModel.CreateTopicRequest;
import io.moldau.broker.admin.model.TopicModel.DeleteTopicRequest;
import io.moldau.broker.admin.model.TopicModel.SegmentsRequest;
import io.moldau.broker.admin.model.TopicModel.TopicListRequest;
import io.moldau.broker.admin.model.TopicModel.TopicPartitionState;
import io.moldau.broker.admin.model.TopicModel.TopicProducer;
import io.moldau.broker.admin.model.TopicModel.TopicRequest;
import io.moldau.broker.admin.model.TopicModel.TopicSegment;
import io.moldau.broker.admin.model.TopicModel.TopicSummary;
import io.moldau.broker.admin.model.TopicModel.TopicsRequest;
import io.moldau.broker.admin.records.SavedRecordsDeletion;
import io.moldau.broker.admin.route.ApiException;
import io.moldau.broker.admin.route.ApiRoutes;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.TopicImage;
import io.moldau.metadata.TransactionImage;
import io.moldau.metadata.link.Links;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/// Topics, and their partitions, producers and segments.
record TopicResource(ReportCache<TopicsReport> reports, Supplier<BrokerConfig> settings) {
    /// All producers of a topic are sorted in memory for each page.
    private static final int LISTED_PRODUCERS_MAX = 100_000;

    private static final int TIMEOUT_MS = 20_000;

    void register(ApiHandlers handlers) {
        handlers.on(ApiRoutes.TOPICS, this::list);
        handlers.on(
                ApiRoutes.TOPIC,
                (call, request) ->
                        summaries(call, List.of(call.topic(request.topic())), reports.get())
                                .getFirst());
        handlers.on(ApiRoutes.PARTITIONS, TopicResource::partitions);
        handlers.on(ApiRoutes.PRODUCERS, TopicResource::producers);
        handlers.on(ApiRoutes.STRAYS, TopicStrays::list);
        handlers.on(ApiRoutes.DISCARD_SAVED, SavedRecordsDeletion::run);
        handlers.on(ApiRoutes.SEGMENTS, TopicResource::segments);
        handlers.on(ApiRoutes.INVALID_PRODUCERS, InvalidProducerResource::list);
        TieringResource.register(handlers);
        handlers.onChange(ApiRoutes.CREATE_TOPIC, TopicResource::create);
        handlers.onChange(ApiRoutes.DELETE_TOPIC, TopicResource::delete);
        handlers.onChange(ApiRoutes.CREATE_PARTITIONS, TopicResource::createPartitions);
    }

    private Page<TopicSummary> list(ApiCall call, TopicsRequest request) {
        var topics =
                call.image().topics().stream()
                        .filter(topic -> request.internal() || !topic.internal())
                        .toList();
        var usage = reports.get();
        var visible = call.describable(ResourceType.TOPIC, topics, TopicImage::name);
        return Pages.of(
                TopicSummary.class,
                summaries(call, visible, usage),
                request.page(),
                Comparator.comparing(TopicSummary::name),
                usage.unavailable());
    }

    private List<TopicSummary> summaries(
            ApiCall call, List<TopicImage> topics, NodeResults<TopicsReport> usage) {
        var byTopic = new HashMap<String, TopicUsage>();
        usage.concat(TopicsReport::topics)
                .forEach(part -> byTopic.merge(part.topic(), part, TopicUsage::plus));
        boolean hasRates = usage.byNode().values().stream().allMatch(TopicsReport::hasRates);
        var defaultPolicy = settings.get().topicValue(TopicConfigResource.CLEANUP_POLICY, Map.of());
        var image = call.image();
        return topics.stream()
                .map(topic ->
                        summary(image, topic, byTopic.get(topic.name()), hasRates, defaultPolicy))
                .toList();
    }

    private static TopicSummary summary(
            ClusterImage image,
            TopicImage topic,
            @Nullable TopicUsage usage,
            boolean hasRates,
            String defaultPolicy) {
        int offline = 0;
        int underReplicated = 0;
        for (var partition : topic.partitions()) {
            offline += partition.leader() == PartitionImage.NO_LEADER ? 1 : 0;
            underReplicated += partition.isUnderReplicated() ? 1 : 0;
        }
        // Without the report of a leader, the sum would be only a part of the traffic.
        boolean isComplete = usage != null && usage.led() >= topic.partitions().size() - offline;
        var rates = hasRates && isComplete ? usage : null;
        var linked = image.links().topic(topic.name());
        return new TopicSummary(
                topic.name(),
                topic.id().toString(),
                topic.internal(),
                topic.partitions().size(),
                topic.partitions().getFirst().targetReplicas().size(),
                offline,
                underReplicated,
                image.configs(new ConfigResource(ConfigResource.Type.TOPIC, topic.name()))
                        .getOrDefault(TopicConfigResource.CLEANUP_POLICY, defaultPolicy),
                usage != null && usage.led() == topic.partitions().size() ? usage.bytes() : null,
                rates == null ? null : rates.recordsIn(),
                rates == null ? null : rates.bytesIn(),
                rates == null ? null : rates.bytesOut(),
                linked != null && Links.isCopy(linked) ? linked.getLink() : null,
                TieringResource.remoteBytes(image, topic));
    }

    /// Looking up an offset opens the log, so it is done only for the page unless the order needs
    /// it.
    private static Page<TopicPartitionState> partitions(ApiCall call, TopicListRequest request) {
        var topic = call.topic(request.topic());
        var sizes = ReplicaSizes.of(call, List.of(topic));
        Function<List<TopicPartition>, Page<TopicPartitionState>> page =
                withOffsets -> {
                    var starts = LogOffsets.starts(call, withOffsets);
                    var ends = LogOffsets.ends(call, withOffsets);
                    var all = new ArrayList<TopicPartitionState>();
                    for (var name : call.partitions(topic.name())) {
                        var partition = topic.partitions().get(name.partition());
                        int leader = partition.leader();
                        all.add(
                                new TopicPartitionState(
                                        name.partition(),
                                        leader == PartitionImage.NO_LEADER ? null : leader,
                                        partition.leaderEpoch(),
                                        partition.replicas(),
                                        partition.isr(),
                                        partition.addingReplicas(),
                                        partition.removingReplicas(),
                                        starts.find(name),
                                        ends.find(name),
                                        sizes.find(leader, name)));
                    }
                    return Pages.of(
                            TopicPartitionState.class,
                            all,
                            request.page(),
                            Comparator.comparingInt(TopicPartitionState::partition),
                            sizes.unavailable());
                };
        var sort = request.page().sort();
        return page.apply(
                sort != null && sort.endsWith("Offset")
                        ? call.partitions(topic.name())
                        : page.apply(List.of()).items().stream()
                                .map(item -> new TopicPartition(topic.name(), item.partition()))
                                .toList());
    }

    private static Page<TopicProducer> producers(ApiCall call, TopicListRequest request) {
        var topic = call.topic(request.topic());
        var byLeader =
                IntStream.range(0, topic.partitions().size())
                        .boxed()
                        .collect(
                                Collectors.groupingBy(
                                        index -> topic.partitions().get(index).leader()));
        var responses =
                NodeResults.collect(
                        byLeader.keySet(),
                        leader ->
                                call.sendAsync(
                                        leader,
                                        describeProducers(topic.name(), byLeader.get(leader)),
                                        0,
                                        DescribeProducersResponseData.class));
        var partitions =
                responses.concat(DescribeProducersResponseData::topics).stream()
                        .flatMap(each -> each.partitions().stream())
                        .toList();
        long count = partitions.stream().mapToLong(each -> each.activeProducers().size()).sum();
        if (count > LISTED_PRODUCERS_MAX) {
            throw ApiException.of(
                    Errors.POLICY_VIOLATION,
                    ("The topic's partitions know %s producers, and at most %s can be listed. A client may be creating a producer"
                                    + " for each record. 'kafka-transactions describe-producers' lists those of one partition.")
                            .formatted(count, LISTED_PRODUCERS_MAX));
        }
        var transactions =
                partitions.stream()
                        .flatMap(partition -> partition.activeProducers().stream())
                        .map(producer ->
                                call.image().transactions().byProducerId(producer.producerId()))
                        .filter(Objects::nonNull)
                        .toList();
        var ids = new HashMap<Long, String>();
        var visible =
                call.describable(
                        ResourceType.TRANSACTIONAL_ID,
                        transactions,
                        TransactionImage::transactionalId);
        visible.forEach(each -> ids.put(each.producer().producerId(), each.transactionalId()));
        var producers = new ArrayList<TopicProducer>();
        for (var partition : partitions) {
            for (var producer : partition.activeProducers()) {
                long transactionStart = producer.currentTxnStartOffset();
                producers.add(
                        new TopicProducer(
                                partition.partitionIndex(),
                                producer.producerId(),
                                producer.producerEpoch(),
                                ids.get(producer.producerId()),
                                producer.lastSequence(),
                                producer.lastTimestamp(),
                                transactionStart < 0 ? null : transactionStart));
            }
        }
        return Pages.of(
                TopicProducer.class,
                producers,
                request.page(),
                Comparator.comparingLong(TopicProducer::producerId)
                        .thenComparingInt(TopicProducer::partition),
                responses.unavailable());
    }

    private static DescribeProducersRequestData describeProducers(
            String topic, List<Integer> partitions) {
        var request = new DescribeProducersRequestData();
        var requested = new DescribeProducersRequestData.TopicRequest().setName(topic);
        request.topics().add(requested.setPartitionIndexes(partitions));
        return request;
    }

    private static Page<TopicSegment> segments(ApiCall call, SegmentsRequest request) {
        var nodes = ReplicaSizes.nodesOf(List.of(call.topic(request.topic())), request.replicas());
        var reports =
                call.cluster()
                        .queryAll(nodes, NodeQueries.SEGMENTS, new TopicRequest(request.topic()));
        var segments =
                reports.concat(SegmentsReport::segments).stream()
                        .filter(segment -> request.replicas() || segment.leader())
                        .toList();
        return Pages.of(
                TopicSegment.class,
                segments,
                request.page(),
                Comparator.comparingInt(TopicSegment::partition)
                        .thenComparingInt(TopicSegment::node)
                        .thenComparingLong(TopicSegment::baseOffset),
                reports.unavailable());
    }

    static void create(ApiCall call, CreateTopicRequest request) {
        int partitions =
                ApiException.inRange(request.partitions(), "partitions", -1, 1, Integer.MAX_VALUE);
        int replicas =
                ApiException.inRange(
                        request.replicationFactor(), "replicationFactor", -1, 1, Short.MAX_VALUE);
        var topic =
                new CreatableTopic()
                        .setName(request.name())
                        .setNumPartitions(partitions)
                        .setReplicationFactor((short) replicas);
        ConfigRequests.withPlainNumbers(request.configs())
                .forEach((name, value) ->
                        topic.configs()
                                .add(new CreatableTopicConfig().setName(name).setValue(value)));
        var create = new CreateTopicsRequestData().setTimeoutMs(TIMEOUT_MS);
        create.topics().add(topic);
        var result =
                call.send(create, 7, CreateTopicsResponseData.class).topics().iterator().next();
        ApiException.check(result.errorCode(), result.errorMessage());
    }

    private static void delete(ApiCall call, DeleteTopicRequest request) {
        var topic =
                request.topicId() == null
                        ? new DeleteTopicState().setName(request.topic())
                        : new DeleteTopicState().setTopicId(Uuid.fromString(request.topicId()));
        var delete =
                new DeleteTopicsRequestData().setTimeoutMs(TIMEOUT_MS).setTopics(List.of(topic));
        var result =
                call.send(delete, 6, DeleteTopicsResponseData.class).responses().iterator().next();
        ApiException.check(result.errorCode(), result.errorMessage());
    }

    private static void createPartitions(ApiCall call, CreatePartitionsRequest request) {
        var create = new CreatePartitionsRequestData().setTimeoutMs(TIMEOUT_MS);
        var topic = new CreatePartitionsTopic().setName(request.topic()).setCount(request.count());
        create.topics().add(topic.setAssignments(null));
        var result = call.send(create, 3, CreatePartitionsResponseData.class).results().getFirst();
        ApiException.check(result.errorCode(), result.errorMessage());
    }
}
