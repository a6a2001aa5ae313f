package io.moldau.cli.endpoint;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.app.InProcessNodes;
import io.moldau.broker.app.TestNodes;
import io.moldau.cli.CommandResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The commands that only the admin API can serve, on a node with SASL and ACLs.
class CommandsWithoutAdminTlsTest {
    @TempDir Path directory;

    private CommandResult run(InProcessNodes nodes, String user, String line) throws IOException {
        var password = Files.writeString(directory.resolve("password"), TestNodes.PASSWORD);
        return CommandResult.of(
                "%s -b %s --user %s --user-password-file %s"
                        .formatted(line, nodes.bootstrap(), user, password));
    }

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1:0", "none"})
    void theTrashIsListedAndPurgedWithTheUsersPermissions(String adminListen) throws IOException {
        var settings = new HashMap<>(TestNodes.SECURED);
        settings.put("admin.listen", adminListen);
        settings.put("topic.trash.retention.ms", "3600000");
        try (var nodes = TestNodes.withApi(directory, 1, settings)) {
            run(nodes, "root", "topics create orders").assertSuccess();
            run(nodes, "root", "topics delete orders").assertSuccess();

            assertThat(run(nodes, "root", "topics trash").assertSuccess()).contains("orders");
            assertThat(run(nodes, "guest", "topics trash").assertSuccess())
                    .doesNotContain("orders");
            assertThat(run(nodes, "guest", "topics purge orders").text())
                    .contains("User:guest is not authorized for DELETE on topic orders.");
            run(nodes, "root", "topics purge orders").assertSuccess();
            assertThat(run(nodes, "root", "topics trash").assertSuccess()).doesNotContain("orders");
        }
    }
}
