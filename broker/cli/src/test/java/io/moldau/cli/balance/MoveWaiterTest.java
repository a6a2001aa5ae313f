package io.moldau.cli.balance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.metadata.MoveReason;
import io.moldau.metadata.balancer.BalancerStatus;
import io.moldau.metadata.balancer.BalancerStatus.Load;
import io.moldau.metadata.balancer.BalancerStatus.Node;
import io.moldau.metadata.balancer.BalancerStatus.NodeState;
import io.moldau.metadata.balancer.BalancerStatus.Progress;
import io.moldau.metadata.balancer.BalancerStatus.State;
import java.util.List;
import org.junit.jupiter.api.Test;

class MoveWaiterTest {
    private static BalancerStatus paused(int replicas, MoveReason... running) {
        var load = new Load(replicas, 0, 0);
        return new BalancerStatus(
                State.PAUSED,
                "",
                new Progress(running.length, 0, 0, 0, 0, -1),
                List.of(new Node(3, NodeState.DRAINING, load, load, 0, 0)),
                List.of(running).stream()
                        .map(reason ->
                                new BalancerStatus.Move(
                                        "orders", 0, reason, List.of(3), List.of(1), 0, 1, 0, ""))
                        .toList(),
                List.of(),
                List.of(),
                List.of(),
                List.of("orders"));
    }

    @Test
    void aWaitFailsWithTheRemedyWhileTheBalancerIsPaused() {
        assertThatThrownBy(() -> MoveWaiter.checkDrain(paused(2, MoveReason.MANUAL), 3))
                .hasMessageContainingAll("paused", "node 3", "moldau balance resume");
        assertThatThrownBy(() -> MoveWaiter.checkReplicationFactor(paused(2), "orders"))
                .hasMessageContainingAll("paused", "orders", "moldau balance resume");
    }

    @Test
    void aPauseDoesNotFailADrainWhoseMovesAreRunningOrComplete() {
        assertThat(MoveWaiter.checkDrain(paused(1, MoveReason.DRAIN), 3))
                .isInstanceOf(MoveWaiter.Check.Pending.class);
        assertThat(MoveWaiter.checkDrain(paused(0), 3)).isEqualTo(new MoveWaiter.Check.Done());
    }
}
