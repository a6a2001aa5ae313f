package io.moldau.broker.api;

import io.moldau.broker.access.PluginExecutor;
import io.moldau.env.FailureCauses;
import io.moldau.env.RepetitionLimiter;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.CreateTopic;
import io.moldau.metadata.MetadataCommand.RestoreTopic;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.TrashedTopic;
import io.moldau.metadata.machine.MetadataMachine;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.server.policy.AlterConfigPolicy;
import org.apache.kafka.server.policy.CreateTopicPolicy;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The plug-ins of `create.topic.policy.class.name` and `alter.config.policy.class.name`.
///
/// They receive what Kafka 4.4 passes to them, and only for changes that are otherwise valid. They
/// run on the node that receives the request. A policy that fails or exceeds its time limit rejects
/// the change.
public final class AdminPolicies {
    public static final AdminPolicies NONE = new AdminPolicies(null, null);

    private static final Logger LOGGER = LoggerFactory.getLogger(AdminPolicies.class);

    /// A configured policy and the executor that calls it.
    public record Policy<P>(P plugin, PluginExecutor executor) {}

    private final @Nullable Policy<CreateTopicPolicy> topicPolicy;
    private final @Nullable Policy<AlterConfigPolicy> configPolicy;

    public AdminPolicies(
            @Nullable Policy<CreateTopicPolicy> topicPolicy,
            @Nullable Policy<AlterConfigPolicy> configPolicy) {
        this.topicPolicy = topicPolicy;
        this.configPolicy = configPolicy;
    }

    /// Calls `create` if the policies accept the topic. As in Kafka, the config policy also
    /// validates the configuration of a new topic.
    ///
    /// @param configs as the client sent them
    public CompletableFuture<Outcome> createTopic(
            CreateTopic command,
            Map<String, String> configs,
            ClusterImage image,
            Supplier<CompletableFuture<Outcome>> create) {
        return ifAccepted(command, () -> describe(command, configs), image, create);
    }

    /// Calls `restore` if the policies accept the topic as a new one with its partition count,
    /// replication factor and configuration.
    public CompletableFuture<Outcome> restoreTopic(
            TrashedTopic trashed,
            ClusterImage image,
            Supplier<CompletableFuture<Outcome>> restore) {
        return ifAccepted(new RestoreTopic(trashed.id()), () -> describe(trashed), image, restore);
    }

    private CompletableFuture<Outcome> ifAccepted(
            MetadataCommand command,
            Supplier<CreateTopicPolicy.RequestMetadata> description,
            ClusterImage image,
            Supplier<CompletableFuture<Outcome>> submit) {
        if (topicPolicy == null && configPolicy == null) {
            return submit.get();
        }
        if (MetadataMachine.decide(command, image).outcome() instanceof Outcome.Rejected invalid) {
            return CompletableFuture.completedFuture(invalid);
        }
        var topic = description.get();
        var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic.topic());
        return (topic.configs().isEmpty() ? accepted() : validateConfigs(resource, topic.configs()))
                .thenCompose(result ->
                        result.isError()
                                ? CompletableFuture.completedFuture(result)
                                : validateTopic(topic))
                .thenCompose(result ->
                        result.isError()
                                ? CompletableFuture.completedFuture(
                                        new Outcome.Rejected(result.error(), result.message()))
                                : submit.get());
    }

    private static CreateTopicPolicy.RequestMetadata describe(
            CreateTopic command, Map<String, String> configs) {
        Map<Integer, List<Integer>> assignment = new HashMap<>();
        command.assignment().forEach(replicas -> assignment.put(assignment.size(), replicas));
        return assignment.isEmpty()
                ? new CreateTopicPolicy.RequestMetadata(
                        command.name(),
                        command.partitionCount(),
                        command.replicationFactor(),
                        null,
                        configs)
                : new CreateTopicPolicy.RequestMetadata(
                        command.name(), null, null, assignment, configs);
    }

    private static CreateTopicPolicy.RequestMetadata describe(TrashedTopic trashed) {
        var partitions = trashed.topic().partitions();
        return new CreateTopicPolicy.RequestMetadata(
                trashed.name(),
                partitions.size(),
                (short) partitions.getFirst().targetReplicas().size(),
                null,
                trashed.configs());
    }

    private CompletableFuture<ItemResult> validateTopic(CreateTopicPolicy.RequestMetadata topic) {
        return topicPolicy == null
                ? accepted()
                : validate(topicPolicy, topic.topic(), policy -> policy.validate(topic));
    }

    /// @param changed the new values; null for a deleted entry
    public CompletableFuture<ItemResult> validateConfigs(
            ConfigResource resource, Map<String, String> changed) {
        if (configPolicy == null) {
            return accepted();
        }
        var request =
                new AlterConfigPolicy.RequestMetadata(
                        resource, Collections.unmodifiableMap(changed));
        return validate(configPolicy, resource.name(), policy -> policy.validate(request));
    }

    private static <P> CompletableFuture<ItemResult> validate(
            Policy<P> policy, String name, Consumer<P> validation) {
        return policy.executor()
                .call(() -> {
                    try {
                        validation.accept(policy.plugin());
                        return ItemResult.OK;
                    } catch (ApiException rejection) {
                        return rejected(name, rejection);
                    }
                })
                .exceptionally(failure -> failed(policy, FailureCauses.unwrap(failure)));
    }

    /// Logged because the client of an automatically created topic does not receive the message.
    private static ItemResult rejected(String name, ApiException rejection) {
        var error = Errors.forException(rejection);
        var message = Objects.requireNonNullElse(rejection.getMessage(), error.message());
        RepetitionLimiter.atWarn(LOGGER, "policy rejected a change", name)
                .addKeyValue("name", name)
                .addKeyValue("reason", message)
                .log();
        return new ItemResult(error, message);
    }

    private static ItemResult failed(Policy<?> policy, Throwable cause) {
        var className = policy.plugin().getClass().getName();
        return cause instanceof TimeoutException || cause instanceof RejectedExecutionException
                ? new ItemResult(
                        Errors.REQUEST_TIMED_OUT,
                        "The policy %s did not respond within %s ms; nothing was changed."
                                .formatted(className, policy.executor().timeoutMs()))
                : new ItemResult(
                        Errors.UNKNOWN_SERVER_ERROR,
                        "The policy %s failed; nothing was changed. See the broker's log."
                                .formatted(className));
    }

    private static CompletableFuture<ItemResult> accepted() {
        return CompletableFuture.completedFuture(ItemResult.OK);
    }
}
