package io.moldau.cli.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.app.BrokerNode;
import io.moldau.broker.app.InProcessNodes;
import io.moldau.cli.CommandResult;
import io.moldau.cli.common.ExitStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ApplyCommandTest {
    @TempDir static Path directory;
    private static BrokerNode node;

    @BeforeAll
    static void start() throws IOException {
        Files.writeString(directory.resolve("password"), "secret\n");
        node =
                InProcessNodes.startNode(
                        Map.of(
                                "log.dir", directory.resolve("data").toString(),
                                "authorizer.class.name",
                                        "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                                "super.users", "User:ANONYMOUS"));
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static CommandResult run(String line) {
        return CommandResult.of(line + " -b 127.0.0.1:" + node.listeners().getFirst().port());
    }

    private static Path file(String json) throws IOException {
        return Files.writeString(directory.resolve("resources.json"), json.replace('\'', '"'));
    }

    private static CommandResult apply(String json) throws IOException {
        return run("apply " + file(json));
    }

    @Test
    void createsATopicOnce() throws IOException {
        var json =
                "{'topics': [{'name': 'once', 'partitions': 2, 'config': {'retention.ms': '1h'}}]}";

        assertThat(apply(json).assertSuccess())
                .containsPattern("topic +once +changed +Created the topic once.");
        assertThat(apply(json).assertSuccess())
                .isEqualTo("The cluster matches the files. Nothing was changed.\n");
        assertThat(run("topics describe once").text()).contains("retention.ms=3600000");
    }

    @Test
    void addsPartitionsAndSettingsAndKeepsTheOtherSettings() throws IOException {
        run("topics create grown -p 1 -c retention.ms=5 -c segment.ms=60000").assertSuccess();

        apply("{'topics': [{'name': 'grown', 'partitions': 3, 'config': {'retention.ms': 7}}]}")
                .assertSuccess();

        assertThat(run("topics describe grown").text())
                .contains("retention.ms=7", "segment.ms=60000");
        assertThat(run("topics list").text()).containsPattern("grown +3 ");
    }

    @Test
    void dryRunNamesEachChangeEndsWithTheRemovalsAndChangesNothing() throws IOException {
        run("topics create planned -p 1 -c retention.ms=86400000").assertSuccess();
        run("acls allow --principal planner --operation Write --topic planned").assertSuccess();
        var resources =
                file(
                        """
                        {'topics': [{'name': 'unborn'},
                          {'name': 'planned', 'partitions': 2, 'config': {'retention.ms': '1h', 'segment.ms': 60000}}],
                         'users': [{'name': 'planner', 'passwordFile': 'password',
                           'acls': [{'topic': 'planned', 'operations': ['Read']}]}]}
                        """);
        var state = List.of("topics list", "topics describe planned", "acls list", "users list");
        var before = state.stream().map(line -> run(line).text()).toList();

        var output = run("apply --dry-run " + resources).assertSuccess();

        assertThat(output)
                .containsSubsequence(
                        "Would create the topic unborn.",
                        "Would add 1 partition to planned, so keys map to other partitions.",
                        "Would set segment.ms of planned to 60000 (from 604800000).",
                        "Would add the ACL that allows Read to User:planner on topic planned.",
                        "Would create the user planner.",
                        "Would set retention.ms of planned to 3600000 (from 86400000). Retention then deletes records older than 60 min.",
                        "Would remove the ACL that allows Write to User:planner on topic planned.",
                        "Dry run: 5 changes and 2 removals. Nothing was changed.");
        assertThat(state.stream().map(line -> run(line).text())).isEqualTo(before);
    }

    @ParameterizedTest
    @CsvSource({
        "delete, retention.bytes, 1000, would_remove",
        "delete, retention.ms, -1, would_change",
        "delete, cleanup.policy, compact, would_remove",
        "compact, cleanup.policy, 'compact,delete', would_remove",
        "compact, retention.ms, 1000, would_change",
        "delete, cleanup.policy, never, failed"
    })
    void dryRunTellsWhetherASettingRemovesRecords(
            String policy, String name, String value, String result) throws IOException {
        var topic = "dry-" + Integer.toHexString((policy + name + value).hashCode());
        run("topics create %s -c cleanup.policy=%s".formatted(topic, policy)).assertSuccess();
        var resources =
                file(
                        "{'topics': [{'name': '%s', 'config': {'%s': '%s'}}]}"
                                .formatted(topic, name, value));

        assertThat(run("apply --dry-run --format json " + resources).text())
                .containsPattern("\"result\": ?\"" + result);
    }

    @Test
    void dryRunPredictsACollisionAndAnInvalidAcl() throws IOException {
        var resources =
                file(
                        """
                        {'topics': [{'name': 'twin.x'}, {'name': 'twin_x'}],
                         'users': [{'name': 'roaming', 'acls': [{'topic': 'twin.x', 'host': 'a.test', 'operations': ['Read']}]}]}
                        """);

        var result = run("apply --dry-run " + resources);

        assertThat(result.status()).isOne();
        assertThat(result.text())
                .contains(
                        "Could not apply the topic twin_x",
                        "Could not apply the ACLs of User:roaming")
                .containsOnlyOnce("Would");
    }

    @Test
    void reportsTheChangesThatItDoesNotMake() throws IOException {
        run("topics create kept -p 2").assertSuccess();

        var result =
                apply("{'topics': [{'name': 'kept', 'partitions': 1, 'replicationFactor': 2}]}");

        assertThat(result.assertSuccess())
                .contains("keeps its 2 partitions", "topics alter kept --replication-factor 2");
    }

    @Test
    void replacesTheAclsOfOnlyTheUsersThatListAcls() throws IOException {
        run("acls allow --principal shop --operation Read,Write --topic orders").assertSuccess();
        run("acls allow --principal audit --operation Write --topic orders").assertSuccess();

        apply(
                        """
                        {'users': [
                          {'name': 'audit', 'passwordFile': 'password'},
                          {'name': 'shop', 'acls': [
                            {'topic': 'orders', 'operations': ['Read']},
                            {'group': 'x-', 'prefixed': true, 'deny': true, 'host': '127.0.0.2', 'operations': ['All']}]}]}
                        """)
                .assertSuccess();

        assertThat(run("acls list --principal shop").text())
                .containsPattern("orders +Literal +User:shop +Allow +Read")
                .containsPattern("x- +Prefixed +User:shop +Deny +All +127.0.0.2")
                .doesNotContain("Write");
        assertThat(run("acls list --principal audit").text()).contains("Write");
        assertThat(run("users list").text()).contains("audit").doesNotContain("shop");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    {'name': 'a', 'acl': []}                                     | There is no field 'acl'
                    {'name': 'a'}, {'name': 'User:a'}                            | listed twice
                    {'name': 'user:a'}                                           | Write 'a'
                    {'name': 'a '}                                               | ends with a space
                    {'name': 'a', 'acls': [{'topic': 't*', 'operations': ['All']}]} | is a pattern
                    {'name': 'a', 'name': 'b'}                                   | The field 'name' is also in line 1
                    ~{'name': 'a'},~                                             | line 3: The text at column 1 is not JSON
                    ~{'name': 'a', 'acls': 1}                                    | line 2: 'acls' must be a list
                    {'name': 'a'}, {'name': 'a'}                                 | listed twice
                    {'name': 'ü', 'passwordFile': 'password'}                    | only ASCII
                    {'name': 'a', 'passwordFile': 'missing'}                     | There is no file
                    {'name': 'a', 'acls': [{'operations': ['Read']}]}            | exactly one of
                    {'name': 'a', 'acls': [{'topic': 't', 'operations': ['X']}]} | Unknown operation X
                    """)
    void anInvalidFileChangesNothing(String users, String message) throws IOException {
        var result =
                apply(
                        "{'topics': [{'name': 'unwanted'}], 'users': ["
                                + users.replace('~', '\n')
                                + "]}");

        assertThat(result.status()).isEqualTo(ExitStatus.USAGE);
        assertThat(result.text()).contains(message);
        assertThat(run("topics list").text()).doesNotContain("unwanted");
    }

    @Test
    void aNameMayBeWrittenAsItsPrincipal() throws IOException {
        apply(
                        "{'users': [{'name': 'User:till', 'passwordFile': 'password', 'acls': [{'topic': 't', 'deny': true, 'operations': ['All']}]}]}")
                .assertSuccess();

        assertThat(run("acls list --principal till").text()).containsPattern(" User:till +Deny");
        assertThat(run("users list").text()).contains("till").doesNotContain("User:");
    }

    @Test
    void aRejectedTopicDoesNotPreventTheOtherEntries() throws IOException {
        run("acls allow --principal former --operation Read --topic orders").assertSuccess();

        var result =
                apply(
                        "{'topics': [{'name': 'bad', 'config': {'retention.msec': 1}}, {'name': 'after'}], 'users': [{'name': 'former', 'acls': []}]}");

        assertThat(result.status()).isEqualTo(ExitStatus.FAILURE);
        assertThat(result.text())
                .contains(
                        "Could not apply the topic bad (%s, line 1). "
                                .formatted(directory.resolve("resources.json")),
                        "Created the topic after.",
                        "Removed the ACL that allows Read to User:former on topic orders.");
    }

    @Test
    void printsTheOutcomeOfEachEntryAsJson() throws IOException {
        run("topics create larger -p 2").assertSuccess();
        var resources =
                file(
                        "{'topics': [{'name': 'new'}, {'name': 'larger', 'partitions': 1}, {'name': 'vast', 'replicationFactor': 9}]}");

        var result = run("apply --format json " + resources);

        assertThat(result.status()).isEqualTo(ExitStatus.FAILURE);
        assertThat(result.text().replace('"', '\'').replaceAll("\\s+", ""))
                .contains(
                        "[{'type':'topic','name':'new','result':'changed','message':'Createdthetopicnew.'}",
                        "'name':'larger','result':'kept'",
                        "'name':'vast','result':'failed'");
    }

    @Test
    void aRunAfterAnInterruptionCompletesIt() throws IOException {
        run("topics create begun -p 1").assertSuccess();
        run("acls allow --principal resumed --operation Read,Alter --topic begun").assertSuccess();
        var json =
                "{'owns': ['begun', 'resumed'], 'topics': [{'name': 'begun', 'partitions': 2}], 'users': [{'name': 'resumed', 'passwordFile': 'password', 'acls': [{'topic': 'begun', 'operations': ['Read']}]}]}";

        assertThat(apply(json).assertSuccess()).contains("Made 3 changes.");
        assertThat(apply(json).assertSuccess()).startsWith("The cluster matches");
    }

    @Test
    void waitsForEnoughBrokersUntilTheDeadline() throws IOException {
        var result =
                run(
                        "apply --wait 1 "
                                + file("{'topics': [{'name': 'wide', 'replicationFactor': 3}]}"));

        assertThat(result.status()).isEqualTo(ExitStatus.FAILURE);
        assertThat(result.text()).startsWith("Waiting. ").contains("\nmoldau: ");
    }

    @Test
    void theClusterKeepsItsRetentionIfATopicDoesNotGetItsOwn() throws IOException {
        run("topics create archive").assertSuccess();
        var resources =
                file(
                        "{'cluster': {'config': {'log.retention.ms': '1d'}}, 'topics': [{'name': 'archive', 'config': {'retention.ms': -1, 'segment.msec': 1}}]}");

        var result = run("apply --yes " + resources);

        assertThat(result.status()).isEqualTo(ExitStatus.FAILURE);
        assertThat(result.text()).contains("Nothing was changed.").doesNotContain("Set log.");
    }

    @Test
    void setsClusterSettingsThatANodeListsOnlyWhileTheyAreSet() throws IOException {
        var json =
                "{'cluster': {'config': {'leader.replication.throttled.rate': 1000000, 'listener.name.plaintext.max.connections': 500}}}";

        assertThat(apply(json).assertSuccess()).contains("Made 2 changes.");
        assertThat(apply(json).assertSuccess()).startsWith("The cluster matches");
    }

    @Test
    void anAddressHasOneQuotaInAnySpelling() throws IOException {
        run("quotas set --for-ip 0:0:0:0:0:0:0:9 connection_creation_rate=5").assertSuccess();
        var json = "{'quotas': [{'ip': '::9', 'config': {'connection_creation_rate': 7}}]}";

        assertThat(apply(json).assertSuccess()).contains("to 7 (from 5)");
        assertThat(apply(json).assertSuccess()).startsWith("The cluster matches");
    }

    @Test
    void aRemovedUserLosesItsPasswordBeforeItsDenials() throws IOException {
        apply(
                        "{'users': [{'name': 'leaver', 'passwordFile': 'password', 'acls': [{'topic': 't', 'deny': true, 'operations': ['All']}]}]}")
                .assertSuccess();

        assertThat(
                        run("apply --prune --yes " + file("{'owns': 'leaver', 'users': []}"))
                                .assertSuccess())
                .containsSubsequence("Removed the user leaver.", "Removed the ACL that denies");
    }
}
