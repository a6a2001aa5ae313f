package io.moldau.broker.group.streams;

import static io.moldau.broker.group.streams.StreamsGroupFixture.subtopology;
import static io.moldau.broker.group.streams.StreamsGroupFixture.task;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.moldau.broker.group.streams.StreamsHeartbeat.TaskReport;
import io.moldau.metadata.streams.MemberMetadata;
import io.moldau.metadata.streams.MemberTasks;
import io.moldau.metadata.streams.TaskId;
import io.moldau.metadata.streams.Topology;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatResponse.Status;
import org.junit.jupiter.api.Test;

class StreamsGroupTest {
    private final StreamsGroupFixture app = new StreamsGroupFixture(2, 0);

    private static List<Status> statuses(StreamsHeartbeatResult result) {
        return result.details().statuses().stream().map(GroupStatus::code).toList();
    }

    @Test
    void membersThatJoinDuringTheInitialDelayShareTheTasksWithoutAWarmup() {
        app.configs.put("streams.initial.rebalance.delay.ms", "3000");
        assertThat(statuses(app.client("a").join())).containsExactly(Status.ASSIGNMENT_DELAYED);
        app.join("b");

        app.advance(3_000);
        app.clients.forEach(StreamsGroupFixture.Client::heartbeat);

        assertThat(app.clients).allSatisfy(client -> assertThat(client.tasks.active()).hasSize(1));
    }

    @Test
    void missingSourceTopicIsAStatusWithTheRegularHeartbeatInterval() {
        app.topics.remove("in");

        var result = app.client("a").join();

        assertThat(statuses(result)).containsExactly(Status.MISSING_SOURCE_TOPICS);
        assertThat(result.details().heartbeatIntervalMs()).isEqualTo(5_000);
        assertThat(app.state()).isEqualTo("NotReady");
        assertThat(app.group.takeRebalanceEvents().getFirst().reasons().getLast().text())
                .isEqualTo("no task can run: Source topics are missing: in.");
    }

    @Test
    void deletedChangelogRevokesAllTasksAndIsCreatedAgain() {
        var member = app.join("a");
        app.topics.remove("changelog");

        var result = member.heartbeat();

        assertThat(result.assignment()).isEqualTo(MemberTasks.NONE);
        assertThat(result.details().missingTopics())
                .containsExactly(StreamsGroupFixture.internal("changelog", 2));
    }

    @Test
    void topicThatIsCreatedAgainStartsOneNewEpoch() {
        var member = app.join("a");
        int before = member.epoch;
        app.topicIds.put("in", new Uuid(7, 7));

        member.heartbeat();
        member.heartbeat();

        assertThat(member.epoch).isEqualTo(before + 1);
    }

    @Test
    void memberMayStillReportATaskOfATopicThatHasShrunk() {
        var member = app.join("a");
        app.topics.putAll(Map.of("in", 1, "changelog", 1));

        assertThat(member.heartbeat().assignment().active()).containsExactly(task(0));
    }

    @Test
    void unknownTaskIsRejected() {
        var member = app.join("a");
        member.tasks = new MemberTasks(Set.of(task(2)), Set.of(), Set.of());

        assertThat(member.heartbeat().error()).isEqualTo(Errors.INVALID_REQUEST);
    }

    @Test
    void differentTopologyIsRejectedWhileTheGroupHasMembersAndAcceptedOnceItIsEmpty() {
        var old = app.join("a");
        app.topology = new Topology(0, List.of(subtopology("7", "in")));
        assertThat(app.client("b").join().error()).isEqualTo(Errors.INVALID_REQUEST);

        old.leave(StreamsHeartbeat.LEAVING);
        var member = app.join("b");
        app.failOver();

        assertThat(member.tasks.active()).containsExactly(new TaskId("7", 0), new TaskId("7", 1));
        assertThat(app.group.describe().topology()).isEqualTo(app.topology);
    }

    @Test
    void memberWithAnOlderTopologyLearnsNoTopicNames() {
        app.topics.remove("changelog");
        app.topology = new Topology(1, app.topology.subtopologies());
        app.join("a");
        app.topology = new Topology(0, List.of());

        var details = app.client("b").join().details();

        assertThat(details.statuses())
                .extracting(GroupStatus::code)
                .containsExactly(Status.STALE_TOPOLOGY, Status.MISSING_INTERNAL_TOPICS);
        assertThat(details.toString()).doesNotContain("changelog");
    }

    @Test
    void assignmentIsSentAgainAfterALostResponse() {
        var first = app.join("a");
        var second = app.join("b");
        app.settle();
        first.leave(StreamsHeartbeat.LEAVING);
        second.sendAndLoseResponse(second.epoch, TaskReport.UNCHANGED);

        assertThat(second.heartbeat().assignment().active()).containsExactly(task(0), task(1));
    }

    @Test
    void otherEpochsAreFenced() {
        var member = app.join("a");

        assertThat(member.send(member.epoch + 1, member.report()).error())
                .isEqualTo(Errors.FENCED_MEMBER_EPOCH);
        assertThat(member.send(member.epoch - 1, member.report()).error())
                .isEqualTo(Errors.FENCED_MEMBER_EPOCH);
    }

    @Test
    void memberThatDoesNotRevokeItsTasksIsRemovedAfterItsRebalanceTimeout() {
        var stuck = app.join("a1");
        var waiting = app.join("a2");
        stuck.heartbeat();

        app.advance(StreamsGroupFixture.REBALANCE_TIMEOUT_MS);

        assertThat(stuck.heartbeat().error()).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
        assertThat(waiting.heartbeat().assignment().active()).hasSize(2);
    }

    @Test
    void sessionsRestartAfterAFailover() {
        app.join("a");
        app.advance(44_000);
        app.failOver();

        app.advance(44_999);
        assertThat(app.state()).isEqualTo("Stable");
        app.advance(1);
        assertThat(app.state()).isEqualTo("Empty");
    }

    @Test
    void staticMemberKeepsItsTasksAcrossARestart() {
        var before = app.client("a1");
        before.instanceId = "instance";
        before.join();
        var after = app.client("a2");
        after.instanceId = "instance";
        assertThat(after.join().error()).isEqualTo(Errors.UNRELEASED_INSTANCE_ID);
        int epoch = before.epoch;

        before.leave(StreamsHeartbeat.LEAVING_TEMPORARILY);
        after.join();

        assertThat(after.tasks.active()).hasSize(2);
        assertThat(after.epoch).isEqualTo(epoch);
        assertThat(before.heartbeat().error()).isEqualTo(Errors.FENCED_INSTANCE_ID);
    }

    @Test
    void staticMemberKeepsItsTasksWhenADuplicateIsRejected() {
        var running = app.client("a1");
        running.instanceId = "instance";
        running.join();
        var duplicate = app.client("a2");
        duplicate.instanceId = "instance";

        assertThat(duplicate.join().error()).isEqualTo(Errors.UNRELEASED_INSTANCE_ID);

        assertThat(running.heartbeat().error()).isEqualTo(Errors.NONE);
        assertThat(running.tasks.active()).hasSize(2);
    }

    @Test
    void shutdownRequestSurvivesAFailoverAndEndsWhenTheGroupIsEmpty() {
        var failing = app.join("a");
        var other = app.join("b");
        failing.requestsShutdown = true;
        failing.leave(StreamsHeartbeat.LEAVING);
        app.failOver();

        assertThat(statuses(other.heartbeat())).containsExactly(Status.SHUTDOWN_APPLICATION);
        other.leave(StreamsHeartbeat.LEAVING);
        assertThat(statuses(other.join())).isEmpty();
    }

    @Test
    void shutdownRequestInTheJoinThatCreatesTheGroupAppliesOnlyToItsSender() {
        var first = app.client("a");
        first.requestsShutdown = true;

        assertThat(statuses(first.join())).containsExactly(Status.SHUTDOWN_APPLICATION);
        assertThat(statuses(app.client("b").join())).isEmpty();
    }

    @Test
    void revokedTaskReturnsOneHeartbeatAfterItsRevocation() {
        app.configs.put("streams.num.warmup.replicas", "0");
        var first = app.join("a");
        var second = app.join("b");
        first.heartbeat();
        second.leave(StreamsHeartbeat.LEAVING);

        first.heartbeat();
        assertThat(first.tasks.active()).hasSize(1);
        first.heartbeat();
        assertThat(first.tasks.active()).hasSize(2);
    }

    @Test
    void staticMemberCanStartAgainAfterAShutdownRequest() {
        var member = app.client("a");
        member.instanceId = "instance";
        member.join();
        member.requestsShutdown = true;
        member.leave(StreamsHeartbeat.LEAVING_TEMPORARILY);
        member.requestsShutdown = false;

        assertThat(statuses(member.join())).isEmpty();
    }

    @Test
    void groupThatWouldBeTooLargeToSaveRejectsFurtherMembers() {
        app.configs.put("streams.initial.rebalance.delay.ms", "3000");

        var errors =
                IntStream.range(0, 450)
                        .mapToObj(number -> {
                            var member = app.client("m" + number);
                            member.tags = Map.of("tag", "x".repeat(7_000));
                            return member.join().error();
                        });

        assertThat(errors.distinct()).containsExactly(Errors.NONE, Errors.GROUP_MAX_SIZE_REACHED);
    }

    @Test
    void endpointsAreSentOnlyWhenTheyChange() {
        var first = app.client("a");
        first.endpoint = new MemberMetadata.Endpoint("a", 1);
        first.join();
        app.failOver();
        assertThat(first.heartbeat().details().endpoints()).isNull();
        var second = app.client("b");
        second.endpoint = new MemberMetadata.Endpoint("b", 2);
        second.join();

        var endpoints = first.heartbeat().details().endpoints();

        assertThat(endpoints)
                .extracting(EndpointPartitions::active)
                .containsExactly(new TreeMap<>(Map.of("in", List.of(0, 1))), new TreeMap<>());
        assertThat(endpoints.getLast().standby()).isEqualTo(Map.of("in", List.of(1)));
    }

    @Test
    void descriptionIsRequestedFromOneMemberAtATimeUntilItIsStored() {
        var member = app.client("a");
        assertThat(member.join().details().requestsDescription()).isTrue();
        assertThat(app.client("b").join().details().requestsDescription()).isFalse();
        app.advance(30_000);
        assertThat(member.heartbeat().details().requestsDescription()).isTrue();

        app.group.updateDescription("a", 0, ByteString.copyFromUtf8("nodes"));
        member.heartbeat();
        app.failOver();

        assertThat(member.heartbeat().details().requestsDescription()).isFalse();
        assertThat(app.group.describe().description().toStringUtf8()).isEqualTo("nodes");
    }

    @Test
    void missingTagIsAStatus() {
        app.configs.put("streams.rack.aware.assignment.tags", "zone");

        assertThat(statuses(app.client("a").join())).containsExactly(Status.MISSING_CLIENT_TAGS);
    }

    @Test
    void oversizedMemberIsRejectedWithoutChangingTheGroup() {
        var member = app.client("a");
        member.tags = Map.of("tag", "x".repeat(9_000));

        assertThat(member.join().error()).isEqualTo(Errors.INVALID_REQUEST);
        assertThat(app.state()).isEqualTo("Empty");
    }

    @Test
    void olderEpochMayCommitOnlyForTasksThatTheMemberHasKept() {
        var member = app.join("a");
        int firstEpoch = member.epoch;
        var other = app.join("b");
        app.converge();
        assertThat(app.commit("a", member.epoch, task(1)))
                .as("a task of another member")
                .isEqualTo(Errors.STALE_MEMBER_EPOCH);

        other.leave(StreamsHeartbeat.LEAVING);
        app.settle();
        app.failOver();

        assertThat(app.commit("a", firstEpoch, task(0))).isEqualTo(Errors.NONE);
        assertThat(app.commit("a", firstEpoch, task(1))).isEqualTo(Errors.STALE_MEMBER_EPOCH);
        assertThat(app.commit("a", member.epoch, task(1))).isEqualTo(Errors.NONE);
        assertThat(app.commit("b", other.epoch, task(1))).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
    }
}
