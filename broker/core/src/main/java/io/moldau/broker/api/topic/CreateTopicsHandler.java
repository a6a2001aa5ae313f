package io.moldau.broker.api.topic;

import io.moldau.broker.api.Futures;
import io.moldau.broker.api.MetadataAccess;
import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.ReplicationDefaults;
import io.moldau.broker.trash.TrashExpiryLookup;
import io.moldau.env.Clock;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.CreateTopic;
import io.moldau.metadata.MetadataCommand.RestoreTopic;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.TopicImage;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicConfigs;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.protocol.Errors;

/// `CreateTopics`, API key 19, versions 2–7.
///
/// - v4: −1 as the partition count or replication factor selects the broker default (KIP-464); also
///   accepted in older versions
/// - v5: the response includes the partition count, replication factor and configs (KIP-525)
/// - v7: the response includes the topic id (KIP-516)
///
/// A topic with the config `undelete` is restored from the trash; see [UndeleteRequest].
///
/// The response is sent when the new topics are visible to subsequent requests.
public final class CreateTopicsHandler
        implements RequestHandler<CreateTopicsRequestData, CreateTopicsResponseData> {
    /// The maximum number of partitions in one request. It bounds the work that one client can
    /// cause at once.
    private static final long MAX_PARTITIONS = 10_000;

    private final MetadataAccess metadata;
    private final TopicCreator topicCreator;
    private final Supplier<BrokerConfig> settings;
    private final TrashExpiryLookup trashExpiry;
    private final Clock clock;

    public CreateTopicsHandler(
            MetadataAccess metadata,
            TopicCreator topicCreator,
            Supplier<BrokerConfig> settings,
            TrashExpiryLookup trashExpiry,
            Clock clock) {
        this.metadata = metadata;
        this.topicCreator = topicCreator;
        this.settings = settings;
        this.trashExpiry = trashExpiry;
        this.clock = clock;
    }

    @Override
    public CompletableFuture<CreateTopicsResponseData> handle(
            RequestContext context, CreateTopicsRequestData request) {
        if (requestedPartitionCount(request) > MAX_PARTITIONS) {
            return reject(
                    request,
                    Errors.POLICY_VIOLATION,
                    "One request can create at most %s partitions.".formatted(MAX_PARTITIONS));
        }
        var quota = context.connection().mutationQuota();
        CommandExecutor executor =
                request.validateOnly()
                        ? dryRunExecutor()
                        : (command, partitions) ->
                                metadata.submitWithinQuota(quota, partitions, command);
        return Futures.offloadIfMany(
                context, request.topics().size(), () -> createAll(request, executor));
    }

    private CompletableFuture<Outcome> submit(CreateTopic command, CommandExecutor executor) {
        boolean isNew = metadata.image().topic(command.name()) == null;
        return executor.execute(command, isNew ? TopicCreator.partitionsOf(command) : 0);
    }

    private CompletableFuture<CreateTopicsResponseData> createAll(
            CreateTopicsRequestData request, CommandExecutor executor) {
        var names = new HashSet<String>();
        var futures = new ArrayList<CompletableFuture<CreatableTopicResult>>();
        for (var requested : request.topics()) {
            if (names.add(requested.name())) {
                futures.add(
                        request.topics().findAll(requested.name()).size() > 1
                                ? CompletableFuture.completedFuture(duplicate(requested.name()))
                                : create(requested, executor));
            }
        }
        return Futures.inOrder(futures)
                .thenApply(results -> {
                    var response = new CreateTopicsResponseData();
                    results.forEach(response.topics()::add);
                    return response;
                });
    }

    private static long requestedPartitionCount(CreateTopicsRequestData request) {
        return request.topics().stream()
                .mapToLong(topic ->
                        Math.max(1, Math.max(topic.numPartitions(), topic.assignments().size())))
                .sum();
    }

    private CompletableFuture<CreatableTopicResult> create(
            CreatableTopic requested, CommandExecutor executor) {
        if (UndeleteRequest.isUndelete(requested)) {
            // With stale metadata, a topic that was just deleted would not be in the trash.
            return metadata.barrier()
                    .thenComposeAsync(
                            _ -> undelete(requested, executor), Futures.BACKGROUND_EXECUTOR);
        }
        return switch (topicCreator.validate(requested)) {
            case TopicCreator.Validation.Invalid(var error, var message) ->
                    CompletableFuture.completedFuture(topicError(requested.name(), error, message));
            case TopicCreator.Validation.Valid(var command) ->
                    topicCreator
                            .ifPermitted(requested, command, () -> submit(command, executor))
                            .thenApplyAsync(
                                    outcome -> result(command.name(), command.configs(), outcome),
                                    Futures.BACKGROUND_EXECUTOR);
        };
    }

    private CompletableFuture<CreatableTopicResult> undelete(
            CreatableTopic requested, CommandExecutor executor) {
        var resolved =
                UndeleteRequest.resolve(
                        requested, metadata.image(), settings.get(), clock.wallMs());
        return undelete(requested, resolved, executor);
    }

    private CompletableFuture<CreatableTopicResult> undelete(
            CreatableTopic requested, UndeleteRequest resolved, CommandExecutor executor) {
        return switch (resolved) {
            case UndeleteRequest.MayExpire(var trashed, var keptSinceMs, var rejection) ->
                    trashExpiry
                            .mayDeleteUnread(trashed, keptSinceMs)
                            .thenCompose(mayDelete ->
                                    undelete(
                                            requested,
                                            mayDelete
                                                    ? rejection
                                                    : new UndeleteRequest.Found(trashed, false),
                                            executor));
            case UndeleteRequest.Invalid(var error, var message) ->
                    CompletableFuture.completedFuture(topicError(requested.name(), error, message));
            case UndeleteRequest.Found(var trashed, var keepsExpired) ->
                    topicCreator
                            .ifPermitted(
                                    trashed,
                                    () ->
                                            executor.execute(
                                                    new RestoreTopic(trashed.id(), keepsExpired),
                                                    trashed.topic().partitions().size()))
                            .thenApplyAsync(
                                    outcome -> result(trashed.name(), trashed.configs(), outcome),
                                    Futures.BACKGROUND_EXECUTOR);
        };
    }

    private CreatableTopicResult result(String name, Map<String, String> configs, Outcome outcome) {
        return switch (outcome) {
            case Outcome.Rejected(var error, var message) -> topicError(name, error, message);
            case Outcome.TopicPlaced(var topic) -> created(topic, configs);
            case Outcome.Accepted other ->
                    throw new IllegalStateException(
                            "unexpected outcome of a topic creation: " + other);
        };
    }

    private CreatableTopicResult created(TopicImage topic, Map<String, String> overrides) {
        return new CreatableTopicResult()
                .setName(topic.name())
                .setErrorMessage(null)
                .setTopicId(topic.id())
                .setNumPartitions(topic.partitions().size())
                .setReplicationFactor((short) topic.partitions().getFirst().targetReplicas().size())
                .setConfigs(configs(topic, overrides));
    }

    private List<CreatableTopicConfigs> configs(TopicImage topic, Map<String, String> overrides) {
        return ReplicationDefaults.describe(
                        topic, settings.get().describeTopic(overrides), metadata.image())
                .stream()
                .map(entry ->
                        new CreatableTopicConfigs()
                                .setName(entry.name())
                                .setValue(entry.value().orElse(null))
                                .setReadOnly(entry.readOnly())
                                .setConfigSource(entry.source().id())
                                .setIsSensitive(entry.sensitive()))
                .toList();
    }

    private static CreatableTopicResult duplicate(String name) {
        return topicError(
                name,
                Errors.INVALID_REQUEST,
                "The request contains the topic %s more than once.".formatted(name));
    }

    private static CreatableTopicResult topicError(String name, Errors error, String message) {
        return new CreatableTopicResult()
                .setName(name)
                .setErrorCode(error.code())
                .setErrorMessage(message);
    }

    @Override
    public CreateTopicsResponseData errorResponse(
            CreateTopicsRequestData request, Errors error, String message) {
        var response = new CreateTopicsResponseData();
        var names = new HashSet<String>();
        for (var topic : request.topics()) {
            if (names.add(topic.name())) {
                response.topics().add(topicError(topic.name(), error, message));
            }
        }
        return response;
    }

    /// Executes a command, either by committing it or as a dry run.
    @FunctionalInterface
    private interface CommandExecutor {
        /// @param partitions the number of partitions that count against the mutation quota
        CompletableFuture<Outcome> execute(MetadataCommand command, int partitions);
    }

    private CommandExecutor dryRunExecutor() {
        var dryRun = metadata.placementDryRun();
        return (command, _) -> CompletableFuture.completedFuture(dryRun.apply(command));
    }
}
