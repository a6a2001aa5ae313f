package io.moldau.quorum;

import static io.moldau.quorum.TestCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.stub.StreamObserver;
import io.moldau.metadata.Images;
import io.moldau.metadata.election.SyncedTopics;
import io.moldau.proto.cluster.HeartbeatResponse;
import io.moldau.proto.cluster.SessionRequest;
import io.moldau.proto.cluster.SessionsGrpc.SessionsImplBase;
import io.moldau.quorum.controller.ControllerSettings;
import io.moldau.quorum.session.NodeRegistration;
import io.moldau.quorum.session.NodeSession;
import io.moldau.quorum.session.QuorumController;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SilentControllerTest {
    private static final long SESSION_TIMEOUT_MS = 300;
    private static final int SESSIONS = 3;

    /// Accepts sessions, and never responds.
    private static final class SilentSessions extends SessionsImplBase {
        final AtomicInteger opened = new AtomicInteger();

        @Override
        public StreamObserver<SessionRequest> session(StreamObserver<HeartbeatResponse> responses) {
            opened.incrementAndGet();
            return new StreamObserver<>() {
                @Override
                public void onNext(SessionRequest request) {}

                @Override
                public void onError(Throwable cancelled) {}

                @Override
                public void onCompleted() {}
            };
        }
    }

    @Test
    void aNodeReplacesItsSessionWithoutOpeningConnections(@TempDir Path temp) {
        try (var cluster = new TestCluster(temp).withProxies().bootstrap(2)) {
            var sessions = new SilentSessions();
            var node = cluster.follower();
            var leader = cluster.leader();
            leader.server().serve(sessions.bindService());
            int before = leader.proxy().acceptedCount();

            try (var controller = openController(node);
                    var _ = openSession(node, controller)) {
                await().atMost(TIMEOUT)
                        .until(() -> sessions.opened.get() >= SESSIONS || node.quorum().isLeader());
            }

            // The node may not have had its one connection yet.
            assertThat(leader.proxy().acceptedCount() - before).isLessThan(SESSIONS);
        }
    }

    /// The voters replace a leader for whose commit they wait, also in an idle cluster.
    @Test
    void aVoterSubmitsAnEmptyCommand(@TempDir Path temp) {
        try (var cluster = new TestCluster(temp).bootstrap(2)) {
            var node = cluster.follower();
            cluster.leader().server().serve(new SilentSessions().bindService());
            var quorum = node.quorum();
            await().atMost(TIMEOUT).until(() -> quorum.commitTimes().entries() > 0);
            long afterRegistration = quorum.commitTimes().entries() + 1;

            try (var controller = openController(node);
                    var _ = openSession(node, controller)) {
                await().atMost(TIMEOUT)
                        .until(() ->
                                quorum.commitTimes().entries() > afterRegistration
                                        || quorum.isLeader());
            }
        }
    }

    @Test
    void aControllerWhoseFirstProbeThrowsStillFencesASilentNode(@TempDir Path temp) {
        try (var cluster = new TestCluster(temp).bootstrap(2)) {
            var leader = cluster.leader();
            var silent = cluster.follower();
            try (var controller = openController(silent);
                    var session = openSession(silent, controller)) {
                session.registered().join();
            }
            TestCluster.submitAndWait(leader, Images.unfence(silent.id, silent.quorum().image()));
            assertThat(leader.quorum().image().node(silent.id).fenced()).isFalse();

            try (var _ =
                    QuorumController.open(
                            leader.quorum(),
                            leader.id,
                            () -> {
                                throw new IllegalStateException("not connected yet");
                            },
                            () -> ControllerSettings.DEFAULTS)) {
                await().atMost(TIMEOUT)
                        .until(() ->
                                leader.quorum().image().node(silent.id).fenced()
                                        || !leader.quorum().isLeader());
            }
        }
    }

    private static QuorumController openController(TestCluster.Node node) {
        return QuorumController.open(
                node.quorum(), node.id, node::channels, () -> ControllerSettings.DEFAULTS);
    }

    private static NodeSession openSession(TestCluster.Node node, QuorumController controller) {
        return NodeSession.open(
                node.quorum(),
                node::channels,
                controller,
                new NodeRegistration(
                        node.id,
                        Uuid.randomUuid(),
                        node.member().directoryId(),
                        List.of(),
                        Objects.requireNonNull(node.member().address()),
                        null,
                        true,
                        Set.of(),
                        SyncedTopics.NONE,
                        (_, _) -> false,
                        List.of()),
                node.quorum()::appliedIndex,
                SESSION_TIMEOUT_MS,
                _ -> {});
    }
}
