package io.moldau.broker.api.topic;

import io.moldau.broker.api.AdminPolicies;
import io.moldau.broker.api.MetadataAccess;
import io.moldau.broker.api.TopicCommands;
import io.moldau.broker.api.TopicNameRules;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.ConfigAlteration;
import io.moldau.broker.config.ConfigChangeValidator;
import io.moldau.broker.config.SchemaValidationRules;
import io.moldau.broker.config.TieredTopicRules;
import io.moldau.broker.config.WriteCachingRules;
import io.moldau.broker.config.definition.LimitSettings;
import io.moldau.broker.config.definition.LogSettings;
import io.moldau.broker.quota.MutationQuota;
import io.moldau.metadata.MetadataCommand.CreateTopic;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.TrashedTopic;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.protocol.Errors;

/// Converts a requested topic into a `CreateTopic` command: fills in defaults and validates the
/// configs and the replica assignment. Checks that depend on other topics or on the nodes are made
/// when the command is applied.
///
/// @param settings the current broker configuration
public record TopicCreator(
        MetadataAccess metadata, Supplier<BrokerConfig> settings, AdminPolicies policies) {
    private static final int USE_DEFAULT = -1;

    /// The result of validating a requested topic.
    sealed interface Validation {
        record Valid(CreateTopic command) implements Validation {}

        record Invalid(Errors error, String message) implements Validation {}
    }

    boolean isAutoCreateEnabled() {
        return settings.get().getBoolean(LogSettings.AUTO_CREATE_TOPICS_ENABLE);
    }

    /// The most auto-creations that may be in flight on this node.
    int autoCreationsMax() {
        return settings.get().getInt(LimitSettings.AUTO_CREATE_TOPICS_MAX_IN_FLIGHT);
    }

    static int partitionsOf(CreateTopic command) {
        return command.assignment().isEmpty()
                ? command.partitionCount()
                : command.assignment().size();
    }

    /// Auto-creates a topic with the broker's defaults.
    CompletableFuture<Outcome> autoCreate(String name, MutationQuota quota) {
        var command = command(name, USE_DEFAULT, (short) USE_DEFAULT, List.of(), Map.of());
        return policies.createTopic(
                command,
                Map.of(),
                metadata.image(),
                () -> metadata.submitWithinQuota(quota, partitionsOf(command), command));
    }

    /// Creates a topic that the broker needs, with the default partitions and replication factor.
    public CompletableFuture<Outcome> createWithDefaults(String name, Map<String, String> configs) {
        var command = command(name, USE_DEFAULT, (short) USE_DEFAULT, List.of(), configs);
        return TopicNameRules.validate(name)
                .map(error ->
                        CompletableFuture.<Outcome>completedFuture(
                                new Outcome.Rejected(Errors.INVALID_TOPIC_EXCEPTION, error)))
                .orElseGet(() ->
                        policies.createTopic(
                                command,
                                configs,
                                metadata.image(),
                                () -> metadata.submitAndPropagate(command)));
    }

    /// Calls `create` if the policies accept the topic.
    ///
    /// @param command the result of [#validate] for `topic`
    CompletableFuture<Outcome> ifPermitted(
            CreatableTopic topic,
            CreateTopic command,
            Supplier<CompletableFuture<Outcome>> create) {
        return policies.createTopic(command, configsOf(topic), metadata.image(), create);
    }

    /// Calls `restore` if the policies accept the topic.
    CompletableFuture<Outcome> ifPermitted(
            TrashedTopic trashed, Supplier<CompletableFuture<Outcome>> restore) {
        return policies.restoreTopic(trashed, metadata.image(), restore);
    }

    /// Calls `create` with the validated configs, if CreateTopics would accept such a topic.
    public CompletableFuture<Outcome> ifPermitted(
            String name,
            int partitions,
            short replicationFactor,
            Map<String, String> configs,
            Function<Map<String, String>, CompletableFuture<Outcome>> create) {
        var topic =
                new CreatableTopic()
                        .setName(name)
                        .setNumPartitions(partitions)
                        .setReplicationFactor(replicationFactor);
        configs.forEach((key, value) ->
                topic.configs().add(new CreatableTopicConfig().setName(key).setValue(value)));
        return switch (validate(topic)) {
            case Validation.Invalid(var error, var message) ->
                    CompletableFuture.completedFuture(new Outcome.Rejected(error, message));
            case Validation.Valid(var command) ->
                    ifPermitted(topic, command, () -> create.apply(command.configs()));
        };
    }

    private static Map<String, String> configsOf(CreatableTopic topic) {
        Map<String, String> configs = new LinkedHashMap<>();
        topic.configs().forEach(config -> configs.put(config.name(), config.value()));
        return configs;
    }

    /// Performs all checks on `requested` that do not depend on other topics.
    Validation validate(CreatableTopic requested) {
        if (TopicNameRules.isReserved(requested.name())) {
            return new Validation.Invalid(
                    Errors.INVALID_REQUEST,
                    "The topic name %s is reserved for the cluster metadata."
                            .formatted(requested.name()));
        }
        var nameError = TopicNameRules.validate(requested.name());
        if (nameError.isPresent()) {
            return new Validation.Invalid(Errors.INVALID_TOPIC_EXCEPTION, nameError.get());
        }
        var assignment = assignment(requested);
        if (assignment instanceof Assignment.Invalid(var error, var message)) {
            return new Validation.Invalid(error, message);
        }
        var replicas = ((Assignment.Parsed) assignment).replicas();
        var configs = configsOf(requested);
        return findNullValue(configs)
                .<Validation>map(name ->
                        new Validation.Invalid(
                                Errors.INVALID_CONFIG,
                                "The topic config %s must not be null.".formatted(name)))
                .orElseGet(() -> validateConfigs(requested, replicas, configs));
    }

    private static Optional<String> findNullValue(Map<String, String> configs) {
        return configs.entrySet().stream()
                .filter(config -> config.getValue() == null)
                .map(Map.Entry::getKey)
                .findFirst();
    }

    private Validation validateConfigs(
            CreatableTopic requested, List<List<Integer>> replicas, Map<String, String> configs) {
        return switch (new ConfigChangeValidator(settings.get()).replaceTopic(configs)) {
            case ConfigAlteration.Rejected(var error, var message) ->
                    new Validation.Invalid(error, message);
            case ConfigAlteration.Accepted(var overrides) ->
                    new TieredTopicRules(settings.get(), metadata.image())
                            .ofTopic(requested.name(), overrides)
                            .or(() ->
                                    WriteCachingRules.rejection(
                                            Map.of(), overrides, metadata.image()))
                            .or(() -> SchemaValidationRules.rejection(overrides, metadata.image()))
                            .<Validation>map(
                                    reason -> new Validation.Invalid(Errors.INVALID_CONFIG, reason))
                            .orElseGet(() ->
                                    new Validation.Valid(
                                            command(
                                                    requested.name(),
                                                    requested.numPartitions(),
                                                    requested.replicationFactor(),
                                                    replicas,
                                                    overrides)));
        };
    }

    private CreateTopic command(
            String name,
            int partitions,
            short replicationFactor,
            List<List<Integer>> assignment,
            Map<String, String> configs) {
        var config = settings.get();
        short factor =
                replicationFactor == USE_DEFAULT
                        ? (short) config.getInt(LogSettings.DEFAULT_REPLICATION_FACTOR)
                        : replicationFactor;
        int count =
                partitions == USE_DEFAULT ? config.getInt(LogSettings.NUM_PARTITIONS) : partitions;
        return TopicCommands.create(name, count, factor, assignment, configs);
    }

    private sealed interface Assignment {
        record Parsed(List<List<Integer>> replicas) implements Assignment {}

        record Invalid(Errors error, String message) implements Assignment {}
    }

    /// Returns the manual replica assignment, indexed by partition; empty if the request has none.
    private static Assignment assignment(CreatableTopic requested) {
        var assignments = requested.assignments();
        if (assignments.isEmpty()) {
            return new Assignment.Parsed(List.of());
        }
        if (requested.numPartitions() != USE_DEFAULT
                || requested.replicationFactor() != USE_DEFAULT) {
            return new Assignment.Invalid(
                    Errors.INVALID_REQUEST,
                    "With a manual replica assignment, the number of partitions and the replication"
                            + " factor must both be -1.");
        }
        var replicas = new ArrayList<List<Integer>>();
        for (int i = 0; i < assignments.size(); i++) {
            var forPartition = assignments.findAll(i);
            if (forPartition.size() != 1) {
                return new Assignment.Invalid(
                        Errors.INVALID_REPLICA_ASSIGNMENT,
                        "An assignment of %s partitions must contain each partition from 0 to %s once; it"
                                        .formatted(assignments.size(), assignments.size() - 1)
                                + " contains partition %s %s times."
                                        .formatted(i, forPartition.size()));
            }
            replicas.add(List.copyOf(forPartition.getFirst().brokerIds()));
        }
        return new Assignment.Parsed(replicas);
    }
}
