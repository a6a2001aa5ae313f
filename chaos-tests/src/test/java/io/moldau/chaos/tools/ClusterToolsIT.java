package io.moldau.chaos.tools;

import io.moldau.chaos.run.Acceptance;
import org.junit.jupiter.api.Test;

/// Runs Kafka's tools while nodes of a three-node cluster fail and return, and compares the output
/// with that of three Kafka 4.3.1 nodes.
class ClusterToolsIT {
    @Test
    void showReplicasAndLeadersAsKafkaDoes() {
        try (var session =
                new ClusterSession(
                        new StockTools("4.3.1"),
                        Acceptance.cluster(
                                "cluster-tools", 3, "auto.leader.rebalance.enable=false"))) {
            session.start();
            var shown = session.play(Script.load("/tools/replicas.script"));
            Goldens.judge("replicas", "tools-replicas", shown);
        }
    }
}
