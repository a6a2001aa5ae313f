package io.moldau.cli.apply;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.kafka.clients.admin.ScramMechanism.SCRAM_SHA_256;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.app.InProcessNodes;
import io.moldau.broker.app.TestNodes;
import io.moldau.cli.CommandResult;
import io.moldau.cli.common.ExitStatus;
import io.moldau.metadata.MetadataCommand.AlterUser;
import io.moldau.testing.Tier;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Two teams keep their set-up of a secured cluster in one directory. Each test starts from a
/// cluster that matches it.
class TeamsTest {
    private static final String MATCHES = "The cluster matches the files. Nothing was changed.\n";

    private static final String BOB =
            """
              - name: payments-bob
                passwordFile: ../.secrets/bob
                quotas: {consumer_byte_rate: 1MiB}
                acls:
                  - {topic: payments-orders, operations: [Read, Write]}
            """;

    private static final Map<String, String> FILES =
            Map.of(
                    "platform.yaml",
                    """
                    owns: {users: [guest, <default>], ips: ['*']}
                    cluster:
                      config: {log.retention.ms: 30d, compression.type: zstd}
                      schemaRegistry: {compatibility: forward}
                    quotas:
                      - {user: <default>, config: {request_percentage: 200.5}}
                      - {ip: 127.0.0.9, config: {connection_creation_rate: 10}}
                    users:
                      - {name: guest, hasPassword: true}
                    """,
                    "payments/topics.yaml",
                    """
                    owns: {topics: [payments-*], subjects: [payments-*], groups: [payments-ledger]}
                    ignores: {topics: ['*-changelog']}
                    x-durable: &durable
                      retention.ms: 7d  # for the auditors
                      cleanup.policy: [compact, delete]
                    topics:
                      - name: payments-orders
                        partitions: 2
                        config:
                          <<: *durable
                          min.cleanable.dirty.ratio: .50
                          preallocate: FALSE
                          segment.bytes: +2097152
                      - {name: payments-refunds, config: *durable}
                    groups:
                      - {name: payments-ledger, config: {consumer.session.timeout.ms: 50s}}
                    schemas:
                      - subject: payments-orders-value
                        file: order.avsc
                        references: [{name: Money, subject: payments-money}]
                        metadata: {properties: {owner: payments, major: 1}}
                        config: {compatibility: FULL, normalize: true}
                      - subject: payments-money
                        versions: [{file: money-1.avsc}, {file: money-2.avsc}]
                    """,
                    "payments/access.yaml",
                    """
                    owns: {users: [payments-*]}
                    ignores: {users: [search-*]}
                    users:
                      - name: payments-ci
                        passwordFile: ../.secrets/ci
                        acls:
                          - {topic: payments-, prefixed: true, operations: All}
                          - {group: payments-, prefixed: true, operations: All}
                    """
                            + BOB,
                    "search/search.yml",
                    """
                    owns: search-*
                    topics:
                      - name: search-queries
                    ---
                    users:
                      - name: search-indexer
                        passwordFile: ../.secrets/ci
                        acls:
                          - {topic: payments-orders, operations: [Read]}
                          - {topic: search-queries, operations: [Write], deny: true, host: 127.0.0.2}
                    quotas:
                      - {clientId: search-batch, config: {producer_byte_rate: 1e6}}
                    schemas:
                      - {subject: search-queries-value, file: query.json}
                      - {subject: search-queries-key, file: key.proto}
                    groups: []
                    """,
                    "payments/order.avsc",
                    "{\"type\": \"record\", \"name\": \"Order\", \"fields\": [{\"name\": \"sum\", \"type\": \"Money\"}]}",
                    "payments/money-1.avsc",
                    "{\"type\": \"record\", \"name\": \"Money\", \"fields\": []}",
                    "payments/money-2.avsc",
                    "{\"type\": \"record\", \"name\": \"Money\", \"fields\": [{\"name\": \"cents\", \"type\": \"long\", \"default\": 0}]}",
                    "search/query.json",
                    "{\"type\": \"object\", \"properties\": {\"text\": {\"type\": \"string\"}}}",
                    "search/key.proto",
                    "syntax = \"proto3\";\n// The key.\nmessage Key { string id = 1; }\n");

    @TempDir static Path directory;
    private static Path setup;
    private static InProcessNodes nodes;
    private static String firstRun;

    @BeforeAll
    static void start() throws IOException {
        setup = directory.resolve("setup");
        nodes = cluster("first");
        write(".secrets/root", TestNodes.PASSWORD);
        write(".secrets/ci", "the ci's");
        write(".secrets/bob", "bob's");
        writeFiles();
        firstRun = run("apply " + setup).assertSuccess();
    }

    private static InProcessNodes cluster(String name) {
        var settings = new HashMap<>(TestNodes.SECURED);
        settings.put("schema.registry.listen", "127.0.0.1:0");
        return TestNodes.withApi(directory.resolve(name), 1, settings);
    }

    private static void writeFiles() throws IOException {
        for (var file : FILES.entrySet()) {
            write(file.getKey(), file.getValue());
        }
    }

    private static void write(String name, String text) throws IOException {
        Files.createDirectories(setup.resolve(name).getParent());
        Files.writeString(setup.resolve(name), text);
    }

    private static void edit(String name, String old, String replacement) throws IOException {
        assertThat(FILES.get(name)).contains(old);
        write(name, FILES.get(name).replace(old, replacement));
    }

    @AfterEach
    void restore() throws IOException {
        for (var file : FILES.entrySet()) {
            if (!Files.readString(setup.resolve(file.getKey())).equals(file.getValue())) {
                writeFiles();
                assertThat(run("apply --prune --yes " + setup).assertSuccess())
                        .doesNotContain("kept");
            }
        }
    }

    @AfterAll
    static void stop() {
        nodes.close();
    }

    private static CommandResult run(
            InProcessNodes cluster, String user, String secret, String line, String input) {
        return run(cluster, user, secret, line, new ByteArrayInputStream(input.getBytes(UTF_8)));
    }

    private static CommandResult run(
            InProcessNodes cluster, String user, String secret, String line, InputStream input) {
        return CommandResult.of(
                "%s -b %s --user %s --user-password-file %s"
                        .formatted(
                                line,
                                cluster.bootstrap(),
                                user,
                                setup.resolve(".secrets/" + secret)),
                input);
    }

    private static CommandResult run(String line) {
        return run(nodes, "root", "root", line, "");
    }

    private static CommandResult asTeam(String line) {
        return run(nodes, "payments-ci", "ci", line, "");
    }

    private static CommandResult asBob(String line) {
        return run(nodes, "payments-bob", "bob", line, "a\n");
    }

    @Test
    void aSecondRunChangesNothingAndSaysSo() {
        var before = nodes.node(1).image();

        assertThat(run("apply " + setup).assertSuccess()).isEqualTo(MATCHES);
        assertThat(run("apply --check " + setup).assertSuccess()).isEqualTo(MATCHES);
        assertThat(run("apply --format json " + setup).assertSuccess()).startsWith("[]");
        assertThat(nodes.node(1).image().users()).isEqualTo(before.users());
        assertThat(firstRun)
                .contains(
                        "Created the topic search-queries.",
                        "Created the user payments-bob.",
                        "money-2.avsc in payments-money.");
        assertThat(run("schemas show payments-orders-value").text()).contains("payments-money");
    }

    @Test
    void theCheckFindsEachKindOfDriftAndPruningRepairsIt() throws IOException {
        write(".other.avsc", "\"string\"");
        Stream.of(
                        "configs set topic payments-orders retention.ms=90d segment.ms=60000",
                        "configs set group payments-ledger consumer.heartbeat.interval.ms=6000",
                        "configs set group search-extra consumer.heartbeat.interval.ms=6000",
                        "configs set brokers message.max.bytes=2000000",
                        "topics create payments-extra",
                        "topics delete search-queries",
                        "acls allow --principal payments-bob --operation Alter --cluster",
                        "users password payments-bob --password-file "
                                + setup.resolve(".secrets/ci"),
                        "quotas set --for-user payments-ci producer_byte_rate=5",
                        "schemas register search-extra " + setup.resolve(".other.avsc"))
                .forEach(line -> run(line).assertSuccess());

        var check = run("apply --check " + setup);

        assertThat(check.status()).isEqualTo(ExitStatus.DRIFT);
        assertThat(check.text())
                .contains(
                        "Would set retention.ms of payments-orders to 604800000 (from 7776000000).",
                        "No file lists the setting segment.ms=60000 of payments-orders.",
                        "consumer.heartbeat.interval.ms=6000 of the group payments-ledger",
                        "consumer.heartbeat.interval.ms=6000 of the group search-extra",
                        "message.max.bytes=2000000 of the cluster",
                        "No file lists the topic payments-extra",
                        "Would create the topic search-queries.",
                        "Would remove the ACL that allows Alter to User:payments-bob on the cluster.",
                        "Would set the password of payments-bob.",
                        "the quota producer_byte_rate=5 of user payments-ci",
                        "No file lists the subject search-extra.",
                        "11 differences");
        assertThat(run("apply --prune --yes " + setup).assertSuccess())
                .contains("Made 11 changes.");
        assertThat(run("apply --check " + setup).assertSuccess()).isEqualTo(MATCHES);
    }

    @Test
    @Tag(Tier.FULL)
    void theSamePasswordWithAnotherSaltIsNoDrift() {
        run("users password payments-bob --password-file " + setup.resolve(".secrets/bob"))
                .assertSuccess();

        assertThat(run("apply --check " + setup).assertSuccess()).isEqualTo(MATCHES);
    }

    @Test
    void aRemovedMemberIsDriftUntilPruningRevokesItsAccess() throws IOException {
        var payments = setup.resolve("payments");
        edit("payments/access.yaml", BOB, "");

        assertThat(run("apply " + payments).assertSuccess())
                .contains("No file lists the user payments-bob.");
        assertThat(run("apply --check " + payments).status()).isEqualTo(ExitStatus.DRIFT);
        asBob("topics list").assertSuccess();

        assertThat(run("apply --prune " + payments).text())
                .contains("This removes the user payments-bob", "Not confirmed");
        assertThat(run("apply --prune --yes " + payments).assertSuccess())
                .contains("Made 4 changes.");

        assertThat(asBob("topics list").text()).contains("Authentication failed");
        assertThat(run("acls list").text() + run("quotas list").text() + run("users list").text())
                .doesNotContain("payments-bob")
                .contains("search-indexer", "search-batch");
        assertThat(run("apply --check " + setup).assertSuccess()).isEqualTo(MATCHES);
    }

    @Test
    void aUserWhosePasswordCannotBeRemovedKeepsItsDenialsAndQuotas() throws IOException {
        edit(
                "payments/access.yaml",
                "operations: [Read, Write]}",
                "operations: [Read], deny: true}");
        run("apply " + setup).assertSuccess();
        edit("payments/access.yaml", BOB, "");
        // Another administrator changes the user while the command waits.
        var confirmation =
                new ByteArrayInputStream("delete\n".getBytes(UTF_8)) {
                    @Override
                    public synchronized int read(byte[] bytes, int offset, int length) {
                        if (pos == 0) {
                            var deletion =
                                    new AlterUser("payments-bob", Map.of(), Set.of(SCRAM_SHA_256));
                            nodes.quorum(1).submit(deletion).join();
                        }
                        return super.read(bytes, offset, length);
                    }
                };

        var result = run(nodes, "root", "root", "apply --prune " + setup, confirmation);

        assertThat(result.status()).isEqualTo(ExitStatus.FAILURE);
        assertThat(result.text())
                .contains(
                        "the password of payments-bob", "Did not remove the ACL that denies Read");
        assertThat(run("acls list").text()).contains("payments-bob");
        assertThat(run("quotas list").text()).contains("payments-bob");
    }

    @Test
    void theCommandsOwnUserIsNotPrunedInAnySpellingOfItsLogin() throws IOException {
        edit(
                "payments/access.yaml",
                "{topic: payments-orders, operations: [Read, Write]}",
                "{cluster: true, operations: [All]}");
        run("apply " + setup.resolve("payments/access.yaml")).assertSuccess();
        write(".self.yaml", "{owns: {users: [payments-bob]}, users: []}");
        write(
                ".bob.properties",
                """
                security.protocol=SASL_PLAINTEXT
                sasl.mechanism=SCRAM-SHA-512
                sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username='payments-bob' password="bob's";
                """);

        var result =
                CommandResult.of(
                        "apply --prune %s -b %s --command-config %s"
                                .formatted(
                                        setup.resolve(".self.yaml"),
                                        nodes.bootstrap(),
                                        setup.resolve(".bob.properties")));

        assertThat(result.assertSuccess()).contains("No file lists payments-bob. It is not pruned");
    }

    @Test
    void aUserThatIsRemovedFromFilesWithoutOwnsIsDrift() throws IOException {
        write(".old.json", "{\"users\": [{\"name\": \"guest\"}]}");

        var check = run("apply --check " + setup.resolve(".old.json"));

        assertThat(check.status()).isEqualTo(ExitStatus.DRIFT);
        assertThat(check.text())
                .contains("No file lists User:payments-bob, which keeps its access.")
                .doesNotContain("root");
        assertThat(run("apply --prune " + setup.resolve(".old.json")).status())
                .isEqualTo(ExitStatus.USAGE);
    }

    @Test
    @Tag(Tier.FULL)
    void anotherTeamsAclIsReportedUnlessItIsIgnoredAndIsNeverPruned() throws IOException {
        edit("payments/access.yaml", "ignores: {users: [search-*]}\n", "");

        assertThat(run("apply --prune " + setup.resolve("payments")).assertSuccess())
                .contains(
                        "Read to User:search-indexer on topic payments-orders, and the files do not own that user",
                        "Nothing was changed.");
    }

    @Test
    void aTeamAppliesItsOwnFilesWithItsOwnRights() throws IOException {
        edit(
                "payments/topics.yaml",
                "topics:\n  - name",
                "topics:\n  - name: payments-new\n  - name");
        asTeam("topics create payments-app-changelog").assertSuccess();
        var topics = setup.resolve("payments/topics.yaml");

        assertThat(asTeam("apply --prune " + topics).assertSuccess())
                .contains("Created the topic payments-new.", "Made 1 change.");
        assertThat(asTeam("apply --check " + topics).assertSuccess()).isEqualTo(MATCHES);
        var foreign = asTeam("apply " + setup.resolve("search"));
        assertThat(foreign.status()).isEqualTo(ExitStatus.FAILURE);
        assertThat(foreign.text())
                .contains("Could not apply the topic search-queries", "Nothing was changed.");
        asTeam("topics delete payments-app-changelog").assertSuccess();
    }

    @ParameterizedTest
    @ValueSource(strings = {"topics", "subjects", "groups", "users", "clientIds"})
    void tooFewRightsDoNotLookLikeNoDrift(String kind) throws IOException {
        write(".blind.yaml", "owns: {%s: [search-*]}".formatted(kind));

        var check = asTeam("apply --check " + setup.resolve(".blind.yaml"));

        assertThat(check.status()).isEqualTo(ExitStatus.UNCHECKED);
        assertThat(check.text())
                .contains("Could not look for", "That needs the operation Describe");
    }

    @Test
    @Tag(Tier.FULL)
    void aReaderChecksAllButThePasswords() throws IOException {
        edit(
                "payments/access.yaml",
                "{topic: payments-orders, operations: [Read, Write]}",
                "{cluster: true, operations: [Describe, DescribeConfigs]}");
        var access = setup.resolve("payments/access.yaml");
        run("apply " + access).assertSuccess();

        var check = asBob("apply --check " + access);

        assertThat(check.status()).isEqualTo(ExitStatus.UNCHECKED);
        assertThat(check.text())
                .contains("Could not check the password of payments-ci", "--skip-passwords");
        assertThat(asBob("apply --check --skip-passwords " + access).assertSuccess())
                .isEqualTo(MATCHES);
    }

    @Test
    @Tag(Tier.FULL)
    void aRevertedSchemaIsDriftAndAnUnlistedSettingOfASubjectIsPruned() throws IOException {
        edit("payments/topics.yaml", ", {file: money-2.avsc}]", "]");
        assertThat(run("apply --check " + setup).text())
                .contains("money-1.avsc is version 1 of payments-money, but the latest is 2.");

        edit("payments/topics.yaml", ", normalize: true}", "}");
        assertThat(run("apply --prune " + setup).assertSuccess())
                .contains("Removed the setting normalize=true of payments-orders-value.");
        assertThat(run("apply --check " + setup).assertSuccess()).isEqualTo(MATCHES);
    }

    @Test
    void aTopicIsDeletedOnlyAfterAConfirmation() throws IOException {
        edit("payments/topics.yaml", "  - {name: payments-refunds, config: *durable}\n", "");

        assertThat(run("apply --yes " + setup).assertSuccess())
                .contains("No file lists the topic payments-refunds");
        assertThat(run("apply --prune --dry-run " + setup).assertSuccess())
                .contains("Would delete the topic payments-refunds");
        assertThat(run("apply --prune " + setup).text())
                .contains("This deletes the topic payments-refunds", "Not confirmed");
        assertThat(run("topics list").text()).contains("payments-refunds");

        run(nodes, "root", "root", "apply --prune " + setup, "delete\n").assertSuccess();

        assertThat(run("topics list").text()).doesNotContain("payments-refunds");
    }

    @Test
    @Tag(Tier.FULL)
    void aSettingThatDeletesRecordsNeedsAConfirmation() throws IOException {
        edit(
                "search/search.yml",
                "- name: search-queries",
                "- {name: search-queries}\n  - {name: search-log}");
        run("apply " + setup).assertSuccess();
        run(nodes, "root", "root", "produce search-log", "a\n").assertSuccess();
        edit(
                "search/search.yml",
                "- name: search-queries",
                "- {name: search-queries}\n  - {name: search-log, config: {retention.ms: 7}}");

        var result = run("apply " + setup);

        assertThat(result.status()).isEqualTo(ExitStatus.FAILURE);
        assertThat(result.text()).contains("search-log", "7 ms", "Not confirmed");
        assertThat(run("topics describe search-log").text()).doesNotContain("retention.ms=7");
    }

    @ParameterizedTest
    @ValueSource(strings = {"owns: search-*\n", "owns: search-*\ntopics:\n", "owns: '*'\n"})
    void aTruncatedFilePrunesNothing(String text) throws IOException {
        write("search/search.yml", text);

        var result = run("apply --prune --yes " + setup.resolve("search/search.yml"));

        assertThat(result.status()).isEqualTo(ExitStatus.USAGE);
        assertThat(result.text()).contains("search.yml, line 1: ", "may be missing or cut off");
        assertThat(run("topics list").text()).contains("search-queries");
    }

    @Test
    @Tag(Tier.FULL)
    void anInvalidSchemaOrClusterSettingChangesNothing() throws IOException {
        edit(
                "search/search.yml",
                "- name: search-queries",
                "- name: search-early\n  - name: search-queries");
        write("search/key.proto", "message {");
        var schema = run("apply " + setup);
        write("search/key.proto", FILES.get("search/key.proto"));
        edit("platform.yaml", "log.retention.ms", "log.retnetion.ms");
        var setting = run("apply " + setup);

        assertThat(schema.text()).contains("search.yml, line 16: ", "key.proto: Invalid schema");
        assertThat(setting.text())
                .contains("platform.yaml, line 3: ", "Did you mean log.retention.ms?");
        assertThat(run("topics list").text()).doesNotContain("search-early");
    }

    @Test
    @Tag(Tier.FULL)
    void anIncompatibleSchemaFailsInTheDryRunToo() throws IOException {
        write("payments/order.avsc", "[\"Money\"]");

        for (var options : List.of("apply --dry-run ", "apply ")) {
            var result = run(options + setup);

            assertThat(result.status()).isEqualTo(ExitStatus.FAILURE);
            assertThat(result.text())
                    .contains("Could not apply the subject payments-orders-value", "incompatible");
        }
    }

    @Test
    void anExportHasNoSecretsAndGivesAnEqualCluster() throws IOException {
        var exported = directory.resolve("exported");
        var again = directory.resolve("again");
        run("apply --export " + exported).assertSuccess();
        assertThat(run("apply --check " + exported).assertSuccess()).isEqualTo(MATCHES);
        assertThat(contentOf(exported).toString())
                .contains("payments-bob")
                .doesNotContain("bob's", "root", "__GLOBAL");

        try (var empty = cluster("second")) {
            var withoutPasswords = run(empty, "root", "root", "apply " + exported, "");
            assertThat(withoutPasswords.status()).isEqualTo(ExitStatus.FAILURE);
            assertThat(withoutPasswords.text()).contains("payments-bob has no password.");
            assertThat(run(empty, "root", "root", "apply " + setup, "").assertSuccess())
                    .contains("Created the user payments-bob.", "Made 3 changes.");
            run(empty, "root", "root", "apply --export " + again, "").assertSuccess();
            assertThat(empty.node(1).image().quotas()).isEqualTo(nodes.node(1).image().quotas());
        }

        assertThat(contentOf(again)).isEqualTo(contentOf(exported));
    }

    @Test
    @Tag(Tier.FULL)
    void anExportWithTooFewRightsWritesNothing() {
        var result = asTeam("apply --export " + directory.resolve("partial"));

        assertThat(result.status()).isEqualTo(ExitStatus.FAILURE);
        assertThat(directory.resolve("partial")).doesNotExist();
    }

    private static Map<Path, String> contentOf(Path root) throws IOException {
        var content = new TreeMap<Path, String>();
        try (var files = Files.walk(root)) {
            for (var file : files.filter(Files::isRegularFile).toList()) {
                content.put(root.relativize(file), Files.readString(file));
            }
        }
        return content;
    }
}
