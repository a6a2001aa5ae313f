package io.moldau.broker.api;

import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.ConfigChange;
import io.moldau.broker.config.ConfigChanges;
import io.moldau.broker.quota.MutationQuota;
import io.moldau.metadata.MetadataCommand.CreateTopic;
import io.moldau.metadata.Outcome;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.protocol.Errors;

/// Converts a requested topic into a `CreateTopic` command: fills in defaults and validates the
/// configs and the replica assignment. Checks that depend on other topics or on the nodes are made
/// when the command is applied.
public final class NewTopics {
    private static final int BY_DEFAULT = -1;

    private final MetadataAccess metadata;
    private final Supplier<BrokerConfig> settings;
    private final Policies policies;

    /// @param settings the current broker configuration
    public NewTopics(MetadataAccess metadata, Supplier<BrokerConfig> settings, Policies policies) {
        this.policies = policies;
        this.metadata = metadata;
        this.settings = settings;
    }

    /// The result of validating a requested topic.
    sealed interface Order {
        record Placeable(CreateTopic command) implements Order {}

        record Refused(Errors error, String message) implements Order {}
    }

    boolean createsOnDemand() {
        return settings.get().getBoolean("auto.create.topics.enable");
    }

    /// The most auto-creations that may be in flight on this node.
    int autoCreationsMax() {
        return settings.get().getInt("auto.create.topics.max.in.flight");
    }

    static int partitionsOf(CreateTopic command) {
        return command.assignment().isEmpty()
                ? command.partitionCount()
                : command.assignment().size();
    }

    /// Auto-creates a topic with the broker's defaults.
    CompletableFuture<Outcome> createOnDemand(String name, MutationQuota quota) {
        var command = command(name, BY_DEFAULT, (short) BY_DEFAULT, List.of(), Map.of());
        return policies.createTopic(
                command,
                Map.of(),
                metadata.image(),
                () -> metadata.submitWithin(quota, partitionsOf(command), command));
    }

    /// Calls `create` if the policies accept the topic.
    ///
    /// @param command the result of [#order] for `topic`
    CompletableFuture<Outcome> ifPermitted(
            CreatableTopic topic,
            CreateTopic command,
            Supplier<CompletableFuture<Outcome>> create) {
        return policies.createTopic(command, configsOf(topic), metadata.image(), create);
    }

    private static Map<String, String> configsOf(CreatableTopic topic) {
        Map<String, String> configs = new LinkedHashMap<>();
        topic.configs().forEach(config -> configs.put(config.name(), config.value()));
        return configs;
    }

    /// Performs all checks on `wish` that do not depend on other topics.
    Order order(CreatableTopic wish) {
        if (TopicNames.isReserved(wish.name())) {
            return new Order.Refused(
                    Errors.INVALID_REQUEST,
                    "The topic name %s is reserved for the cluster metadata.".formatted(wish.name()));
        }
        var refusal = TopicNames.refusal(wish.name());
        if (refusal.isPresent()) {
            return new Order.Refused(Errors.INVALID_TOPIC_EXCEPTION, refusal.get());
        }
        var assignment = assignment(wish);
        if (assignment instanceof Assignment.Refused(var error, var message)) {
            return new Order.Refused(error, message);
        }
        var replicas = ((Assignment.Given) assignment).replicas();
        var configs = configsOf(wish);
        return nullValue(configs)
                .<Order>map(name ->
                        new Order.Refused(
                                Errors.INVALID_CONFIG,
                                "The topic config %s must not be null.".formatted(name)))
                .orElseGet(() -> placeable(wish, replicas, configs));
    }

    private static Optional<String> nullValue(Map<String, String> configs) {
        return configs.entrySet().stream()
                .filter(config -> config.getValue() == null)
                .map(Map.Entry::getKey)
                .findFirst();
    }

    private Order placeable(
            CreatableTopic wish, List<List<Integer>> replicas, Map<String, String> configs) {
        return switch (new ConfigChanges(settings.get()).replaceTopic(configs)) {
            case ConfigChange.Refused(var error, var message) -> new Order.Refused(error, message);
            case ConfigChange.Accepted(var overrides) ->
                    new Order.Placeable(
                            command(
                                    wish.name(),
                                    wish.numPartitions(),
                                    wish.replicationFactor(),
                                    replicas,
                                    overrides));
        };
    }

    private CreateTopic command(
            String name,
            int partitions,
            short replicationFactor,
            List<List<Integer>> assignment,
            Map<String, String> configs) {
        var config = settings.get();
        return new CreateTopic(
                name,
                Uuid.randomUuid(),
                partitions == BY_DEFAULT ? config.getInt("num.partitions") : partitions,
                replicationFactor == BY_DEFAULT
                        ? (short) config.getInt("default.replication.factor")
                        : replicationFactor,
                assignment,
                configs,
                ThreadLocalRandom.current().nextLong());
    }

    private sealed interface Assignment {
        record Given(List<List<Integer>> replicas) implements Assignment {}

        record Refused(Errors error, String message) implements Assignment {}
    }

    /// Returns the manual replica assignment, indexed by partition; empty if the request has none.
    private static Assignment assignment(CreatableTopic wish) {
        var given = wish.assignments();
        if (given.isEmpty()) {
            return new Assignment.Given(List.of());
        }
        if (wish.numPartitions() != BY_DEFAULT || wish.replicationFactor() != BY_DEFAULT) {
            return new Assignment.Refused(
                    Errors.INVALID_REQUEST,
                    "With a manual replica assignment, the number of partitions and the replication factor must both be -1.");
        }
        var replicas = new ArrayList<List<Integer>>();
        for (int i = 0; i < given.size(); i++) {
            var forPartition = given.findAll(i);
            if (forPartition.size() != 1) {
                return new Assignment.Refused(
                        Errors.INVALID_REPLICA_ASSIGNMENT,
                        "An assignment of %s partitions must contain each partition from 0 to %s once; it"
                                        .formatted(given.size(), given.size() - 1)
                                + " contains partition %s %s times.".formatted(i, forPartition.size()));
            }
            replicas.add(List.copyOf(forPartition.getFirst().brokerIds()));
        }
        return new Assignment.Given(replicas);
    }
}
