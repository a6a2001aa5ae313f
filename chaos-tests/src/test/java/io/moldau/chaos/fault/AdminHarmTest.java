package io.moldau.chaos.fault;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A removed voter must reliably be added back. A quorum that is left with one voter loses all
/// metadata if that voter loses its disk.
class AdminHarmTest {
    private static final String VOTES = "DuplicateVoterException";

    /// Returns a queue of responses, of which the last is repeated indefinitely.
    private static ArrayDeque<String> answers(String... given) {
        return new ArrayDeque<>(List.of(given));
    }

    private static boolean isTold(ArrayDeque<String> answers) throws InterruptedException {
        return AdminHarm.isTold(
                () -> answers.size() > 1 ? answers.removeFirst() : answers.getFirst(), 0);
    }

    @Test
    void aVoterIsAddedUntilTheLeaderSaysThatItVotes() throws InterruptedException {
        // A removal that was still in flight removes the voter again.
        var answers = answers("TimeoutException", VOTES, VOTES, "", VOTES);

        assertThat(isTold(answers)).isTrue();
        assertThat(answers).containsExactly(VOTES);
    }

    @Test
    void itIsNoVoterForBeingAskedOften() throws InterruptedException {
        assertThat(isTold(answers("TimeoutException"))).isFalse();
    }
}
