package io.moldau.broker.group;

import com.google.protobuf.ByteString;
import io.moldau.broker.group.classic.ClassicGroupFixture;
import io.moldau.broker.group.classic.GroupEvent.Heartbeat;
import io.moldau.broker.group.classic.GroupEvent.Join;
import io.moldau.broker.group.classic.GroupEvent.Leave;
import io.moldau.broker.group.classic.GroupEvent.LeavingMember;
import io.moldau.broker.group.classic.GroupEvent.Protocol;
import io.moldau.broker.group.classic.GroupEvent.Sync;
import io.moldau.broker.group.classic.GroupResponse.HeartbeatResult;
import io.moldau.broker.group.classic.GroupResponse.JoinGroupResult;
import io.moldau.broker.group.classic.GroupResponse.LeaveGroupResult;
import io.moldau.broker.group.classic.GroupResponse.SyncGroupResult;
import io.moldau.env.Clock;
import io.moldau.metadata.MetadataCommand.CommitOffsets;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.PartitionCommit;
import io.moldau.metadata.TopicCommits;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;

/// Sends the requests of a classic group member that subscribes to topic `t` to a coordinator.
///
/// @param topicId the id of `t`
record ClassicGroupClient(GroupCoordinator groups, Clock clock, Uuid topicId) {
    static <T> T resultOf(CompletableFuture<T> future) {
        return future.orTimeout(10, TimeUnit.SECONDS).join();
    }

    /// Joins and syncs as the only member, which makes the group stable.
    JoinGroupResult joinAndSync(String group) {
        var joined = resultOf(join(group, 10_000));
        resultOf(sync(group, joined));
        return joined;
    }

    CompletableFuture<JoinGroupResult> join(String group, int sessionMs) {
        var subscription = ClassicGroupFixture.subscription("t");
        return groups.handleClassicRequest(
                group,
                JoinGroupResult.class,
                caller ->
                        new Join(
                                caller,
                                "",
                                "c-" + UUID.randomUUID(),
                                Optional.empty(),
                                "c",
                                "/127.0.0.1",
                                sessionMs,
                                30_000,
                                "consumer",
                                List.of(new Protocol("range", subscription)),
                                false,
                                true,
                                ""));
    }

    CompletableFuture<SyncGroupResult> sync(String group, JoinGroupResult joined) {
        return groups.handleClassicRequest(
                group,
                SyncGroupResult.class,
                caller ->
                        new Sync(
                                caller,
                                joined.memberId(),
                                Optional.empty(),
                                joined.generation(),
                                Optional.empty(),
                                Optional.empty(),
                                Map.of(
                                        joined.memberId(),
                                        ByteString.copyFromUtf8("all partitions"))));
    }

    CompletableFuture<HeartbeatResult> heartbeat(String group, JoinGroupResult joined) {
        return groups.handleClassicRequest(
                group,
                HeartbeatResult.class,
                caller ->
                        new Heartbeat(
                                caller, joined.memberId(), Optional.empty(), joined.generation()));
    }

    CompletableFuture<LeaveGroupResult> leave(String group, String memberId) {
        return groups.handleClassicRequest(
                group,
                LeaveGroupResult.class,
                caller ->
                        new Leave(
                                caller,
                                List.of(new LeavingMember(memberId, Optional.empty(), ""))));
    }

    CompletableFuture<Outcome> commit(
            String group, long offset, int leaderEpoch, String memberId, int generation) {
        return groups.commit(
                new CommitOffsets(group, clock.wallMs(), -1, topics(offset, leaderEpoch), -1),
                memberId,
                Optional.empty(),
                generation,
                true);
    }

    List<TopicCommits> topics(long offset, int leaderEpoch) {
        var partition = new PartitionCommit(0, offset, leaderEpoch, "");
        return List.of(new TopicCommits(topicId, "t", List.of(partition)));
    }
}
