package io.moldau.cli.admin;

import io.moldau.broker.acl.NameSpelling;
import io.moldau.broker.setting.SettingUnits;
import io.moldau.cli.admin.ClusterResources.Topic;
import io.moldau.cli.common.AlterConfigOps;
import io.moldau.cli.common.CliErrors;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.ClientOptions;
import io.moldau.cli.common.DurationConverter;
import io.moldau.cli.common.ExitStatus;
import io.moldau.cli.common.FormattedCommand;
import io.moldau.cli.common.Lookups;
import io.moldau.cli.common.PasswordSource;
import io.moldau.cli.common.Poller;
import io.moldau.cli.text.Table;
import io.moldau.cli.text.Words;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigsOptions;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.CreatePartitionsOptions;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Makes a cluster match a [ClusterResources] file. Every step may be repeated. No topic or
/// partition is deleted, but a lower retention in the file takes effect.
@Command(
        name = "apply",
        description = {
            "Create or update the topics, users and ACLs that a JSON file lists.",
            "Topics and users that it does not list are not changed."
        })
public final class ApplyCommand extends FormattedCommand {
    private static final Duration RETRY_BACKOFF = Duration.ofSeconds(1);

    private static final String WOULD_CHANGE = "would_change";
    private static final String WOULD_REMOVE = "would_remove";

    private enum EntryType {
        TOPIC("the topic"),
        ACLS("the ACLs of"),
        PASSWORD("the password of");

        /// The words before the entry's name in a message.
        final String subject;

        EntryType(String subject) {
            this.subject = subject;
        }
    }

    @Parameters(paramLabel = "FILE", description = "the topics and users")
    private Path file;

    @Option(
            names = "--wait",
            paramLabel = "SECONDS",
            description =
                    "retry for up to this long while the cluster is unreachable or has too few brokers",
            converter = DurationConverter.Seconds.class)
    private double waitSeconds;

    @Option(
            names = "--dry-run",
            description =
                    "change nothing; show what would change, and which ACLs and records would be removed")
    private boolean dryRun;

    @Mixin private ClientOptions client;

    /// @param result `changed`, `kept` or `failed`; in a dry run `would_change` or `would_remove`
    ///   instead of `changed`
    private record Outcome(EntryType type, String name, String result, String message) {}

    private final Set<Outcome> outcomes = new LinkedHashSet<>();
    private final ApplyPrediction prediction = new ApplyPrediction();
    private List<Topic> topics;
    private final Map<String, String> passwordsByUser = new LinkedHashMap<>();
    private final Map<String, List<AclBinding>> aclsByPrincipal = new LinkedHashMap<>();

    @Override
    protected int run() throws Exception {
        load(ClusterResources.read(file));
        try {
            return applyWithRetries();
        } finally {
            if (asJson()) {
                printJson(
                        Table.of(List.copyOf(outcomes))
                                .column(
                                        "type",
                                        outcome -> outcome.type().name().toLowerCase(Locale.ROOT))
                                .column("name", Outcome::name)
                                .column("result", Outcome::result)
                                .column("message", Outcome::message)
                                .asObjects());
            }
        }
    }

    private int applyWithRetries() throws Exception {
        var reported = "";
        for (var poller = new Poller(RETRY_BACKOFF, waitSeconds); ; poller.awaitNext()) {
            boolean mayRetry = !poller.isLastAttempt();
            try (var admin = client.admin()) {
                return apply(admin, mayRetry);
            } catch (CliException | ExecutionException failure) {
                if (!isTemporary(failure) || !mayRetry) {
                    throw failure;
                }
                var reason = CliErrors.toCliException(failure).getMessage();
                if (!reason.equals(reported)) {
                    printNotice("Waiting. " + reason);
                    reported = reason;
                }
            }
        }
    }

    /// Only the check of the connection throws a [CliException] with the status `FAILURE`.
    private static boolean isTemporary(Exception failure) {
        return failure instanceof CliException checked
                ? checked.exitStatus() == ExitStatus.FAILURE
                : failure.getCause() instanceof RetriableException
                        || failure.getCause() instanceof InvalidReplicationFactorException;
    }

    /// Reads and checks everything that needs no cluster, before the first change.
    private void load(ClusterResources resources) {
        topics = resources.topics();
        for (var topic : topics) {
            var _ = newTopic(topic);
        }
        for (var user : resources.users()) {
            if (user.passwordFile() != null) {
                CliException.rejectUsage(NameSpelling.scramUserProblem(user.name()));
                var source =
                        new PasswordSource(
                                file.resolveSibling(user.passwordFile()), "", "passwordFile");
                passwordsByUser.put(user.name(), source.readNew(user.name(), Map.of()));
            }
            if (user.acls() != null) {
                var acls =
                        user.acls().stream()
                                .flatMap(acl -> acl.bindings(user.principal()).stream());
                aclsByPrincipal.put(user.principal(), acls.distinct().toList());
            }
        }
    }

    private static NewTopic newTopic(Topic topic) {
        var factor =
                Optional.ofNullable(topic.replicationFactor())
                        .map(count -> (short) Math.clamp(count, 0, Short.MAX_VALUE));
        return new NewTopic(topic.name(), Optional.ofNullable(topic.partitions()), factor)
                .configs(SettingUnits.toPlain(topic.config()));
    }

    private interface Action {
        void run() throws Exception;
    }

    private record Step(EntryType type, String name, Action action) {}

    private List<Step> steps(Admin admin) {
        var steps = new ArrayList<Step>();
        topics.forEach(topic ->
                steps.add(
                        new Step(
                                EntryType.TOPIC,
                                topic.name(),
                                () -> applyTopic(admin, newTopic(topic)))));
        aclsByPrincipal.forEach((principal, acls) ->
                steps.add(
                        new Step(
                                EntryType.ACLS,
                                principal,
                                () -> replaceAcls(admin, principal, acls))));
        // The passwords come last, because a new one for this client closes its connections.
        var passwords = new PasswordBatch(admin, passwordsByUser);
        passwordsByUser
                .keySet()
                .forEach(user ->
                        steps.add(
                                new Step(
                                        EntryType.PASSWORD,
                                        user,
                                        () -> setPassword(admin, user, passwords))));
        return steps;
    }

    /// An entry that the cluster rejects does not prevent the others, which may revoke access.
    ///
    /// @return the exit status
    private int apply(Admin admin, boolean mayRetry) throws Exception {
        int status = ExitStatus.OK;
        outcomes.removeIf(outcome -> outcome.result().equals("failed")); // They are tried again.

        for (var step : steps(admin)) {
            try {
                step.action().run();
            } catch (ExecutionException failure) {
                if (failure.getCause() instanceof RetriableException
                        || (mayRetry && isTemporary(failure))) {
                    throw failure;
                }
                var reason = CliErrors.toCliException(failure).getMessage();
                outcomes.add(new Outcome(step.type(), step.name(), "failed", reason));
                printNotice(
                        "moldau: Could not apply %s %s. %s"
                                .formatted(step.type().subject, step.name(), reason));
                status = ExitStatus.FAILURE;
            }
        }
        if (dryRun) {
            printPlan();
        }
        return status;
    }

    /// The removals come last, where a long plan ends.
    private void printPlan() {
        var changes = messagesOf(WOULD_CHANGE);
        var removals = messagesOf(WOULD_REMOVE);
        changes.forEach(this::printStatus);
        removals.forEach(message -> printStatus(session().red(message)));
        printNotice(
                "Dry run: %s and %s. Nothing was changed."
                        .formatted(
                                Words.count(changes.size(), "change"),
                                Words.count(removals.size(), "removal")));
    }

    private List<String> messagesOf(String result) {
        return outcomes.stream()
                .filter(each -> each.result().equals(result))
                .map(each -> Table.printable(each.message()))
                .toList();
    }

    private void plan(String result, EntryType type, String name, String message) {
        outcomes.add(new Outcome(type, name, result, message));
    }

    private void applyTopic(Admin admin, NewTopic wanted) throws Exception {
        var existing =
                Lookups.find(
                        Lookups.topic(admin, wanted.name()),
                        UnknownTopicOrPartitionException.class);
        if (existing.isEmpty()) {
            if (dryRun) {
                prediction.checkName(wanted.name());
            }
            admin.createTopics(List.of(wanted), new CreateTopicsOptions().validateOnly(dryRun))
                    .all()
                    .get();
            reportChange(
                    EntryType.TOPIC,
                    wanted.name(),
                    "%s the topic %s."
                            .formatted(dryRun ? "Would create" : "Created", wanted.name()));
        } else {
            resize(admin, existing.get(), wanted);
            configure(admin, wanted);
        }
    }

    private void setPassword(Admin admin, String user, PasswordBatch passwords) throws Exception {
        if (dryRun) {
            ApplyPrediction.checkAlter(admin);
            boolean exists = admin.describeUserScramCredentials().users().get().contains(user);
            var message =
                    exists
                            ? "Would set the password of %s; whether it differs is unknown."
                            : "Would create the user %s.";
            reportChange(EntryType.PASSWORD, user, message.formatted(user));
            return;
        }
        passwords.await(user);
        reportChange(EntryType.PASSWORD, user, "Set the password of %s.".formatted(user));
    }

    private void resize(Admin admin, TopicDescription existing, NewTopic wanted) throws Exception {
        var name = wanted.name();
        int partitions = existing.partitions().size();
        if (wanted.numPartitions() > partitions) {
            admin.createPartitions(
                            Map.of(name, NewPartitions.increaseTo(wanted.numPartitions())),
                            new CreatePartitionsOptions().validateOnly(dryRun))
                    .all()
                    .get();
            reportChange(
                    EntryType.TOPIC,
                    name,
                    (dryRun
                                    ? "Would add %s to %s, so keys would map to other partitions."
                                    : "Added %s to %s.")
                            .formatted(
                                    Words.count(wanted.numPartitions() - partitions, "partition"),
                                    name));
        } else if (wanted.numPartitions() > 0 && wanted.numPartitions() < partitions) {
            reportKept(
                    name,
                    "%s keeps its %s partitions, because partitions cannot be removed."
                            .formatted(name, partitions));
        }
        int factor = wanted.replicationFactor();
        if (factor > 0
                && AddingReplicas.removeFrom(List.of(existing), admin).stream()
                        .flatMap(topic -> topic.partitions().stream())
                        .noneMatch(partition -> partition.replicas().size() == factor)) {
            reportKept(
                    name,
                    "%s keeps its replication factor; change it with: moldau topics alter %s --replication-factor %s"
                            .formatted(name, name, factor));
        }
    }

    private void configure(Admin admin, NewTopic wanted) throws Exception {
        var current = Lookups.config(admin, ConfigResource.Type.TOPIC, wanted.name()).get();
        var changed = new LinkedHashMap<>(wanted.configs());
        for (var entry : current.entries()) {
            if (entry.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG) {
                changed.remove(entry.name(), entry.value());
            }
        }
        if (!changed.isEmpty()) {
            var topic = new ConfigResource(ConfigResource.Type.TOPIC, wanted.name());
            admin.incrementalAlterConfigs(
                            Map.of(topic, AlterConfigOps.of(changed, List.of())),
                            new AlterConfigsOptions().validateOnly(dryRun))
                    .all()
                    .get();
            if (dryRun) {
                for (var change : SettingChange.of(wanted.name(), current, changed)) {
                    plan(
                            change.removesRecords() ? WOULD_REMOVE : WOULD_CHANGE,
                            EntryType.TOPIC,
                            wanted.name(),
                            change.describe());
                }
                return;
            }
            reportChange(
                    EntryType.TOPIC,
                    wanted.name(),
                    "Set %s of %s.".formatted(String.join(", ", changed.keySet()), wanted.name()));
        }
    }

    /// Adds before it removes, so that a user keeps the access that both lists give.
    private void replaceAcls(Admin admin, String principal, List<AclBinding> wanted)
            throws Exception {
        var entries =
                new AccessControlEntryFilter(
                        principal, null, AclOperation.ANY, AclPermissionType.ANY);
        var existing =
                admin.describeAcls(new AclBindingFilter(ResourcePatternFilter.ANY, entries))
                        .values()
                        .get();
        var missing = new ArrayList<>(wanted);
        missing.removeAll(existing);
        var surplus = existing.stream().filter(acl -> !wanted.contains(acl)).toList();
        if (dryRun) {
            ApplyPrediction.checkAcls(admin, missing, surplus);
            missing.forEach(acl -> planAcl(WOULD_CHANGE, "add", acl));
            surplus.forEach(acl -> planAcl(WOULD_REMOVE, "remove", acl));
            return;
        }
        if (!missing.isEmpty()) {
            admin.createAcls(missing).all().get();
            reportChange(
                    EntryType.ACLS,
                    principal,
                    "Added %s for %s.".formatted(Words.count(missing.size(), "ACL"), principal));
        }
        if (!surplus.isEmpty()) {
            admin.deleteAcls(surplus.stream().map(AclBinding::toFilter).toList()).all().get();
            reportChange(
                    EntryType.ACLS,
                    principal,
                    "Removed %s for %s.".formatted(Words.count(surplus.size(), "ACL"), principal));
        }
    }

    private void planAcl(String result, String verb, AclBinding acl) {
        var effect = acl.entry().permissionType() == AclPermissionType.DENY ? "denies" : "allows";
        plan(
                result,
                EntryType.ACLS,
                acl.entry().principal(),
                "Would %s the ACL that %s %s."
                        .formatted(verb, effect, AclExplanation.describe(acl)));
    }

    private void reportChange(EntryType type, String name, String message) {
        if (dryRun) {
            plan(WOULD_CHANGE, type, name, message);
            return;
        }
        outcomes.add(new Outcome(type, name, "changed", message));
        printStatus(message);
    }

    private void reportKept(String topic, String message) {
        outcomes.add(new Outcome(EntryType.TOPIC, topic, "kept", message));
        printNotice("moldau: " + message);
    }
}
