package io.moldau.broker.group.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.group.history.RebalanceReason.Kind;
import java.util.List;
import org.junit.jupiter.api.Test;

class RebalanceHistoryTest {
    private final RebalanceHistory history = new RebalanceHistory();

    private void add(long atMs, RebalanceReason... reasons) {
        history.add(
                "g", new RebalanceEvent(atMs, 1, 1, 0, MovedPartitions.NONE, List.of(reasons), 0));
    }

    private static RebalanceReason reason(Kind kind, String memberId, String clientId) {
        return new RebalanceReason(kind, memberId, clientId, memberId + " " + kind);
    }

    private Kind lastKind() {
        return history.of("g").getLast().reasons().getLast().kind();
    }

    @Test
    void aRejoinWithTheSameMemberIdMeansThatPollingStopped() {
        add(1, reason(Kind.LEFT, "a", "app"));

        add(2, reason(Kind.JOINED, "a", "app"));

        assertThat(lastKind()).isEqualTo(Kind.STOPPED_POLLING);
    }

    @Test
    void oneLeaveMatchesOneRestart() {
        add(1, reason(Kind.LEFT, "a", "app"));

        add(2, reason(Kind.JOINED, "b", "app"));
        assertThat(lastKind()).isEqualTo(Kind.RESTARTED);

        add(3, reason(Kind.JOINED, "c", "app"));
        assertThat(lastKind()).isEqualTo(Kind.JOINED);
    }

    @Test
    void aJoinLongAfterALeaveIsANewMember() {
        add(1, reason(Kind.LEFT, "a", "app"));

        add(300_002, reason(Kind.JOINED, "b", "app"));

        assertThat(lastKind()).isEqualTo(Kind.JOINED);
    }

    @Test
    void keepsTheLastHundredEvents() {
        for (int i = 0; i < 105; i++) {
            add(i, reason(Kind.TOPICS, "", ""));
        }

        assertThat(history.of("g")).hasSize(100);
        assertThat(history.of("g").getFirst().atMs()).isEqualTo(5);
    }

    @Test
    void evictsTheLeastRecentlyRebalancedGroup() {
        add(1);
        for (int i = 0; i < 1_000; i++) {
            history.add(
                    "g" + i, new RebalanceEvent(2, 1, 1, 0, MovedPartitions.NONE, List.of(), 0));
        }

        assertThat(history.of("g")).isEmpty();
        assertThat(history.of("g0")).hasSize(1);
    }
}
