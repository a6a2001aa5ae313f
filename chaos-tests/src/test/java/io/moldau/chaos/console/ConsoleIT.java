package io.moldau.chaos.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.testing.Tier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs `walkthrough.js`, which uses every screen and action of the console in headless Chromium.
/// Its screenshots are in the directory `console-screenshots`, beside the logs of the nodes.
@Tag(Tier.FULL)
class ConsoleIT {
    private static final int NODES = 3;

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
}
