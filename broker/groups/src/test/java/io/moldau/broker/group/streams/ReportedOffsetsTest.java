package io.moldau.broker.group.streams;

import static io.moldau.broker.group.streams.StreamsGroupFixture.END_OFFSET;
import static io.moldau.broker.group.streams.StreamsGroupFixture.task;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.group.streams.StreamsGroupFixture.Client;
import io.moldau.broker.group.streams.StreamsHeartbeat.TaskReport;
import java.util.stream.IntStream;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/// The memory of the task offsets that members report is bounded.
class ReportedOffsetsTest {
    private static Client joinWithState(StreamsGroupFixture app, String id) {
        var member = app.client(id);
        IntStream.range(0, app.topics.get("in"))
                .forEach(partition -> member.offsets.put(task(partition), END_OFFSET));
        assertThat(member.join().error()).isEqualTo(Errors.NONE);
        return member;
    }

    @Test
    void offsetsOfTasksThatAMemberDoesNotHoldAreLimited() {
        var app = new StreamsGroupFixture(1_500, 0);
        app.configs.put("streams.initial.rebalance.delay.ms", "3000");

        joinWithState(app, "a");

        assertThat(app.group.reportedOffsetCount()).isEqualTo(TaskProgress.OTHER_OFFSETS_MAX);
    }

    @Test
    void offsetsOfAllMembersStayWithinTheBudget() {
        var app = new StreamsGroupFixture(100, 0);
        app.configs.put("streams.initial.rebalance.delay.ms", "3000");
        app.offsetBudget = 500;

        IntStream.range(0, 20).forEach(number -> joinWithState(app, "m" + number));

        assertThat(app.group.reportedOffsetCount()).isBetween(400L, 500L);
    }

    @Test
    void offsetsOfRevokedTasksAreDroppedWithoutAFurtherReport() {
        var app = new StreamsGroupFixture(10, 0);
        app.configs.put("streams.num.warmup.replicas", "0");
        app.offsetBudget = 0;
        var owner = joinWithState(app, "a");
        app.join("b");
        owner.heartbeat();

        owner.send(owner.epoch, new TaskReport(owner.tasks, null, null));

        assertThat(app.group.reportedOffsetCount()).isEqualTo(5);
    }

    @Test
    void offsetsOfMembersThatLeaveAreReleased() {
        var app = new StreamsGroupFixture(10, 0);
        var dynamic = joinWithState(app, "a");
        app.join("b");
        assertThat(app.group.reportedOffsetCount()).isEqualTo(10);

        dynamic.leave(StreamsHeartbeat.LEAVING);

        assertThat(app.group.reportedOffsetCount()).isZero();
    }

    @Test
    void warmupCompletesWhenTheBudgetIsExhausted() {
        var app = new StreamsGroupFixture(2, 0);
        app.offsetBudget = 0;
        app.join("a");
        var added = joinWithState(app, "b");

        assertThat(added.send(added.epoch, new TaskReport(added.tasks, null, null)).error())
                .as("the dropped offsets are requested again")
                .isEqualTo(Errors.COORDINATOR_LOAD_IN_PROGRESS);
        app.settle();

        assertThat(added.tasks.active()).hasSize(1);
    }
}
