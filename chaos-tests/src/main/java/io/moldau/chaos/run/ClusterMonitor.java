package io.moldau.chaos.run;

import io.moldau.chaos.timeline.ClusterSample;
import io.moldau.chaos.timeline.ClusterSample.PartitionSample;
import io.moldau.chaos.timeline.RunClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/// Queries the leaders, ISRs and controller of a cluster through an admin client. Thread-safe.
public final class ClusterMonitor implements AutoCloseable {
    private static final long API_TIMEOUT_MS = 4_000;
    private static final int COUNT_TIMEOUT_MS = 20_000;

    private final Map<String, Object> settings;
    private final Admin admin;
    private final List<String> topics;
    private final RunClock clock;
    private volatile ClusterSample latest;

    /// @param topics the topics whose partitions are monitored
    public ClusterMonitor(String bootstrap, Collection<String> topics, RunClock clock) {
        this(bootstrap, Map.of(), topics, clock);
    }

    /// @param security client settings for TLS and SASL
    public ClusterMonitor(
            String bootstrap,
            Map<String, String> security,
            Collection<String> topics,
            RunClock clock) {
        this.topics = List.copyOf(topics);
        this.clock = clock;
        this.latest = new ClusterSample(0, -1, List.of());
        settings = new HashMap<>(security);
        settings.putAll(
                Map.of(
                        "bootstrap.servers", bootstrap,
                        "client.id", "chaos-monitor",
                        "reconnect.backoff.max.ms", "200",
                        "request.timeout.ms", "10000",
                        "default.api.timeout.ms", "20000"));
        var polling = new HashMap<>(settings);
        polling.put("request.timeout.ms", "1500");
        polling.put("default.api.timeout.ms", Long.toString(API_TIMEOUT_MS));
        this.admin = Admin.create(polling);
    }

    public Admin admin() {
        return admin;
    }

    /// Returns the settings for another admin client with the same permissions. Its timeouts are
    /// longer than the monitor's, because it has to connect and authenticate first.
    public Map<String, Object> clientSettings() {
        return Map.copyOf(settings);
    }

    public List<String> topics() {
        return topics;
    }

    /// Returns empty if the request fails or times out.
    public Optional<TopicDescription> describe(String topic) {
        return awaitResult(admin.describeTopics(List.of(topic)).topicNameValues().get(topic));
    }

    /// Counts a node's replicas of all topics. Returns empty if a request fails or times out.
    public OptionalInt countReplicas(int nodeId) {
        var list = new ListTopicsOptions().listInternal(true).timeoutMs(COUNT_TIMEOUT_MS);
        var describe = new DescribeTopicsOptions().timeoutMs(COUNT_TIMEOUT_MS);
        try {
            var names = admin.listTopics(list).names().get();
            int count = 0;
            for (var topic : admin.describeTopics(names, describe).topicNameValues().values()) {
                for (var partition : partitionsUnlessDeleted(topic)) {
                    count += ids(partition.replicas()).contains(nodeId) ? 1 : 0;
                }
            }
            return OptionalInt.of(count);
        } catch (ExecutionException _) {
            return OptionalInt.empty();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return OptionalInt.empty();
        }
    }

    private static List<TopicPartitionInfo> partitionsUnlessDeleted(
            KafkaFuture<TopicDescription> topic) throws ExecutionException, InterruptedException {
        try {
            return topic.get().partitions();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof UnknownTopicOrPartitionException) {
                return List.of();
            }
            throw e;
        }
    }

    /// Returns the most recent sample. It has no partitions before the first successful query.
    public ClusterSample latest() {
        return latest;
    }

    /// Queries the cluster. Returns empty if the request fails or times out.
    public Optional<ClusterSample> refresh() {
        long requestNanos = clock.nanos();
        var described = awaitResult(admin.describeTopics(topics).allTopicNames());
        if (described.isEmpty()) {
            return Optional.empty();
        }
        var partitions =
                described.get().values().stream()
                        .sorted(Comparator.comparing(TopicDescription::name))
                        .flatMap(topic ->
                                topic.partitions().stream().map(p -> sample(topic.name(), p)))
                        .toList();
        var current = new ClusterSample(requestNanos, controller().orElse(-1), partitions);
        latest = current;
        return Optional.of(current);
    }

    private static PartitionSample sample(String topic, TopicPartitionInfo partition) {
        var leader = partition.leader();
        return new PartitionSample(
                topic + "-" + partition.partition(),
                leader == null || leader.isEmpty() ? -1 : leader.id(),
                ids(partition.isr()),
                ids(partition.replicas()));
    }

    private static List<Integer> ids(List<Node> nodes) {
        return nodes.stream().map(Node::id).toList();
    }

    /// Returns empty if the request fails or times out.
    public Optional<String> clusterId() {
        return awaitResult(admin.describeCluster().clusterId());
    }

    /// Returns the id of the leader of the metadata quorum.
    public OptionalInt controller() {
        return awaitResult(admin.describeMetadataQuorum().quorumInfo())
                .map(quorum -> OptionalInt.of(quorum.leaderId()))
                .filter(id -> id.getAsInt() >= 0)
                .orElseGet(OptionalInt::empty);
    }

    /// Waits until all replicas of all partitions are in sync.
    ///
    /// @return false if the wait timed out
    public boolean awaitInSync(Duration timeout) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        while (true) {
            if (refresh().filter(ClusterMonitor::isInSync).isPresent()) {
                return true;
            }
            if (System.nanoTime() - deadlineNanos > 0) {
                return false;
            }
            TimeUnit.MILLISECONDS.sleep(100);
        }
    }

    /// Returns true if every partition has a leader and all its replicas are in sync.
    public static boolean isInSync(ClusterSample sample) {
        return !sample.partitions().isEmpty()
                && sample.partitions().stream()
                        .allMatch(p -> p.leaderId() >= 0 && p.isr().size() == p.replicas().size());
    }

    /// Describes the partitions that are offline or under-replicated.
    public static List<String> unhealthyPartitions(ClusterSample sample) {
        var names = new ArrayList<String>();
        for (var partition : sample.partitions()) {
            if (partition.leaderId() < 0 || partition.isr().size() != partition.replicas().size()) {
                names.add(
                        "%s (leader %s, ISR %s of %s)"
                                .formatted(
                                        partition.name(),
                                        partition.leaderId(),
                                        partition.isr(),
                                        partition.replicas()));
            }
        }
        return names;
    }

    /// Waits a few seconds for the result of a request. Returns empty if it fails or times out.
    public static <T> Optional<T> awaitResult(KafkaFuture<T> future) {
        try {
            return Optional.of(future.get(API_TIMEOUT_MS, TimeUnit.MILLISECONDS));
        } catch (ExecutionException | TimeoutException e) {
            return Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }

    @Override
    public void close() {
        admin.close(Duration.ZERO);
    }
}
