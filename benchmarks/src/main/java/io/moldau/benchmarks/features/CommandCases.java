package io.moldau.benchmarks.features;

import static io.moldau.benchmarks.features.Population.Kind.ACLS;
import static io.moldau.benchmarks.features.Population.Kind.GROUPS;
import static io.moldau.benchmarks.features.Population.Kind.QUOTAS;
import static io.moldau.benchmarks.features.Population.Kind.SUBJECTS;
import static io.moldau.benchmarks.features.Population.Kind.TOPICS;
import static io.moldau.benchmarks.features.Population.Kind.USERS;

import io.moldau.benchmarks.compare.BrokerType;
import io.moldau.benchmarks.features.Population.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/// The commands that administer a cluster, on a [Population].
///
/// In a command line or an expected text, `TOPIC` and `GROUP` stand for the last topic and group,
/// `GROUPS` for a tenth of the groups, and `SIZE` for the size.
@NullMarked
final class CommandCases {
    static final int SMALL = 10;
    static final int USUAL = 200;

    private static final String TOOLS = "org.apache.kafka.tools.";
    private static final String TOPIC_TOOL = TOOLS + "TopicCommand";
    private static final String GROUP_TOOL = TOOLS + "consumer.group.ConsumerGroupCommand";
    private static final String CONFIG_TOOL = "kafka.admin.ConfigCommand";

    /// A command of Moldau.
    ///
    /// @param expected a part of its output
    private record Line(String name, List<Kind> kinds, String line, String expected, int status) {
        Line named(String other) {
            return new Line(other, kinds, line, expected, status);
        }

        Line exitingWith(int other) {
            return new Line(name, kinds, line, expected, other);
        }

        Case beside(String tool, String toolLine) {
            return beside(Peer.tool("Kafka's tool", trial -> runTool(trial, tool, toolLine)));
        }

        Case alone() {
            return beside(Floors.emptyJvm());
        }

        private Case beside(Peer peer) {
            var unit = kinds.getLast().name().toLowerCase(Locale.ROOT).replace("acl", "ACL");
            // Deriving the keys of more users would take most of the suite's time.
            int divisor = kinds.getLast() == USERS ? 5 : 1;
            return new Case(name, unit, SMALL / divisor, USUAL / divisor, this::run, peer);
        }

        private void run(Trial trial) throws Exception {
            var fixture = trial.fixture();
            var cluster = Population.of(trial, BrokerType.MOLDAU, kinds).cluster();
            Files.writeString(
                    fixture.file("event.avsc"), Population.schema(10 * USUAL + trial.size()));
            Files.writeString(fixture.file("password"), "secret");
            var command = fixture.command(cluster, words(line, trial, " "));
            requireText(trial.time(command, status), expand(expected, trial, " "));
        }

        private void runTool(Trial trial, String tool, String toolLine) throws Exception {
            var cluster = Population.of(trial, BrokerType.KAFKA, kinds).cluster();
            var all = "--bootstrap-server %s %s".formatted(cluster.bootstrapServers(), toolLine);
            var command = trial.fixture().kafkaTool(tool, words(all, trial, " --group "));
            requireText(trial.time(command), expand(expected, trial, " "));
        }
    }

    private CommandCases() {}

    static List<Case> all() {
        var topics = List.of(TOPICS);
        var groups = List.of(TOPICS, GROUPS);
        var subjects = List.of(SUBJECTS);
        var wide = Population.WIDE_GROUP;
        return List.of(
                line(topics, "topics list", "TOPIC").beside(TOPIC_TOOL, "--list"),
                line(topics, "topics describe", "TOPIC").beside(TOPIC_TOOL, "--describe"),
                line(topics, "topics create new-SIZE -p 6", "new-SIZE")
                        .beside(TOPIC_TOOL, "--create --topic new-SIZE --partitions 6"),
                line(topics, "topics alter TOPIC -c retention.ms=20d", "TOPIC").alone(),
                line(topics, "topics explain TOPIC", "").alone(),
                line(groups, "topics empty " + Population.topic(0), wide)
                        .named("topics empty, a preview")
                        .alone(),
                line(topics, "configs describe topic TOPIC", "retention.ms")
                        .beside(CONFIG_TOOL, "--describe --topic TOPIC"),
                line(groups, "groups list", "GROUP").beside(GROUP_TOOL, "--list --state"),
                line(groups, "groups describe GROUPS", Population.group(0))
                        .named("groups describe, a tenth of the groups")
                        .beside(GROUP_TOOL, "--describe --group GROUPS"),
                line(groups, "groups describe " + wide, "TOPIC")
                        .named("groups describe, a group on all topics")
                        .beside(GROUP_TOOL, "--describe --group " + wide),
                line(
                                groups,
                                "groups reset-offsets %s --to earliest --execute".formatted(wide),
                                "TOPIC")
                        .beside(
                                GROUP_TOOL,
                                "--reset-offsets --all-topics --to-earliest --execute --group "
                                        + wide),
                line(groups, "groups explain " + wide, wide).alone(),
                line(groups, "cluster health", "healthy").alone(),
                line(groups, "cluster check", "not ready").exitingWith(13).alone(),
                line(groups, "top --once", wide).named("top").alone(),
                line(topics, "cluster info", "").alone(),
                line(topics, "nodes list", "leader").alone(),
                line(topics, "balance plan", "").named("balance plan, no moves").alone(),
                line(topics, "partitions elect", "").named("partitions elect, no changes").alone(),
                line(topics, "transactions list", "").named("transactions list, none").alone(),
                line(List.of(USERS), "users list", Population.group(0))
                        .beside(CONFIG_TOOL, "--describe --entity-type users"),
                line(List.of(USERS), "users add new-SIZE --password-file password", "new-SIZE")
                        .alone(),
                line(List.of(QUOTAS), "quotas list", "GROUP")
                        .beside(CONFIG_TOOL, "--describe --entity-type clients"),
                line(List.of(ACLS), "acls list", "GROUP").beside(TOOLS + "AclCommand", "--list"),
                line(
                                List.of(ACLS),
                                "acls explain --principal GROUP --operation Read --topic TOPIC",
                                "GROUP")
                        .alone(),
                line(subjects, "schemas list", "TOPIC-value").alone(),
                line(subjects, "schemas register new-SIZE-value event.avsc", "new-SIZE-value")
                        .alone(),
                line(List.of(TOPICS, SUBJECTS), "apply --export export-SIZE", "schemas").alone());
    }

    /// The first two words are the name.
    private static Line line(List<Kind> kinds, String line, String expected) {
        var name = String.join(" ", List.of(line.split(" ", -1)).subList(0, 2));
        return new Line(name, kinds, line, expected, 0);
    }

    private static String[] words(String line, Trial trial, String groupSeparator) {
        return expand(line, trial, groupSeparator).split(" ", -1);
    }

    private static String expand(String text, Trial trial, String groupSeparator) {
        int size = trial.size();
        var groups =
                IntStream.range(0, size / 10)
                        .mapToObj(Population::group)
                        .collect(Collectors.joining(groupSeparator));
        return text.replace("GROUPS", groups)
                .replace("GROUP", Population.group(size - 1))
                .replace("TOPIC", Population.topic(size - 1))
                .replace("SIZE", Integer.toString(size));
    }

    static void requireText(Path output, String expected) throws IOException {
        var text = Files.readString(output);
        if (!text.contains(expected)) {
            throw new IOException("the output lacks '%s': %.300s".formatted(expected, text));
        }
    }
}
