package io.moldau.chaos.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.released.ReleasedVersion;
import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.BrokerProcess;
import io.moldau.testing.Tier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Tests a link in a cluster whose upgrade from feature level 7 is not finalized.
@Tag(Tier.FULL)
@Timeout(300)
class LinkUpgradeIT {
    @Test
    void reverseNamesTheFinalizationThatItWaitsFor() throws Exception {
        var version = ReleasedVersion.install("link-upgrade", ReleasedVersion.Release.LEVEL_7);
        version.select(ReleasedVersion.Version.RELEASED);
        try (var origin = AcceptanceSupport.startBroker("link-upgrade-source");
                var broker = BrokerProcess.of(AcceptanceSupport.launch("link-upgrade-target"))) {
            broker.replaceExecutable(version.executable());
            broker.start();
            broker.stop();
            version.select(ReleasedVersion.Version.CURRENT);
            broker.start();
            var source = new LinkedCluster(origin.bootstrap());
            var moldau = new LinkedCluster(broker.bootstrap());
            source.produce("orders", "a");
            moldau.run("link create old --from " + source.bootstrap());
            moldau.run("link status old --wait");
            moldau.run("link promote old --leave-source-open --idle 0");
            moldau.produce("orders", "b", "c");
            moldau.deleteRecords("orders", 2);

            var output = moldau.run(11, "link reverse old");

            assertThat(output).contains("moldau cluster upgrade finalize");
            moldau.awaitStatus("records were deleted.*moldau cluster upgrade finalize");
            moldau.run("cluster upgrade finalize");
            moldau.run("link reverse old --finish --accept records:deleted:orders");
            assertThat(source.values("orders")).containsExactly("0=a", "2=c");
        }
    }
}
