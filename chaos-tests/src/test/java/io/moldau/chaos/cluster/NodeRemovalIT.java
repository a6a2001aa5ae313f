package io.moldau.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.ClusterProcess;
import io.moldau.chaos.run.ManagedCluster;
import io.moldau.cli.CommandResult;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.admin.QuorumInfo.ReplicaState;
import org.apache.kafka.common.Node;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Removes a node immediately after its process has exited, before the cluster has noticed that.
@Tag(Tier.FULL)
class NodeRemovalIT {
    private static final int NODES = 4;
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private static ClusterProcess cluster;
    private static ClusterView view;

    enum Role {
        OBSERVER,
        VOTER,
        CONTROLLER
    }

    @BeforeAll
    static void startCluster() {
        cluster = AcceptanceSupport.startCluster("node-removal", NODES);
        view = new ClusterView(cluster.bootstrap());
    }

    @AfterAll
    static void stopCluster() {
        view.close();
        cluster.close();
    }

    /// The node that the previous test has stopped joins again with an empty disk.
    @BeforeEach
    void restoreCluster() {
        for (var node : cluster.nodes()) {
            if (!node.isAlive()) {
                ManagedCluster.delete(node.data());
                node.start();
            }
        }
        view.awaitNodes(NODES);
        await("three voters and an observer")
                .atMost(TIMEOUT)
                .ignoreExceptions()
                .until(
                        NodeRemovalIT::quorum,
                        now -> now.voters().size() == 3 && now.observers().size() == 1);
    }

    @ParameterizedTest
    @CsvSource({"OBSERVER,false", "VOTER,false", "CONTROLLER,false", "CONTROLLER,true"})
    void commandRemovesANodeThatHasJustExited(Role role, boolean isKilled) {
        int id = terminate(role, isKilled);

        // In this process, because starting another one would give the cluster time.
        var removed = CommandResult.of("nodes remove %s -b %s".formatted(id, cluster.bootstrap()));

        assertThat(removed.text()).contains("Node %s was removed.".formatted(id));
        awaitUnregistered(id);
    }

    @ParameterizedTest
    @CsvSource({"OBSERVER,false", "VOTER,false", "CONTROLLER,false", "CONTROLLER,true"})
    void adminClientUnregistersANodeThatHasJustExited(Role role, boolean isKilled) {
        int id = terminate(role, isKilled);

        TestClients.get(view.admin().unregisterBroker(id).all());

        awaitUnregistered(id);
    }

    private static QuorumInfo quorum() {
        return TestClients.get(view.admin().describeMetadataQuorum().quorumInfo());
    }

    private static int terminate(Role role, boolean isKilled) {
        var quorum = quorum();
        int id =
                switch (role) {
                    case OBSERVER -> quorum.observers().getFirst().replicaId();
                    case VOTER ->
                            quorum.voters().stream()
                                    .map(ReplicaState::replicaId)
                                    .filter(voter -> voter != quorum.leaderId())
                                    .findFirst()
                                    .orElseThrow();
                    case CONTROLLER -> quorum.leaderId();
                };
        if (isKilled) {
            cluster.node(id).kill();
        } else {
            assertThat(cluster.node(id).stop()).isZero();
        }
        return id;
    }

    private static void awaitUnregistered(int id) {
        await().atMost(TIMEOUT).until(() -> !registeredNodes().contains(id));
    }

    private static List<Integer> registeredNodes() {
        var options = new DescribeClusterOptions().includeFencedBrokers(true);
        return TestClients.get(view.admin().describeCluster(options).nodes()).stream()
                .map(Node::id)
                .toList();
    }
}
