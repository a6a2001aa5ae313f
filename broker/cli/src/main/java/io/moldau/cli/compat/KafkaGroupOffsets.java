package io.moldau.cli.compat;

import io.moldau.broker.admin.model.GroupModel.OffsetChange;
import io.moldau.broker.admin.model.OffsetTarget;
import io.moldau.broker.admin.operation.ResetPlan;
import io.moldau.cli.common.CliErrors;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.CliSession;
import io.moldau.cli.common.ConnectedCluster;
import io.moldau.cli.common.Lookups;
import io.moldau.cli.common.OfflinePartitions;
import io.moldau.cli.common.OffsetLookups;
import io.moldau.cli.common.TimeArgument;
import io.moldau.cli.text.PaddedColumns;
import io.moldau.cli.text.TextOutput;
import java.time.Clock;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.protocol.Errors;

/// `kafka-consumer-groups --reset-offsets` and `--delete-offsets`.
final class KafkaGroupOffsets {
    private static final int WIDTH = 15;

    /// Kafka's CSV writer quotes longer values without looking at their characters.
    private static final int UNQUOTED_LENGTH_MAX = 24;

    private final CliSession session;
    private final TextOutput out;
    private final KafkaToolArgs args;
    private final Admin admin;

    private record Reset(String group, TopicPartition partition, long offset) {}

    KafkaGroupOffsets(CliSession session, KafkaToolArgs args, Admin admin) {
        this.session = session;
        this.out = session.out();
        this.args = args;
        this.admin = admin;
    }

    void reset(List<String> groups, ConnectedCluster cluster) throws Exception {
        var target = target();
        if (!args.has("--execute") && !args.has("--dry-run")) {
            session.err()
                    .println(
                            "WARN: No action will be performed as the --execute option is"
                                    + " missing.");
        }
        var resets = new ArrayList<Reset>();
        for (var group : groups.stream().sorted().toList()) {
            var state = state(group);
            if (state == GroupState.EMPTY || state == GroupState.DEAD) {
                for (var change : reset(cluster, group, target)) {
                    resets.add(
                            new Reset(
                                    group,
                                    new TopicPartition(change.topic(), change.partition()),
                                    change.after()));
                }
            } else {
                printError(
                        "Assignments can only be reset if the group '%s' is inactive, but the current state is %s."
                                .formatted(group, state));
            }
        }
        if (args.has("--export")) {
            export(resets);
            return;
        }
        out.println();
        new PaddedColumns<>(resets)
                .fitted("GROUP", WIDTH, Reset::group)
                .fitted("TOPIC", WIDTH, reset -> reset.partition().topic())
                .fixed("PARTITION", 10, reset -> reset.partition().partition())
                .fixed("NEW-OFFSET", 0, Reset::offset)
                .printTo(out);
    }

    private OffsetTarget target() {
        if (args.has("--to-earliest")) {
            return new OffsetTarget.Earliest();
        } else if (args.has("--to-latest")) {
            return new OffsetTarget.Latest();
        } else if (args.has("--to-offset")) {
            return new OffsetTarget.At(args.number("--to-offset").orElseThrow());
        } else if (args.has("--shift-by") || args.has("--to-current")) {
            return new OffsetTarget.Shift(args.number("--shift-by").orElse(0L));
        } else if (args.has("--by-duration")) {
            return new OffsetTarget.Since(timestampBefore(args.required("--by-duration")));
        } else if (args.has("--to-datetime")) {
            // As in Kafka, a time without a zone is UTC.
            var time = args.required("--to-datetime");
            return new OffsetTarget.Since(
                    TimeArgument.parse(time, Clock.systemUTC()).timestampMs());
        }
        throw CliException.usage(
                "--reset-offsets needs one of --to-earliest, --to-latest, --to-current,"
                        + " --to-offset, --to-datetime, --by-duration and --shift-by.");
    }

    /// The result is not negative, because -1 and -2 select the end and the start of a log.
    private static long timestampBefore(String duration) {
        try {
            return Math.max(0, Instant.now().minus(Duration.parse(duration)).toEpochMilli());
        } catch (DateTimeException | ArithmeticException _) {
            throw CliException.usage(
                    "--by-duration must be an ISO 8601 duration, such as PT90M or P7D, but is '%s'."
                            .formatted(duration));
        }
    }

    private GroupState state(String group) throws Exception {
        var described = admin.describeConsumerGroups(List.of(group)).all();
        return Lookups.find(described, GroupIdNotFoundException.class)
                .map(groups -> groups.get(group).groupState())
                .orElse(GroupState.DEAD);
    }

    private List<OffsetChange> reset(ConnectedCluster cluster, String group, OffsetTarget target)
            throws Exception {
        var current = OffsetLookups.consumerGroup(admin, group);
        var selected = OffsetLookups.selectExistingPartitions(admin, args.values("--topic"));
        var plan = ResetPlan.create(cluster, current, selected, target);
        OfflinePartitions.ofKnown(admin, plan.offline()).requireNone();
        if (args.has("--execute") && !args.has("--dry-run")) {
            plan.execute(cluster);
        }
        return plan.changes();
    }

    private void export(List<Reset> resets) {
        boolean withGroup = args.values("--group").size() != 1;
        for (var reset : resets) {
            out.println(
                    "%s%s,%s,%s"
                            .formatted(
                                    withGroup ? csv(reset.group()) + "," : "",
                                    csv(reset.partition().topic()),
                                    reset.partition().partition(),
                                    reset.offset()));
        }
        out.println();
    }

    private static String csv(String value) {
        boolean plain =
                value.length() <= UNQUOTED_LENGTH_MAX && value.chars().allMatch(c -> c > ',');
        return plain ? value : '"' + value.replace("\"", "\"\"") + '"';
    }

    void delete() throws Exception {
        var group = args.required("--group");
        args.required("--topic");
        var partitions = OffsetLookups.selectPartitions(admin, args.values("--topic"));
        var result = admin.deleteConsumerGroupOffsets(group, partitions);
        try {
            result.all().get();
            out.println("Request succeeded for deleting offsets from group %s.".formatted(group));
        } catch (ExecutionException failure) {
            var error = Errors.forException(CliErrors.rejection(failure));
            printError(
                    switch (error) {
                        case GROUP_SUBSCRIBED_TO_TOPIC,
                                TOPIC_AUTHORIZATION_FAILED,
                                UNKNOWN_TOPIC_OR_PARTITION ->
                                "Encountered some partition-level error, see the follow-up"
                                        + " details.";
                        default -> error.message();
                    });
        }
        var statuses = new LinkedHashMap<TopicPartition, String>();
        for (var partition : partitions) {
            try {
                result.partitionResult(partition).get();
                statuses.put(partition, "Successful");
            } catch (ExecutionException failure) {
                statuses.put(partition, "Error: " + failure.getCause());
            }
        }
        out.println();
        new PaddedColumns<>(
                        partitions.stream()
                                .sorted(Comparator.comparing(row -> row.topic() + row.partition()))
                                .toList())
                .fitted("TOPIC", WIDTH, TopicPartition::topic)
                .fixed("PARTITION", 10, TopicPartition::partition)
                .fixed("STATUS", WIDTH, statuses::get)
                .printTo(out);
    }

    private void printError(String message) {
        out.println();
        out.println("Error: " + message);
    }
}
