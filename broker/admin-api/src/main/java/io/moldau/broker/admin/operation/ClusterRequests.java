package io.moldau.broker.admin.operation;

import io.moldau.broker.admin.route.ApiException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.jspecify.annotations.NullMarked;

/// Sends requests to leaders and coordinators, and repeats them after retriable errors.
@NullMarked
public record ClusterRequests(ManagedCluster cluster) {
    public static final Comparator<TopicPartition> BY_NAME =
            Comparator.comparing(TopicPartition::topic).thenComparingInt(TopicPartition::partition);

    private static final long BACKOFF_MS = 100;
    private static final int LIST_OFFSETS_VERSION = 7;

    /// The last version that names topics.
    private static final int FETCH_VERSION = 12;

    private static final int FETCH_BYTES = 256 << 10;
    private static final int FETCH_WAIT_MS = 500;

    /// Each partition is in one of the three collections.
    ///
    /// @param offline the partitions without a leader
    public record Results<T>(
            Map<TopicPartition, T> values,
            NavigableMap<TopicPartition, ApiException> failures,
            NavigableSet<TopicPartition> offline) {
        void add(TopicPartition partition, short errorCode, T value) {
            if (errorCode == Errors.NONE.code()) {
                values.put(partition, value);
            } else {
                failures.put(partition, failureOf(partition, errorCode));
            }
        }

        /// @throws ApiException if the partition has no result
        public T get(TopicPartition partition) {
            var value = values.get(partition);
            if (value == null) {
                throw failures.getOrDefault(partition, noLeader(partition));
            }
            return value;
        }
    }

    interface LeaderRequest<T> {
        /// Sends one request, and adds the result of each of its partitions.
        void send(int leader, List<TopicPartition> partitions, Results<T> results);
    }

    public static ApiException noLeader(TopicPartition partition) {
        return ApiException.of(
                Errors.LEADER_NOT_AVAILABLE, "Partition %s has no leader.".formatted(partition));
    }

    /// Converts a leader's error. A leader may not know a new topic yet, and whether the topic
    /// exists is checked before each attempt.
    public static ApiException failureOf(TopicPartition partition, short errorCode) {
        var error = Errors.forCode(errorCode);
        return error == Errors.UNKNOWN_TOPIC_OR_PARTITION
                ? failureOf(partition, Errors.NOT_LEADER_OR_FOLLOWER.code())
                : ApiException.of(error, "%s: %s".formatted(partition, error.message()));
    }

    public ManagedCluster.Topic topic(String name) {
        var topic = cluster.topic(name);
        if (topic == null) {
            throw ApiException.of(
                    Errors.UNKNOWN_TOPIC_OR_PARTITION, "There is no topic %s.".formatted(name));
        }
        return topic;
    }

    public List<TopicPartition> partitions(String topic) {
        return IntStream.range(0, topic(topic).leaders().size())
                .mapToObj(index -> new TopicPartition(topic, index))
                .toList();
    }

    private int leader(TopicPartition partition) {
        var topic = topic(partition.topic());
        if (!topic.has(partition.partition())) {
            throw ApiException.of(
                    Errors.UNKNOWN_TOPIC_OR_PARTITION,
                    "Topic %s has no partition %s."
                            .formatted(partition.topic(), partition.partition()));
        }
        return topic.leaders().get(partition.partition());
    }

    /// Does not wait for a partition that has no leader.
    <T> Results<T> toLeaders(Collection<TopicPartition> partitions, LeaderRequest<T> request) {
        var results =
                new Results<T>(new HashMap<>(), new TreeMap<>(BY_NAME), new TreeSet<>(BY_NAME));
        long startNanos = System.nanoTime();
        var pending = List.copyOf(partitions);
        while (true) {
            pending.forEach(results.failures()::remove);
            cluster.prefetchTopics(pending.stream().map(TopicPartition::topic).toList());
            pending.stream()
                    .collect(Collectors.groupingBy(this::leader))
                    .forEach((leader, led) -> send(leader, led, request, results));
            pending =
                    results.failures().entrySet().stream()
                            .filter(failure -> isRetriable(failure.getValue()))
                            .map(Map.Entry::getKey)
                            .toList();
            if (pending.isEmpty() || !backOff(startNanos)) {
                return results;
            }
        }
    }

    private static <T> void send(
            int leader, List<TopicPartition> led, LeaderRequest<T> request, Results<T> results) {
        if (leader == ManagedCluster.NO_LEADER) {
            results.offline().addAll(led);
            return;
        }
        try {
            request.send(leader, led, results);
        } catch (ApiException failure) {
            led.forEach(partition -> results.failures().put(partition, failure));
        }
    }

    /// @param request sends the request to a node, and throws the error of its response
    public <T> T toLeader(TopicPartition partition, IntFunction<T> request) {
        return this.<T>toLeaders(
                        List.of(partition),
                        (leader, _, results) ->
                                results.values().put(partition, request.apply(leader)))
                .get(partition);
    }

    /// @param request sends the request to a node, and throws the error of its response
    public <T> T toCoordinator(String group, IntFunction<T> request) {
        long startNanos = System.nanoTime();
        while (true) {
            try {
                return request.apply(cluster.coordinator(group));
            } catch (ApiException failure) {
                if (!isRetriable(failure) || !backOff(startNanos)) {
                    throw failure;
                }
            }
        }
    }

    private static boolean isRetriable(ApiException failure) {
        return failure.status() == 503;
    }

    /// Waits before another attempt. Returns false if the time for attempts has passed.
    public boolean backOff(long startNanos) {
        if (System.nanoTime() - startNanos > cluster.retryTimeout().toNanos()) {
            return false;
        }
        try {
            Thread.sleep(BACKOFF_MS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        }
        cluster.refresh();
        return true;
    }

    public Results<Long> startOffsets(Collection<TopicPartition> partitions) {
        return offsetsAt(partitions, ListOffsetsRequest.EARLIEST_TIMESTAMP);
    }

    /// Returns the high watermarks.
    public Results<Long> endOffsets(Collection<TopicPartition> partitions) {
        return offsetsAt(partitions, ListOffsetsRequest.LATEST_TIMESTAMP);
    }

    /// The offset is -1 if no record is at or after the time.
    Results<Long> offsetsAt(Collection<TopicPartition> partitions, long timestampMs) {
        return toLeaders(
                partitions,
                (leader, led, results) -> {
                    var response =
                            cluster.send(
                                    leader,
                                    listOffsets(led, timestampMs),
                                    LIST_OFFSETS_VERSION,
                                    ListOffsetsResponseData.class);
                    for (var topic : response.topics()) {
                        for (var each : topic.partitions()) {
                            results.add(
                                    new TopicPartition(topic.name(), each.partitionIndex()),
                                    each.errorCode(),
                                    each.offset());
                        }
                    }
                });
    }

    public static ListOffsetsRequestData listOffsets(
            List<TopicPartition> partitions, long timestamp) {
        var topics = new HashMap<String, ListOffsetsTopic>();
        for (var partition : partitions) {
            topics.computeIfAbsent(partition.topic(), name -> new ListOffsetsTopic().setName(name))
                    .partitions()
                    .add(
                            new ListOffsetsPartition()
                                    .setPartitionIndex(partition.partition())
                                    .setTimestamp(timestamp));
        }
        return new ListOffsetsRequestData()
                .setReplicaId(-1)
                .setTopics(new ArrayList<>(topics.values()));
    }

    /// Returns the committed batches from an offset on, which are valid until the next request.
    /// There are none only at the end of the partition.
    public MemoryRecords fetch(TopicPartition partition, long offset) {
        var fetched =
                new FetchRequestData.FetchPartition()
                        .setPartition(partition.partition())
                        .setFetchOffset(offset)
                        .setPartitionMaxBytes(FETCH_BYTES);
        var topic =
                new FetchRequestData.FetchTopic()
                        .setTopic(partition.topic())
                        .setPartitions(List.of(fetched));
        var request =
                new FetchRequestData()
                        .setReplicaId(-1)
                        .setMaxWaitMs(FETCH_WAIT_MS)
                        .setMinBytes(1)
                        .setMaxBytes(FETCH_BYTES)
                        .setTopics(List.of(topic));
        return toLeader(
                partition,
                leader -> {
                    var response =
                            cluster.send(leader, request, FETCH_VERSION, FetchResponseData.class);
                    ApiException.check(response.errorCode(), null);
                    return batchesOf(response, partition, offset);
                });
    }

    /// A quota, or a download from the object store, leaves a response empty.
    private static MemoryRecords batchesOf(
            FetchResponseData response, TopicPartition partition, long offset) {
        for (var topic : response.responses()) {
            for (var data : topic.partitions()) {
                if (data.errorCode() != Errors.NONE.code()) {
                    throw failureOf(partition, data.errorCode());
                }
                var batches = (MemoryRecords) FetchResponse.recordsOrFail(data);
                if (batches.sizeInBytes() > 0 || offset >= data.highWatermark()) {
                    return batches;
                }
            }
        }
        throw ApiException.of(
                Errors.REQUEST_TIMED_OUT,
                "Offset %s of %s cannot be read at the moment. Try again."
                        .formatted(offset, partition));
    }
}
