package io.moldau.chaos.sim.group;

import com.google.protobuf.ByteString;
import io.moldau.broker.group.GroupAnswer.Joined;
import io.moldau.broker.group.GroupAnswer.JoinedMember;
import io.moldau.broker.group.GroupAnswer.Synced;
import io.moldau.broker.group.GroupEvent.Protocol;
import io.moldau.chaos.sim.world.Luck;
import io.moldau.chaos.sim.world.Mix;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.message.ConsumerProtocolSubscription;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;

/// A member of a classic group. It finds the coordinator, joins, computes the assignment if it is
/// the leader, fetches the committed offsets of its partitions, and then commits and sends
/// heartbeats. It trusts the coordinator's responses, and retries requests that time out.
///
/// An instance represents one process, and is replaced after a crash.
final class SimMember extends SimProcess {
    private enum Stage {
        /// Not part of any generation.
        OUTSIDE,
        JOINING,
        SYNCING,
        READING,
        OWNING
    }

    private static final byte[] NOTHING = {};
    private static final List<Protocol> PROTOCOLS =
            List.of(new Protocol(Requests.PROTOCOL, subscription()));

    private final Requests requests;
    private final OffsetRequests offsets;
    private Stage stage = Stage.OUTSIDE;
    private String memberId = "";
    private int generation = -1;

    /// Counts the join attempts. Responses that belong to an earlier attempt are ignored.
    private int attempt;

    private byte[] owned = NOTHING;
    private final Map<Integer, Long> positions = new HashMap<>();
    private boolean committing;
    private boolean beating;
    private boolean reading;
    private long committedSinceMs = -1;

    SimMember(SimGroup<?> group, Optional<String> instance, String process, Luck luck) {
        super(group.surroundings(), instance, process, luck);
        requests = new Requests(group, this);
        offsets = new OffsetRequests(group, this);
    }

    private static ByteString subscription() {
        var data = new ConsumerProtocolSubscription().setTopics(List.of(Mix.TOPIC));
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
    boolean isSettledSince(long ms) {
        return !isGone() && stage == Stage.OWNING && (owned.length == 0 || committedSinceMs > ms);
    }

    // ---- poll loop ----

    @Override
    void act() {
        // A member that resumes after a pause may commit before it learns of a rebalance.
        boolean commitsFirst = luck.chance(0.5);
        if (commitsFirst) {
            goOn();
        }
        switch (stage) {
            case OUTSIDE -> join();
            case SYNCING, READING, OWNING -> beat();
            case JOINING -> {}
        }
        if (!commitsFirst) {
            goOn();
        }
        if (stage == Stage.READING && !reading) {
            read();
        }
    }

    private void goOn() {
        if (stage == Stage.OWNING && !committing && owned.length > 0) {
            for (byte partition : owned) {
                positions.merge((int) partition, luck.between(0, 5), Long::sum);
            }
            commit();
        }
    }

    @Override
    public void onDisconnected() {
        committing = false;
        beating = false;
        reading = false;
        if (stage == Stage.JOINING || stage == Stage.SYNCING) {
            attempt++;
            stage = Stage.OUTSIDE;
        }
    }

    @Override
    void sayGoodbye() {
        requests.leave();
    }

    // ---- joining ----

    private void join() {
        stage = Stage.JOINING;
        owned = NOTHING;
        note("joins", generation);
        int mine = ++attempt;
        requests.join(PROTOCOLS, joined -> ifStill(mine, () -> onJoined(joined)));
    }

    private void ifStill(int mine, Runnable action) {
        if (mine == attempt) {
            action.run();
        }
    }

    private void onJoined(Joined joined) {
        switch (joined.error()) {
            case NONE -> {
                memberId = joined.memberId();
                generation = joined.generation();
                stage = Stage.SYNCING;
                boolean assigns = !joined.members().isEmpty() && !joined.skipAssignment();
                int mine = attempt;
                requests.sync(
                        assigns ? assignments(joined.members()) : Map.of(),
                        synced -> ifStill(mine, () -> onSynced(synced)));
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
        var shares = new HashMap<String, ByteString>();
        for (int partition = 0; partition < cluster.mix().partitions(); partition++) {
            var id = sorted.get((partition + generation) % sorted.size());
            shares.merge(
                    id, ByteString.copyFrom(new byte[] {(byte) partition}), ByteString::concat);
        }
        return shares;
    }

    private void onSynced(Synced synced) {
        if (synced.error() == Errors.FENCED_INSTANCE_ID) {
            crash();
        } else if (synced.error() != Errors.NONE) {
            onError(synced.error());
        } else {
            owned = synced.assignment().toByteArray();
            note("owns " + Arrays.toString(owned) + " in generation", generation);
            positions.clear();
            stage = Stage.READING;
            read();
        }
    }

    // ---- offsets ----

    private void read() {
        reading = true;
        int mine = attempt;
        offsets.read(read -> {
            reading = false;
            ifStill(mine, () -> onRead(read));
        });
    }

    private void onRead(Map<Integer, Long> read) {
        if (read == null) {
            contact.close();
        } else if (stage == Stage.READING) {
            for (byte partition : owned) {
                positions.put((int) partition, read.getOrDefault((int) partition, 0L));
            }
            stage = Stage.OWNING;
        }
    }

    private void commit() {
        var topic = cluster.metadata().newest().topic(Mix.TOPIC);
        if (topic == null) {
            return; // The topic is being recreated.
        }
        committing = true;
        long sinceMs = cluster.timeline().nowMs();
        int mine = attempt;
        offsets.commit(
                topic.id(),
                positions,
                error -> {
                    committing = false;
                    if (error == Errors.NONE) {
                        committedSinceMs = sinceMs;
                    } else {
                        onError(error, mine);
                    }
                });
    }

    // ---- heartbeats and errors ----

    private void beat() {
        if (!beating) {
            beating = true;
            int mine = attempt;
            requests.beat(error -> {
                beating = false;
                onError(error, mine);
            });
        }
    }

    private void onError(Errors error, int inAttempt) {
        boolean isNews = inAttempt == attempt;
        if (isNews || error == Errors.NOT_COORDINATOR || error == Errors.FENCED_INSTANCE_ID) {
            onError(error);
        }
    }

    private void onError(Errors error) {
        switch (error) {
            case NONE -> {}
            case NOT_COORDINATOR, COORDINATOR_NOT_AVAILABLE -> contact.close();
            case FENCED_INSTANCE_ID -> crash();
            case UNKNOWN_MEMBER_ID -> {
                note("is an unknown member in generation", generation);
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
        stage = Stage.OUTSIDE;
        owned = NOTHING;
    }
}
