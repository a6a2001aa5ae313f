package io.moldau.chaos.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.check.Anomaly;
import io.moldau.chaos.check.Anomaly.Kind;
import io.moldau.chaos.load.MemberEvent.Assigned;
import io.moldau.chaos.load.MemberEvent.Committed;
import io.moldau.chaos.load.MemberEvent.Received;
import io.moldau.chaos.load.MemberEvent.Revoked;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// Feeds the checker one invalid history for each anomaly.
class GroupCheckerTest {
    private static final String P = "orders-0";

    private final List<MemberEvent> first =
            List.of(
                    new Assigned("a", 10, Set.of(P)),
                    new Received("a", 20, P, 0),
                    new Received("a", 20, P, 1),
                    new Committed("a", 30, P, 2),
                    new Revoked("a", 40, Set.of(P)));

    @Test
    void acceptsResumingAtTheCommittedOffset() {
        assertThat(
                        kindsIn(
                                3,
                                first,
                                List.of(
                                        new Assigned("b", 50, Set.of(P)),
                                        new Received("b", 60, P, 2))))
                .isEmpty();
    }

    @Test
    void allowsRedeliveryOfAnUncommittedRecord() {
        assertThat(
                        kindsIn(
                                2,
                                List.of(
                                        new Assigned("a", 10, Set.of(P)),
                                        new Received("a", 20, P, 0),
                                        new Received("a", 20, P, 1)),
                                List.of(
                                        new Assigned("b", 50, Set.of(P)),
                                        new Received("b", 60, P, 0))))
                .isEmpty();
    }

    @Test
    void detectsRedeliveryOfACommittedRecord() {
        assertThat(
                        kindsIn(
                                3,
                                first,
                                List.of(
                                        new Assigned("b", 50, Set.of(P)),
                                        new Received("b", 60, P, 1),
                                        new Received("b", 60, P, 2))))
                .containsExactly(Kind.COMMIT_WENT_BACK);
    }

    @Test
    void detectsAnUndeliveredRecord() {
        assertThat(kindsIn(3, first)).containsExactly(Kind.UNSEEN);
    }

    @Test
    void detectsAPartitionWithNoDeliveries() {
        assertThat(kindsIn(1)).containsExactly(Kind.UNSEEN);
    }

    @Test
    void detectsASkippedOffset() {
        assertThat(
                        kindsIn(
                                3,
                                first,
                                List.of(
                                        new Assigned("b", 5, Set.of(P)),
                                        new Received("b", 6, P, 0),
                                        new Received("b", 6, P, 2))))
                .containsExactly(Kind.POLL_SKIP);
    }

    @Test
    void detectsDecreasingOffsets() {
        assertThat(
                        kindsIn(
                                2,
                                List.of(
                                        new Assigned("a", 10, Set.of(P)),
                                        new Received("a", 20, P, 0),
                                        new Received("a", 20, P, 1),
                                        new Received("a", 20, P, 0))))
                .containsExactly(Kind.NONMONOTONIC_POLL);
    }

    @Test
    void detectsARecordFromARevokedPartition() {
        assertThat(
                        kindsIn(
                                3,
                                List.of(
                                        new Assigned("a", 10, Set.of(P)),
                                        new Received("a", 20, P, 0),
                                        new Received("a", 20, P, 1),
                                        new Revoked("a", 30, Set.of(P)),
                                        new Received("a", 40, P, 2))))
                .containsExactly(Kind.UNOWNED_POLL);
    }

    private static List<Kind> kindsIn(long endOffset) {
        return kindsIn(endOffset, List.of(), List.of());
    }

    private static List<Kind> kindsIn(long endOffset, List<MemberEvent> member) {
        return kindsIn(endOffset, member, List.of());
    }

    private static List<Kind> kindsIn(
            long endOffset, List<MemberEvent> member, List<MemberEvent> another) {
        return GroupChecker.check(List.of(member, another), Map.of(P, endOffset)).stream()
                .map(Anomaly::kind)
                .toList();
    }
}
