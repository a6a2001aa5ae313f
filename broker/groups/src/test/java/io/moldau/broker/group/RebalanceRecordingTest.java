package io.moldau.broker.group;

import static io.moldau.broker.group.ClassicGroupClient.resultOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.group.history.RebalanceEvent;
import io.moldau.broker.group.history.RebalanceReason;
import io.moldau.broker.group.history.RebalanceReason.Kind;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// The rebalance history of a classic group.
class RebalanceRecordingTest {
    @AutoClose private final GroupCoordinatorFixture fixture = new GroupCoordinatorFixture(1, 3);
    private final GroupCoordinator groups = fixture.start(1);
    private final ClassicGroupClient client = fixture.client(groups);

    @Test
    void theEmptyGroupIsTheLastEventIfAllMembersLeaveBeforeTheAssignment() {
        var joined = resultOf(client.join("orders", 10_000));

        resultOf(client.leave("orders", joined.memberId()));

        var history = resultOf(groups.rebalanceHistory("orders"));
        assertThat(history).extracting(RebalanceEvent::memberCount).containsExactly(0);
        assertThat(history.getLast().reasons())
                .extracting(RebalanceReason::kind)
                .containsExactly(Kind.JOINED, Kind.LEFT);
    }

    @Test
    void theHistoryIsDeletedWithItsGroup() {
        var joined = resultOf(client.join("orders", 10_000));
        resultOf(client.sync("orders", joined));
        resultOf(client.leave("orders", joined.memberId()));
        assertThat(resultOf(groups.rebalanceHistory("orders"))).isNotEmpty();

        resultOf(groups.delete("orders"));

        assertThat(resultOf(groups.rebalanceHistory("orders"))).isEmpty();
    }

    @Test
    void theReasonsOfASupersededGenerationAreRecordedWithTheNextOne() {
        // given
        var first = resultOf(client.join("orders", 10_000));
        var secondJoin = client.join("orders", 10_000);
        resultOf(client.leave("orders", first.memberId()));
        var second = resultOf(secondJoin);

        // when
        resultOf(client.sync("orders", second));

        // then
        var history = resultOf(groups.rebalanceHistory("orders"));
        assertThat(history).extracting(RebalanceEvent::epoch).containsExactly(second.generation());
        assertThat(history.getLast().reasons())
                .extracting(RebalanceReason::memberId)
                .containsExactly(first.memberId(), second.memberId(), first.memberId());
    }
}
