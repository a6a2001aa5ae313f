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

/// A group in virtual time, saved at once, with members that act like Kafka's. After each report no
/// partition is read by two of them, but for one that was silent for its whole session: it reads on
/// until it hears that it is out, and cannot commit.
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

    /// What new clients subscribe to beside topic `t`.
    Optional<String> patternOfAll = Optional.empty();

    ConsumerGroup group =
            ConsumerGroup.movedOver(
                    new ConsumerGroupImage("g", 0, nowMs, HashTreePMap.empty()), settings, nowMs);

    /// Members of topic `t`, which has `partitions`, all at rest.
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

    /// Everybody reports until nothing changes any more.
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

    /// Another node goes on from what was saved.
    void takeOver() {
        group = ConsumerGroup.restored(store.image().consumerGroup("g"), settings, nowMs);
    }

    /// Those who died are put out, and the others come to rest.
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

        /// It tells everything: at first, and after anything that went wrong.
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

        /// One heartbeat, after which it reads what it was told to.
        Client reports() {
            send(epoch);
            if (last.error() != Errors.NONE) {
                owned.clear(); // Put out: it begins again.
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

        /// Its session goes on, whether or not it learns of that.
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

        /// The coordinator dies before it has saved what it was about to tell.
        void reportsToADyingCoordinator() {
            heard(process(heartbeat(epoch)));
            tellsAll = true;
            takeOver();
        }

        /// Nobody hears of it.
        void dies() {
            clients.remove(this);
            owned.clear();
        }

        /// The answer never came.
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

        /// Numbers of the partitions of topic `t` that it reads.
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
