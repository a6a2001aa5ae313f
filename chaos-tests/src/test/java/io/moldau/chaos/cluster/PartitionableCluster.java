package io.moldau.chaos.cluster;

import static org.awaitility.Awaitility.await;

import io.moldau.broker.client.ClusterClient;
import io.moldau.chaos.proxy.Impairment;
import io.moldau.chaos.proxy.ProxyLink.ImpairmentHandle;
import io.moldau.chaos.proxy.ProxyNetwork;
import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.BrokerProcess;
import io.moldau.chaos.run.ClusterProcess;
import io.moldau.chaos.run.ClusterProcess.Addresses;
import io.moldau.env.HostPort;
import io.moldau.testing.Prerequisites;
import io.moldau.testing.TestClients;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.admin.QuorumInfo.ReplicaState;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.AddRaftVoterRequestData;
import org.apache.kafka.common.message.AddRaftVoterResponseData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/// Broker processes with proxies between them. Requests go to a given node, because each side of a
/// partition must be asked separately.
final class PartitionableCluster implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofSeconds(90);

    private final ProxyNetwork network;
    private final ClusterProcess processes;
    private final List<Integer> ids;

    /// Starts the nodes.
    PartitionableCluster(String name, int size, String... overrides) {
        Prerequisites.requireLoopback("127.77.1.2");
        var home =
                AcceptanceSupport.cleanDirectory(AcceptanceSupport.workDirectory().resolve(name));
        ids = IntStream.rangeClosed(1, size).boxed().toList();
        network =
                ProxyNetwork.between(
                        ids.stream()
                                .collect(
                                        Collectors.toMap(
                                                id -> id, _ -> AcceptanceSupport.freePort())));
        processes =
                new ClusterProcess(
                        AcceptanceSupport.executable(),
                        home,
                        size,
                        id ->
                                new Addresses(
                                        AcceptanceSupport.freePort(),
                                        network.address(id),
                                        AcceptanceSupport.freePort()),
                        (id, launch) -> {
                            var hosts = home.resolve("hosts-" + id);
                            network.writeHosts(id, hosts);
                            return launch.withOverrides(overrides)
                                    .withEnvironment(
                                            BrokerProcess.jvmEnvironment(
                                                    "-Djdk.net.hosts.file=" + hosts));
                        });
        try {
            processes.start();
        } catch (IllegalStateException e) {
            close();
            throw e;
        }
    }

    BrokerProcess node(int id) {
        return processes.node(id);
    }

    List<Integer> idsExcept(Integer... excluded) {
        return ids.stream().filter(id -> !List.of(excluded).contains(id)).toList();
    }

    /// Drops all traffic between `group` and the other nodes until the handle is closed.
    ImpairmentHandle isolate(Integer... group) {
        var handle = network.impairAround(Set.of(group), Impairment.BLACKHOLE);
        return () -> {
            handle.close();
            List.of(group).forEach(network::reset);
        };
    }

    /// Returns the quorum as described by the nodes that `via` knows to be alive.
    QuorumInfo awaitQuorum(int via, Function<QuorumInfo, Boolean> condition) {
        return await().atMost(TIMEOUT)
                .ignoreExceptions()
                .until(
                        () -> {
                            try (var view = new ClusterView(node(via).bootstrap())) {
                                return TestClients.get(
                                        view.admin().describeMetadataQuorum().quorumInfo());
                            }
                        },
                        quorum -> quorum.leaderId() > 0 && condition.apply(quorum));
    }

    QuorumInfo awaitMembers(int via, int voters, int observers) {
        return awaitQuorum(
                via, now -> now.voters().size() == voters && now.observers().size() == observers);
    }

    static List<Integer> idsOf(List<ReplicaState> members) {
        return members.stream().map(ReplicaState::replicaId).toList();
    }

    void demote(ReplicaState voter) {
        try (var view = new ClusterView(processes.bootstrap())) {
            TestClients.get(
                    view.admin()
                            .removeRaftVoter(voter.replicaId(), voter.replicaDirectoryId())
                            .all());
        }
    }

    /// @return true if node `via` has acknowledged the promotion
    boolean promote(int via, int observer) {
        var request =
                new AddRaftVoterRequestData()
                        .setClusterId(null)
                        .setTimeoutMs(10_000)
                        .setVoterId(observer)
                        .setVoterDirectoryId(Uuid.ZERO_UUID);
        request.listeners()
                .add(
                        new AddRaftVoterRequestData.Listener()
                                .setName("CONTROLLER")
                                .setHost(ProxyNetwork.hostName(observer))
                                .setPort(1));
        return send(via, request) instanceof AddRaftVoterResponseData response
                && (response.errorCode() == Errors.NONE.code()
                        || response.errorCode() == Errors.DUPLICATE_VOTER.code());
    }

    /// @return true if node `via` has acknowledged a new topic with one replica on itself
    boolean createTopic(int via, String name) {
        var topic = new CreatableTopic().setName(name).setNumPartitions(-1);
        topic.setReplicationFactor((short) -1)
                .assignments()
                .add(
                        new CreateTopicsRequestData.CreatableReplicaAssignment()
                                .setBrokerIds(List.of(via)));
        var request = new CreateTopicsRequestData().setTimeoutMs(5_000);
        request.topics().add(topic);
        return send(via, request) instanceof CreateTopicsResponseData response
                && response.topics().find(name).errorCode() == Errors.NONE.code();
    }

    /// @return the response, or the exception
    private Object send(int via, ApiMessage request) {
        var address = node(via).bootstrap();
        try (var client =
                new ClusterClient(
                        Map.of("bootstrap.servers", address, "request.timeout.ms", "6000"))) {
            return client.send(
                    HostPort.parse(address, 0), request, Short.MAX_VALUE, ApiMessage.class);
        } catch (IOException noResponse) {
            return noResponse;
        }
    }

    @Override
    public void close() {
        processes.kill();
        network.close();
    }
}
