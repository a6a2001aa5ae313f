package io.moldau.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.app.InProcessNodes;
import io.moldau.broker.app.TestNodes;
import io.moldau.cli.CommandResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Commands with several names, of which the user `guest` may describe only some.
class DeniedNamesTest {
    @TempDir static Path directory;
    private static InProcessNodes nodes;
    private static Path password;

    @BeforeAll
    static void start() throws IOException {
        password = Files.writeString(directory.resolve("password"), TestNodes.PASSWORD);
        nodes = TestNodes.withApi(directory, 1, TestNodes.SECURED);
        for (var topic : List.of("hidden", "listed", "orders")) {
            nodes.clients().createTopic(topic, 1);
        }
        for (var group : List.of("hidden", "readers")) {
            nodes.clients().commit(group, "orders", 0);
        }
        allow("--operation All --topic orders");
        allow("--operation Describe --topic listed");
        allow("--operation Describe --group readers");
    }

    @AfterAll
    static void stop() {
        nodes.close();
    }

    private static void allow(String options) {
        run("root", "acls allow --principal guest " + options).assertSuccess();
    }

    private static CommandResult run(String user, String line) {
        return CommandResult.of(
                "%s --user %s --user-password-file %s -b %s"
                        .formatted(line, user, password, nodes.bootstrap()));
    }

    @Test
    void topicsAfterADeniedOneAreDescribed() {
        var result = run("guest", "topics describe hidden orders");

        assertThat(result.status()).as(result.text()).isOne();
        assertThat(result.text())
                .contains("Topic hidden is not shown.", "moldau acls denials", "orders  id ");
    }

    @Test
    void topicsAfterOneWithDeniedSettingsAreDescribed() {
        var result = run("guest", "topics describe listed orders");

        assertThat(result.status()).as(result.text()).isOne();
        assertThat(result.text()).contains("Topic listed is not shown.", "orders  id ");
    }

    @Test
    void groupsAfterADeniedOneAreDescribed() {
        var result = run("guest", "groups describe hidden readers");

        assertThat(result.status()).as(result.text()).isOne();
        assertThat(result.text())
                .contains("Group hidden is not shown.", "readers  ", "orders")
                .doesNotContain("Group readers is not shown.");
    }
}
