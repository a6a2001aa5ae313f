package io.moldau.quorum.bootstrap;

import io.grpc.StatusRuntimeException;
import io.moldau.metadata.ClusterImage;
import io.moldau.peer.PeerAddress;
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
/// turn to add it to the quorum, until one accepts or rejects it. This runs in the background,
/// because the node's quorum replica cannot catch up until the node is a member.
public final class JoinAttempt implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(JoinAttempt.class);
    private static final long ANSWER_TIMEOUT_MS = 20_000;
    private static final long PAUSE_MS = 100;

    private final Peer self;
    private final boolean brokerOnly;
    private final String clusterId;
    private final List<PeerAddress> members;
    private final PeerChannels channels;
    private final Consumer<String> refused;
    private final Thread thread;

    private JoinAttempt(
            Peer self,
            boolean brokerOnly,
            String clusterId,
            List<PeerAddress> members,
            PeerChannels channels,
            Consumer<String> refused) {
        this.self = self;
        this.brokerOnly = brokerOnly;
        this.clusterId = clusterId;
        this.members = members;
        this.channels = channels;
        this.refused = refused;
        this.thread = Thread.ofVirtual().name("arrival").unstarted(this::arrive);
    }

    /// @param named the addresses in `cluster.join`, which are tried in addition to the voters at
    ///     the time of the reservation
    /// @param refused receives a one-sentence message if the cluster rejects the node
    public static JoinAttempt of(
            Peer self,
            boolean brokerOnly,
            StoredMembership.Place place,
            List<PeerAddress> named,
            PeerChannels channels,
            Consumer<String> refused) {
        var members = new LinkedHashSet<PeerAddress>();
        place.voters().forEach(voter -> members.add(voter.address()));
        members.addAll(named);
        members.remove(self.address());
        var arrival =
                new JoinAttempt(
                        self,
                        brokerOnly,
                        place.clusterId(),
                        List.copyOf(members),
                        channels,
                        refused);
        arrival.thread.start();
        return arrival;
    }

    private void arrive() {
        var request =
                JoinRequest.newBuilder()
                        .setClusterId(clusterId)
                        .setDirectoryId(Wire.of(self.directoryId()))
                        .setNodeId(self.nodeId())
                        .setAddress(Wire.of(self.address()))
                        .setReady(true)
                        .setBrokerOnly(brokerOnly)
                        .setFeatureLevel(ClusterImage.FEATURE_LEVEL)
                        .build();
        try {
            // The quorum replica is starting concurrently, and the leader cannot reach it until it
            // runs.
            TimeUnit.MILLISECONDS.sleep(PAUSE_MS);
            while (!members.isEmpty()) {
                for (var member : members) {
                    if (isDone(request, member)) {
                        return;
                    }
                    TimeUnit.MILLISECONDS.sleep(PAUSE_MS);
                }
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean isDone(JoinRequest request, PeerAddress member) {
        try {
            var response =
                    MembershipGrpc.newBlockingStub(channels.to(member))
                            .withDeadlineAfter(ANSWER_TIMEOUT_MS, TimeUnit.MILLISECONDS)
                            .joinCluster(request);
            return switch (response.getResultCase()) {
                case ADMITTED -> true;
                case REFUSED -> {
                    refused.accept(response.getRefused());
                    yield true;
                }
                case NOT_NOW, RESULT_NOT_SET -> {
                    LOGGER.atDebug().addKeyValue("reason", response.getNotNow()).log("not admitted to the cluster yet");
                    yield false;
                }
            };
        } catch (StatusRuntimeException silent) {
            LOGGER.atDebug().addKeyValue("member", member).setCause(silent).log("no response to the join request");
            return false;
        }
    }

    /// Stops sending join requests.
    @Override
    public void close() {
        thread.interrupt();
    }
}
