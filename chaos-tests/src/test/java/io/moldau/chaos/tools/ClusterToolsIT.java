package io.moldau.chaos.tools;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.testing.Tier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs Kafka's tools while nodes of a three-node cluster fail and return, and compares the output
/// with that of three Kafka 4.3.1 nodes.
@Tag(Tier.FULL)
class ClusterToolsIT {
    @Test
    void showReplicasAndLeadersAsKafkaDoes() {
        try (var runner =
                new ClusterScriptRunner(
                        new KafkaTools("4.3.1"),
                        AcceptanceSupport.cluster(
                                "cluster-tools", 3, "auto.leader.rebalance.enable=false"))) {
            runner.start();
            var outputs = runner.execute(ToolScript.load("/tools/replicas.script"));
            GoldenFiles.assertMatches("replicas", "tools-replicas", outputs);
        }
    }
}
