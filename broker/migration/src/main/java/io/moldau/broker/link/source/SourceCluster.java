package io.moldau.broker.link.source;

import io.moldau.broker.client.ClusterClient;
import io.moldau.broker.link.client.SourceConfig;
import io.moldau.broker.link.common.LinkException;
import io.moldau.broker.link.peer.PeerClient;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsOptions;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsResult;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsSpec;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsResult;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// An admin client for a link's source, whose failures are messages for the operator.
public final class SourceCluster implements AutoCloseable {
    /// Kafka does not mark this topic of tiered storage as internal.
    private static final String REMOTE_LOG_METADATA = "__remote_log_metadata";

    /// The value of a request, or its failure.
    public record Attempt<T>(@Nullable T value, @Nullable Throwable failure) {}

    private final SourceConfig config;
    private final Admin admin;
    private final PeerClient peer;

    public SourceCluster(SourceConfig config) throws LinkException {
        this.config = config;
        this.peer = new PeerClient(config);
        try {
            this.admin = config.newAdmin();
        } catch (IOException e) {
            throw new LinkException(e.getMessage());
        }
    }

    public SourceConfig config() {
        return config;
    }

    /// Returns the client for the requests that only a Moldau cluster serves.
    public PeerClient peer() {
        return peer;
    }

    public Admin admin() {
        return admin;
    }

    /// @param action completes the sentence "cannot …"
    public <T> T get(KafkaFuture<T> future, String action) throws LinkException {
        var attempt = attempt(future);
        if (attempt.failure() != null) {
            throw failure(action, attempt.failure());
        }
        return attempt.value();
    }

    public static <T> Attempt<T> attempt(KafkaFuture<T> future) {
        try {
            return new Attempt<>(future.get(), null);
        } catch (ExecutionException e) {
            return new Attempt<>(null, e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new Attempt<>(null, e);
        }
    }

    public LinkException failure(String action, Throwable cause) {
        // The message of a timeout has timestamps, which would make every report differ. That of a
        // denial may be a dump of the request.
        var reason =
                switch (cause) {
                    case TimeoutException _ -> "the request timed out";
                    case AuthorizationException _ ->
                            "the link's user lacks a permission in the source: "
                                    + ClusterClient.describe(Errors.forException(cause).code());
                    default -> config.describe(cause);
                };
        return new LinkException("cannot %s: %s".formatted(action, reason));
    }

    public void checkClusterId(String expected) throws LinkException {
        var id = get(admin.describeCluster().clusterId(), "reach the source");
        if (!Objects.requireNonNullElse(id, "").equals(expected)) {
            throw new LinkException(
                    "the address belongs to the cluster %s, but the link's source is %s"
                            .formatted(id, expected));
        }
    }

    /// Returns the topics that the link's expression selects, sorted.
    public List<String> selectedTopics() throws LinkException {
        return get(admin.listTopics().names(), "list the source's topics").stream()
                .filter(this::isSelected)
                .sorted()
                .toList();
    }

    /// Returns the topics for which the link's user lacks Read or DescribeConfigs, sorted.
    public List<String> unreadableTopics(Collection<String> names) throws LinkException {
        var options = new DescribeTopicsOptions().includeAuthorizedOperations(true);
        var described = admin.describeTopics(names, options).topicNameValues();
        var denied = new ArrayList<String>();
        for (var topic : new TreeMap<>(described).entrySet()) {
            if (attempt(topic.getValue()).failure() instanceof AuthorizationException
                    || !allowsCopy(get(topic.getValue(), "describe " + topic.getKey()))) {
                denied.add(topic.getKey());
            }
        }
        return denied;
    }

    /// Returns true also if the source has not listed the authorized operations.
    public static boolean allowsCopy(TopicDescription topic) {
        var allowed = topic.authorizedOperations();
        return allowed == null
                || allowed.isEmpty()
                || allowed.containsAll(Set.of(AclOperation.READ, AclOperation.DESCRIBE_CONFIGS));
    }

    public boolean isSelected(String topic) {
        return !topic.equals(REMOTE_LOG_METADATA) && config.selects(topic);
    }

    public KafkaFuture<TopicDescription> describeTopic(String name) {
        return admin.describeTopics(List.of(name)).topicNameValues().get(name);
    }

    public Map<ConfigResource, KafkaFuture<Config>> topicConfigs(Collection<String> names) {
        var resources = names.stream().map(TopicConfigs::resourceOf).toList();
        return admin.describeConfigs(resources).values();
    }

    /// @param partitions null for all that have a committed offset
    ListConsumerGroupOffsetsResult groupOffsets(
            Collection<String> groups,
            @Nullable List<TopicPartition> partitions,
            boolean isStable) {
        var spec = new ListConsumerGroupOffsetsSpec().topicPartitions(partitions);
        return admin.listConsumerGroupOffsets(
                groups.stream().collect(Collectors.toMap(id -> id, _ -> spec)),
                new ListConsumerGroupOffsetsOptions().requireStable(isStable));
    }

    ListShareGroupOffsetsResult shareOffsets(Collection<String> groups) {
        return admin.listShareGroupOffsets(
                groups.stream()
                        .collect(Collectors.toMap(id -> id, _ -> new ListShareGroupOffsetsSpec())));
    }

    /// Returns the high watermarks or the last stable offsets.
    public Map<TopicPartition, Long> endOffsets(
            Collection<TopicPartition> partitions, IsolationLevel level) throws LinkException {
        var offsets = new HashMap<TopicPartition, Long>();
        listEnds(partitions, level).forEach((name, info) -> offsets.put(name, info.offset()));
        return offsets;
    }

    /// Like [#endOffsets], with the epochs of the leaders that have responded.
    public Map<TopicPartition, ListOffsetsResultInfo> listEnds(
            Collection<TopicPartition> partitions, IsolationLevel level) throws LinkException {
        var query =
                partitions.stream()
                        .collect(Collectors.toMap(each -> each, _ -> OffsetSpec.latest()));
        return get(
                admin.listOffsets(query, new ListOffsetsOptions(level)).all(),
                "read the source's end offsets");
    }

    /// Makes the requests in flight fail. Thread-safe.
    @Override
    public void close() {
        admin.close(Duration.ZERO);
        peer.close();
    }
}
