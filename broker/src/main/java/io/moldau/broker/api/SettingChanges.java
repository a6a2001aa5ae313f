package io.moldau.broker.api;

import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.ConfigChange;
import io.moldau.broker.config.ConfigChange.Step;
import io.moldau.broker.config.ConfigChanges;
import io.moldau.broker.config.InvalidSettingException;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.AlterConfigs;
import io.moldau.metadata.MetadataCommand.ConfigOp;
import io.moldau.metadata.MetadataMachine;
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
public final class SettingChanges {
    private static final Reply NAMED_TWICE =
            new Reply(Errors.INVALID_REQUEST, "The request contains this resource more than once.");

    /// The prefix of the start-up reports that a node stores among its configs. Clients never see
    /// them.
    private static final String REPORT_PREFIX = "started-with:";

    private final MetadataAccess metadata;
    private final Supplier<BrokerConfig> settings;
    private final ConfigTargets targets;
    private final LoggerChanges loggers;
    private final ConfigResource self;
    private final Function<BrokerConfig, Optional<String>> trial;
    private final Policies policies;

    /// @param settings the current broker configuration
    /// @param trial returns the reason why this node could not use a proposed configuration; reads
    ///     files
    public SettingChanges(
            int self,
            MetadataAccess metadata,
            Supplier<BrokerConfig> settings,
            LogLevels levels,
            Function<BrokerConfig, Optional<String>> trial,
            Policies policies) {
        this.policies = policies;
        this.self = new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(self));
        this.trial = trial;
        this.metadata = metadata;
        this.settings = settings;
        targets = new ConfigTargets(metadata, self);
        loggers = new LoggerChanges(levels);
    }

    /// Alters each resource of a request independently. A duplicate resource is rejected, because
    /// the intended change is ambiguous.
    ///
    /// @param target returns the config resource of one item of the request
    static <R, A> CompletableFuture<List<A>> each(
            Collection<R> resources,
            Function<R, ConfigResource> target,
            BiFunction<R, ConfigResource, CompletableFuture<Reply>> change,
            BiFunction<R, Reply, A> answer) {
        var times =
                resources.stream().collect(Collectors.groupingBy(target, Collectors.counting()));
        return Futures.inOrder(
                resources.stream()
                        .map(resource -> {
                            var name = target.apply(resource);
                            var reply =
                                    times.get(name) == 1
                                            ? change.apply(resource, name)
                                            : CompletableFuture.completedFuture(NAMED_TWICE);
                            return reply.thenApply(known -> answer.apply(resource, known));
                        })
                        .toList());
    }

    static ConfigResource target(byte type, String name) {
        return new ConfigResource(ConfigResource.Type.forId(type), name);
    }

    /// Alters individual config entries.
    CompletableFuture<Reply> change(
            ConfigResource resource, List<Step> steps, boolean validateOnly) {
        var refusal = targets.changeRefusal(resource);
        if (refusal.isPresent()) {
            return CompletableFuture.completedFuture(refusal.get());
        }
        if (resource.type() == ConfigResource.Type.BROKER_LOGGER) {
            return CompletableFuture.completedFuture(loggers.change(steps, validateOnly));
        }
        var current = metadata.image().configs(resource);
        return switch (checked(resource, current, steps)) {
            case ConfigChange.Refused(var error, var message) ->
                    CompletableFuture.completedFuture(new Reply(error, message));
            case ConfigChange.Accepted(var after) ->
                    tried(
                            resource,
                            after,
                            new AlterConfigs(
                                    resource,
                                    steps.stream()
                                            .map(step -> command(resource, step, after))
                                            .toList(),
                                    false),
                            validateOnly);
        };
    }

    /// Replaces the whole configuration of a resource.
    CompletableFuture<Reply> replace(
            ConfigResource resource, List<Step> assignments, boolean validateOnly) {
        var refusal = targets.changeRefusal(resource).or(() -> replaceable(resource));
        if (refusal.isPresent()) {
            return CompletableFuture.completedFuture(refusal.get());
        }
        return switch (replaced(resource, assignments)) {
            case ConfigChange.Refused(var error, var message) ->
                    CompletableFuture.completedFuture(new Reply(error, message));
            case ConfigChange.Accepted(var after) ->
                    tried(
                            resource,
                            after,
                            new AlterConfigs(
                                    resource,
                                    after.entrySet().stream()
                                            .map(entry ->
                                                    MetadataCommand.ConfigChange.set(
                                                            entry.getKey(), entry.getValue()))
                                            .toList(),
                                    true),
                            validateOnly);
        };
    }

    private static Optional<Reply> replaceable(ConfigResource resource) {
        return resource.type() == ConfigResource.Type.BROKER_LOGGER
                ? Optional.of(
                        new Reply(
                                Errors.INVALID_REQUEST,
                                "Log levels can be changed only with IncrementalAlterConfigs."))
                : Optional.empty();
    }

    private ConfigChange replaced(ConfigResource resource, List<Step> assignments) {
        if (resource.type() != ConfigResource.Type.BROKER) {
            return checked(resource, Map.of(), assignments);
        }
        var changes = new ConfigChanges(settings.get());
        var current = metadata.image().configs(resource);
        return resource.isDefault()
                ? changes.replaceAllBrokers(current, assignments)
                : changes.replaceBroker(current, assignments);
    }

    private ConfigChange checked(
            ConfigResource resource, Map<String, String> current, List<Step> steps) {
        var changes = new ConfigChanges(settings.get());
        return switch (resource.type()) {
            case TOPIC -> changes.topic(current, steps);
            case BROKER ->
                    resource.isDefault()
                            ? changes.allBrokers(current, steps)
                            : changes.broker(current, steps);
            case GROUP -> changes.group(current, steps);
            case CLIENT_METRICS -> ConfigChanges.clientMetrics(current, steps);
            case BROKER_LOGGER, UNKNOWN ->
                    throw new IllegalStateException(resource + " should have been rejected");
        };
    }

    /// APPEND and SUBTRACT are evaluated when the command is applied, so that concurrent appends by
    /// two clients both take effect.
    private MetadataCommand.ConfigChange command(
            ConfigResource resource, Step step, Map<String, String> after) {
        var name = step.name();
        return switch (step.op()) {
            case SET -> MetadataCommand.ConfigChange.set(name, after.get(name));
            case DELETE -> MetadataCommand.ConfigChange.delete(name);
            case APPEND ->
                    new MetadataCommand.ConfigChange(
                            name, ConfigOp.APPEND, step.value(), fallback(resource, name));
            case SUBTRACT ->
                    new MetadataCommand.ConfigChange(
                            name, ConfigOp.SUBTRACT, step.value(), fallback(resource, name));
        };
    }

    /// Returns the default value of a list config, obtained by appending an empty value to the
    /// unset config.
    private @Nullable String fallback(ConfigResource resource, String name) {
        var nothing = List.of(new Step(OpType.APPEND, name, ""));
        return checked(resource, Map.of(), nothing) instanceof ConfigChange.Accepted(var lists)
                ? lists.get(name)
                : "";
    }

    /// Validates a change to this node's own configuration before it is applied. Only the node
    /// itself can check that it can read the configured files.
    ///
    /// @param after all dynamic config entries of the resource after the change
    private CompletableFuture<Reply> tried(
            ConfigResource resource,
            Map<String, String> after,
            AlterConfigs command,
            boolean validateOnly) {
        if (!resource.equals(self)) {
            return applyIfPermitted(command, after, validateOnly);
        }
        return CompletableFuture.supplyAsync(() -> rejectionOf(after), Futures.ASIDE)
                .thenCompose(refusal ->
                        refusal.isEmpty()
                                ? applyIfPermitted(command, after, validateOnly)
                                : CompletableFuture.completedFuture(
                                        new Reply(Errors.INVALID_REQUEST, refusal.get())));
    }

    /// May block: it calls config providers and reads files.
    private Optional<String> rejectionOf(Map<String, String> own) {
        try {
            return trial.apply(settings.get().changedHere(own));
        } catch (InvalidSettingException invalid) {
            return Optional.of(invalid.getMessage());
        }
    }

    /// As in Kafka, the policy receives the entries that the request names and whose value changes,
    /// and for a broker all that it names.
    private CompletableFuture<Reply> applyIfPermitted(
            AlterConfigs command, Map<String, String> after, boolean validateOnly) {
        var resource = command.resource();
        var before = metadata.image().configs(resource);
        Map<String, String> changed = new HashMap<>();
        for (var change : command.changes()) {
            var name = change.name();
            if (!name.startsWith(REPORT_PREFIX)
                    && (resource.type() == ConfigResource.Type.BROKER
                            || !Objects.equals(before.get(name), after.get(name)))) {
                changed.put(name, after.get(name));
            }
        }
        return policies.validateConfigs(resource, changed)
                .thenCompose(reply ->
                        reply.isError()
                                ? CompletableFuture.completedFuture(reply)
                                : apply(command, validateOnly));
    }

    private CompletableFuture<Reply> apply(AlterConfigs command, boolean validateOnly) {
        return validateOnly
                ? CompletableFuture.completedFuture(
                        Reply.of(MetadataMachine.decide(command, metadata.image()).outcome()))
                : metadata.submit(command).thenApply(Reply::of);
    }
}
