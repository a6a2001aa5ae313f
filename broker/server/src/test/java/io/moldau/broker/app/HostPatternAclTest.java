package io.moldau.broker.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.cli.CommandResult;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HostPatternAclTest {
    @TempDir Path root;

    /// A node rejects such an ACL unless the registration of each other node has recorded support.
    @Test
    void aClusterAcceptsARangeAfterItsStartAndAfterARestart() throws Exception {
        var settings =
                Map.of(
                        "authorizer.class.name",
                        "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                        "cluster.secret",
                        "0123456789abcdef0123456789abcdef",
                        "super.users",
                        "User:ANONYMOUS");
        try (var nodes =
                TestNodes.threeWithLogDirs(root, settings, id -> List.of(root.resolve("d" + id)))) {
            var at = " -b 127.0.0.1:" + nodes.node(1).listeners().getFirst().port();
            var allow = "acls allow --principal User:app --operation Read --topic t --host ";

            CommandResult.of(allow + "10.0.0.0/8" + at).assertSuccess();
            nodes.stop(3);
            nodes.start(3);
            CommandResult.of(allow + "192.168.0.0/16" + at).assertSuccess();

            assertThat(CommandResult.of("acls list" + at).text())
                    .contains("10.0.0.0/8", "192.168.0.0/16");
        }
    }
}
