package io.moldau.chaos.fault;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A removed voter must reliably be added back. A quorum that is left with one voter loses all
/// metadata if that voter loses its disk.
class AdminFaultInjectorTest {
    private static final String DUPLICATE_VOTER = "DuplicateVoterException";

    /// Returns a queue of responses, of which the last is repeated indefinitely.
    private static ArrayDeque<String> responses(String... given) {
        return new ArrayDeque<>(List.of(given));
    }

    private static boolean addUntilConfirmed(ArrayDeque<String> responses)
            throws InterruptedException {
        return AdminFaultInjector.addUntilConfirmed(
                () -> responses.size() > 1 ? responses.removeFirst() : responses.getFirst(), 0);
    }

    @Test
    void addsAVoterUntilTheLeaderConfirmsIt() throws InterruptedException {
        // A removal that was still in flight removes the voter again.
        var responses =
                responses(
                        "TimeoutException", DUPLICATE_VOTER, DUPLICATE_VOTER, "", DUPLICATE_VOTER);

        assertThat(addUntilConfirmed(responses)).isTrue();
        assertThat(responses).containsExactly(DUPLICATE_VOTER);
    }

    @Test
    void repeatedTimeoutsDoNotConfirmAVoter() throws InterruptedException {
        assertThat(addUntilConfirmed(responses("TimeoutException"))).isFalse();
    }
}
