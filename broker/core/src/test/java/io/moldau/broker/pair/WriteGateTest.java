package io.moldau.broker.pair;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.env.ManualClock;
import io.moldau.metadata.link.WriteRefusal;
import io.moldau.proto.link.Link;
import io.moldau.proto.link.Pair;
import io.moldau.proto.link.PairRole;
import io.moldau.proto.link.PairState;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class WriteGateTest {
    private static final Link PRIMARY = primary(0);

    private final ManualClock clock = new ManualClock();
    private WriteGate gate;

    @BeforeEach
    void start() {
        clock.advance(1);
        gate = new WriteGate(clock);
    }

    private static PairState state(PairRole role, long epoch) {
        return PairState.newBuilder().setPairId("id").setRole(role).setEpoch(epoch).build();
    }

    private static Link primary(long epoch) {
        return Link.newBuilder()
                .setPair(Pair.newBuilder().setOwn(state(PairRole.PRIMARY, epoch)))
                .build();
    }

    @Test
    void startedNodeAcceptsWritesOnlyAfterARenewal() {
        assertThat(gate.check(PRIMARY)).isEqualTo(WriteRefusal.askingPeer(PRIMARY));

        gate.renew(clock.wallMs());

        assertThat(gate.check(PRIMARY)).isNull();
    }

    @Test
    void pauseClosesTheGateWithoutTheHelpOfAThread() {
        gate.renew(clock.wallMs());

        clock.advance(60_000);

        assertThat(gate.check(PRIMARY)).isEqualTo(WriteRefusal.askingPeer(PRIMARY));
    }

    @Test
    void promotedPeerStopsWritesUntilThisClusterHasALaterEpoch() {
        gate.renew(clock.wallMs());

        gate.onPeerState(PRIMARY.getPair(), state(PairRole.PROMOTING, 2));
        gate.onPeerState(PRIMARY.getPair(), state(PairRole.STANDBY, 0));

        assertThat(gate.check(PRIMARY)).isEqualTo(WriteRefusal.fenced(PRIMARY));
        assertThat(gate.check(primary(3))).isNull();
    }
}
