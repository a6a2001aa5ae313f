package io.moldau.broker.group.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.group.InMemoryMetadataStore;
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
final class ConsumerGroupFixture {
    final InMemoryMetadataStore store = new InMemoryMetadataStore();
    final List<Client> clients = new ArrayList<>();
    ConsumerGroupSettings settings =
            new ConsumerGroupSettings(
                    45_000, 5_000, 0, 100, MigrationPolicy.BIDIRECTIONAL, Assignors.ALL);
    long nowMs = 1_000_000;

    /// Entries of the form `principal:topic`.
    final Set<String> denied = new HashSet<>();

    boolean authorizerFails;

    /// If false, the test begins the saves.
    boolean savesAtOnce = true;

    private ClusterImage image = store.image();
    private TopicsSnapshot currentTopics = TopicsSnapshot.of(image);

    /// The regular expression that new clients subscribe to in addition to topic `t`.
    Optional<String> defaultRegex = Optional.empty();

    ConsumerGroup group =
            ConsumerGroup.newOrUpgraded(
                    new ConsumerGroupImage("g", 0, nowMs, HashTreePMap.empty()), settings, nowMs);

    /// Creates a stable group whose members subscribe to topic `t`, which has `partitions`
    /// partitions.
    static ConsumerGroupFixture stable(int partitions, String... names) {
        var fixture = new ConsumerGroupFixture();
        fixture.store.withTopic("t", partitions);
        for (var name : names) {
            fixture.client(name);
        }
        fixture.reconcileAll();
        return fixture;
    }

    Client client(String name) {
        return new Client(name, Optional.empty());
    }

    Client staticClient(String name, String instance) {
        return new Client(name, Optional.of(instance));
    }

    /// Sends enough rounds of heartbeats for all members to reconcile.
    void reconcileAll() {
        for (int round = 0; round < 10; round++) {
            clients.forEach(Client::heartbeats);
        }
    }

    void advance(long ms) {
        nowMs += ms;
        group.expire(nowMs);
        save();
    }

    /// Restores the group from its saved state, as a new coordinator does.
    void failOver() {
        group = ConsumerGroup.restored(store.image().consumerGroup("g"), settings, nowMs);
    }

    /// Advances the time until crashed members have timed out and the others have reconciled.
    void reconcileAfterCrashes() {
        for (int i = 0; i < 10; i++) {
            reconcileAll();
            advance(9_000);
        }
        reconcileAll();
    }

    private TopicsSnapshot topics() {
        currentTopics = currentTopics.after(image, store.image());
        image = store.image();
        return currentTopics;
    }

    private void save() {
        while (savesAtOnce && group.mayBeginSave()) {
            store.apply(group.beginSave(MetadataCommand.ANY_COORDINATOR));
            group.onSaveCompleted(true);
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
        boolean sendsFullRequest = true;

        boolean sendsOwned;
        boolean ignoresAssignments;
        ConsumerHeartbeatResult lastResponse;
        long lastHeartbeatMs = nowMs;

        Client(String id, Optional<String> instance) {
            this.id = id;
            this.instance = instance;
            this.regex = defaultRegex;
            clients.add(this);
        }

        /// Sends one heartbeat and applies the response.
        Client heartbeats() {
            send(epoch);
            if (lastResponse.error() != Errors.NONE) {
                owned.clear(); // Fenced: it must rejoin.
                epoch = ConsumerHeartbeat.JOINING;
                sendsFullRequest = true;
            } else {
                epoch = lastResponse.memberEpoch();
                sendsFullRequest = false;
                sendsOwned = false;
                if (lastResponse.assignment().isPresent() && !ignoresAssignments) {
                    sendsOwned = !owned.equals(lastResponse.assignment().get());
                    owned = new HashSet<>(lastResponse.assignment().get());
                }
                assertNoPartitionHasTwoOwners();
            }
            return this;
        }

        ConsumerHeartbeatResult send(int memberEpoch) {
            lastResponse = process(buildRequest(memberEpoch));
            recordHeartbeat(lastResponse);
            save();
            return lastResponse;
        }

        /// Resolves the regular expression as the coordinator does.
        private ConsumerHeartbeatResult process(ConsumerHeartbeat request) {
            var current = topics();
            var resolved =
                    group.regexOf(request)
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
            return group.heartbeat(request, resolved.orElse(null), current, settings, nowMs);
        }

        /// The names of the topics that it consumes.
        Set<String> consumedTopics() {
            return owned.stream()
                    .map(partition -> topics().nameOf(partition.topicId()))
                    .collect(Collectors.toSet());
        }

        /// An accepted heartbeat renews the session even if the response is lost.
        private void recordHeartbeat(ConsumerHeartbeatResult response) {
            if (response.error() == Errors.NONE) {
                lastHeartbeatMs = nowMs;
            }
        }

        private ConsumerHeartbeat buildRequest(int memberEpoch) {
            boolean isFull = sendsFullRequest || memberEpoch == ConsumerHeartbeat.JOINING;
            return new ConsumerHeartbeat(
                    id,
                    memberEpoch,
                    instance,
                    Optional.empty(),
                    isFull ? 60_000 : -1,
                    isFull ? Optional.of(topics) : Optional.empty(),
                    isFull ? regex : Optional.empty(),
                    Optional.empty(),
                    isFull || sendsOwned ? Optional.of(Set.copyOf(owned)) : Optional.empty(),
                    "client",
                    "/127.0.0.1",
                    Optional.empty());
        }

        /// Sends a heartbeat to a coordinator that crashes before it saves the result.
        void heartbeatsToACrashingCoordinator() {
            recordHeartbeat(process(buildRequest(epoch)));
            sendsFullRequest = true;
            failOver();
        }

        /// Stops the client without leaving the group.
        void crashes() {
            clients.remove(this);
            owned.clear();
        }

        /// Sends a heartbeat whose response is lost.
        void heartbeatsAndLosesResponse() {
            send(epoch);
            sendsFullRequest = true;
        }

        ConsumerHeartbeatResult leaves() {
            clients.remove(this);
            owned.clear();
            return send(ConsumerHeartbeat.LEAVING);
        }

        ConsumerHeartbeatResult leavesTemporarily() {
            clients.remove(this);
            owned.clear();
            return send(ConsumerHeartbeat.LEAVING_TEMPORARILY);
        }

        /// Returns the numbers of the partitions that it owns.
        Set<Integer> ownedPartitions() {
            var numbers = new TreeSet<Integer>();
            owned.forEach(partition -> numbers.add(partition.partition()));
            return numbers;
        }
    }

    private void assertNoPartitionHasTwoOwners() {
        var all = new ArrayList<PartitionId>();
        clients.stream()
                .filter(client -> nowMs - client.lastHeartbeatMs < settings.sessionTimeoutMs())
                .forEach(client -> all.addAll(client.owned));
        assertThat(all).doesNotHaveDuplicates();
    }
}
