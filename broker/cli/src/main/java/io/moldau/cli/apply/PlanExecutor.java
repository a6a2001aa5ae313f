package io.moldau.cli.apply;

import static io.moldau.cli.apply.Failures.isDenial;

import io.moldau.broker.quota.value.QuotaEntities;
import io.moldau.cli.apply.Operation.AddPartitions;
import io.moldau.cli.apply.Operation.AlterQuota;
import io.moldau.cli.apply.Operation.AlterSetting;
import io.moldau.cli.apply.Operation.ConfigureSubject;
import io.moldau.cli.apply.Operation.CreateAcl;
import io.moldau.cli.apply.Operation.CreateTopic;
import io.moldau.cli.apply.Operation.DeleteAcl;
import io.moldau.cli.apply.Operation.DeletePassword;
import io.moldau.cli.apply.Operation.DeleteSubject;
import io.moldau.cli.apply.Operation.DeleteTopic;
import io.moldau.cli.apply.Operation.RegisterSchema;
import io.moldau.cli.apply.Operation.SetPassword;
import io.moldau.cli.common.ProgressLine;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterClientQuotasOptions;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigsOptions;
import org.apache.kafka.clients.admin.AlterUserScramCredentialsOptions;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.CreatePartitionsOptions;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.UserScramCredentialAlteration;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.common.TopicCollection;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Sends the changes of a plan in batches, or validates them in a dry run. An entry that the
/// cluster rejects does not prevent the others, which may revoke access.
@NullMarked
final class PlanExecutor {
    /// Each request must end within the client's timeout, also on a slow disk.
    private static final int CHANGES_PER_REQUEST = 500;

    private static final int PARTITIONS_PER_REQUEST = 1_000;
    private static final int PASSWORDS_TIMEOUT_MS = 15_000;
    private static final int PASSWORD_TIMEOUT_MS = 200;

    /// The operations whose requests have `validateOnly`. A dry run sends no other.
    private static final Set<Class<? extends Operation>> VALIDATED =
            Set.of(CreateTopic.class, AddPartitions.class, AlterSetting.class, AlterQuota.class);

    private final Plan plan;
    private final Deletions deletions;
    private final Admin admin;
    private final ProgressLine progress;
    private final SubjectClient registry;
    private final ApplyReport report;
    private final boolean isDryRun;
    private final ApplyPrediction prediction;
    private final Failures failures = new Failures();
    private int doneCount;

    /// The rejection of a topic that more brokers may resolve.
    private @Nullable ExecutionException brokerShortage;

    /// Sends one request, and returns the result of each of its operations.
    private interface Sender<T> {
        Function<T, Rejections.Request> send(List<T> operations) throws Exception;
    }

    PlanExecutor(
            Plan plan,
            Deletions deletions,
            ClusterReader cluster,
            SubjectClient registry,
            ApplyReport report) {
        this.plan = plan;
        this.deletions = deletions;
        this.admin = cluster.admin();
        this.progress = cluster.progress();
        this.registry = registry;
        this.report = report;
        this.isDryRun = plan.mode() == Plan.Mode.DRY_RUN;
        this.prediction = new ApplyPrediction(admin);
    }

    /// @param mayRetry whether to fail at the end if the cluster has too few brokers
    void run(boolean mayRetry) throws Exception {
        // Without its denials and quotas, a user that can still log in would gain access.
        send(Operation.class, DeletePassword.class::isInstance, this::alterPasswords);
        if (deletions.lowersDefaults()) {
            lowerDefaults();
        } else {
            alterSettings(ConfigResource.Type.BROKER);
        }
        send(CreateTopic.class, _ -> true, this::createTopics);
        send(AddPartitions.class, _ -> true, this::addPartitions);
        if (!deletions.lowersDefaults()) {
            alterSettings(ConfigResource.Type.TOPIC);
        }
        alterSettings(ConfigResource.Type.GROUP);
        sendEach(ConfigureSubject.class, registry::configure);
        sendEach(RegisterSchema.class, each -> registry.register(each.subject(), each.version()));
        send(AlterQuota.class, _ -> true, this::alterQuotas);
        replaceAcls();
        sendEach(DeleteSubject.class, each -> registry.delete(each.subject()));
        send(DeleteTopic.class, _ -> true, this::deleteTopics);
        // The passwords come last, because a new one for this client closes its connections.
        send(Operation.class, SetPassword.class::isInstance, this::alterPasswords);
        if (mayRetry && brokerShortage != null) {
            throw brokerShortage;
        }
    }

    /// A topic that gets a retention of its own must not lose records to a lower default.
    private void lowerDefaults() throws Exception {
        alterSettings(ConfigResource.Type.TOPIC);
        var unchanged =
                Stream.concat(
                                failures.targets().stream(),
                                plan.notes().stream()
                                        .filter(note -> note.result() == Outcome.Result.FAILED)
                                        .map(Outcome::target))
                        .filter(target -> target.type() == EntryType.TOPIC)
                        .findAny();
        if (unchanged.isEmpty()) {
            alterSettings(ConfigResource.Type.BROKER);
            return;
        }
        for (var change : plan.changes()) {
            if (change.target().type() == EntryType.CLUSTER && deletions.affects(change)) {
                fail(
                        change,
                        "They lower the retention, and the topic %s has not got its own settings. Correct that first."
                                .formatted(unchanged.get().name()));
            }
        }
    }

    /// Adds before it removes, so that a user keeps the access that both lists give. Denials are
    /// added first and removed last.
    private void replaceAcls() throws Exception {
        send(CreateAcl.class, each -> isDenial(each.acl()), this::createAcls);
        send(CreateAcl.class, each -> !isDenial(each.acl()), this::createAcls);
        send(DeleteAcl.class, each -> !isDenial(each.acl()), this::deleteAcls);
        send(DeleteAcl.class, each -> isDenial(each.acl()), this::deleteAcls);
    }

    private <T extends Operation> void sendEach(Class<T> type, Consumer<T> request)
            throws Exception {
        send(type, _ -> true, _ -> operation -> () -> request.accept(operation));
    }

    private <T extends Operation> void send(Class<T> type, Predicate<T> filter, Sender<T> sender)
            throws Exception {
        var batch = new ArrayList<Change>();
        int weight = 0;
        for (var change : plan.changes()) {
            if (!type.isInstance(change.operation())
                    || !filter.test(type.cast(change.operation()))) {
                continue;
            }
            // The changes of one entry are atomic only within a request.
            if (weight >= PARTITIONS_PER_REQUEST
                    && !batch.getLast().target().equals(change.target())) {
                sendBatch(type, batch, sender);
                batch.clear();
                weight = 0;
            }
            batch.add(change);
            weight += weightOf(change.operation());
        }
        sendBatch(type, batch, sender);
    }

    private static int weightOf(Operation operation) {
        int least = PARTITIONS_PER_REQUEST / CHANGES_PER_REQUEST;
        return switch (operation) {
            case CreateTopic(var topic) -> Math.max(least, topic.numPartitions());
            case AddPartitions(var _, var total) -> Math.max(least, total);
            case SetPassword _, DeletePassword _ -> 0;
            default -> least;
        };
    }

    private <T extends Operation> void sendBatch(
            Class<T> type, List<Change> batch, Sender<T> sender) throws Exception {
        var sent = new ArrayList<Change>();
        for (var change : batch) {
            var problem =
                    isDryRun ? prediction.problemOf(change.operation()) : Optional.<String>empty();
            if (problem.isPresent()) {
                fail(change, problem.get());
            } else if (!skips(change)) {
                sent.add(change);
            }
        }
        if (sent.isEmpty()) {
            return;
        }
        if (isDryRun && !VALIDATED.contains(type)) {
            sent.forEach(change -> report.planned(change, deletions));
            return;
        }
        var results =
                sender.send(sent.stream().map(change -> type.cast(change.operation())).toList());
        for (var change : sent) {
            progress.show(
                    (isDryRun ? "Validating " : "Applying ")
                            + ProgressLine.bar(doneCount++, plan.changes().size()));
            if (change.operation() instanceof RegisterSchema && skips(change)) {
                continue;
            }
            var problem = Rejections.of(results.apply(type.cast(change.operation())));
            if (problem.isPresent()) {
                fail(change, problem.get());
            } else if (isDryRun) {
                report.planned(change, deletions);
            } else {
                report.add(
                        new Outcome(
                                change.target(),
                                Outcome.Result.CHANGED,
                                change.done() + deletions.noteOn(change)));
            }
        }
    }

    private void fail(Change change, String reason) {
        failures.add(change);
        report.add(Outcome.failed(change.target(), reason));
    }

    /// Reports a change that an earlier failure prevents.
    private boolean skips(Change change) {
        var reason = failures.reasonToSkip(change);
        reason.ifPresent(
                text -> report.add(new Outcome(change.target(), Outcome.Result.KEPT, text)));
        return reason.isPresent();
    }

    private Function<CreateTopic, Rejections.Request> createTopics(List<CreateTopic> operations) {
        var topics = operations.stream().map(CreateTopic::topic).toList();
        var results =
                admin.createTopics(topics, new CreateTopicsOptions().validateOnly(isDryRun))
                        .values();
        return each ->
                () -> {
                    try {
                        ClusterReader.resultOf(results, each.topic().name());
                    } catch (ExecutionException failure) {
                        if (failure.getCause() instanceof InvalidReplicationFactorException) {
                            brokerShortage = failure;
                        }
                        throw failure;
                    }
                };
    }

    private Function<AddPartitions, Rejections.Request> addPartitions(
            List<AddPartitions> operations) {
        var totals = new HashMap<String, NewPartitions>();
        operations.forEach(
                each -> totals.put(each.topic(), NewPartitions.increaseTo(each.total())));
        var results =
                admin.createPartitions(totals, new CreatePartitionsOptions().validateOnly(isDryRun))
                        .values();
        return each -> () -> ClusterReader.resultOf(results, each.topic());
    }

    private void alterSettings(ConfigResource.Type type) throws Exception {
        send(AlterSetting.class, each -> each.resource().type() == type, this::alterSettings);
    }

    private Function<AlterSetting, Rejections.Request> alterSettings(
            List<AlterSetting> operations) {
        var changes = new HashMap<ConfigResource, Collection<AlterConfigOp>>();
        for (var each : operations) {
            var kind =
                    each.value() == null ? AlterConfigOp.OpType.DELETE : AlterConfigOp.OpType.SET;
            changes.computeIfAbsent(each.resource(), _ -> new ArrayList<>())
                    .add(new AlterConfigOp(new ConfigEntry(each.name(), each.value()), kind));
        }
        var results =
                admin.incrementalAlterConfigs(
                                changes, new AlterConfigsOptions().validateOnly(isDryRun))
                        .values();
        return each -> () -> ClusterReader.resultOf(results, each.resource());
    }

    private Function<AlterQuota, Rejections.Request> alterQuotas(List<AlterQuota> operations) {
        var byEntity = new HashMap<ClientQuotaEntity, List<ClientQuotaAlteration.Op>>();
        for (var each : operations) {
            byEntity.computeIfAbsent(QuotaEntities.toKafka(each.entity()), _ -> new ArrayList<>())
                    .add(new ClientQuotaAlteration.Op(each.key().toString(), each.value()));
        }
        var alterations =
                byEntity.entrySet().stream()
                        .map(each -> new ClientQuotaAlteration(each.getKey(), each.getValue()))
                        .toList();
        var results =
                admin.alterClientQuotas(
                                alterations, new AlterClientQuotasOptions().validateOnly(isDryRun))
                        .values();
        return each -> () -> ClusterReader.resultOf(results, QuotaEntities.toKafka(each.entity()));
    }

    private Function<CreateAcl, Rejections.Request> createAcls(List<CreateAcl> operations) {
        var results = admin.createAcls(operations.stream().map(CreateAcl::acl).toList()).values();
        return each -> () -> ClusterReader.resultOf(results, each.acl());
    }

    private Function<DeleteAcl, Rejections.Request> deleteAcls(List<DeleteAcl> operations) {
        var results =
                admin.deleteAcls(operations.stream().map(each -> each.acl().toFilter()).toList())
                        .values();
        return each ->
                () -> {
                    for (var match :
                            ClusterReader.resultOf(results, each.acl().toFilter()).values()) {
                        if (match.exception() != null) {
                            throw new ExecutionException(match.exception());
                        }
                    }
                };
    }

    private Function<DeleteTopic, Rejections.Request> deleteTopics(List<DeleteTopic> operations) {
        var ids = TopicCollection.ofTopicIds(operations.stream().map(DeleteTopic::id).toList());
        var results = admin.deleteTopics(ids).topicIdValues();
        return each -> () -> ClusterReader.resultOf(results, each.id());
    }

    /// Sends all in one request, which may include this client's own.
    private Function<Operation, Rejections.Request> alterPasswords(List<Operation> operations)
            throws Exception {
        var clusterId = admin.describeCluster().clusterId().get();
        var alterations = new ArrayList<UserScramCredentialAlteration>();
        var users = new IdentityHashMap<Operation, String>();
        for (var operation : operations) {
            if (operation instanceof SetPassword(var user)) {
                alterations.addAll(Passwords.upsertions(user, clusterId));
                users.put(operation, user.name());
            } else if (operation instanceof DeletePassword(var user, var mechanisms)) {
                mechanisms.forEach(mechanism ->
                        alterations.add(new UserScramCredentialDeletion(user, mechanism)));
                users.put(operation, user);
            }
        }
        // The client derives the keys within the request's timeout.
        var options =
                new AlterUserScramCredentialsOptions()
                        .timeoutMs(PASSWORDS_TIMEOUT_MS + PASSWORD_TIMEOUT_MS * alterations.size());
        var results = admin.alterUserScramCredentials(alterations, options).values();
        return each ->
                () -> ClusterReader.resultOf(results, Objects.requireNonNull(users.get(each)));
    }
}
