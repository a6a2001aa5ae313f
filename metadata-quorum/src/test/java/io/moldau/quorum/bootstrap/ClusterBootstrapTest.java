package io.moldau.quorum.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.moldau.env.HostPort;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.MinimumLevel;
import io.moldau.metadata.codec.ProtoValues;
import io.moldau.peer.PeerChannels;
import io.moldau.peer.PeerServer;
import io.moldau.proto.membership.JoinRequest;
import io.moldau.proto.membership.MembershipGrpc;
import io.moldau.quorum.bootstrap.MembershipService.ClusterContext;
import io.moldau.quorum.bootstrap.StoredMembership.NodeMembership;
import io.moldau.quorum.common.QuorumMember;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests cluster discovery and joining over real sockets.
class ClusterBootstrapTest {
    private static final long TIMEOUT_S = 20;

    @TempDir Path temp;

    private final PeerChannels channels = PeerChannels.open(Optional.empty());
    private final List<PeerServer> servers = new ArrayList<>();
    private final List<JoinAttempt> joinAttempts = new ArrayList<>();

    @AfterEach
    void closePorts() {
        joinAttempts.forEach(JoinAttempt::close);
        servers.forEach(PeerServer::close);
        channels.close();
    }

    private PeerServer port() {
        var server =
                PeerServer.open(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                        Optional.empty());
        servers.add(server);
        return server;
    }

    private static HostPort addressOf(PeerServer server) {
        return new HostPort("127.0.0.1", server.address().getPort());
    }

    /// One node's bootstrap and its membership service.
    private final class Node {
        final Path directory;
        final MembershipService service;
        final CompletableFuture<StoredMembership> stored = new CompletableFuture<>();
        final CompletableFuture<String> rejected = new CompletableFuture<>();

        Node(String name, PeerServer server, OptionalInt nodeId, HostPort... addresses) {
            directory = temp.resolve(name);
            var config =
                    new ClusterBootstrap.Config(
                            nodeId,
                            Optional.empty(),
                            Optional.empty(),
                            server.address().getPort(),
                            false,
                            List.of(addresses),
                            BootstrapRules.CLUSTER_JOIN);
            var bootstrap =
                    new ClusterBootstrap(
                            directory,
                            StoredMembership.of(directory, Uuid.randomUuid()),
                            config,
                            channels);
            service = new MembershipService(channels, bootstrap::onDiscoveryRequest);
            server.serve(service.bindService());
            Thread.ofVirtual()
                    .start(() -> {
                        try {
                            var result = bootstrap.awaitMembership(_ -> {});
                            service.setDiscoveryResponder(
                                    _ -> discoveryResponse(result, List.of()));
                            stored.complete(result);
                        } catch (RuntimeException failed) {
                            stored.completeExceptionally(failed);
                        }
                    });
        }

        /// Starts the second step of joining, with the reserved node id.
        void join(PeerServer server, HostPort... addresses) throws Exception {
            var known = stored.get(TIMEOUT_S, TimeUnit.SECONDS);
            var membership = known.membership().orElseThrow();
            var self = new ClusterPeer(membership.nodeId(), known.directoryId(), addressOf(server));
            joinAttempts.add(
                    JoinAttempt.start(
                            self,
                            false,
                            membership,
                            List.of(addresses),
                            channels,
                            rejected::complete));
        }

        NodeMembership membership() throws Exception {
            return stored.get(TIMEOUT_S, TimeUnit.SECONDS).membership().orElseThrow();
        }
    }

    private static DiscoveryResponse discoveryResponse(
            StoredMembership node, List<ClusterPeer> members) {
        var membership = node.membership().orElseThrow();
        return new DiscoveryResponse(
                node.directoryId(),
                OptionalInt.of(membership.nodeId()),
                Optional.of(membership.clusterId()),
                Optional.empty(),
                new DiscoveryResponse.Formed(
                        membership.initialMembership(), members, !members.isEmpty()));
    }

    /// Serves `server` as the leader of the single-node cluster `clusterId`.
    private FakeClusterMembers serveAsLeader(PeerServer server, String clusterId) {
        var self = new ClusterPeer(1, new Uuid(1, 1), addressOf(server));
        var members = new FakeClusterMembers();
        members.voters.add(self);
        var initialMembership = new InitialMembership(clusterId, List.of(self));
        var storedMembership =
                new StoredMembership(
                        self.directoryId(),
                        Optional.of(
                                new NodeMembership(
                                        1, initialMembership, List.of(self), self.address())));
        var service =
                new MembershipService(
                        channels, _ -> discoveryResponse(storedMembership, members.all()));
        service.open(new ClusterContext(initialMembership, members, () -> {}));
        server.serve(service.bindService());
        return members;
    }

    @Test
    void threeNodesBootstrapOneClusterAndPersistIt() throws Exception {
        // given
        var ports = List.of(port(), port(), port());
        var names = ports.stream().map(ClusterBootstrapTest::addressOf).toArray(HostPort[]::new);

        // when
        var nodes = new ArrayList<Node>();
        for (int i = 0; i < ports.size(); i++) {
            nodes.add(new Node("node-" + i, ports.get(i), OptionalInt.empty(), names));
        }

        // then
        var initialMembership = nodes.getFirst().membership().initialMembership();
        for (int i = 0; i < nodes.size(); i++) {
            var membership = nodes.get(i).membership();
            assertThat(membership.initialMembership()).isEqualTo(initialMembership);
            assertThat(membership.nodeId()).isEqualTo(i + 1);
            assertThat(StoredMembership.read(nodes.get(i).directory).orElseThrow().membership())
                    .contains(membership);
        }
    }

    @Test
    void anUnlistedNodeJoinsWithTheSourceAddressOfItsConnection() throws Exception {
        // given
        var first = port();
        var members = serveAsLeader(first, "first");

        // when
        var server = port();
        var node = new Node("late", server, OptionalInt.empty(), addressOf(first));
        var membership = node.membership();
        node.join(server);

        // then
        assertThat(membership.nodeId()).isEqualTo(2);
        assertThat(membership.clusterId()).isEqualTo("first");
        assertThat(membership.voters()).isEqualTo(members.voters());
        await().untilAsserted(() ->
                assertThat(members.observers())
                        .extracting(ClusterPeer::address)
                        .containsExactly(addressOf(server)));
    }

    @Test
    void theLeaderAdmitsFurtherNodesWhileItAddsOne() throws Exception {
        // given
        var first = port();
        var members = serveAsLeader(first, "first");
        members.additionsAllowed = new CompletableFuture<>();

        // when
        for (int i = 0; i < 3; i++) {
            var server = port();
            new Node("late-" + i, server, OptionalInt.empty(), addressOf(first)).join(server);
        }

        // then
        await().untilAsserted(() ->
                assertThat(members.requested)
                        .extracting(ClusterPeer::nodeId)
                        .containsExactlyInAnyOrder(2, 3, 4));
        members.additionsAllowed.complete(null);
        await().untilAsserted(() -> assertThat(members.observers()).hasSize(3));
    }

    @Test
    void aSecondDirectoryWaitsWhileANodeWithItsAddressIsAdded() throws Exception {
        // given
        var first = port();
        var members = serveAsLeader(first, "first");
        members.additionsAllowed = new CompletableFuture<>();
        var server = port();
        new Node("late", server, OptionalInt.of(2), addressOf(first)).join(server);
        await().until(() -> members.requested.size() == 1);
        var request =
                JoinRequest.newBuilder()
                        .setDirectoryId(ProtoValues.toProto(Uuid.randomUuid()))
                        .setNodeId(2)
                        .setAddress(MembershipCodec.of(addressOf(server)))
                        .setFeatureLevel(FeatureLevel.NEWEST)
                        .setReady(true);

        // when
        var response =
                MembershipGrpc.newBlockingStub(channels.to(addressOf(first)))
                        .joinCluster(request.build());

        // then
        assertThat(response.getRetryLater()).contains("is being admitted");
        assertThat(members.requested).hasSize(1);
        members.additionsAllowed.complete(null);
    }

    @Test
    void pollsLessOftenWithManyAddressesAndAfterALongWait() {
        assertThat(ClusterBootstrap.pollIntervalMs(3, 500)).isEqualTo(25);
        assertThat(ClusterBootstrap.pollIntervalMs(30, 0)).isEqualTo(250);
        assertThat(ClusterBootstrap.pollIntervalMs(3, 10_000)).isEqualTo(500);
        assertThat(ClusterBootstrap.pollIntervalMs(3, 3_600_000)).isEqualTo(1_000);
    }

    @Test
    void aFollowerForwardsAJoinRequestToTheLeader() throws Exception {
        // given
        var leading = port();
        var members = serveAsLeader(leading, "cluster");
        var following = port();
        serveAsLeader(following, "cluster").leader = Optional.of(addressOf(leading));

        // when
        var server = port();
        var node = new Node("late", server, OptionalInt.of(5), addressOf(following));
        node.join(server, addressOf(following));

        // then
        assertThat(node.membership().nodeId()).isEqualTo(5);
        await().untilAsserted(() ->
                assertThat(members.observers()).extracting(ClusterPeer::nodeId).containsExactly(5));
    }

    @Test
    void aCompletedJoinReleasesItsNodeIdReservation() throws Exception {
        // given
        var first = port();
        var members = serveAsLeader(first, "first");
        var server = port();
        var previous = new Node("gone", server, OptionalInt.of(5), addressOf(first));
        previous.join(server, addressOf(first));
        await().until(() -> !members.observers().isEmpty());

        // when
        var next = new Node("next", port(), OptionalInt.of(5), addressOf(first));

        // then
        assertThat(next.membership().nodeId()).isEqualTo(5);
    }

    @Test
    void rejectsANodeIdThatIsInUse() {
        // given
        var first = port();
        serveAsLeader(first, "first").alive.add(1);

        // when
        var rejected = new Node("late", port(), OptionalInt.of(1), addressOf(first)).stored;

        // then
        assertThatThrownBy(() -> rejected.get(TIMEOUT_S, TimeUnit.SECONDS))
                .hasCauseInstanceOf(BootstrapException.class)
                .hasMessageContaining("node.id=1");
    }

    @Test
    void tellsANewNodeBelowTheMinimumLevelHowToUpgrade() {
        var first = port();
        serveAsLeader(first, "first").featureLevel = 14;
        var request =
                JoinRequest.newBuilder()
                        .setDirectoryId(ProtoValues.toProto(Uuid.randomUuid()))
                        .setAddress(MembershipCodec.of(addressOf(port())))
                        .setFeatureLevel(14)
                        .build();

        var response =
                MembershipGrpc.newBlockingStub(channels.to(addressOf(first))).joinCluster(request);

        assertThat(response.getRejected()).contains("level 14", MinimumLevel.UPGRADE_STEP);
    }

    @Test
    void rejectsANodeThatDoesNotSupportTheFeatureLevel() {
        // given
        var first = port();
        serveAsLeader(first, "first").featureLevel = 99;

        // when
        var rejected = new Node("late", port(), OptionalInt.empty(), addressOf(first)).stored;

        // then
        assertThatThrownBy(() -> rejected.get(TIMEOUT_S, TimeUnit.SECONDS))
                .hasCauseInstanceOf(BootstrapException.class)
                .hasMessageContaining("but the cluster has reached 99: start it with a newer");
    }

    @Test
    void theMembershipCheckRejectsANodeOfAnotherCluster() {
        // given
        var first = port();
        serveAsLeader(first, "theirs");
        var self = Uuid.randomUuid();

        // when
        assertThatThrownBy(() ->
                        MembershipCheck.check(
                                new InitialMembership("ours", List.of()),
                                self,
                                List.of(),
                                List.of(addressOf(first)),
                                channels))
                // then
                .isInstanceOf(BootstrapException.class)
                .hasMessageContaining("ours")
                .hasMessageContaining("theirs");
    }

    @Test
    void theMembershipCheckRejectsARemovedNode() {
        // given
        var first = port();
        serveAsLeader(first, "ours");
        var self = Uuid.randomUuid();

        // when
        assertThatThrownBy(() ->
                        MembershipCheck.check(
                                new InitialMembership("ours", List.of()),
                                self,
                                List.of(),
                                List.of(addressOf(first)),
                                channels))
                // then
                .isInstanceOf(BootstrapException.class)
                .hasMessageContaining("no longer a member");
    }

    @Test
    void theMembershipCheckLetsANodeResumeItsJoinWhileItsIdIsFree() {
        var first = port();
        var members = serveAsLeader(first, "ours");
        var cluster = new InitialMembership("ours", members.voters());
        var self = Uuid.randomUuid();
        var address = new HostPort("127.0.0.1", 1);
        Consumer<QuorumMember> check =
                stored ->
                        MembershipCheck.check(
                                cluster,
                                self,
                                List.of(stored),
                                List.of(addressOf(first)),
                                channels);
        var joining = new QuorumMember(8, self, null);

        check.accept(joining);

        assertThatThrownBy(() -> check.accept(new QuorumMember(8, self, address)))
                .hasMessageContaining("no longer a member");
        members.observers.add(new ClusterPeer(8, Uuid.randomUuid(), address));
        assertThatThrownBy(() -> check.accept(joining)).hasMessageContaining("no longer a member");
    }

    @Test
    void theMembershipCheckPassesIfAMemberHasBootstrappedASecondCluster() {
        var first = port();
        serveAsLeader(first, "theirs");
        var lost = new ClusterPeer(1, Uuid.randomUuid(), addressOf(first));

        assertThatCode(() ->
                        MembershipCheck.check(
                                new InitialMembership("ours", List.of(lost)),
                                Uuid.randomUuid(),
                                List.of(new QuorumMember(1, lost.directoryId(), lost.address())),
                                List.of(lost.address()),
                                channels))
                .doesNotThrowAnyException();
    }

    @Test
    void aSecondClusterNeitherAdmitsNorRejectsAMemberOfTheFormerOne() {
        var first = port();
        serveAsLeader(first, "same");
        var lost = new ClusterPeer(1, Uuid.randomUuid(), addressOf(first));
        var request =
                JoinRequest.newBuilder()
                        .setClusterId("same")
                        .setInitialMembership(
                                MembershipCodec.of(new InitialMembership("same", List.of(lost))))
                        .setDirectoryId(ProtoValues.toProto(Uuid.randomUuid()))
                        .setNodeId(2)
                        .setAddress(MembershipCodec.of(addressOf(port())))
                        .setFeatureLevel(FeatureLevel.NEWEST)
                        .setReady(true)
                        .build();

        var response =
                MembershipGrpc.newBlockingStub(channels.to(lost.address())).joinCluster(request);

        assertThat(response.getRetryLater()).contains("bootstrapped separately");
    }

    @Test
    void theMembershipCheckDoesNotWaitForNodesThatAreDown() {
        var unreachable = new HostPort("127.0.0.1", addressOf(port()).port() + 1);
        var self = Uuid.randomUuid();

        MembershipCheck.check(
                new InitialMembership("ours", List.of()),
                self,
                List.of(),
                List.of(unreachable),
                channels);

        assertThat(self).isNotNull();
    }
}
