package io.moldau.broker.api.config;

import io.moldau.broker.api.AdminPolicies;
import io.moldau.broker.api.DryRun;
import io.moldau.broker.api.Futures;
import io.moldau.broker.api.ItemResult;
import io.moldau.broker.api.MetadataAccess;
import io.moldau.broker.config.BrokerChangeRules;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.ConfigAlteration;
import io.moldau.broker.config.ConfigAlteration.Operation;
import io.moldau.broker.config.ConfigChangeValidator;
import io.moldau.broker.config.ReplicationDefaults;
import io.moldau.broker.config.SchemaValidationRules;
import io.moldau.broker.config.TieredTopicRules;
import io.moldau.broker.config.WriteCachingRules;
import io.moldau.broker.setting.InvalidSettingException;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.AlterConfigs;
import io.moldau.metadata.MetadataCommand.ConfigOp;
import io.moldau.metadata.NodeReports;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Validates and applies config changes for AlterConfigs and IncrementalAlterConfigs.
public final class ConfigAdminManager {
    private static final ItemResult DUPLICATE_RESOURCE =
            new ItemResult(
                    Errors.INVALID_REQUEST, "The request contains this resource more than once.");

    /// The prefix of the start-up reports that a node stores among its configs. Clients never see
    /// them.

    private final MetadataAccess metadata;

    private final Supplier<BrokerConfig> settings;
    private final ConfigResourceValidator resourceValidator;
    private final RuntimeLoggerManager loggers;
    private final ConfigResource localBroker;
    private final Function<BrokerConfig, Optional<String>> localValidator;
    private final AdminPolicies policies;

    /// @param settings the current broker configuration
    /// @param localValidator returns the reason why this node could not use a proposed
    ///   configuration; reads files
    public ConfigAdminManager(
            int nodeId,
            MetadataAccess metadata,
            Supplier<BrokerConfig> settings,
            LogLevels levels,
            Function<BrokerConfig, Optional<String>> localValidator,
            AdminPolicies policies) {
        this.policies = policies;
        this.localBroker = new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(nodeId));
        this.localValidator = localValidator;
        this.metadata = metadata;
        this.settings = settings;
        resourceValidator = new ConfigResourceValidator(metadata, nodeId);
        loggers = new RuntimeLoggerManager(levels);
    }

    /// Alters each resource of a request independently. A duplicate resource is rejected, because
    /// the intended change is ambiguous.
    ///
    /// @param target returns the config resource of one item of the request
    static <R, A> CompletableFuture<List<A>> alterEach(
            Collection<R> resources,
            Function<R, ConfigResource> target,
            BiFunction<R, ConfigResource, CompletableFuture<ItemResult>> change,
            BiFunction<R, ItemResult, A> toResponse) {
        var occurrences =
                resources.stream().collect(Collectors.groupingBy(target, Collectors.counting()));
        return Futures.inOrder(
                resources.stream()
                        .map(resource -> {
                            var name = target.apply(resource);
                            var result =
                                    occurrences.get(name) == 1
                                            ? change.apply(resource, name)
                                            : CompletableFuture.completedFuture(DUPLICATE_RESOURCE);
                            return result.thenApply(
                                    completed -> toResponse.apply(resource, completed));
                        })
                        .toList());
    }

    static ConfigResource target(byte type, String name) {
        return new ConfigResource(ConfigResource.Type.forId(type), name);
    }

    DryRun dryRun() {
        return metadata.dryRun();
    }

    /// Alters individual config entries.
    CompletableFuture<ItemResult> alterIncrementally(
            ConfigResource resource, List<Operation> steps, @Nullable DryRun dryRun) {
        var rejection = resourceValidator.validateAlter(resource);
        if (rejection.isPresent()) {
            return CompletableFuture.completedFuture(rejection.get());
        }
        if (resource.type() == ConfigResource.Type.BROKER_LOGGER) {
            return CompletableFuture.completedFuture(loggers.change(steps, dryRun != null));
        }
        var current = metadata.image().configs(resource);
        return switch (validateSteps(resource, current, steps)) {
            case ConfigAlteration.Rejected(var error, var message) ->
                    CompletableFuture.completedFuture(new ItemResult(error, message));
            case ConfigAlteration.Accepted(var after) ->
                    validateLocallyAndApply(
                            resource,
                            after,
                            new AlterConfigs(
                                    resource,
                                    ReplicationDefaults.withMarks(
                                            resource,
                                            steps.stream()
                                                    .map(step -> command(resource, step, after))
                                                    .toList(),
                                            metadata.image()),
                                    false),
                            dryRun);
        };
    }

    /// Replaces the whole configuration of a resource.
    CompletableFuture<ItemResult> replace(
            ConfigResource resource, List<Operation> assignments, @Nullable DryRun dryRun) {
        var rejection =
                resourceValidator.validateAlter(resource).or(() -> checkReplaceable(resource));
        if (rejection.isPresent()) {
            return CompletableFuture.completedFuture(rejection.get());
        }
        return switch (validateReplacement(resource, assignments)) {
            case ConfigAlteration.Rejected(var error, var message) ->
                    CompletableFuture.completedFuture(new ItemResult(error, message));
            case ConfigAlteration.Accepted(var after) ->
                    validateLocallyAndApply(
                            resource,
                            after,
                            new AlterConfigs(
                                    resource,
                                    ReplicationDefaults.withMarks(
                                            resource,
                                            after.entrySet().stream()
                                                    .map(entry ->
                                                            MetadataCommand.ConfigChange.set(
                                                                    entry.getKey(),
                                                                    entry.getValue()))
                                                    .toList(),
                                            metadata.image()),
                                    true),
                            dryRun);
        };
    }

    private static Optional<ItemResult> checkReplaceable(ConfigResource resource) {
        return resource.type() == ConfigResource.Type.BROKER_LOGGER
                ? Optional.of(
                        new ItemResult(
                                Errors.INVALID_REQUEST,
                                "Log levels can be changed only with IncrementalAlterConfigs."))
                : Optional.empty();
    }

    private ConfigAlteration validateReplacement(
            ConfigResource resource, List<Operation> assignments) {
        if (resource.type() != ConfigResource.Type.BROKER) {
            return validateSteps(resource, Map.of(), assignments);
        }
        var changes = new ConfigChangeValidator(settings.get());
        var current = metadata.image().configs(resource);
        return resource.isDefault()
                ? changes.replaceAllBrokers(current, assignments)
                : changes.replaceBroker(current, assignments);
    }

    private ConfigAlteration validateSteps(
            ConfigResource resource, Map<String, String> current, List<Operation> steps) {
        var changes = new ConfigChangeValidator(settings.get());
        return switch (resource.type()) {
            case TOPIC -> changes.topic(current, steps);
            case BROKER ->
                    resource.isDefault()
                            ? ReplicationDefaults.checkDeletion(
                                    current, changes.allBrokers(current, steps), metadata.image())
                            : changes.broker(current, steps);
            case GROUP -> changes.group(current, steps);
            case CLIENT_METRICS -> ConfigChangeValidator.clientMetrics(current, steps);
            case BROKER_LOGGER, UNKNOWN ->
                    throw new IllegalStateException(resource + " should have been rejected");
        };
    }

    /// APPEND and SUBTRACT are evaluated when the command is applied, so that concurrent appends by
    /// two clients both take effect.
    private MetadataCommand.ConfigChange command(
            ConfigResource resource, Operation step, Map<String, String> after) {
        var name = step.name();
        return switch (step.op()) {
            case SET -> MetadataCommand.ConfigChange.set(name, after.get(name));
            case DELETE -> MetadataCommand.ConfigChange.delete(name);
            case APPEND ->
                    new MetadataCommand.ConfigChange(
                            name, ConfigOp.APPEND, step.value(), listDefault(resource, name));
            case SUBTRACT ->
                    new MetadataCommand.ConfigChange(
                            name, ConfigOp.SUBTRACT, step.value(), listDefault(resource, name));
        };
    }

    /// Returns the default value of a list config, obtained by appending an empty value to the
    /// unset config.
    private @Nullable String listDefault(ConfigResource resource, String name) {
        var emptyAppend = List.of(new Operation(OpType.APPEND, name, ""));
        return validateSteps(resource, Map.of(), emptyAppend)
                        instanceof ConfigAlteration.Accepted(var lists)
                ? lists.get(name)
                : "";
    }

    /// Validates a change to this node's own configuration before it is applied. Only the node
    /// itself can check that it can read the configured files.
    ///
    /// @param after all dynamic config entries of the resource after the change
    private CompletableFuture<ItemResult> validateLocallyAndApply(
            ConfigResource resource,
            Map<String, String> after,
            AlterConfigs command,
            @Nullable DryRun dryRun) {
        var conflict =
                new TieredTopicRules(settings.get(), metadata.image())
                        .rejection(resource, after)
                        .or(() ->
                                new BrokerChangeRules(settings.get(), metadata.image())
                                        .rejection(resource, after))
                        .or(() ->
                                WriteCachingRules.rejection(
                                        metadata.image().configs(resource),
                                        after,
                                        metadata.image()))
                        .or(() ->
                                SchemaValidationRules.rejection(
                                        resource.type() == ConfigResource.Type.TOPIC
                                                ? after
                                                : Map.of(),
                                        metadata.image()));
        if (conflict.isPresent()) {
            var error =
                    resource.type() == ConfigResource.Type.TOPIC
                            ? Errors.INVALID_CONFIG
                            : Errors.INVALID_REQUEST;
            return CompletableFuture.completedFuture(new ItemResult(error, conflict.get()));
        }
        if (!resource.equals(localBroker)) {
            return applyIfPermitted(command, after, dryRun);
        }
        return CompletableFuture.supplyAsync(() -> rejectionOf(after), Futures.BACKGROUND_EXECUTOR)
                .thenCompose(rejection ->
                        rejection.isEmpty()
                                ? applyIfPermitted(command, after, dryRun)
                                : CompletableFuture.completedFuture(
                                        new ItemResult(Errors.INVALID_REQUEST, rejection.get())));
    }

    /// May block: it calls config providers and reads files.
    private Optional<String> rejectionOf(Map<String, String> brokerConfigs) {
        try {
            return localValidator.apply(settings.get().withPerBrokerConfig(brokerConfigs));
        } catch (InvalidSettingException invalid) {
            return Optional.of(invalid.getMessage());
        }
    }

    /// As in Kafka, the policy receives the entries that the request names and whose value changes,
    /// and for a broker all that it names.
    private CompletableFuture<ItemResult> applyIfPermitted(
            AlterConfigs command, Map<String, String> after, @Nullable DryRun dryRun) {
        var resource = command.resource();
        var before = metadata.image().configs(resource);
        Map<String, String> changed = new HashMap<>();
        for (var change : command.changes()) {
            var name = change.name();
            if (!NodeReports.isReport(name)
                    && (resource.type() == ConfigResource.Type.BROKER
                            || !Objects.equals(before.get(name), after.get(name)))) {
                changed.put(name, after.get(name));
            }
        }
        return policies.validateConfigs(resource, changed)
                .thenCompose(result ->
                        result.isError()
                                ? CompletableFuture.completedFuture(result)
                                : apply(command, dryRun));
    }

    private CompletableFuture<ItemResult> apply(AlterConfigs command, @Nullable DryRun dryRun) {
        return dryRun != null
                ? CompletableFuture.completedFuture(ItemResult.of(dryRun.apply(command)))
                : metadata.submit(command).thenApply(ItemResult::of);
    }
}
