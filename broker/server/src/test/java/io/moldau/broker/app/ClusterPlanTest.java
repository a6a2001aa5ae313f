package io.moldau.broker.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.NodeRole;
import io.moldau.broker.config.SettingSources;
import io.moldau.broker.setting.InvalidSettingException;
import io.moldau.env.Clock;
import io.moldau.env.HostPort;
import io.moldau.quorum.bootstrap.ClusterPeer;
import io.moldau.quorum.bootstrap.InitialMembership;
import io.moldau.quorum.bootstrap.StoredMembership;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClusterPlanTest {
    private static final String THREE = " controller.quorum.voters=1@h1:9093,2@h2:9093,3@h3:9093";
    private static final String COMBINED =
            "node.id=1 process.roles=broker,controller controller.listener.names=CONTROLLER"
                    + " listeners=PLAINTEXT://:9092,CONTROLLER://:9093";
    private static final String BROKER = "node.id=4 process.roles=broker";
    private static final String ZOOKEEPER = "zookeeper.connect=zk:2181";

    /// @param settings `key=value`, separated by spaces; the last value of a key wins
    private static BrokerConfig load(String settings) {
        var all = new HashMap<String, String>();
        for (var setting : settings.split(" ", -1)) {
            var parts = setting.split("=", 2);
            all.put(parts[0], parts[1]);
        }
        return BrokerConfig.load(SettingSources.of(all));
    }

    private static ClusterPlan fresh(String settings) {
        return ClusterPlan.of(load(settings), Optional.empty());
    }

    private static ClusterPlan reopened(String settings, OptionalInt port) {
        return ClusterPlan.of(load(settings), Optional.of(new StoredCluster("id", port)));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                COMBINED + THREE + " | :9093 | h1:9093,h2:9093,h3:9093",
                COMBINED + THREE + " cluster.join=a,b | :9094 | a:9094,b:9094",
                COMBINED + THREE + " cluster.listen=:7000 | :7000 | h1:9093,h2:9093,h3:9093",
                COMBINED + THREE + " listeners=PLAINTEXT://:9092 | :9093 | h1:9093,h2:9093,h3:9093",
                COMBINED + " controller.quorum.voters=1@localhost:9093 | :9093 | ''",
                COMBINED + " controller.quorum.bootstrap.servers=localhost:9093 | :9093 | ''",
                COMBINED
                        + " controller.quorum.bootstrap.servers=localhost:9193 | :9093 |"
                        + " localhost:9193",
                COMBINED + " controller.quorum.bootstrap.servers=h2:9093 | :9093 | h2:9093",
                COMBINED + " controller.quorum.bootstrap.servers=[::1]:1,h:2 | :9093 | [::1]:1,h:2",
                COMBINED
                        + " listeners=PLAINTEXT://127.0.0.2:9092,CONTROLLER://127.0.0.2:9093"
                        + " controller.quorum.bootstrap.servers=127.0.0.1:9093"
                        + " | 127.0.0.2:9093 | 127.0.0.1:9093",
                COMBINED + " | :9094 | ''",
                BROKER
                        + " controller.quorum.voters=1@localhost:9093 | localhost:9704 | localhost:9093",
                BROKER
                        + " listeners=PLAINTEXT://:9704 controller.quorum.voters=1@h:1 | :9804 |"
                        + " h:1",
                BROKER + THREE + " cluster.join=a | :9094 | a:9094",
                ZOOKEEPER + " offsets.topic.replication.factor=1 | localhost:9094 | ''",
                ZOOKEEPER + " offsets.topic.replication.factor=3 cluster.join=a | :9094 | a:9094",
                "default.replication.factor=3 | localhost:9094 | ''",
            })
    void derivesThePortAndThePeers(String settings, String listen, String peers) {
        var cluster = fresh(settings).config().cluster();

        assertThat(cluster.listen()).hasToString(listen);
        assertThat(cluster.join().stream().map(HostPort::toString).collect(Collectors.joining(",")))
                .isEqualTo(peers);
    }

    @Test
    void aSingleCombinedNodeDoesNotWaitForItsPort() {
        var plan = fresh(COMBINED + " controller.quorum.voters=1@localhost:9093");

        assertThat(plan.config().cluster().listenRequired()).isFalse();
        assertThat(plan.describe())
                .anyMatch(line -> line.startsWith("Bootstraps a single-node cluster"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                ZOOKEEPER + " offsets.topic.replication.factor=2 | MOLDAU_JOIN",
                ZOOKEEPER + " default.replication.factor=3 | default.replication.factor=3",
                ZOOKEEPER + " transaction.state.log.replication.factor=3 | MOLDAU_JOIN",
                ZOOKEEPER + " transaction.state.log.min.isr=2 | MOLDAU_JOIN",
                ZOOKEEPER + " min.insync.replicas=2 | ignored.settings=zookeeper.connect",
                BROKER + " | controller.quorum.bootstrap.servers",
                BROKER + THREE + " node.id=2 | names node.id=2",
                COMBINED + THREE + " node.id=7 | does not name node.id=7",
                COMBINED + THREE + " process.roles=controller | allows no client listener",
                COMBINED + " controller.quorum.voters=h1:9093 | ID@HOST:PORT",
                COMBINED + " controller.quorum.voters=1@a:1,1@b:1 | names node 1 twice",
                COMBINED + " controller.quorum.bootstrap.servers=h1 | HOST:PORT",
                "process.roles=worker | process.roles",
                "security.inter.broker.protocol=SSL | no listener uses that protocol",
            })
    void rejectsANewNode(String settings, String message) {
        assertThatThrownBy(() -> fresh(settings))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContaining(message);
    }

    @Test
    void theStartAppliesThePlan(@TempDir Path directory) {
        var config =
                load(
                        ZOOKEEPER
                                + " offsets.topic.replication.factor=2 admin.listen=none"
                                + " listeners=PLAINTEXT://127.0.0.1:0 log.dirs="
                                + directory);

        assertThatThrownBy(() -> BrokerNode.start(config, Clock.system()).close())
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContaining("MOLDAU_JOIN");
        assertThat(directory.resolve("quorum")).doesNotExist();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                COMBINED + THREE + " | controller.quorum.voters",
                BROKER + THREE + " | controller.quorum.voters",
                BROKER + " | process.roles",
                COMBINED + THREE + " process.roles=controller | controller.quorum.voters",
                ZOOKEEPER + " default.replication.factor=3 | zookeeper.connect",
            })
    void aNodeBootstrappedStandaloneOpensAsBeforeWithAnError(String settings, String named) {
        var plan = reopened(settings, OptionalInt.empty());

        assertThat(plan.config().cluster().join()).isEmpty();
        assertThat(plan.config().cluster().listen().port()).isEqualTo(9094);
        assertThat(plan.config().role()).isNotEqualTo(NodeRole.CONTROLLER);
        assertThat(plan.errorIfAlone().orElseThrow()).startsWith(named).contains("MOLDAU_JOIN");
    }

    @ParameterizedTest
    @CsvSource({"9094", "9093"})
    void aMemberKeepsItsPort(int port) {
        var plan = reopened(COMBINED + THREE, OptionalInt.of(port));

        assertThat(plan.config().cluster().listen().port()).isEqualTo(port);
    }

    @Test
    void aSingleNodeReopensWithoutAnError() {
        var settings = COMBINED + " controller.quorum.voters=1@localhost:9093";

        assertThat(reopened(settings, OptionalInt.empty()).errorIfAlone()).isEmpty();
    }

    @Test
    void describesABrokerOnlyNode() {
        assertThat(fresh(BROKER + " controller.quorum.voters=1@h1:9093").describe())
                .containsExactly(
                        "Role: broker only.",
                        "Waits for the cluster at h1:9093 (controller.quorum.voters) and joins it;"
                                + " never bootstraps one.");
    }

    @Test
    void theInterBrokerListenerFollowsItsProtocolButTheAddressStays() {
        var config =
                load(
                        "listeners=PLAINTEXT://a:9092,SSL://b:9093"
                                + " security.inter.broker.protocol=SSL");

        assertThat(config.interBrokerListener().name()).isEqualTo("SSL");
        assertThat(config.cluster().listen()).hasToString("a:9094");
    }

    @ParameterizedTest
    @CsvSource({"192.0.2.1, ''", "127.0.0.1, localhost"})
    void aNodeWithoutAJoinListStaysReachableForItsStoredPeers(
            String peer, String host, @TempDir Path data) {
        var self = new ClusterPeer(1, Uuid.randomUuid(), new HostPort("127.0.0.1", 9094));
        var voters = List.of(self, new ClusterPeer(2, Uuid.randomUuid(), new HostPort(peer, 9095)));
        var membership =
                new StoredMembership.NodeMembership(
                        1, new InitialMembership("cluster", voters), voters, self.address());
        new StoredMembership(self.directoryId(), Optional.of(membership))
                .write(data.resolve("quorum"));

        var config =
                ClusterPlan.of(
                                BrokerConfig.load(
                                        SettingSources.of(Map.of("log.dirs", data.toString()))))
                        .config();

        assertThat(config.listeners().getFirst().host()).isEqualTo(host);
        assertThat(config.cluster().listen().host()).isEqualTo(host);
    }
}
