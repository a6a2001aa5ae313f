package io.moldau.quorum.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.env.Clock;
import io.moldau.env.HostPort;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SecondClusterCheckTest implements Clock {
    private static final ClusterPeer SELF = peer(1);
    private static final ClusterPeer LOST = peer(1);
    private static final InitialMembership OWN = new InitialMembership("id", List.of(SELF));
    private static final InitialMembership FORMER = new InitialMembership("id", List.of(LOST));

    private final List<String> stops = new ArrayList<>();
    private long nowMs = 1_000_000;
    private SecondClusterCheck check;

    @TempDir Path directory;

    private static ClusterPeer peer(int id) {
        return new ClusterPeer(id, Uuid.randomUuid(), new HostPort("node" + id, 9093));
    }

    @Override
    public long wallMs() {
        return nowMs;
    }

    @Override
    public long monotonicNanos() {
        return 0;
    }

    @BeforeEach
    void bootstrap() {
        check = new SecondClusterCheck(directory, this, Runnable::run, stops::add);
        check.onBootstrapped();
    }

    private static ExpectedMember expected(ClusterPeer... voters) {
        return new ExpectedMember(FORMER, voters[0], peer(2), List.of(voters));
    }

    @Test
    void namesTheOtherVotersIfTheyAreAMajority() {
        check.onExpected(expected(LOST, peer(2), peer(3)), OWN, List.of(SELF));

        assertThat(stops).singleElement().asString().contains("--join node2:9093,node3:9093");
    }

    @Test
    void namesTheRecoveryIfTheyAreNot() {
        check.onExpected(expected(LOST, peer(2)), OWN, List.of(SELF));

        assertThat(stops).singleElement().asString().contains("run moldau recover");
    }

    @Test
    void rejectsEveryLaterStart() {
        check.checkNotStopped();
        check.onExpected(expected(LOST), OWN, List.of(SELF));

        nowMs += Duration.ofDays(1).toMillis();

        assertThatThrownBy(check::checkNotStopped).hasMessage(stops.getFirst());
    }

    @Test
    void doesNotStopAClusterThatIsAnHourOld() {
        nowMs += Duration.ofHours(1).toMillis();

        check.onExpected(expected(LOST), OWN, List.of(SELF));

        assertThat(stops).isEmpty();
    }

    @Test
    void doesNotStopAClusterWithASecondMember() {
        check.onExpected(expected(LOST), OWN, List.of(SELF, peer(2)));

        assertThat(stops).isEmpty();
    }

    @Test
    void doesNotStopANodeWithAnotherId() {
        check.onExpected(expected(peer(3), LOST), OWN, List.of(SELF));

        assertThat(stops).isEmpty();
    }

    @Test
    void doesNotStopAClusterThatWasRecoveredFromTheSenders() {
        var recovered = new InitialMembership("id", List.of(SELF), List.of(LOST.directoryId()));

        check.onExpected(expected(LOST), recovered, List.of(SELF));

        assertThat(stops).isEmpty();
    }
}
