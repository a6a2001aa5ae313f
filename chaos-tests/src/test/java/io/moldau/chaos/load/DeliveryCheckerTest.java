package io.moldau.chaos.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.check.Anomaly;
import io.moldau.chaos.check.Anomaly.Kind;
import io.moldau.chaos.load.DeliveryEvent.Acknowledged;
import io.moldau.chaos.load.DeliveryEvent.Committed;
import io.moldau.chaos.load.DeliveryEvent.Found;
import io.moldau.chaos.load.DeliveryEvent.Rejected;
import io.moldau.chaos.load.DeliveryEvent.Resumed;
import io.moldau.chaos.load.DeliveryEvent.Unresolved;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Feeds the checker one invalid history for each anomaly, to show that it detects each.
class DeliveryCheckerTest {
    private static final String P = "orders-0";
    private static final String A = "producer-a";
    private static final String B = "producer-b";

    @Test
    void acceptsAValidHistory() {
        assertThat(
                        kindsIn(
                                new Acknowledged(A, P, 1, 0),
                                new Unresolved(B, P, 1),
                                new Acknowledged(A, P, 2, 2),
                                new Rejected(B, P, 2),
                                new Unresolved(B, P, 3),
                                new Committed("g", P, 2),
                                new Resumed("g", P, 2),
                                found(A, 1, 0),
                                found(B, 1, 1),
                                found(A, 2, 2)))
                .isEmpty();
    }

    @Test
    void detectsALostRecord() {
        assertThat(
                        kindsIn(
                                new Acknowledged(A, P, 1, 0),
                                new Acknowledged(A, P, 2, 1),
                                found(A, 1, 0)))
                .containsExactly(Kind.LOST_WRITE);
    }

    @Test
    void detectsADuplicate() {
        assertThat(kindsIn(new Acknowledged(A, P, 1, 0), found(A, 1, 0), found(A, 1, 1)))
                .containsExactly(Kind.DUPLICATE);
    }

    @Test
    void detectsADuplicateOfARecordWithUnknownOutcome() {
        assertThat(kindsIn(new Unresolved(A, P, 1), found(A, 1, 0), found(A, 1, 1)))
                .containsExactly(Kind.DUPLICATE);
    }

    @Test
    void detectsReorderedRecords() {
        assertThat(
                        kindsIn(
                                new Acknowledged(A, P, 1, 1),
                                new Acknowledged(A, P, 2, 0),
                                found(A, 2, 0),
                                found(A, 1, 1)))
                .containsExactly(Kind.NONMONOTONIC_SEND);
    }

    @Test
    void detectsARecordAtADifferentOffsetThanAcknowledged() {
        assertThat(kindsIn(new Acknowledged(A, P, 1, 5), found(A, 1, 6)))
                .containsExactly(Kind.INCONSISTENT_OFFSETS);
    }

    @Test
    void detectsARejectedRecordInTheLog() {
        assertThat(kindsIn(new Rejected(A, P, 1), found(A, 1, 0)))
                .containsExactly(Kind.UNEXPECTED_WRITE);
    }

    @Test
    void detectsARecordThatWasNeverSent() {
        assertThat(kindsIn(found(A, 1, 0))).containsExactly(Kind.UNEXPECTED_WRITE);
    }

    @Test
    void detectsDecreasingOffsets() {
        assertThat(
                        kindsIn(
                                new Acknowledged(A, P, 1, 1),
                                new Acknowledged(B, P, 1, 0),
                                found(A, 1, 1),
                                found(B, 1, 0)))
                .containsExactly(Kind.NONMONOTONIC_POLL);
    }

    @Test
    void detectsARegressedCommit() {
        assertThat(
                        kindsIn(
                                new Committed("g", P, 7),
                                new Committed("g", P, 9),
                                new Resumed("g", P, 7)))
                .containsExactly(Kind.COMMIT_WENT_BACK);
    }

    @Test
    void detectsALostCommit() {
        assertThat(kindsIn(new Committed("g", P, 7), new Resumed("g", P, -1)))
                .containsExactly(Kind.COMMIT_WENT_BACK);
    }

    @Test
    void allowsAnIntentionalCommitOfALowerOffset() {
        assertThat(
                        kindsIn(
                                new Committed("g", P, 9),
                                new Committed("g", P, 4),
                                new Resumed("g", P, 4)))
                .isEmpty();
    }

    private static Found found(String producer, long value, long offset) {
        return new Found(P, producer, value, offset);
    }

    private static List<Kind> kindsIn(DeliveryEvent... history) {
        return DeliveryChecker.check(List.of(history)).stream().map(Anomaly::kind).toList();
    }
}
