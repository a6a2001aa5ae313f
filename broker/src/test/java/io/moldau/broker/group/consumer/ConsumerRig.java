package io.moldau.broker.group.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.group.MemoryGroupStore;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.ConsumerGroupImage;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.PartitionId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.common.protocol.Errors;
import org.pcollections.HashTreePMap;

/// A consumer group in virtual time, with immediate saves and members that behave like Kafka's.
/// After each heartbeat it asserts that no partition has two owners. A member whose session has
/// expired is exempt: it keeps consuming until it learns that it was removed, but cannot commit.
final class ConsumerRig {
    final MemoryGroupStore store = new MemoryGroupStore();
    final List<Client> clients = new ArrayList<>();
    ConsumerGroupSettings settings =
            new ConsumerGroupSettings(
                    45_000, 5_000, 0, 100, MigrationPolicy.BIDIRECTIONAL, Assignors.ALL);
    long nowMs = 1_000_000;

    /// Entries of the form `principal:topic`.
    final Set<String> denied = new HashSet<>();

    boolean authorizerFails;
    private ClusterImage image = store.image();
    private Topics currentTopics = Topics.of(image);

    /// The regular expression that new clients subscribe to in addition to topic `t`.
    Optional<String> patternOfAll = Optional.empty();

    ConsumerGroup group =
            ConsumerGroup.movedOver(
                    new ConsumerGroupImage("g", 0, nowMs, HashTreePMap.empty()), settings, nowMs);

    /// Creates a stable group whose members subscribe to topic `t`, which has `partitions`
    /// partitions.
    static ConsumerRig settled(int partitions, String... names) {
        var rig = new ConsumerRig();
        rig.store.withTopic("t", partitions);
        for (var name : names) {
            rig.client(name);
        }
        rig.settle();
        return rig;
    }

    Client client(String name) {
        return new Client(name, Optional.empty());
    }

    Client staticClient(String name, String instance) {
        return new Client(name, Optional.of(instance));
    }

    /// Sends enough rounds of heartbeats for all members to reconcile.
    void settle() {
        for (int round = 0; round < 10; round++) {
            clients.forEach(Client::reports);
        }
    }

    void advance(long ms) {
        nowMs += ms;
        group.expire(nowMs);
        save();
    }

    /// Restores the group from its saved state, as a new coordinator does.
    void takeOver() {
        group = ConsumerGroup.restored(store.image().consumerGroup("g"), settings, nowMs);
    }

    /// Advances the time until crashed members have timed out and the others have reconciled.
    void settleAfterDeaths() {
        for (int i = 0; i < 10; i++) {
            settle();
            advance(9_000);
        }
        settle();
    }

    private Topics topics() {
        currentTopics = currentTopics.after(image, store.image());
        image = store.image();
        return currentTopics;
    }

    private void save() {
        if (group.mayBeginSave()) {
            store.apply(group.beginSave(MetadataCommand.ANY_COORDINATOR));
            group.decided(true);
        }
    }

    final class Client {
        final String id;
        Optional<String> instance;
        List<String> topics = List.of("t");
        Optional<String> regex = Optional.empty();
        String principal = "alice";
        int epoch;
        Set<PartitionId> owned = new HashSet<>();

        /// True if the next heartbeat sets all fields, as it does initially and after any error.
        boolean tellsAll = true;

        boolean tellsOwned;
        boolean keepsAll;
        Answer last;
        long heardMs = nowMs;

        Client(String id, Optional<String> instance) {
            this.id = id;
            this.instance = instance;
            this.regex = patternOfAll;
            clients.add(this);
        }

        /// Sends one heartbeat and applies the response.
        Client reports() {
            send(epoch);
            if (last.error() != Errors.NONE) {
                owned.clear(); // Fenced: it must rejoin.
                epoch = Heartbeat.JOINING;
                tellsAll = true;
            } else {
                epoch = last.memberEpoch();
                tellsAll = false;
                tellsOwned = false;
                if (last.assignment().isPresent() && !keepsAll) {
                    tellsOwned = !owned.equals(last.assignment().get());
                    owned = new HashSet<>(last.assignment().get());
                }
                assertOneReaderEach();
            }
            return this;
        }

        Answer send(int memberEpoch) {
            last = process(heartbeat(memberEpoch));
            heard(last);
            save();
            return last;
        }

        /// Resolves the regular expression as the coordinator does.
        private Answer process(Heartbeat beat) {
            var current = topics();
            var resolved =
                    group.regexOf(beat)
                            .map(text ->
                                    new RegexQuery(text, current, principal, denied.hashCode()))
                            .filter(query -> !authorizerFails && !group.hasResolved(id, query))
                            .map(query ->
                                    new ResolvedRegex(
                                            query,
                                            query.matches().stream()
                                                    .filter(topic ->
                                                            !denied.contains(
                                                                    principal + ":" + topic))
                                                    .collect(Collectors.toSet())));
            return group.heartbeat(beat, resolved.orElse(null), current, settings, nowMs);
        }

        /// The names of the topics that it consumes.
        Set<String> consumedTopics() {
            return owned.stream()
                    .map(partition -> topics().nameOf(partition.topicId()))
                    .collect(Collectors.toSet());
        }

        /// An accepted heartbeat renews the session even if the response is lost.
        private void heard(Answer answer) {
            if (answer.error() == Errors.NONE) {
                heardMs = nowMs;
            }
        }

        private Heartbeat heartbeat(int memberEpoch) {
            boolean all = tellsAll || memberEpoch == Heartbeat.JOINING;
            return new Heartbeat(
                    id,
                    memberEpoch,
                    instance,
                    Optional.empty(),
                    all ? 60_000 : -1,
                    all ? Optional.of(topics) : Optional.empty(),
                    all ? regex : Optional.empty(),
                    Optional.empty(),
                    all || tellsOwned ? Optional.of(Set.copyOf(owned)) : Optional.empty(),
                    "client",
                    "/127.0.0.1");
        }

        /// Sends a heartbeat to a coordinator that crashes before it saves the result.
        void reportsToADyingCoordinator() {
            heard(process(heartbeat(epoch)));
            tellsAll = true;
            takeOver();
        }

        /// Stops the client without leaving the group.
        void dies() {
            clients.remove(this);
            owned.clear();
        }

        /// Sends a heartbeat whose response is lost.
        void reportsInVain() {
            send(epoch);
            tellsAll = true;
        }

        Answer leaves() {
            clients.remove(this);
            owned.clear();
            return send(Heartbeat.LEAVING);
        }

        Answer leavesForAWhile() {
            clients.remove(this);
            owned.clear();
            return send(Heartbeat.AWAY);
        }

        /// Returns the numbers of the partitions that it owns.
        Set<Integer> reads() {
            var numbers = new TreeSet<Integer>();
            owned.forEach(partition -> numbers.add(partition.partition()));
            return numbers;
        }
    }

    private void assertOneReaderEach() {
        var all = new ArrayList<PartitionId>();
        clients.stream()
                .filter(client -> nowMs - client.heardMs < settings.sessionTimeoutMs())
                .forEach(client -> all.addAll(client.owned));
        assertThat(all).doesNotHaveDuplicates();
    }
}
