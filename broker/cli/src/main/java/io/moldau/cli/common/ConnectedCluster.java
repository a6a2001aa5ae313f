package io.moldau.cli.common;

import io.moldau.broker.admin.operation.ClusterRequests;
import io.moldau.broker.admin.operation.ManagedCluster;
import io.moldau.broker.admin.operation.RecordRange;
import io.moldau.broker.admin.route.ApiException;
import io.moldau.broker.client.ClusterClient;
import io.moldau.env.HostPort;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// The cluster as the user of a command sees it. Not thread-safe.
@NullMarked
public final class ConnectedCluster implements ManagedCluster, AutoCloseable {
    /// The last version for a single group.
    private static final int FIND_COORDINATOR_VERSION = 3;

    private final Admin admin;
    private final ClientOptions options;
    private final ClusterClient client;
    private final Duration retryTimeout;
    private final Map<Integer, HostPort> addresses = new HashMap<>();
    private final Map<String, Optional<ManagedCluster.Topic>> topics = new HashMap<>();
    private final Map<String, KafkaFuture<TopicDescription>> requested = new HashMap<>();
    private final Map<String, Integer> coordinators = new HashMap<>();
    private final Map<String, Set<String>> topicsByShareGroup = new HashMap<>();
    private @Nullable String clusterId;

    public ConnectedCluster(Admin admin, ClientOptions options) {
        var properties = options.properties(Map.of());
        this.admin = admin;
        this.options = options;
        this.client = new ClusterClient(properties);
        this.retryTimeout =
                Duration.ofMillis(
                        Long.parseLong(properties.getProperty("default.api.timeout.ms").strip()));
    }

    @Override
    public String clusterId() {
        if (clusterId == null) {
            clusterId = await(() -> admin.describeCluster().clusterId().get());
        }
        return clusterId;
    }

    @Override
    public ManagedCluster.@Nullable Topic topic(String name) {
        return topics.computeIfAbsent(name, this::describe).orElse(null);
    }

    @Override
    public void prefetchTopics(Collection<String> names) {
        var missing =
                names.stream()
                        .filter(name -> !topics.containsKey(name) && !requested.containsKey(name))
                        .collect(Collectors.toSet());
        if (!missing.isEmpty()) {
            requested.putAll(admin.describeTopics(missing).topicNameValues());
        }
    }

    private Optional<ManagedCluster.Topic> describe(String name) {
        prefetchTopics(List.of(name));
        return await(() ->
                        Lookups.find(
                                Objects.requireNonNull(requested.remove(name)),
                                UnknownTopicOrPartitionException.class,
                                InvalidTopicException.class))
                .map(topic ->
                        new ManagedCluster.Topic(
                                topic.topicId(),
                                topic.isInternal(),
                                topic.partitions().stream()
                                        .map(info -> remember(info.leader()))
                                        .toList()));
    }

    private int remember(@Nullable Node leader) {
        if (leader == null || leader.isEmpty()) {
            return NO_LEADER;
        }
        addresses.put(leader.id(), new HostPort(leader.host(), leader.port()));
        return leader.id();
    }

    @Override
    public int coordinator(String group) {
        return coordinators.computeIfAbsent(group, this::findCoordinator);
    }

    private int findCoordinator(String group) {
        try {
            var request = new FindCoordinatorRequestData().setKey(group);
            var found =
                    client.send(
                            client.anyBroker(),
                            request,
                            FIND_COORDINATOR_VERSION,
                            FindCoordinatorResponseData.class);
            ApiException.check(
                    found.errorCode(),
                    "Cannot find the coordinator of group %s: %s"
                            .formatted(group, Errors.forCode(found.errorCode()).message()));
            return remember(new Node(found.nodeId(), found.host(), found.port()));
        } catch (IOException failure) {
            throw unavailable(failure);
        }
    }

    /// The group's offsets omit a topic that the user may not describe. Looking the topic up then
    /// fails, so that its records do not count as unavailable.
    @Override
    public boolean consumes(String shareGroup, String topic) {
        return topic(topic) != null
                && topicsByShareGroup.computeIfAbsent(shareGroup, this::topicsOf).contains(topic);
    }

    private Set<String> topicsOf(String group) {
        var offsets =
                admin.listShareGroupOffsets(Map.of(group, new ListShareGroupOffsetsSpec()))
                        .partitionsToOffsetInfo(group);
        return await(offsets::get).keySet().stream()
                .map(TopicPartition::topic)
                .collect(Collectors.toSet());
    }

    @Override
    public <S extends ApiMessage> S send(
            int nodeId, ApiMessage request, int version, Class<S> responseType) {
        try {
            var response =
                    client.send(
                            Objects.requireNonNull(addresses.get(nodeId)),
                            request,
                            version,
                            responseType);
            awaitThrottle(response);
            return response;
        } catch (IOException failure) {
            throw unavailable(failure);
        }
    }

    /// The broker does not read the next request during that time.
    private void awaitThrottle(ApiMessage response) {
        int throttleMs =
                switch (response) {
                    case ProduceResponseData produced -> produced.throttleTimeMs();
                    case FetchResponseData fetched -> fetched.throttleTimeMs();
                    default -> 0;
                };
        try {
            Thread.sleep(throttleMs);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw CliErrors.toCliException(interrupted);
        }
    }

    private static ApiException unavailable(IOException failure) {
        return ApiException.of(
                Errors.BROKER_NOT_AVAILABLE,
                "A broker is unavailable: %s.".formatted(failure.getMessage()));
    }

    private <T> T await(Callable<T> lookup) {
        try {
            return lookup.call();
        } catch (Exception failure) {
            throw CliErrors.toCliException(options.withDiagnosis(failure));
        }
    }

    @Override
    public RecordRange read(TopicPartition partition, long from, long to) {
        return RecordRange.of(
                partition, new ClusterRequests(this).fetch(partition, from), from, to);
    }

    @Override
    public void refresh() {
        topics.clear();
        requested.clear();
        coordinators.clear();
    }

    @Override
    public Duration retryTimeout() {
        return retryTimeout;
    }

    @Override
    public long wallMs() {
        return System.currentTimeMillis();
    }

    @Override
    public void close() {
        client.close();
    }
}
