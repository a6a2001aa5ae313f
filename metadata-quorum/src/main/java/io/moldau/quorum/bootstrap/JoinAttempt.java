package io.moldau.quorum.bootstrap;

import io.grpc.StatusRuntimeException;
import io.moldau.env.HostPort;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.codec.ProtoValues;
import io.moldau.peer.PeerChannels;
import io.moldau.proto.membership.JoinRequest;
import io.moldau.proto.membership.MembershipGrpc;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The second step of joining a cluster: a node that has a reserved node id asks the members in
/// turn to add it to the quorum, until one accepts or rejects it. The node's quorum replica must be
/// running. This runs in the background, because the replica cannot catch up until the node is a
/// member.
public final class JoinAttempt implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(JoinAttempt.class);
    private static final long RESPONSE_TIMEOUT_MS = 20_000;
    private static final long RETRY_BACKOFF_MS = 100;

    private final JoinRequest request;
    private final List<HostPort> members;
    private final PeerChannels channels;
    private final Consumer<String> onRejected;
    private final Thread thread;

    private JoinAttempt(
            JoinRequest request,
            List<HostPort> members,
            PeerChannels channels,
            Consumer<String> onRejected) {
        this.request = request;
        this.members = members;
        this.channels = channels;
        this.onRejected = onRejected;
        this.thread = Thread.ofVirtual().name("arrival").unstarted(this::run);
    }

    /// @param joinAddresses the addresses in `cluster.join`, which are tried in addition to the
    ///   voters at the time of the reservation
    /// @param onRejected receives a one-sentence message if the cluster rejects the node
    public static JoinAttempt start(
            ClusterPeer self,
            boolean brokerOnly,
            StoredMembership.NodeMembership membership,
            List<HostPort> joinAddresses,
            PeerChannels channels,
            Consumer<String> onRejected) {
        var members = new LinkedHashSet<HostPort>();
        membership.voters().forEach(voter -> members.add(voter.address()));
        members.addAll(joinAddresses);
        members.remove(self.address());
        var cluster = membership.initialMembership();
        var request =
                JoinRequest.newBuilder()
                        .setClusterId(cluster.clusterId())
                        .setInitialMembership(MembershipCodec.of(cluster))
                        .setDirectoryId(ProtoValues.toProto(self.directoryId()))
                        .setNodeId(self.nodeId())
                        .setAddress(MembershipCodec.of(self.address()))
                        .setReady(true)
                        .setBrokerOnly(brokerOnly)
                        .setFeatureLevel(FeatureLevel.NEWEST)
                        .build();
        var attempt = new JoinAttempt(request, List.copyOf(members), channels, onRejected);
        attempt.thread.start();
        return attempt;
    }

    private void run() {
        try {
            while (!members.isEmpty()) {
                for (var member : members) {
                    if (tryJoin(member)) {
                        return;
                    }
                    TimeUnit.MILLISECONDS.sleep(RETRY_BACKOFF_MS);
                }
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean tryJoin(HostPort member) {
        try {
            var response =
                    MembershipGrpc.newBlockingStub(channels.to(member))
                            .withDeadlineAfter(RESPONSE_TIMEOUT_MS, TimeUnit.MILLISECONDS)
                            .joinCluster(request);
            return switch (response.getResultCase()) {
                case ADMITTED -> true;
                case REJECTED -> {
                    onRejected.accept(response.getRejected());
                    yield true;
                }
                case RETRY_LATER, RESULT_NOT_SET -> {
                    LOGGER.atDebug()
                            .addKeyValue("reason", response.getRetryLater())
                            .log("not admitted to the cluster yet");
                    yield false;
                }
            };
        } catch (StatusRuntimeException unreachable) {
            LOGGER.atDebug()
                    .addKeyValue("member", member)
                    .setCause(unreachable)
                    .log("no response to the join request");
            return false;
        }
    }

    /// Stops sending join requests.
    @Override
    public void close() {
        thread.interrupt();
    }
}
