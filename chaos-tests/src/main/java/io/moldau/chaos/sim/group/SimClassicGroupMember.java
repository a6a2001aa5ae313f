package io.moldau.chaos.sim.group;

import com.google.protobuf.ByteString;
import io.moldau.broker.group.classic.GroupEvent.Protocol;
import io.moldau.broker.group.classic.GroupResponse.JoinGroupResult;
import io.moldau.broker.group.classic.GroupResponse.JoinedMember;
import io.moldau.broker.group.classic.GroupResponse.SyncGroupResult;
import io.moldau.chaos.sim.world.Scenario;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.ConsumerProtocolSubscription;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;

/// A member of a classic group. It finds the coordinator, joins, computes the assignment if it is
/// the leader, fetches the committed offsets of its partitions, and then commits and sends
/// heartbeats. It trusts the coordinator's responses, and retries requests that time out.
///
/// An instance represents one process, and is replaced after a crash.
final class SimClassicGroupMember extends SimGroupMember {
    private enum Stage {
        /// Not part of any generation.
        UNJOINED,
        JOINING,
        SYNCING,
        FETCHING_OFFSETS,
        STABLE
    }

    private static final byte[] NO_PARTITIONS = {};
    private static final List<Protocol> PROTOCOLS =
            List.of(new Protocol(ClassicRequestSender.PROTOCOL, subscription()));

    private final ClassicRequestSender requests;
    private final OffsetRequestSender offsets;
    private Stage stage = Stage.UNJOINED;
    private String memberId = "";
    private int generation = -1;

    /// Counts the join attempts. Responses that belong to an earlier attempt are ignored.
    private int attempt;

    private byte[] owned = NO_PARTITIONS;
    private final Map<Integer, Long> positions = new HashMap<>();
    private boolean commitInFlight;
    private boolean heartbeatInFlight;
    private boolean fetchInFlight;
    private long lastCommitSentMs = -1;

    SimClassicGroupMember(SimGroup<?> group, GroupMemberContext context) {
        super(context);
        requests = new ClassicRequestSender(group, this);
        offsets = new OffsetRequestSender(group, this);
    }

    private static ByteString subscription() {
        var data = new ConsumerProtocolSubscription().setTopics(List.of(Scenario.TOPIC));
        return ByteString.copyFrom(MessageUtil.toVersionPrefixedByteBuffer((short) 1, data));
    }

    // ---- accessors ----

    @Override
    String memberId() {
        return memberId;
    }

    @Override
    int generation() {
        return generation;
    }

    byte[] owned() {
        return owned;
    }

    /// Returns whether the member owns its assignment and has committed after the given time.
    boolean isStableSince(long ms) {
        return !isStopped()
                && stage == Stage.STABLE
                && (owned.length == 0 || lastCommitSentMs > ms);
    }

    // ---- poll loop ----

    @Override
    void poll() {
        // A member that resumes after a pause may commit before it learns of a rebalance.
        boolean commitsFirst = random.chance(0.5);
        if (commitsFirst) {
            consumeAndCommit();
        }
        switch (stage) {
            case UNJOINED -> join();
            case SYNCING, FETCHING_OFFSETS, STABLE -> heartbeat();
            case JOINING -> {}
        }
        if (!commitsFirst) {
            consumeAndCommit();
        }
        if (stage == Stage.FETCHING_OFFSETS && !fetchInFlight) {
            fetchOffsets();
        }
    }

    private void consumeAndCommit() {
        if (stage == Stage.STABLE && !commitInFlight && owned.length > 0) {
            for (byte partition : owned) {
                positions.merge((int) partition, random.between(0, 5), Long::sum);
            }
            commit();
        }
    }

    @Override
    public void onDisconnected() {
        commitInFlight = false;
        heartbeatInFlight = false;
        fetchInFlight = false;
        if (stage == Stage.JOINING || stage == Stage.SYNCING) {
            attempt++;
            stage = Stage.UNJOINED;
        }
    }

    @Override
    void sendLeave() {
        requests.leave();
    }

    // ---- joining ----

    private void join() {
        stage = Stage.JOINING;
        owned = NO_PARTITIONS;
        trace("joins", generation);
        int attemptId = ++attempt;
        requests.join(PROTOCOLS, joined -> ifCurrentAttempt(attemptId, () -> onJoined(joined)));
    }

    private void ifCurrentAttempt(int attemptId, Runnable action) {
        if (attemptId == attempt) {
            action.run();
        }
    }

    private void onJoined(JoinGroupResult joined) {
        switch (joined.error()) {
            case NONE -> {
                memberId = joined.memberId();
                generation = joined.generation();
                stage = Stage.SYNCING;
                boolean assigns = !joined.members().isEmpty() && !joined.skipAssignment();
                int attemptId = attempt;
                requests.sync(
                        assigns ? assignments(joined.members()) : Map.of(),
                        synced -> ifCurrentAttempt(attemptId, () -> onSynced(synced)));
            }
            case MEMBER_ID_REQUIRED -> {
                memberId = joined.memberId();
                join();
            }
            case FENCED_INSTANCE_ID -> crash();
            default -> onError(joined.error());
        }
    }

    /// Computes an assignment that rotates with the generation, so that partitions move.
    private Map<String, ByteString> assignments(List<JoinedMember> members) {
        var ids = members.stream().map(JoinedMember::memberId).sorted(Comparator.naturalOrder());
        var sorted = ids.toList();
        var assignments = new HashMap<String, ByteString>();
        for (int partition = 0; partition < cluster.scenario().partitions(); partition++) {
            var id = sorted.get((partition + generation) % sorted.size());
            assignments.merge(
                    id, ByteString.copyFrom(new byte[] {(byte) partition}), ByteString::concat);
        }
        return assignments;
    }

    private void onSynced(SyncGroupResult synced) {
        if (synced.error() == Errors.FENCED_INSTANCE_ID) {
            crash();
        } else if (synced.error() != Errors.NONE) {
            onError(synced.error());
        } else {
            owned = synced.assignment().toByteArray();
            trace("owns " + Arrays.toString(owned) + " in generation", generation);
            positions.clear();
            stage = Stage.FETCHING_OFFSETS;
            fetchOffsets();
        }
    }

    // ---- offsets ----

    private void fetchOffsets() {
        fetchInFlight = true;
        int attemptId = attempt;
        offsets.fetch(fetched -> {
            fetchInFlight = false;
            ifCurrentAttempt(attemptId, () -> onOffsetsFetched(fetched));
        });
    }

    private void onOffsetsFetched(Map<Integer, Long> fetched) {
        if (fetched == null) {
            connector.close();
        } else if (stage == Stage.FETCHING_OFFSETS) {
            for (byte partition : owned) {
                positions.put((int) partition, fetched.getOrDefault((int) partition, 0L));
            }
            stage = Stage.STABLE;
        }
    }

    private void commit() {
        var topic = cluster.latestImage().topic(Scenario.TOPIC);
        if (topic == null) {
            return; // The topic is being recreated.
        }
        commitInFlight = true;
        long sentMs = cluster.scheduler().nowMs();
        int attemptId = attempt;
        offsets.commit(
                topic.id(),
                positions,
                error -> {
                    commitInFlight = false;
                    if (error == Errors.NONE) {
                        lastCommitSentMs = sentMs;
                    } else {
                        onError(error, attemptId);
                    }
                });
    }

    // ---- heartbeats and errors ----

    private void heartbeat() {
        if (!heartbeatInFlight) {
            heartbeatInFlight = true;
            int attemptId = attempt;
            requests.heartbeat(error -> {
                heartbeatInFlight = false;
                onError(error, attemptId);
            });
        }
    }

    private void onError(Errors error, int attemptId) {
        boolean isCurrent = attemptId == attempt;
        if (isCurrent || error == Errors.NOT_COORDINATOR || error == Errors.FENCED_INSTANCE_ID) {
            onError(error);
        }
    }

    private void onError(Errors error) {
        switch (error) {
            case NONE -> {}
            case NOT_COORDINATOR, COORDINATOR_NOT_AVAILABLE -> connector.close();
            case FENCED_INSTANCE_ID -> crash();
            case UNKNOWN_MEMBER_ID -> {
                trace("is an unknown member in generation", generation);
                memberId = "";
                rejoin();
            }
            case ILLEGAL_GENERATION, REBALANCE_IN_PROGRESS -> rejoin();
            case UNKNOWN_TOPIC_OR_PARTITION -> {} // The topic is being recreated.
            default -> throw requests.unexpected(error);
        }
    }

    private void rejoin() {
        attempt++;
        stage = Stage.UNJOINED;
        owned = NO_PARTITIONS;
    }
}
