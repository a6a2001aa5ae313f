package io.moldau.quorum.bootstrap;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.moldau.env.Clock;
import io.moldau.env.HostPort;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.MinimumLevel;
import io.moldau.metadata.codec.ProtoValues;
import io.moldau.metadata.decision.FeatureDecisions;
import io.moldau.peer.PeerChannels;
import io.moldau.proto.membership.ChangeMemberRequest;
import io.moldau.proto.membership.ChangeMemberResponse;
import io.moldau.proto.membership.DiscoveryRequest;
import io.moldau.proto.membership.JoinRequest;
import io.moldau.proto.membership.JoinResponse;
import io.moldau.proto.membership.MembershipGrpc;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The gRPC service for discovery, join and membership change requests.
///
/// Its handlers may block, so they must not run on the event loop.
public final class MembershipService extends MembershipGrpc.MembershipImplBase {
    private static final Logger LOGGER = LoggerFactory.getLogger(MembershipService.class);
    private static final long CHANGE_TIMEOUT_MS = 15_000;
    private static final long DISCOVERY_TIMEOUT_MS = 1_000;

    private final PeerChannels channels;
    private final AddressAliases aliases;
    private final ReentrantLock changeLock = new ReentrantLock();
    private final NodeIdReservations reservations = new NodeIdReservations();

    /// The nodes that the quorum is adding, by directory id.
    private final Map<Uuid, ClusterPeer> admitting = new ConcurrentHashMap<>();

    private volatile Function<Optional<HostPort>, DiscoveryResponse> discoveryResponder;
    private volatile @Nullable ClusterContext context;
    private volatile Consumer<ExpectedMember> expectedListener = _ -> {};

    /// The state that the service needs once the node's quorum replica is running.
    ///
    /// @param beforeAdmission runs before another node is admitted, so that a single-node cluster
    ///   first persists its membership
    public record ClusterContext(
            InitialMembership initialMembership,
            ClusterMembers members,
            Runnable beforeAdmission) {}

    /// @param discoveryResponder returns the node's discovery response, given the address that the
    ///   client used
    public MembershipService(
            PeerChannels channels,
            Function<Optional<HostPort>, DiscoveryResponse> discoveryResponder) {
        this.channels = channels;
        this.aliases = new AddressAliases(this::directoryAt, Clock.system());
        this.discoveryResponder = discoveryResponder;
    }

    /// Replaces the source of the node's discovery response.
    public void setDiscoveryResponder(
            Function<Optional<HostPort>, DiscoveryResponse> newResponder) {
        discoveryResponder = newResponder;
    }

    /// Adds a listener for the member that the sender of a discovery request expects here.
    public void onExpectedMember(Consumer<ExpectedMember> listener) {
        expectedListener = expectedListener.andThen(listener);
    }

    /// Starts accepting join requests.
    public void open(ClusterContext clusterContext) {
        context = clusterContext;
    }

    @Override
    public void greet(
            DiscoveryRequest request,
            StreamObserver<io.moldau.proto.membership.DiscoveryResponse> responseObserver) {
        var contactedAs =
                request.hasTargetAddress()
                        ? Optional.of(MembershipCodec.from(request.getTargetAddress()))
                        : Optional.<HostPort>empty();
        responseObserver.onNext(MembershipCodec.of(discoveryResponder.apply(contactedAs)));
        responseObserver.onCompleted();
        if (request.hasExpected()) {
            expectedListener.accept(MembershipCodec.from(request.getExpected()));
        }
    }

    @Override
    public void joinCluster(JoinRequest request, StreamObserver<JoinResponse> responseObserver) {
        var cluster = context;
        var response =
                cluster == null
                        ? retryLater("the node is still starting")
                        : cluster.members().isLeader()
                                ? checkCluster(request, cluster)
                                        .orElseGet(() -> admit(request, cluster))
                                : forwardToLeader(request, cluster.members());
        responseObserver.onNext(response);
        responseObserver.onCompleted();
    }

    private JoinResponse forwardToLeader(JoinRequest request, ClusterMembers members) {
        var leader = members.leader();
        if (request.getForwarded() || leader.isEmpty()) {
            return retryLater("a quorum leader election is in progress");
        }
        try {
            return MembershipGrpc.newBlockingStub(channels.to(leader.get()))
                    .withDeadlineAfter(CHANGE_TIMEOUT_MS, TimeUnit.MILLISECONDS)
                    .joinCluster(request.toBuilder().setForwarded(true).build());
        } catch (IllegalStateException channelsClosed) {
            return retryLater("the node is stopping");
        } catch (StatusRuntimeException unreachable) {
            LOGGER.atDebug().setCause(unreachable).log("quorum leader did not respond");
            return retryLater("the quorum leader at %s did not respond".formatted(leader.get()));
        }
    }

    /// Returns the response for a node that cannot join this cluster.
    private static Optional<JoinResponse> checkCluster(
            JoinRequest request, ClusterContext cluster) {
        var own = cluster.initialMembership();
        var stored = MembershipCodec.from(request.getInitialMembership());
        if (own.isSeparateFrom(stored) && cluster.members().all().size() == 1) {
            // This node may have lost its disk, which must not stop the members of its former
            // cluster; see SecondClusterCheck.
            return Optional.of(
                    retryLater(own.separateClusterRejection("the node that it contacted")));
        }
        var clusterId = own.clusterId();
        if (!request.getClusterId().isEmpty() && !request.getClusterId().equals(clusterId)) {
            return Optional.of(
                    rejected(
                            "this node belongs to cluster %s, but the node that it contacted belongs to cluster %s: correct cluster.join, or give this node an empty data directory"
                                    .formatted(request.getClusterId(), clusterId)));
        }
        if (own.isSeparateFrom(stored)) {
            return Optional.of(
                    rejected(own.separateClusterRejection("the node that it contacted")));
        }
        if (own.supersedes(stored)
                || own.formerMembers().contains(ProtoValues.fromProto(request.getDirectoryId()))) {
            return Optional.of(rejected(own.formerMemberRejection()));
        }
        if (stored.supersedes(own)) {
            return Optional.of(
                    retryLater(
                            "the node that it contacted belongs to the cluster before its recovery"));
        }
        int supportedLevel = Math.max(1, request.getFeatureLevel());
        // A registered node may restart until the raise, so that it can still be rolled back.
        if (supportedLevel < FeatureLevel.MINIMUM
                && (supportedLevel < cluster.members().featureLevel()
                        || !cluster.members()
                                .isRegistered(
                                        request.getNodeId(),
                                        ProtoValues.fromProto(request.getDirectoryId())))) {
            return Optional.of(
                    rejected(
                            "this node supports feature level %s, but the cluster requires %s: start it with a newer version of Moldau. %s"
                                    .formatted(
                                            supportedLevel,
                                            Math.max(
                                                    FeatureLevel.MINIMUM,
                                                    cluster.members().featureLevel()),
                                            MinimumLevel.UPGRADE_STEP)));
        }
        if (supportedLevel < cluster.members().featureLevel()) {
            return Optional.of(
                    rejected(
                            FeatureDecisions.unsupportedLevelMessage(
                                    "this node",
                                    supportedLevel,
                                    cluster.members().featureLevel())));
        }
        return Optional.empty();
    }

    /// Decides one request at a time. It waits for the addition of a node without the lock, so that
    /// the quorum can add many nodes together.
    private JoinResponse admit(JoinRequest request, ClusterContext cluster) {
        var found =
                aliases.find(
                        ProtoValues.fromProto(request.getDirectoryId()),
                        MembershipCodec.from(request.getAddress()),
                        cluster.members());
        if (found.undecided().isPresent() && !request.hasNodeId()) {
            return retryLater(
                    "this node may be the successor of the one at %s, but that name does not lead to it yet; it waits up to a minute"
                            .formatted(found.undecided().get()));
        }
        Supplier<JoinResponse> response;
        changeLock.lock();
        try {
            response = decide(request, found.aliases(), cluster);
        } finally {
            changeLock.unlock();
        }
        return response.get();
    }

    private CompletableFuture<Optional<Uuid>> directoryAt(HostPort address) {
        return new DiscoveryClient(channels)
                .discover(address, DISCOVERY_TIMEOUT_MS)
                .thenApply(reply ->
                        reply instanceof DiscoveryClient.Reply.Received(var response)
                                ? Optional.of(response.directoryId())
                                : Optional.empty());
    }

    private Supplier<JoinResponse> decide(
            JoinRequest request, Set<HostPort> ownAliases, ClusterContext cluster) {
        var joiningNode =
                new NodeAdmission.JoiningNode(
                        ProtoValues.fromProto(request.getDirectoryId()),
                        request.hasNodeId()
                                ? OptionalInt.of(request.getNodeId())
                                : OptionalInt.empty(),
                        MembershipCodec.from(request.getAddress()),
                        ownAliases,
                        request.getBrokerOnly());
        if (admitting.values().stream().anyMatch(joiningNode::conflictsWith)) {
            return () -> retryLater("another node with this node id or address is being admitted");
        }
        cluster.beforeAdmission().run();
        var decision = NodeAdmission.decide(joiningNode, cluster.members(), reservations);
        if (request.getIsNew() && decision instanceof NodeAdmission.Decision.Admit(var peer)) {
            decision = NodeAdmission.decideForEmptyNode(peer, cluster.members());
        }
        if (request.getReady()
                && decision instanceof NodeAdmission.Decision.AlreadyMember(var member)) {
            cluster.members()
                    .restartedAt(
                            new ClusterPeer(
                                    member.nodeId(), member.directoryId(), joiningNode.address()));
        }
        return request.getReady() ? execute(decision, cluster) : now(reserve(decision, cluster));
    }

    private static Supplier<JoinResponse> now(JoinResponse response) {
        return () -> response;
    }

    private JoinResponse reserve(NodeAdmission.Decision decision, ClusterContext cluster) {
        return switch (decision) {
            case NodeAdmission.Decision.AlreadyMember(var peer) -> admitted(peer, cluster);
            case NodeAdmission.Decision.Admit(var peer) ->
                    admitted(reservations.reserve(peer), cluster);
            case NodeAdmission.Decision.Replace(_, var peer) ->
                    admitted(reservations.reserve(peer), cluster);
            case NodeAdmission.Decision.Reject(var message) -> rejected(message);
        };
    }

    private Supplier<JoinResponse> execute(
            NodeAdmission.Decision decision, ClusterContext cluster) {
        var members = cluster.members();
        return switch (decision) {
            case NodeAdmission.Decision.AlreadyMember(var peer) -> {
                reservations.release(peer.directoryId());
                yield now(admitted(peer, cluster));
            }
            case NodeAdmission.Decision.Admit(var peer) -> {
                admitting.put(peer.directoryId(), reservations.reserve(peer));
                var added =
                        members.addObserver(peer)
                                .whenComplete((_, _) -> admitting.remove(peer.directoryId()));
                yield () -> awaitChange(added, "admit", peer, cluster);
            }
            case NodeAdmission.Decision.Replace(var replaced, var peer) -> {
                LOGGER.atWarn()
                        .addKeyValue("nodeId", peer.nodeId())
                        .addKeyValue("previousDirectory", replaced.directoryId())
                        .addKeyValue("directory", peer.directoryId())
                        .addKeyValue(
                                "remedy",
                                "unless its disk was replaced, find out why the node lost its data")
                        .log("node is rejoining with a new metadata directory");
                yield now(awaitChange(members.replace(replaced, peer), "replace", peer, cluster));
            }
            case NodeAdmission.Decision.Reject(var message) -> now(rejected(message));
        };
    }

    private JoinResponse awaitChange(
            CompletableFuture<Void> change,
            String action,
            ClusterPeer peer,
            ClusterContext cluster) {
        try {
            change.get(CHANGE_TIMEOUT_MS, TimeUnit.MILLISECONDS);
            reservations.release(peer.directoryId());
            LOGGER.atInfo()
                    .addKeyValue("nodeId", peer.nodeId())
                    .addKeyValue("address", peer.address())
                    .addKeyValue("directory", peer.directoryId())
                    .log("membership change completed: " + action + " node");
            return admitted(peer, cluster);
        } catch (ExecutionException | TimeoutException failed) {
            // The node retries, so this is not a failure yet.
            LOGGER.atInfo()
                    .addKeyValue("nodeId", peer.nodeId())
                    .addKeyValue("address", peer.address())
                    .addKeyValue(
                            "reason",
                            failed instanceof TimeoutException
                                    ? "the change has not completed after %s ms"
                                            .formatted(CHANGE_TIMEOUT_MS)
                                    : Objects.requireNonNullElse(failed.getCause(), failed)
                                            .getMessage())
                    .log("node not admitted yet");
            return retryLater("the cluster could not " + action + " this node yet");
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return retryLater("the leader is stopping");
        }
    }

    private static JoinResponse admitted(ClusterPeer peer, ClusterContext cluster) {
        var response = JoinResponse.newBuilder();
        response.getAdmittedBuilder()
                .setNodeId(peer.nodeId())
                .setInitialMembership(MembershipCodec.of(cluster.initialMembership()))
                .addAllVoters(MembershipCodec.of(cluster.members().voters()));
        return response.build();
    }

    private static JoinResponse rejected(String message) {
        return JoinResponse.newBuilder().setRejected(message).build();
    }

    private static JoinResponse retryLater(String message) {
        return JoinResponse.newBuilder().setRetryLater(message).build();
    }

    @Override
    public void changeMember(
            ChangeMemberRequest request, StreamObserver<ChangeMemberResponse> responseObserver) {
        var cluster = context;
        if (cluster == null) {
            responseObserver.onError(
                    Status.UNAVAILABLE
                            .withDescription("the node is still starting")
                            .asRuntimeException());
            return;
        }
        responseObserver.onNext(change(request, cluster));
        responseObserver.onCompleted();
    }

    /// A change of one member's role.
    public enum Change {
        /// From observer to voter.
        PROMOTE,
        /// From voter to observer.
        DEMOTE,
        /// The same, even if the resulting majority is not online.
        FORCE_DEMOTE,
        REMOVE
    }

    /// Changes a member's role and waits for the result. The request is forwarded if another node
    /// is the leader.
    ///
    /// @param directoryId empty to match the node regardless of its directory id
    public ChangeMemberResponse change(Change change, int nodeId, Optional<Uuid> directoryId) {
        var cluster = context;
        if (cluster == null) {
            return MemberChange.failed(Errors.NOT_CONTROLLER, "The node is still starting.");
        }
        var request =
                ChangeMemberRequest.newBuilder()
                        .setClusterId(cluster.initialMembership().clusterId())
                        .setNodeId(nodeId)
                        .setForce(change == Change.FORCE_DEMOTE)
                        .setChange(
                                switch (change) {
                                    case PROMOTE -> ChangeMemberRequest.Change.PROMOTE;
                                    case DEMOTE, FORCE_DEMOTE -> ChangeMemberRequest.Change.DEMOTE;
                                    case REMOVE -> ChangeMemberRequest.Change.REMOVE;
                                });
        directoryId.ifPresent(id -> request.setDirectoryId(ProtoValues.toProto(id)));
        return change(request.build(), cluster);
    }

    private ChangeMemberResponse change(ChangeMemberRequest request, ClusterContext cluster) {
        var members = cluster.members();
        if (!members.isLeader()) {
            return forwardToLeader(request, members);
        }
        if (!request.getClusterId().isEmpty()
                && !request.getClusterId().equals(cluster.initialMembership().clusterId())) {
            return MemberChange.failed(
                    Errors.INCONSISTENT_CLUSTER_ID,
                    "This is cluster %s, not %s."
                            .formatted(
                                    cluster.initialMembership().clusterId(),
                                    request.getClusterId()));
        }
        changeLock.lock();
        try {
            return MemberChange.execute(request, members, CHANGE_TIMEOUT_MS);
        } finally {
            changeLock.unlock();
        }
    }

    private ChangeMemberResponse forwardToLeader(
            ChangeMemberRequest request, ClusterMembers members) {
        var leader = members.leader();
        if (request.getForwarded() || leader.isEmpty()) {
            return MemberChange.failed(
                    Errors.NOT_CONTROLLER,
                    "A quorum leader election is in progress; retry the request.");
        }
        try {
            return MembershipGrpc.newBlockingStub(channels.to(leader.get()))
                    .withDeadlineAfter(CHANGE_TIMEOUT_MS, TimeUnit.MILLISECONDS)
                    .changeMember(request.toBuilder().setForwarded(true).build());
        } catch (StatusRuntimeException unreachable) {
            return MemberChange.failed(
                    Errors.NOT_CONTROLLER,
                    "The quorum leader at %s did not respond (%s)."
                            .formatted(leader.get(), unreachable.getStatus().getCode()));
        }
    }
}
