package io.moldau.cli.balance;

import static io.moldau.cli.common.OffsetLookups.BY_NAME;

import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.CommandGroup;
import io.moldau.cli.common.Lookups;
import io.moldau.cli.text.Table;
import io.moldau.cli.text.Words;
import io.moldau.metadata.BalancerCommand.SetPinned;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterPartitionReassignmentsOptions;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ElectionNotNeededException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "partitions",
        description = "Move partitions, elect their leaders, and exclude them from balancing.",
        subcommands = {
            PartitionsCommand.Move.class,
            PartitionsCommand.Elect.class,
            PartitionsCommand.Pin.class,
            PartitionsCommand.Unpin.class
        })
public final class PartitionsCommand extends CommandGroup {
    /// Returns `selected`, or all partitions of the topic if it is empty.
    private static List<Integer> select(TopicDescription topic, List<Integer> selected) {
        int count = topic.partitions().size();
        for (int partition : selected) {
            if (partition < 0 || partition >= count) {
                throw CliException.failure(
                        "The topic %s has no partition %s; its partitions are 0 to %s."
                                .formatted(topic.name(), partition, count - 1));
            }
        }
        return selected.isEmpty() ? IntStream.range(0, count).boxed().toList() : selected;
    }

    @Command(
            name = "move",
            description = {
                "Assign a partition to the given nodes, and wait until they have its records.",
                "The partition is then pinned: the balancer moves it only for a drain, for a change of the replication factor, or to restore a lost replica."
            })
    static final class Move extends AdminCommand {
        @Parameters(index = "0", paramLabel = "TOPIC", description = "topic name")
        private String topic;

        @Parameters(index = "1", paramLabel = "PARTITION", description = "partition number")
        private int partition;

        @Option(
                names = "--to",
                split = ",",
                paramLabel = "NODE",
                description = "the new replicas, preferred leader first")
        private List<Integer> target = List.of();

        @Option(names = "--cancel", description = "cancel the partition's move in progress")
        private boolean cancel;

        @Option(names = "--no-wait", description = "start the move without waiting for it")
        private boolean noWait;

        @Override
        protected void run(Admin admin) throws Exception {
            if (cancel != target.isEmpty()) {
                throw CliException.usage("Specify either --to NODE,... or --cancel.");
            }
            select(Lookups.existingTopic(admin, topic), List.of(partition));
            var name = new TopicPartition(topic, partition);
            var reassignment =
                    cancel
                            ? Optional.<NewPartitionReassignment>empty()
                            : Optional.of(new NewPartitionReassignment(target));
            var options =
                    new AlterPartitionReassignmentsOptions().allowReplicationFactorChange(false);
            admin.alterPartitionReassignments(Map.of(name, reassignment), options).all().get();
            if (cancel || noWait) {
                printStatus((cancel ? "Cancelled the move of " : "Started moving ") + name + ".");
                return;
            }
            try (var balancer = new BalancerClient(client())) {
                new MoveWaiter(balancer, session()).awaitReassignments(admin, Set.of(name));
            }
            var replicas =
                    Lookups.existingTopic(admin, topic).partitions().stream()
                            .filter(info -> info.partition() == partition)
                            .flatMap(info -> info.replicas().stream().map(Node::id))
                            .toList();
            if (!replicas.containsAll(target)) {
                throw CliException.failure(
                        "The move of %s was cancelled or replaced; its replicas are %s."
                                .formatted(name, replicas));
            }
            printStatus("Moved %s to the nodes %s.".formatted(name, target));
        }
    }

    @Command(name = "elect", description = "Make each partition's preferred replica its leader.")
    static final class Elect extends AdminCommand {
        @Parameters(
                index = "0",
                arity = "0..1",
                paramLabel = "TOPIC",
                description = "topic name (default: all topics)")
        private String topic;

        @Parameters(
                index = "1..*",
                paramLabel = "PARTITION",
                description = "partition numbers (default: all)")
        private List<Integer> partitions = List.of();

        @Option(
                names = "--unclean",
                description =
                        "for partitions without a leader, elect the best live replica, even if"
                                + " acknowledged records are lost; needs a TOPIC")
        private boolean unclean;

        @Override
        protected void run(Admin admin) throws Exception {
            if (unclean && topic == null) {
                throw CliException.usage("--unclean may lose records, so it needs a TOPIC.");
            }
            Set<TopicPartition> selected = null;
            if (topic != null) {
                selected = new HashSet<>();
                for (int partition : select(Lookups.existingTopic(admin, topic), partitions)) {
                    selected.add(new TopicPartition(topic, partition));
                }
            }
            var type = unclean ? ElectionType.UNCLEAN : ElectionType.PREFERRED;
            var results = admin.electLeaders(type, selected).partitions().get();
            var names = results.keySet().stream().sorted(BY_NAME).toList();
            var table = new Table("topic", "partition", "elected", "error");
            int failures = 0;
            for (var name : names) {
                var error = results.get(name).orElse(null);
                if (!(error instanceof ElectionNotNeededException)) {
                    failures += error == null ? 0 : 1;
                    table.row(
                            name.topic(),
                            name.partition(),
                            error == null,
                            error == null ? null : error.getMessage());
                }
            }
            print(table, "No partition needs an election.");
            if (failures > 0) {
                throw CliException.failure(
                        "The election failed for %s."
                                .formatted(Words.count(failures, "partition")));
            }
        }
    }

    abstract static class ChangePins extends AdminCommand {
        @Parameters(index = "0", paramLabel = "TOPIC", description = "topic name")
        private String topic;

        @Parameters(
                index = "1..*",
                paramLabel = "PARTITION",
                description = "partition numbers (default: all)")
        private List<Integer> partitions = List.of();

        final void setPinned(Admin admin, boolean pinned) throws Exception {
            var description = Lookups.existingTopic(admin, topic);
            var selected = select(description, partitions);
            try (var balancer = new BalancerClient(client())) {
                balancer.submit(new SetPinned(description.topicId(), selected, pinned));
            }
            printStatus(
                    "%s %s of %s."
                            .formatted(
                                    pinned ? "Pinned" : "Unpinned",
                                    Words.count(selected.size(), "partition"),
                                    topic));
        }
    }

    @Command(
            name = "pin",
            description = {
                "Keep partitions on their nodes and disks.",
                "The balancer then moves them only for a drain, for a change of the replication factor, or to restore a lost replica."
            })
    static final class Pin extends ChangePins {
        @Override
        protected void run(Admin admin) throws Exception {
            setPinned(admin, true);
        }
    }

    @Command(
            name = "unpin",
            description = "Let the balancer move partitions that were pinned or assigned manually.")
    static final class Unpin extends ChangePins {
        @Override
        protected void run(Admin admin) throws Exception {
            setPinned(admin, false);
        }
    }
}
