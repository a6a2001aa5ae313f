package io.moldau.chaos.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.cli.Main;
import io.moldau.cli.common.CliSession;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.io.InputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs `standby.js` on a cluster of a pair.
@Tag(Tier.FULL)
class StandbyConsoleIT {
    @Test
    void consoleShowsAStandbyAndAFencedCluster() throws Exception {
        var script = BrowserScript.named("standby.js");
        try (var primary = AcceptanceSupport.startBroker("console-primary");
                var standby = AcceptanceSupport.startCluster("console-standby", 1)) {
            TestClients.of(primary.bootstrap()).createTopic("orders", 1);
            run("link create dr --standby --from " + primary.bootstrap(), standby.bootstrap());
            run("link status dr --wait", standby.bootstrap());

            script.run(
                    standby.adminUri(1),
                    line -> {
                        if (line.equals("fence the cluster")) {
                            run("link switchover dr", standby.bootstrap());
                            run("link promote dr --force", primary.bootstrap());
                        }
                    });
        }
    }

    private static void run(String line, String bootstrap) {
        var session = new CliSession(InputStream.nullInputStream(), System.out, System.out, false);
        assertThat(Main.run(session, (line + " -b " + bootstrap).split(" ", -1))).as(line).isZero();
    }
}
