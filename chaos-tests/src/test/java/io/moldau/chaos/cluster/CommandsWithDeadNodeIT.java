package io.moldau.chaos.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.BrokerProcess;
import io.moldau.chaos.run.ClusterProcess;
import io.moldau.cli.CommandResult;
import io.moldau.cli.Main;
import io.moldau.cli.common.CliSession;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/// Runs every command against three nodes, of which node 3 is dead and has the only replica of
/// partition 2 of several topics. The commands and their expected results are in
/// `commands-with-dead-node.txt`. Then two nodes are killed for `commands-without-quorum.txt`. The
/// times are written to `commands-with-dead-node.md`.
@Tag(Tier.FULL)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class CommandsWithDeadNodeIT {
    private static final String DEAD_NODE = "commands-with-dead-node.txt";
    private static final String WITHOUT_QUORUM = "commands-without-quorum.txt";

    /// The shortest timeout of the commands' clients, for which no command may wait in silence.
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);

    /// A lookup that is repeated without a back-off sends thousands.
    private static final int REQUESTS_MAX = 300;

    /// These commands run nodes of their own, or only use files of the user or of the executable.
    private static final List<String> WITHOUT_CLUSTER =
            List.of(
                    "start",
                    "dev",
                    "restore",
                    "import",
                    "licenses",
                    "profiles set",
                    "profiles use",
                    "profiles delete",
                    "chaos sim",
                    "chaos soak",
                    "chaos run",
                    "chaos check",
                    "chaos fuzz");

    @TempDir static Path directory;

    private ClusterProcess cluster;
    private BrokerProcess source;
    private KafkaProducer<String, String> transaction;
    private String registryAddress;
    private String backupId;
    private boolean hasAuthorizer;
    private final List<String> report = new ArrayList<>();

    /// @param expected parts of the standard output or the standard error
    private record Case(String line, int status, List<String> expected) {
        static Case parse(String text) {
            var fields = List.of(text.split(" \\| ", -1));
            return new Case(
                    fields.get(1),
                    Integer.parseInt(fields.get(0)),
                    fields.subList(2, fields.size()));
        }
    }

    @BeforeAll
    void killOneNode() throws Exception {
        Files.createDirectory(directory.resolve("store"));
        Files.writeString(directory.resolve("key"), "a2V5".repeat(10) + "a2U=\n");
        Files.writeString(directory.resolve("password"), "a-long-password\n");
        Files.writeString(directory.resolve("int.avsc"), "\"int\"");
        Files.writeString(directory.resolve("long.avsc"), "\"long\"");
        Files.writeString(directory.resolve("lines"), "unsent\n");
        Files.writeString(
                directory.resolve("apply.json"),
                "{\"topics\": [{\"name\": \"orders\", \"config\": {\"retention.ms\": \"9d\"}}]}");
        registryAddress = "127.0.0.1:" + AcceptanceSupport.freePort();
        source =
                AcceptanceSupport.startBroker(
                        "dead-node-source", "schema.registry.listen=" + registryAddress);
        cluster =
                AcceptanceSupport.startCluster(
                        "dead-node",
                        3,
                        "default.replication.factor=1",
                        "min.insync.replicas=1",
                        "topic.trash.retention.ms=3600000",
                        "schema.registry.listen=127.0.0.1:0",
                        "remote.log.storage.system.enable=true",
                        "remote.storage.url=" + directory.resolve("store").toUri(),
                        "backup.key.file=" + directory.resolve("key"));
        try (var view = new ClusterView(cluster.bootstrap())) {
            view.awaitNodes(3);
            createState(view);
        }
        cluster.node(3).kill();
        await().atMost(Duration.ofMinutes(1))
                .until(() -> run("cluster health $B").text().contains("offline-partitions"));
        createStray();
    }

    private void createState(ClusterView view) throws Exception {
        var oneOnEach = Map.of(0, List.of(1), 1, List.of(2), 2, List.of(3));
        for (var topic : List.of("orders", "old", "deleted", "purged")) {
            view.create(new NewTopic(topic, oneOnEach));
        }
        view.create(
                new NewTopic("tiered", oneOnEach).configs(Map.of("remote.storage.enable", "true")));
        view.create(new NewTopic("safe", 3, (short) 3));
        transaction =
                AcceptanceSupport.clients(cluster)
                        .with(
                                Map.of(
                                        "transactional.id",
                                        "payments",
                                        "transaction.timeout.ms",
                                        900_000))
                        .producer();
        transaction.initTransactions();
        transaction.beginTransaction();
        send("orders", "old", "tiered", "safe");
        transaction.commitTransaction();
        for (var line :
                List.of(
                        "groups reset-offsets billing -t orders --to earliest --execute $B",
                        "groups reset-offsets unused -t orders --to earliest --execute $B",
                        "configs set group workers share.auto.offset.reset=earliest $B",
                        "consume orders --share workers -c 1 $B",
                        "topics create copied -p 3 -b $SOURCE",
                        "link create main --from $SOURCE --topics copied $B",
                        "link status main --wait $B",
                        "topics create switched -p 3 -b $SOURCE",
                        "link create done --from $SOURCE --topics switched $B",
                        "link status done --wait $B",
                        "link promote done --leave-source-open $B")) {
            run(line).assertSuccess();
        }
        backupId =
                run("backup create $B")
                        .assertSuccess()
                        .replaceFirst("(?s).*Created the backup (\\S+):.*", "$1");
        transaction.beginTransaction();
        send("old");
    }

    private void send(String... topics) throws Exception {
        for (var topic : topics) {
            for (int partition = 0; partition < 3; partition++) {
                transaction
                        .send(new ProducerRecord<>(topic, partition, null, "record-" + partition))
                        .get();
            }
        }
    }

    private void createStray() throws IOException {
        var stray = cluster.node(3).data().resolve("orders-2." + "0".repeat(31) + "1-stray");
        Files.createDirectory(stray);
        try (var files = Files.list(cluster.node(3).data().resolve("orders-2"))) {
            for (var file : files.toList()) {
                Files.copy(file, stray.resolve(file.getFileName()));
            }
        }
    }

    @AfterAll
    void stop() throws IOException {
        report.addFirst(
                "| Command | Status | First line after (s) | Total (s) | Requests | First line |\n|---|---|---|---|---|---|");
        Files.write(AcceptanceSupport.report("commands-with-dead-node.md"), report);
        if (transaction != null) {
            transaction.close(Duration.ZERO);
        }
        if (cluster != null) {
            cluster.close();
        }
        if (source != null) {
            source.close();
        }
    }

    @Test
    void everyCommandHasACase() throws IOException {
        var session = new CliSession(InputStream.nullInputStream(), System.out, System.err, false);
        var lines =
                Stream.concat(cases(DEAD_NODE).map(Case::line), WITHOUT_CLUSTER.stream()).toList();

        var missing =
                leaves(Main.withAllCommands(session))
                        .filter(name ->
                                lines.stream()
                                        .noneMatch(line -> (line + " ").startsWith(name + " ")));

        assertThat(missing).as("commands to add to commands-with-dead-node.txt").isEmpty();
    }

    private static Stream<String> leaves(CommandLine command) {
        return command.getSubcommands().isEmpty()
                ? Stream.of(command.getCommandSpec().qualifiedName().replaceFirst("moldau ", ""))
                : command.getSubcommands().values().stream()
                        .flatMap(CommandsWithDeadNodeIT::leaves);
    }

    @TestFactory
    Stream<DynamicTest> eachCommandReportsAtOnce() throws IOException {
        return Stream.of(
                        tests(DEAD_NODE),
                        step(
                                "consume reads a partition that gets a leader",
                                this::consumeWhileTheNodeReturns),
                        step("the quorum loses its majority", this::killMajority),
                        tests(WITHOUT_QUORUM),
                        step(
                                "a user who may not describe the quorum",
                                this::createTopicWithoutDescribe))
                .flatMap(tests -> tests);
    }

    private Stream<DynamicTest> tests(String resource) throws IOException {
        return cases(resource).map(each -> dynamicTest(each.line(), () -> check(each)));
    }

    private static Stream<DynamicTest> step(String name, Executable step) {
        return Stream.of(dynamicTest(name, step));
    }

    private void killMajority() {
        cluster.node(2).kill();
        cluster.node(3).kill();
        report.add("| **Nodes 2 and 3 are dead** | | | | | |");
    }

    private void createTopicWithoutDescribe() throws Exception {
        cluster.node(2).launch();
        cluster.node(2).awaitServing();
        // With an ACL on the cluster, other users are no longer allowed everything on it.
        run("acls allow --principal alice --operation Describe --cluster $B").assertSuccess();
        await().until(() -> run("acls list $B").text().contains("acls denials"));
        cluster.node(2).kill();

        check(Case.parse("-1 | topics create unprivileged $B | No connection can be made to node"));
    }

    private void consumeWhileTheNodeReturns() throws Exception {
        var result =
                TimedCommand.run(
                        expand("consume old -p 2 -c 1 $B"),
                        "",
                        text -> {
                            if (text.contains("old-2 has no leader")
                                    && !cluster.node(3).isAlive()) {
                                cluster.node(3).launch();
                            }
                            return false;
                        });

        assertThat(result.text()).containsSubsequence("old-2 has no leader", "record-2");
        assertThat(result.status()).isZero();
    }

    /// Only for the last cases, because the admin API then needs a login.
    private void restartWithAuthorizer() {
        hasAuthorizer = true;
        cluster.kill();
        for (var node : cluster.nodes()) {
            node.addArguments(
                    "--override",
                    "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                    "--override",
                    "allow.everyone.if.no.acl.found=true",
                    "--override",
                    "cluster.secret=0123456789abcdef0123456789abcdef");
        }
        var live = cluster.nodes().subList(0, 2);
        live.forEach(BrokerProcess::launch);
        live.forEach(BrokerProcess::awaitServing);
        run("cluster info $B").assertSuccess();
    }

    private void check(Case each) throws Exception {
        if (each.line().startsWith("acls ") && !hasAuthorizer) {
            restartWithAuthorizer();
        }
        long requestsBefore = requestCount();

        var result =
                TimedCommand.run(
                        expand(each.line()),
                        "unsent\n",
                        text ->
                                each.status() == TimedCommand.RUNNING
                                        && each.expected().stream().allMatch(text::contains));

        long requests = requestCount() - requestsBefore;
        report.add(
                String.format(
                        Locale.ROOT,
                        "| `%s` | %s | %.1f | %.1f | %s | %s |",
                        each.line().replace(" $B", ""),
                        result.status() == TimedCommand.RUNNING ? "waits" : result.status(),
                        result.untilFirstLine().toMillis() / 1000.0,
                        result.total().toMillis() / 1000.0,
                        requests,
                        result.firstLine().replace(directory.toString(), "$DIR")));
        System.out.println("$ moldau " + each.line() + "\n" + result.text());
        assertThat(result.untilFirstLine()).as(each.line()).isLessThan(REQUEST_TIMEOUT);
        assertThat(requests).as(each.line()).isLessThan(REQUESTS_MAX);
        assertThat(result.status())
                .as("%s: %s", each.line(), result.text())
                .isEqualTo(each.status());
        for (var part : each.expected()) {
            assertThat(result.text().replaceAll(" +", " ")).as(each.line()).contains(part);
        }
    }

    /// Counts the requests that the live nodes have received from all clients.
    private long requestCount() throws IOException {
        long count = 0;
        for (int id = 1; id <= 2 && cluster.node(id).isAlive(); id++) {
            try (var in = cluster.adminUri(id).resolve("/metrics").toURL().openStream()) {
                count +=
                        new String(in.readAllBytes(), UTF_8)
                                .lines()
                                .filter(line ->
                                        line.startsWith(
                                                "kafka_network_requestmetrics_totaltimems_count"))
                                .map(line -> line.substring(line.lastIndexOf(' ') + 1))
                                .mapToLong(value -> (long) Double.parseDouble(value))
                                .sum();
            }
        }
        assertThat(count).isPositive();
        return count;
    }

    private static Stream<Case> cases(String resource) throws IOException {
        try (var in = CommandsWithDeadNodeIT.class.getResourceAsStream(resource)) {
            return new String(in.readAllBytes(), UTF_8)
                    .lines()
                    .filter(line -> !line.isBlank() && !line.startsWith("#"))
                    .map(Case::parse);
        }
    }

    private CommandResult run(String line) {
        return CommandResult.of(expand(line));
    }

    private String expand(String line) {
        return line.replace("$BACKUP", String.valueOf(backupId))
                .replace("$B", "--bootstrap-server " + cluster.bootstrap())
                .replace("$ADMIN", cluster.adminUri(1).toString())
                .replace("$REGISTRY", "http://" + registryAddress)
                .replace("$SOURCE", source.bootstrap())
                .replace("$DEAD_DATA", cluster.node(3).data().toString())
                .replace("$DIR", directory.toString());
    }
}
