package io.moldau.broker.api;

import io.moldau.broker.access.PluginExecutor;
import io.moldau.env.RareLog;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.MetadataCommand.CreateTopic;
import io.moldau.metadata.MetadataMachine;
import io.moldau.metadata.Outcome;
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
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// The plug-ins of `create.topic.policy.class.name` and `alter.config.policy.class.name`.
///
/// They receive what Kafka 4.4 passes to them, and only for changes that are otherwise valid. They
/// run on the node that receives the request. A policy that fails or exceeds its time limit rejects
/// the change.
public final class Policies {
    public static final Policies NONE = new Policies(null, null);

    private static final RareLog REJECTIONS =
            new RareLog(LoggerFactory.getLogger(Policies.class), Level.WARN);

    /// A configured policy and the executor that calls it.
    public record Policy<P>(P plugin, PluginExecutor executor) {}

    private final @Nullable Policy<CreateTopicPolicy> topicPolicy;
    private final @Nullable Policy<AlterConfigPolicy> configPolicy;

    public Policies(
            @Nullable Policy<CreateTopicPolicy> topicPolicy,
            @Nullable Policy<AlterConfigPolicy> configPolicy) {
        this.topicPolicy = topicPolicy;
        this.configPolicy = configPolicy;
    }

    /// Calls `create` if the policies accept the topic. As in Kafka, the config policy also
    /// validates the configuration of a new topic.
    ///
    /// @param configs as the client sent them
    CompletableFuture<Outcome> createTopic(
            CreateTopic command,
            Map<String, String> configs,
            ClusterImage image,
            Supplier<CompletableFuture<Outcome>> create) {
        if (topicPolicy == null && configPolicy == null) {
            return create.get();
        }
        if (MetadataMachine.decide(command, image).outcome() instanceof Outcome.Refused invalid) {
            return CompletableFuture.completedFuture(invalid);
        }
        var resource = new ConfigResource(ConfigResource.Type.TOPIC, command.name());
        return (configs.isEmpty() ? accepted() : validateConfigs(resource, configs))
                .thenCompose(reply ->
                        reply.isError()
                                ? CompletableFuture.completedFuture(reply)
                                : validateTopic(command, configs))
                .thenCompose(reply ->
                        reply.isError()
                                ? CompletableFuture.completedFuture(
                                        new Outcome.Refused(reply.error(), reply.message()))
                                : create.get());
    }

    private CompletableFuture<Reply> validateTopic(
            CreateTopic command, Map<String, String> configs) {
        if (topicPolicy == null) {
            return accepted();
        }
        Map<Integer, List<Integer>> assignment = new HashMap<>();
        command.assignment().forEach(replicas -> assignment.put(assignment.size(), replicas));
        var request =
                assignment.isEmpty()
                        ? new CreateTopicPolicy.RequestMetadata(
                                command.name(),
                                command.partitionCount(),
                                command.replicationFactor(),
                                null,
                                configs)
                        : new CreateTopicPolicy.RequestMetadata(
                                command.name(), null, null, assignment, configs);
        return validate(topicPolicy, command.name(), policy -> policy.validate(request));
    }

    /// @param changed the new values; null for a deleted entry
    CompletableFuture<Reply> validateConfigs(ConfigResource resource, Map<String, String> changed) {
        if (configPolicy == null) {
            return accepted();
        }
        var request =
                new AlterConfigPolicy.RequestMetadata(
                        resource, Collections.unmodifiableMap(changed));
        return validate(configPolicy, resource.name(), policy -> policy.validate(request));
    }

    private static <P> CompletableFuture<Reply> validate(
            Policy<P> policy, String name, Consumer<P> validation) {
        return policy.executor()
                .call(() -> {
                    try {
                        validation.accept(policy.plugin());
                        return Reply.OK;
                    } catch (ApiException rejection) {
                        return rejected(name, rejection);
                    }
                })
                .exceptionally(failure -> failed(policy, PluginExecutor.causeOf(failure)));
    }

    /// Logged because the client of an automatically created topic does not receive the message.
    private static Reply rejected(String name, ApiException rejection) {
        var error = Errors.forException(rejection);
        var message = Objects.requireNonNullElse(rejection.getMessage(), error.message());
        REJECTIONS
                .event(name)
                .addKeyValue("name", name)
                .addKeyValue("reason", message)
                .log("policy rejected a change");
        return new Reply(error, message);
    }

    private static Reply failed(Policy<?> policy, Throwable cause) {
        var className = policy.plugin().getClass().getName();
        return cause instanceof TimeoutException || cause instanceof RejectedExecutionException
                ? new Reply(
                        Errors.REQUEST_TIMED_OUT,
                        "The policy %s did not respond within %s ms; nothing was changed."
                                .formatted(className, policy.executor().timeoutMs()))
                : new Reply(
                        Errors.UNKNOWN_SERVER_ERROR,
                        "The policy %s failed; nothing was changed. See the broker's log."
                                .formatted(className));
    }

    private static CompletableFuture<Reply> accepted() {
        return CompletableFuture.completedFuture(Reply.OK);
    }
}
