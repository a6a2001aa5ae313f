package io.moldau.cli.admin;

import io.moldau.cli.balance.BalancerClient;
import io.moldau.cli.balance.MoveWaiter;
import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.common.AlterConfigOps;
import io.moldau.cli.common.CliErrors;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.CommandGroup;
import io.moldau.cli.common.DurabilitySummary;
import io.moldau.cli.common.Lookups;
import io.moldau.cli.common.OfflinePartitions;
import io.moldau.cli.common.QuorumWatch;
import io.moldau.cli.endpoint.DiagnosticsCommand;
import io.moldau.cli.endpoint.ListenerPages;
import io.moldau.cli.text.Table;
import io.moldau.metadata.BalancerCommand;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.TopicExistsException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "topics",
        description = "List, create, describe, explain, alter, trim, delete and restore topics.",
        subcommands = {
            TopicsCommand.ListTopics.class,
            TopicsCommand.CreateTopics.class,
            TopicsCommand.DescribeTopics.class,
            ExplainTopicCommand.class,
            InvalidProducersCommand.class,
            TopicsCommand.AlterTopic.class,
            TrimCommand.Trim.class,
            TrimCommand.Empty.class,
            TopicsCommand.DeleteTopics.class,
            TrashCommands.ListTrash.class,
            UndeleteTopicCommand.class,
            TrashCommands.PurgeTopic.class
        })
public final class TopicsCommand extends CommandGroup {
    private static Map<String, TopicDescription> describe(Admin admin, Collection<String> names)
            throws Exception {
        var topics = new TreeMap<String, TopicDescription>();
        for (var entry : admin.describeTopics(names).topicNameValues().entrySet()) {
            try {
                topics.put(entry.getKey(), entry.getValue().get());
            } catch (ExecutionException failure) {
                throw CliErrors.forTopic(entry.getKey(), failure);
            }
        }
        return topics;
    }

    private static Optional<String> offlineNotice(Admin admin, Collection<TopicDescription> topics)
            throws Exception {
        var offline = OfflinePartitions.ofTopics(topics);
        offline.findRemovedNodes(admin);
        return offline.isEmpty() ? Optional.empty() : Optional.of("moldau: " + offline.message());
    }

    @Command(
            name = "list",
            description = "List all topics with their partition count and replication factor.")
    static final class ListTopics extends AdminCommand {
        @Option(names = "--internal", description = "include internal topics")
        private boolean internal;

        @Override
        protected void run(Admin admin) throws Exception {
            var names =
                    admin.listTopics(new ListTopicsOptions().listInternal(internal)).names().get();
            var table = new Table("topic", "partitions", "replicas", "underReplicated");
            var topics = describe(admin, names).values();
            offlineNotice(admin, topics).ifPresent(this::printNotice);
            for (var topic : AddingReplicas.removeFrom(topics, admin)) {
                table.row(
                        topic.name(),
                        topic.partitions().size(),
                        replicationFactor(topic),
                        topic.partitions().stream()
                                .filter(ClusterState::isUnderReplicated)
                                .count());
            }
            print(table, "There are no topics.");
        }

        private static int replicationFactor(TopicDescription topic) {
            return topic.partitions().stream()
                    .mapToInt(partition -> partition.replicas().size())
                    .max()
                    .orElse(0);
        }
    }

    @Command(name = "create", description = "Create topics.")
    static final class CreateTopics extends AdminCommand {
        @Parameters(paramLabel = "TOPIC", arity = "1..*", description = "topic names")
        private List<String> names;

        @Option(
                names = {"-p", "--partitions"},
                paramLabel = "N",
                description = "number of partitions (default: the broker's num.partitions)")
        private Integer partitions;

        @Option(
                names = {"-r", "--replication-factor"},
                paramLabel = "N",
                description =
                        "replication factor (default: the broker's default.replication.factor)")
        private Short replicationFactor;

        @Option(
                names = {"-c", "--config"},
                paramLabel = "KEY=VALUE",
                description = "topic setting, such as retention.ms=7d; repeatable")
        private final Map<String, String> configs = new LinkedHashMap<>();

        @Option(names = "--if-not-exists", description = "skip topics that already exist")
        private boolean ifNotExists;

        @Option(
                names = "--dry-run",
                description = "validate the request without creating the topics")
        private boolean dryRun;

        @Override
        protected void run(Admin admin) throws Exception {
            var count = Optional.ofNullable(partitions);
            var factor = Optional.ofNullable(replicationFactor);
            var settings = withPlainNumbers(configs);
            SettingsLoss.shortRetention(configs).ifPresent(this::printNotice);
            var topics =
                    names.stream().map(name -> new NewTopic(name, count, factor).configs(settings));
            var results =
                    admin.createTopics(
                            topics.toList(), new CreateTopicsOptions().validateOnly(dryRun));
            var table = new Table("topic", "partitions", "replicas", "created");
            for (var name : names) {
                boolean created = awaitCreation(name, results.values().get(name));
                table.row(
                        name,
                        created ? results.numPartitions(name).get() : null,
                        created ? results.replicationFactor(name).get() : null,
                        created && !dryRun);
            }
            if (asJson()) {
                print(table, "");
            }
        }

        private boolean awaitCreation(String name, KafkaFuture<Void> result) throws Exception {
            try {
                result.get();
                printStatus((dryRun ? "Would create " : "Created ") + name + ".");
                return true;
            } catch (ExecutionException failure) {
                if (ifNotExists && failure.getCause() instanceof TopicExistsException) {
                    printStatus("Topic %s already exists.".formatted(name));
                    return false;
                }
                throw failure;
            }
        }
    }

    @Command(
            name = "describe",
            description =
                    "Show the partitions, leaders, replicas and setting overrides of topics, and the local and remote sizes of tiered topics.")
    static final class DescribeTopics extends DiagnosticsCommand
            implements QuorumWatch.ShowsLeaders {
        @Parameters(
                paramLabel = "TOPIC",
                arity = "0..*",
                description = "topic names (default: all topics)")
        private List<String> names = List.of();

        private final List<Object> json = new ArrayList<>();

        @Override
        protected void run(Admin admin) throws Exception {
            var selected = names.isEmpty() ? admin.listTopics().names().get() : names;
            var topics = describePermitted(admin, selected);
            offlineNotice(admin, topics).ifPresent(this::printNotice);
            for (var part : Lookups.batches(topics, Lookups.RESOURCES_PER_REQUEST)) {
                var configs =
                        admin.describeConfigs(
                                        part.stream().map(DescribeTopics::resourceOf).toList())
                                .values();
                ListenerPages.keepingConnections(() -> {
                    for (var topic : part) {
                        try {
                            report(admin, topic, configs.get(resourceOf(topic)).get());
                        } catch (ExecutionException failure) {
                            omitIfDenied("Topic " + topic.name(), failure);
                        }
                    }
                });
            }
            if (asJson()) {
                printJson(json);
            }
        }

        private List<TopicDescription> describePermitted(Admin admin, Collection<String> selected)
                throws Exception {
            var results = new TreeMap<>(admin.describeTopics(selected).topicNameValues());
            var topics = new ArrayList<TopicDescription>();
            for (var entry : results.entrySet()) {
                try {
                    topics.add(Lookups.existing(entry.getKey(), entry.getValue()));
                } catch (ExecutionException failure) {
                    omitIfDenied("Topic " + entry.getKey(), failure);
                }
            }
            return topics;
        }

        private static ConfigResource resourceOf(TopicDescription topic) {
            return new ConfigResource(ConfigResource.Type.TOPIC, topic.name());
        }

        private void report(Admin admin, TopicDescription topic, Config configs) throws Exception {
            var overrides = overrides(configs);
            var tiers =
                    Boolean.parseBoolean(
                                    overrides.get(TopicConfig.REMOTE_LOG_STORAGE_ENABLE_CONFIG))
                            ? TierTable.read(diagnostics(admin), topic.name(), this::printNotice)
                            : null;
            if (asJson()) {
                var object = asObject(topic, overrides, durability(configs));
                if (tiers != null) {
                    object.put("tiers", tiers.forJson().asObjects());
                }
                json.add(object);
            } else {
                printText(topic, overrides, durability(configs));
                if (tiers != null) {
                    session().out().print(tiers.asText(session()) + "\n");
                }
            }
        }

        private static Map<String, String> overrides(Config all) {
            var configs = new TreeMap<String, String>();
            for (var entry : all.entries()) {
                if (entry.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG) {
                    configs.put(entry.name(), entry.value());
                }
            }
            return configs;
        }

        /// Returns null if the broker omits a flush setting, as other implementations may. A broker
        /// without `write.caching`, such as Kafka, caches writes.
        private static @Nullable String durability(Config configs) {
            var messages = configs.get(TopicConfig.FLUSH_MESSAGES_INTERVAL_CONFIG);
            var ms = configs.get(TopicConfig.FLUSH_MS_CONFIG);
            var caching = configs.get("write.caching");
            return messages == null || ms == null
                    ? null
                    : DurabilitySummary.of(
                            caching == null || Boolean.parseBoolean(caching.value()),
                            Long.parseLong(messages.value()),
                            Long.parseLong(ms.value()));
        }

        private static Map<String, Object> asObject(
                TopicDescription topic, Map<String, String> configs, String durability) {
            var object = new LinkedHashMap<String, Object>();
            object.put("topic", topic.name());
            object.put("topicId", topic.topicId().toString());
            object.put("internal", topic.isInternal());
            object.put("configs", configs);
            object.put("durability", durability);
            object.put("partitions", partitions(topic).asObjects());
            return object;
        }

        private void printText(
                TopicDescription topic, Map<String, String> configs, String durability) {
            var out = session().out();
            out.println(session().bold(topic.name()) + session().dim("  id " + topic.topicId()));
            configs.forEach((name, value) -> out.println("  " + name + "=" + value));
            if (durability != null) {
                out.println("  " + session().dim("durable: " + durability));
            }
            out.print(partitions(topic).asText(session()::bold) + "\n");
        }

        private static Table partitions(TopicDescription topic) {
            var table = new Table("partition", "leader", "replicas", "isr");
            topic.partitions().stream()
                    .sorted(Comparator.comparingInt(TopicPartitionInfo::partition))
                    .forEach(partition ->
                            table.row(
                                    partition.partition(),
                                    partition.leader() == null || partition.leader().isEmpty()
                                            ? null
                                            : partition.leader().id(),
                                    ids(partition.replicas()),
                                    ids(partition.isr())));
            return table;
        }

        private static List<Integer> ids(List<Node> nodes) {
            return nodes.stream().map(Node::id).toList();
        }
    }

    @Command(
            name = "alter",
            description =
                    "Add partitions to a topic, or change its replication factor or settings.")
    static final class AlterTopic extends DiagnosticsCommand {
        @Parameters(paramLabel = "TOPIC", description = "topic name")
        private String name;

        @Option(
                names = {"-p", "--partitions"},
                paramLabel = "N",
                description = "new total number of partitions; it can only be increased")
        private Integer partitions;

        @Option(
                names = {"-c", "--config"},
                paramLabel = "KEY=VALUE",
                description = "topic setting to set, such as retention.bytes=10GiB; repeatable")
        private final Map<String, String> configs = new LinkedHashMap<>();

        @Option(
                names = "--delete-config",
                paramLabel = "KEY",
                description = "topic setting to reset to the broker's value; repeatable")
        private final List<String> deletions = new ArrayList<>();

        @Option(
                names = {"-r", "--replication-factor"},
                paramLabel = "N",
                description = "new replication factor; waits until the replicas are in place")
        private Short replicationFactor;

        @Option(names = "--no-wait", description = "do not wait for the replication factor")
        private boolean noWait;

        @Option(
                names = {"-y", "--yes"},
                description = SettingsLoss.YES_HELP)
        private boolean yes;

        @Override
        protected void run(Admin admin) throws Exception {
            if (partitions == null
                    && replicationFactor == null
                    && configs.isEmpty()
                    && deletions.isEmpty()) {
                throw CliException.usage(
                        "Specify a change: --partitions N, --replication-factor N, --config KEY=VALUE or --delete-config KEY.");
            }
            var settings = withPlainNumbers(configs);
            var changes = AlterConfigOps.of(settings, deletions);
            var resource = new ConfigResource(ConfigResource.Type.TOPIC, name);
            try {
                new SettingsLoss(admin, diagnostics(admin))
                        .confirm(session(), yes, resource, settings, deletions);
                if (partitions != null) {
                    admin.createPartitions(Map.of(name, NewPartitions.increaseTo(partitions)))
                            .all()
                            .get();
                }
                if (!changes.isEmpty()) {
                    Map<ConfigResource, Collection<AlterConfigOp>> all = Map.of(resource, changes);
                    admin.incrementalAlterConfigs(all).all().get();
                }
            } catch (ExecutionException failure) {
                throw CliErrors.forTopic(name, failure);
            }
            if (replicationFactor != null) {
                setReplicationFactor(Lookups.existingTopic(admin, name), replicationFactor);
            }
            printStatus(
                    (noWait && replicationFactor != null ? "Started changing " : "Changed ")
                            + name
                            + ".");
        }

        private void setReplicationFactor(TopicDescription topic, int factor) throws Exception {
            try (var balancer = new BalancerClient(client())) {
                balancer.submit(new BalancerCommand.SetReplicationFactor(topic.topicId(), factor));
                if (!noWait) {
                    new MoveWaiter(balancer, session()).awaitReplicationFactor(name);
                }
            }
        }
    }

    @Command(
            name = "delete",
            description =
                    "Delete topics and all their records. With topic.trash.retention.ms, they can be restored for that long.")
    static final class DeleteTopics extends AdminCommand {
        @Parameters(paramLabel = "TOPIC", arity = "1..*", description = "topic names")
        private List<String> names;

        @Override
        protected void run(Admin admin) throws Exception {
            awaitDeletions(names, admin.deleteTopics(names).topicNameValues(), CliErrors::forTopic);
        }
    }
}
