package io.moldau.broker.group.streams;

import static io.moldau.broker.group.streams.StreamsGroupFixture.END_OFFSET;
import static io.moldau.broker.group.streams.StreamsGroupFixture.task;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.group.streams.StreamsGroupFixture.Client;
import io.moldau.broker.group.streams.StreamsHeartbeat.TaskReport;
import io.moldau.metadata.streams.MemberTasks;
import io.moldau.metadata.streams.TaskId;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class WarmupTest {
    private static final TaskId MOVING = task(1);

    private StreamsGroupFixture app = new StreamsGroupFixture(2, 0);

    /// Returns the second member, which warms up [#MOVING].
    private Client scaleOut() {
        app.join("a");
        var added = app.join("b");
        app.settle();
        return added;
    }

    @Test
    void taskStaysWithItsOwnerWhileTheLagIsAboveTheAcceptableLag() {
        var added = scaleOut();
        added.offsets.put(MOVING, END_OFFSET - 10_001);

        app.settle();

        assertThat(app.clients.getFirst().tasks.active()).containsExactly(task(0), MOVING);
        assertThat(added.tasks).isEqualTo(new MemberTasks(Set.of(), Set.of(), Set.of(MOVING)));
        assertThat(app.state()).isEqualTo("Reconciling");
    }

    @Test
    void warmupTaskBecomesActiveInOneResponseAfterTheOwnerHasRevokedIt() {
        var added = scaleOut();
        var owner = app.clients.getFirst();
        added.offsets.put(MOVING, END_OFFSET - 10_000);

        added.heartbeat();
        owner.heartbeat();
        added.heartbeat();
        assertThat(added.tasks.warmup())
                .as("before the revocation is acknowledged")
                .containsExactly(MOVING);
        owner.heartbeat();
        added.heartbeat();

        assertThat(added.tasks).isEqualTo(new MemberTasks(Set.of(MOVING), Set.of(), Set.of()));
        assertThat(owner.tasks.all()).containsExactly(task(0));
        assertThat(app.state()).isEqualTo("Stable");
    }

    @Test
    void historyNamesTheStartAndTheEndOfAWarmup() {
        scaleOut().offsets.put(MOVING, END_OFFSET - 7);

        app.settle();

        var events = app.group.takeRebalanceEvents();
        assertThat(events.get(1).moved().count()).isZero();
        assertThat(events.get(1).reasons().getLast().text()).endsWith("starts to warm up task 0_1");
        assertThat(events.get(2).moved().names()).containsExactly("0_1");
        assertThat(events.get(2).reasons().getFirst().text())
                .endsWith("takes over task 0_1 from its warm-up task, with a lag of 7");
    }

    @Test
    void unknownEndOffsetDoesNotCompleteAWarmup() {
        var added = scaleOut();

        added.send(
                added.epoch,
                new TaskReport(
                        added.tasks,
                        Map.of(MOVING, Long.MAX_VALUE),
                        Map.of(MOVING, Long.MAX_VALUE)));

        assertThat(app.group.describe().pendingMoves()).isOne();
    }

    @Test
    void offsetsCountOnlyOnceTheMemberHasStartedTheWarmup() {
        app.join("a");
        var added = app.join("b");

        added.send(added.epoch, new TaskReport(null, Map.of(MOVING, 5L), Map.of(MOVING, 5L)));

        assertThat(app.group.describe().pendingMoves()).isOne();
    }

    @Test
    void numberOfWarmupsIsLimitedAndAllTasksMoveEventually() {
        app = new StreamsGroupFixture(10, 0);
        var added = scaleOut();
        assertThat(added.tasks.warmup()).hasSize(2);

        app.converge();

        assertThat(added.tasks.active()).hasSize(5);
    }

    @Test
    void statelessTasksMoveWithoutAWarmup() {
        app = new StreamsGroupFixture(2, 2);

        assertThat(scaleOut().tasks.active()).containsExactly(new TaskId("1", 1));
    }

    @Test
    void tasksMoveWithoutAWarmupIfWarmupsAreDisabled() {
        app.configs.put("streams.num.warmup.replicas", "0");

        assertThat(scaleOut().tasks.active()).containsExactly(MOVING);
    }

    @Test
    void memberThatReportsNoOffsetsReceivesTasksWithoutAWarmup() {
        app.join("a");
        var old = app.client("b");
        old.reportsOffsets = false;
        old.join();

        app.settle();

        assertThat(old.tasks.active()).containsExactly(MOVING);
    }

    @Test
    void taskMovesWithinAProcessWithoutAWarmup() {
        app.join("a1");
        var thread = app.join("a2");

        app.settle();

        assertThat(thread.tasks.active()).containsExactly(MOVING);
    }

    @Test
    void taskStaysIfItsNewOwnerLeavesDuringTheWarmup() {
        scaleOut().leave(StreamsHeartbeat.LEAVING);

        assertThat(app.clients.getFirst().heartbeat().assignment()).isNull();
        assertThat(app.state()).isEqualTo("Stable");
    }

    @Test
    void warmupContinuesAfterAFailoverAndItsOffsetsAreRequestedAgain() {
        var added = scaleOut();
        int epoch = added.epoch;
        added.offsets.put(MOVING, END_OFFSET);
        app.failOver();

        assertThat(added.send(epoch, TaskReport.UNCHANGED).error())
                .isEqualTo(Errors.COORDINATOR_LOAD_IN_PROGRESS);
        app.settle();

        assertThat(added.tasks.active()).containsExactly(MOVING);
        assertThat(added.epoch).isEqualTo(epoch + 1);
    }

    @Test
    void offsetsOfLocalStateAreRequestedAgainFromAMemberWithoutTasks() {
        app = new StreamsGroupFixture(1, 0);
        app.join("a");
        var idle = app.join("b");
        app.failOver();

        assertThat(idle.send(idle.epoch, TaskReport.UNCHANGED).error())
                .isEqualTo(Errors.COORDINATOR_LOAD_IN_PROGRESS);
        assertThat(idle.send(idle.epoch, TaskReport.UNCHANGED).error())
                .as("only once")
                .isEqualTo(Errors.NONE);
    }

    @Test
    void offsetsThatArrivedBeforeTheSourceTopicExistedAreRequestedAgain() {
        app.topics.remove("in");
        var member = app.client("a");
        member.offsets.put(MOVING, 5L);
        member.join();

        app.topics.put("in", 2);

        assertThat(member.send(member.epoch, TaskReport.UNCHANGED).error())
                .isEqualTo(Errors.COORDINATOR_LOAD_IN_PROGRESS);
    }

    @Test
    void standbyTakesOverFromALostOwnerWhileTheReplacementWarmsUp() {
        app.configs.put("streams.num.standby.replicas", "1");
        var survivor = app.join("a");
        var lost = app.join("b");
        app.converge();
        var tasks = lost.tasks.active();
        app.configs.put("streams.assignment.interval.ms", "1000");

        lost.leave(StreamsHeartbeat.LEAVING);
        var replacement = app.join("c");
        app.advance(1_000);
        app.settle();

        assertThat(survivor.tasks.active()).containsExactly(task(0), task(1));
        assertThat(replacement.tasks.warmup()).isEqualTo(tasks);
    }

    @Test
    void formerOwnerKeepsTheTaskAsAStandbyWithoutClosingIt() {
        app.configs.put("streams.num.standby.replicas", "1");
        var added = scaleOut();
        added.offsets.put(MOVING, END_OFFSET);
        added.heartbeat();

        var assignment = app.clients.getFirst().heartbeat().assignment();

        assertThat(assignment)
                .isEqualTo(new MemberTasks(Set.of(task(0)), Set.of(MOVING), Set.of()));
    }
}
