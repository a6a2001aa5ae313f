package io.moldau.quorum.progress;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SuccessorChoiceTest {
    private static final long TERM = 7;
    private static final int LEADER = 1;

    private static VoterProgress leader(long stalledMs) {
        return new VoterProgress(LEADER, TERM, LEADER, 99, stalledMs, stalledMs, 0);
    }

    private static VoterProgress follower(int id, long leaderWaitMs, long longestStallMs) {
        return new VoterProgress(id, TERM, LEADER, 10, 0, longestStallMs, leaderWaitMs);
    }

    private static Optional<Integer> successor(int voters, VoterProgress... reports) {
        return SuccessorChoice.of(TERM, LEADER, voters, List.of(reports), 1_000)
                .map(VoterProgress::nodeId);
    }

    @Test
    void majorityThatWaitsNeedsNoResponseOfTheLeader() {
        assertThat(successor(3, follower(3, 1_000, 0), follower(2, 1_000, 0))).hasValue(2);
    }

    @Test
    void leaderIsKeptUntilTheTimeout() {
        assertThat(successor(3, leader(900), follower(2, 900, 0), follower(3, 900, 0))).isEmpty();
    }

    @Test
    void leadersOwnStallSuffices() {
        assertThat(successor(3, leader(1_000), follower(2, 0, 0), follower(3, 0, 0))).hasValue(2);
    }

    @Test
    void singleFollowerThatWaitsCannotDeposeTheLeader() {
        assertThat(successor(3, leader(0), follower(2, 60_000, 0), follower(3, 0, 0))).isEmpty();
    }

    @Test
    void followersThatWereSlowThemselvesWaitLonger() {
        var followers = List.of(follower(2, 0, 1_000), follower(3, 0, 0));

        assertThat(successor(3, leader(3_900), followers.get(0), followers.get(1))).isEmpty();
        assertThat(successor(3, leader(4_000), followers.get(0), followers.get(1))).isPresent();
    }

    @Test
    void leaderIsKeptIfTheOthersAreNoMajority() {
        assertThat(successor(1, leader(60_000))).isEmpty();
        assertThat(successor(2, leader(60_000), follower(2, 60_000, 0))).isEmpty();
        assertThat(successor(4, leader(60_000), follower(2, 0, 0), follower(3, 0, 0))).isEmpty();
    }

    @Test
    void reportOfAnotherTermDoesNotCount() {
        var earlier = new VoterProgress(3, TERM - 1, LEADER, 10, 0, 0, 5_000);

        assertThat(successor(3, follower(2, 5_000, 0), earlier)).isEmpty();
    }

    @Test
    void successorHasTheLongestLogOfTheVotersThatMakeProgress() {
        var hung = new VoterProgress(2, TERM, LEADER, 12, 2_000, 2_000, 0);
        var longest = new VoterProgress(5, TERM, LEADER, 11, 0, 0, 0);

        assertThat(successor(5, leader(2_000), hung, follower(3, 0, 0), follower(4, 0, 0), longest))
                .hasValue(5);
    }
}
