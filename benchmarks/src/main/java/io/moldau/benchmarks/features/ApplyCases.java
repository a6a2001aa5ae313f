package io.moldau.benchmarks.features;

import io.moldau.benchmarks.compare.BrokerType;
import io.moldau.benchmarks.compare.Cluster;
import io.moldau.benchmarks.compare.Measurement;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.NullMarked;

/// `moldau apply` with a file of topics, and with one of subjects. The floor for topics is a
/// running Java admin client that sends only the requests that read or change them.
@NullMarked
final class ApplyCases {
    private static final int SMALL = 10;
    private static final int USUAL = 200;
    private static final String RETENTION = "retention.ms";
    private static final String LONG_MS = "2592000000";
    private static final String SHORT_MS = "86400000";

    private interface AdminAction {
        void run(Admin admin, List<String> topics) throws Exception;
    }

    private ApplyCases() {}

    static Suite suite() {
        return new Suite(
                "apply",
                List.of(
                        topics("apply: create", ApplyCases::create, ApplyCases::createFloor),
                        topics("apply: no change", ApplyCases::repeat, floor(ApplyCases::read)),
                        topics(
                                "apply --check",
                                trial -> repeat(trial, "--check"),
                                floor(ApplyCases::read)),
                        topics(
                                "apply: lower the retention",
                                ApplyCases::lowerRetention,
                                floor(ApplyCases::alter)),
                        new Case(
                                "apply: register subjects",
                                "subjects",
                                SMALL,
                                USUAL,
                                ApplyCases::register,
                                Floors.syncs()),
                        new Case(
                                "apply --check: subjects",
                                "subjects",
                                SMALL,
                                USUAL,
                                ApplyCases::checkSubjects,
                                Floors.emptyJvm())));
    }

    private static Case topics(String name, Trial.Action action, Trial.Action floor) {
        return new Case(name, "topics", SMALL, USUAL, action, Peer.floor("admin client", floor));
    }

    private static void create(Trial trial) throws Exception {
        trial.time(apply(trial, topicsFile(trial, LONG_MS)));
        requireRetention(trial, LONG_MS);
    }

    private static void repeat(Trial trial, String... options) throws Exception {
        var file = topicsFile(trial, LONG_MS);
        trial.run(apply(trial, file));
        trial.time(apply(trial, file, options));
    }

    private static void lowerRetention(Trial trial) throws Exception {
        trial.run(apply(trial, topicsFile(trial, LONG_MS)));
        trial.time(apply(trial, topicsFile(trial, SHORT_MS), "--yes"));
        requireRetention(trial, SHORT_MS);
    }

    private static void register(Trial trial) throws Exception {
        var output = trial.time(apply(trial, subjectsFile(trial)));
        CommandCases.requireText(output, names(trial, "app").getLast());
    }

    private static void checkSubjects(Trial trial) throws Exception {
        var file = subjectsFile(trial);
        trial.run(apply(trial, file));
        trial.time(apply(trial, file, "--check"));
    }

    private static void createFloor(Trial trial) throws Exception {
        var admin = adminOf(trial);
        trial.time(() -> createMissing(admin, names(trial, "floor")));
    }

    private static void createMissing(Admin admin, List<String> names) throws Exception {
        var existing = admin.listTopics().names().get();
        var topics =
                names.stream()
                        .filter(name -> !existing.contains(name))
                        .map(name ->
                                new NewTopic(name, 1, (short) 1)
                                        .configs(Map.of(RETENTION, LONG_MS)))
                        .toList();
        admin.createTopics(topics).all().get();
    }

    private static Trial.Action floor(AdminAction action) {
        return trial -> {
            var admin = adminOf(trial);
            var topics = names(trial, "floor");
            createMissing(admin, topics);
            trial.time(() -> action.run(admin, topics));
        };
    }

    private static void read(Admin admin, List<String> topics) throws Exception {
        admin.describeTopics(topics).allTopicNames().get();
        admin.describeConfigs(resources(topics)).all().get();
    }

    private static void alter(Admin admin, List<String> topics) throws Exception {
        read(admin, topics);
        var change =
                new AlterConfigOp(new ConfigEntry(RETENTION, "3600000"), AlterConfigOp.OpType.SET);
        var changes = new HashMap<ConfigResource, Collection<AlterConfigOp>>();
        resources(topics).forEach(resource -> changes.put(resource, List.of(change)));
        admin.incrementalAlterConfigs(changes).all().get();
    }

    private static void requireRetention(Trial trial, String ms) throws Exception {
        var configs = adminOf(trial).describeConfigs(resources(names(trial, "app"))).all().get();
        Measurement.expect(
                "topics with the retention",
                trial.size(),
                configs.values().stream()
                        .filter(each -> each.get(RETENTION).value().equals(ms))
                        .count());
    }

    private static String topicsFile(Trial trial, String retentionMs) throws IOException {
        var lines =
                new ArrayList<>(
                        List.of("owns: {topics: [app-%s-*]}".formatted(trial.size()), "topics:"));
        for (var name : names(trial, "app")) {
            lines.add(
                    "  - {name: %s, partitions: 1, config: {%s: %s}}"
                            .formatted(name, RETENTION, retentionMs));
        }
        return Files.write(trial.fixture().file("topics.yaml"), lines).toString();
    }

    private static String subjectsFile(Trial trial) throws IOException {
        var lines = new ArrayList<>(List.of("schemas:"));
        for (var name : names(trial, "app")) {
            Files.writeString(
                    trial.fixture().file(name + ".avsc"),
                    Population.schema(trial.size() + lines.size()));
            lines.add("  - {subject: %s-value, file: %s.avsc}".formatted(name, name));
        }
        return Files.write(trial.fixture().file("subjects.yaml"), lines).toString();
    }

    private static ProcessBuilder apply(Trial trial, String file, String... options)
            throws Exception {
        var command = trial.fixture().command(clusterOf(trial), "apply", file);
        command.command().addAll(List.of(options));
        return command;
    }

    private static List<String> names(Trial trial, String prefix) {
        return IntStream.range(0, trial.size())
                .mapToObj(index -> "%s-%s-%s".formatted(prefix, trial.size(), index))
                .toList();
    }

    private static List<ConfigResource> resources(List<String> topics) {
        return topics.stream()
                .map(name -> new ConfigResource(ConfigResource.Type.TOPIC, name))
                .toList();
    }

    private static Admin adminOf(Trial trial) throws Exception {
        return trial.fixture().clients(clusterOf(trial)).admin();
    }

    private static Cluster clusterOf(Trial trial) throws Exception {
        return Population.of(trial, BrokerType.MOLDAU, List.of()).cluster();
    }
}
