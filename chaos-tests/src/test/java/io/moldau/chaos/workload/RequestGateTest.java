package io.moldau.chaos.workload;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class RequestGateTest {
    private static final Duration LONG = Duration.ofMinutes(1);

    private final RequestGate gate = new RequestGate(List::of);

    @Test
    void holdsACallUntilItIsReleased() throws InterruptedException {
        var hold = gate.hold(1, 0);
        var called = new CompletableFuture<Void>();
        Thread.ofVirtual().start(() -> gate.pass(1, "EndTxn of a", 1, () -> called.complete(null)));
        assertThat(hold.awaitFirst(LONG)).isTrue();
        assertThat(called).isNotDone();
        assertThat(hold.awaitReturned(Duration.ZERO)).isFalse();

        hold.release();

        assertThat(hold.awaitReturned(LONG)).isTrue();
        assertThat(called).isDone();
        assertThat(hold.requests()).containsExactly("EndTxn of a");
    }

    @Test
    void passesCallsToOtherNodesAndOpenTransactions() {
        var hold = gate.hold(1, 0);

        gate.passInTransaction("a");

        assertThat(gate.pass(2, "EndTxn of a", 1, () -> "response")).isEqualTo("response");
        assertThat(hold.requests()).isEmpty();
    }

    @Test
    void holdsAnOpenTransactionUntilItIsReleased() throws InterruptedException {
        var hold = gate.holdTransactions();
        var client = Thread.ofVirtual().start(() -> gate.passInTransaction("a"));
        assertThat(hold.awaitFirst(LONG)).isTrue();

        hold.release();

        assertThat(client.join(LONG)).isTrue();
    }
}
