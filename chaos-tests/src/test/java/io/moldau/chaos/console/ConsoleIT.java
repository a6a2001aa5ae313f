package io.moldau.chaos.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.BrokerProcess;
import io.moldau.chaos.run.ClusterProcess;
import io.moldau.cli.CommandResult;
import io.moldau.cli.common.ExitStatus;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs scripts that use the console in headless Chromium, and performs the steps that they print.
/// Their screenshots are in the directory `console-screenshots`, beside the logs of the nodes.
@Tag(Tier.FULL)
class ConsoleIT {
    private static final int NODES = 3;
    private static final Map<String, Consumer<BrokerProcess>> NODE_ACTIONS =
            Map.of(
                    "kill", BrokerProcess::kill,
                    "start", BrokerProcess::start,
                    "pause", BrokerProcess::pause,
                    "resume", BrokerProcess::resume);

    @Test
    void everyScreenAndActionWorksOnThreeNodesOfWhichOneIsKilled() throws Exception {
        var script = BrowserScript.named("walkthrough.js");
        try (var cluster =
                        AcceptanceSupport.startCluster(
                                "console", NODES, ConsoleWorkload.SETTINGS.toArray(String[]::new));
                var source = AcceptanceSupport.startBroker("console-source");
                var workload = new ConsoleWorkload(cluster.bootstrap())) {
            workload.start(NODES);

            script.run(
                    cluster.adminUri(1),
                    line -> {
                        if (line.equals("kill node 3")) {
                            cluster.node(3).kill();
                        } else if (line.equals("start a move")) {
                            workload.startMoveToNode(3);
                        } else if (line.equals("create a link")) {
                            workload.link(source.bootstrap());
                        } else if (line.equals("verify the link")) {
                            workload.verifyLink();
                        }
                    });

            assertThat(cluster.node(3).isAlive()).isFalse();
            assertThat(cluster.node(1).logText())
                    .contains("console available url=http://" + cluster.adminUri(1).getAuthority());
        }
    }

    @Test
    void aPageOfThreeNodesWithLoginsMarksOldFiguresAndRecovers(@TempDir Path directory)
            throws Exception {
        var login = ConsoleWorkload.writeAdminSettings(directory);
        var script = BrowserScript.named("outages.js");
        try (var cluster =
                AcceptanceSupport.startCluster(
                        "console-outages",
                        NODES,
                        ConsoleWorkload.SETTINGS.toArray(String[]::new))) {
            var lines =
                    script.run(
                            cluster.adminUri(1),
                            line -> {
                                controlNodes(cluster, line);
                                if (line.equals("pause 2 3")) {
                                    checkCommandsWithoutAQuorum(cluster.node(1), login);
                                }
                            });

            assertThat(lines).contains("pause 2 3", "start 1");
        }
    }

    private static void checkCommandsWithoutAQuorum(BrokerProcess node, Path login) {
        var options = " -b " + node.bootstrap() + " --command-config " + login;

        var health = CommandResult.of("cluster health" + options);
        var top = CommandResult.of("top --seconds 0.1" + options);

        assertThat(health.status()).as(health.text()).isEqualTo(ExitStatus.UNAVAILABLE);
        assertThat(top.text()).contains("majority").doesNotContain("No problems detected.");
    }

    @Test
    void aPageThatWasOpenedBeforeARestartMakesEachChangeOnce() throws Exception {
        var script = BrowserScript.named("restart.js");
        try (var cluster = AcceptanceSupport.startCluster("console-restart", 1)) {
            var lines =
                    script.run(
                            cluster.adminUri(1),
                            line -> {
                                if (line.equals("replace the cluster")) {
                                    startWithoutData(cluster);
                                }
                                controlNodes(cluster, line);
                            });

            assertThat(lines).contains("start 1", "replace the cluster");
        }
    }

    private static void startWithoutData(ClusterProcess cluster) {
        try {
            cluster.deleteData();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        cluster.start();
    }

    /// Performs a step such as `pause 2 3`, and ignores other lines.
    private static void controlNodes(ClusterProcess cluster, String line) {
        var words = List.of(line.split(" ", -1));
        var action = NODE_ACTIONS.get(words.getFirst());
        if (action != null) {
            words.stream().skip(1).map(id -> cluster.node(Integer.parseInt(id))).forEach(action);
        }
    }
}
