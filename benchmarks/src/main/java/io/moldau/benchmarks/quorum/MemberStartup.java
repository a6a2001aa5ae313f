package io.moldau.benchmarks.quorum;

import io.moldau.env.HostPort;
import io.moldau.peer.PeerChannels;
import io.moldau.peer.PeerServer;
import io.moldau.quorum.MetadataQuorum;
import io.moldau.quorum.bootstrap.AdmissionRequest;
import io.moldau.quorum.bootstrap.BootstrapRules;
import io.moldau.quorum.bootstrap.ClusterBootstrap;
import io.moldau.quorum.bootstrap.ClusterPeer;
import io.moldau.quorum.bootstrap.DirectoryHistory;
import io.moldau.quorum.bootstrap.DiscoveryResponse;
import io.moldau.quorum.bootstrap.JoinAttempt;
import io.moldau.quorum.bootstrap.KnownProgress;
import io.moldau.quorum.bootstrap.KnownProgressRecorder;
import io.moldau.quorum.bootstrap.MembershipCheck;
import io.moldau.quorum.bootstrap.MembershipService;
import io.moldau.quorum.bootstrap.ProgressQuery;
import io.moldau.quorum.bootstrap.QuorumMembers;
import io.moldau.quorum.bootstrap.QuorumMonitor;
import io.moldau.quorum.bootstrap.RollbackGuard;
import io.moldau.quorum.bootstrap.StoredMembership;
import io.moldau.quorum.bootstrap.StoredMembership.NodeMembership;
import io.moldau.quorum.common.QuorumConfig;
import io.moldau.quorum.ratis.QuorumIdentity;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.NullMarked;

/// Starts a member of the quorum with the same steps as the broker's `ClusterMembership`: discovery
/// and admission at the first start, and the checks of its membership at later ones.
@NullMarked
final class MemberStartup {
    private final List<HostPort> joinAddresses;
    private final Path directory;
    private final PeerServer server;
    private final PeerChannels channels;
    private final Consumer<String> onFailure;
    private final QuorumIdentity identity;
    private final ClusterPeer self;
    private final KnownProgress known;
    private final CompletableFuture<MetadataQuorum> caughtUp = new CompletableFuture<>();

    MemberStartup(
            int id,
            HostPort address,
            List<HostPort> joinAddresses,
            Path directory,
            PeerServer server,
            PeerChannels channels,
            Consumer<String> onFailure)
            throws IOException {
        this.joinAddresses = joinAddresses;
        this.directory = directory;
        this.server = server;
        this.channels = channels;
        this.onFailure = onFailure;
        this.identity = QuorumIdentity.readOrCreate(directory);
        this.self = new ClusterPeer(id, identity.directoryId(), address);
        this.known = new KnownProgress(directory, identity.directoryId());
    }

    Uuid directoryId() {
        return self.directoryId();
    }

    /// Returns when the member has caught up.
    MetadataQuorum start(DirectoryHistory history, QuorumConfig.Timeouts timeouts) {
        int storedMembers = identity.voters().size() + identity.observers().size();
        server.expectNodes(
                () -> caughtUp.isDone() ? caughtUp.join().image().nodes().size() : storedMembers);
        var stored = StoredMembership.of(directory, directoryId());
        if (stored.membership().isPresent()) {
            var membership = stored.membership().get();
            verify(membership);
            var service = new MembershipService(channels, _ -> discoveryResponse(membership));
            server.serve(service.bindService());
            return startQuorum(membership, service, history, timeouts);
        }
        var config =
                new ClusterBootstrap.Config(
                        OptionalInt.of(self.nodeId()),
                        Optional.empty(),
                        Optional.of(self.address()),
                        self.address().port(),
                        false,
                        joinAddresses,
                        BootstrapRules.CLUSTER_JOIN);
        var bootstrap = new ClusterBootstrap(directory, stored, config, channels);
        var service = new MembershipService(channels, bootstrap::onDiscoveryRequest);
        server.serve(service.bindService());
        var membership = bootstrap.awaitMembership(_ -> {}).membership().orElseThrow();
        service.setDiscoveryResponder(_ -> discoveryResponse(membership));
        return startQuorum(membership, service, history, timeouts);
    }

    private void verify(NodeMembership membership) {
        var members =
                Stream.concat(identity.voters().stream(), identity.observers().stream()).toList();
        MembershipCheck.check(
                membership.initialMembership(), directoryId(), members, joinAddresses, channels);
        var _ = known.load();
        var _ = ProgressQuery.of(directoryId(), ProgressQuery.addressesFor(identity), channels);
    }

    private MetadataQuorum startQuorum(
            NodeMembership membership,
            MembershipService service,
            DirectoryHistory history,
            QuorumConfig.Timeouts timeouts) {
        var cluster = membership.initialMembership();
        var voters = membership.voters().stream().map(QuorumMembers::member).toList();
        var config =
                QuorumConfig.of(directory, self.nodeId())
                        .withGroup(
                                cluster.voter(directoryId()).isPresent()
                                        ? new QuorumConfig.Group.Bootstrapping(
                                                cluster.clusterId(), voters)
                                        : new QuorumConfig.Group.Joining(
                                                cluster.clusterId(), voters))
                        .withGuard(new RollbackGuard(() -> history, known::of, onFailure))
                        .withTimeouts(timeouts)
                        .withPeers(server, channels)
                        .withAddress(self.address());
        var quorum =
                MetadataQuorum.start(config, opened -> startMonitors(opened, membership, service));
        caughtUp.complete(quorum);
        quorum.onFailure(onFailure);
        service.open(
                new MembershipService.ClusterContext(
                        cluster, new QuorumMembers(quorum, self), () -> {}));
        return quorum;
    }

    private void startMonitors(
            MetadataQuorum quorum, NodeMembership membership, MembershipService service) {
        var admission = new AdmissionRequest(directoryId(), onFailure);
        admission.start(
                membership.initialMembership(),
                _ ->
                        JoinAttempt.start(
                                self, false, membership, joinAddresses, channels, onFailure));
        var monitor =
                new QuorumMonitor(
                        directoryId(),
                        membership.initialMembership(),
                        new QuorumMembers(quorum, self),
                        joinAddresses,
                        channels,
                        _ -> {},
                        onFailure,
                        admission::onExcluded);
        monitor.start();
        service.onExpectedMember(monitor::onContacted);
        var recorder = new KnownProgressRecorder(known, quorum);
        recorder.start();
        var _ = caughtUp.thenRun(monitor::onCaughtUp).thenRun(recorder::onCaughtUp);
    }

    private DiscoveryResponse discoveryResponse(NodeMembership membership) {
        var quorum = caughtUp.isDone() ? caughtUp.join() : null;
        return new DiscoveryResponse(
                directoryId(),
                OptionalInt.of(self.nodeId()),
                Optional.of(membership.clusterId()),
                Optional.of(self.address()),
                new DiscoveryResponse.Formed(
                        membership.initialMembership(),
                        quorum == null ? List.of() : new QuorumMembers(quorum, self).all(),
                        quorum != null && quorum.isLeader()),
                known.toReport(quorum));
    }
}
