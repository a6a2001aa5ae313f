package io.moldau.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.admin.model.ClusterModel.Problem;
import io.moldau.broker.admin.model.ProblemKind;
import io.moldau.broker.admin.model.ProblemList;
import io.moldau.broker.app.TestNodes;
import io.moldau.cli.TestCommands;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HealthCommandTest {
    @Test
    void countsTheNodesOfACheckInOneRow() {
        var problems = new ProblemList();
        problems.addFenced(2);
        problems.addFenced(3);

        assertThat(HealthCommand.tableOf(problems.build(all -> all)).asObjects())
                .containsExactly(
                        Map.of(
                                "status",
                                "degraded",
                                "check",
                                "fenced-nodes",
                                "count",
                                2,
                                "message",
                                "Node 2 is offline: start it, or check its log and its network. Node 3 is offline: start it, or check its log and its network."));
    }

    @Test
    void aWarningLeavesTheClusterHealthyAndNeedsNoAdminEndpoint(@TempDir Path directory)
            throws Exception {
        var settings = TestNodes.expiringCertificate(directory);
        settings.put("admin.listen", "none");
        try (var nodes = TestNodes.withApi(directory, 1, settings)) {
            assertThat(
                            TestCommands.outputOf(
                                    "cluster", "health", "--wait", "60", "-b", nodes.bootstrap()))
                    .startsWith("The cluster is healthy.")
                    .containsPattern("warning +certificates +1 +A certificate of node 1 expires");
        }
    }

    @Test
    void onlyAnExpiredCertificateIsAFailure() {
        var problems = new ProblemList();
        problems.checkCertificate(1, 3L);
        problems.checkCertificate(2, -1L);

        assertThat(problems.build(all -> all))
                .filteredOn(ProblemKind::isFailure)
                .extracting(Problem::node)
                .containsExactly(2);
    }
}
