package io.moldau.quorum.balancer.plan;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/// The first digit of a node id is its rack.
class StepOrderTest {
    private final StepOrder order = new StepOrder(id -> id / 10);

    @Test
    void anIntermediateStepKeepsTheNumberOfRacks() {
        var source = List.of(10, 20);

        assertThat(order.next(source, List.of(30, 11), source)).containsExactly(10, 30);
    }

    @Test
    void aReplicaThatIsNotInSyncIsReplacedFirst() {
        assertThat(order.next(List.of(10, 20), List.of(30, 21), List.of(20)))
                .containsExactly(30, 20);
    }
}
