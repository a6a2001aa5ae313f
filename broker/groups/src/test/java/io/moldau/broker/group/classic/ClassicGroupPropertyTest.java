package io.moldau.broker.group.classic;

import static io.moldau.broker.group.GroupSettingsVariants.withInitialRebalanceDelayMs;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.group.GroupCoordinatorSettings;
import io.moldau.metadata.GroupImage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tuple;
import org.apache.kafka.common.protocol.Errors;

/// Checks the guarantees of the classic protocol under random client actions, timeouts and store
/// failures.
class ClassicGroupPropertyTest {
    private static final int CLIENTS = 6;

    sealed interface Step {
        /// The client sends the request that its last response calls for: join, sync or heartbeat.
        record Acts(int client) implements Step {}

        record Leaves(int client) implements Step {}

        record Restarts(int client) implements Step {}

        /// The client changes its subscription, starting with its next join.
        record Subscribes(int client, int topic) implements Step {}

        record TimePasses(int ms) implements Step {}

        record StoreHolds() implements Step {}

        record StoreSaves() implements Step {}

        record StoreFails() implements Step {}

        record CoordinatorRestarts() implements Step {}
    }

    @Provide
    Arbitrary<List<Step>> steps() {
        var client = Arbitraries.integers().between(0, CLIENTS - 1);
        Arbitrary<Step> acts = client.map(Step.Acts::new);
        Arbitrary<Step> leaves = client.map(Step.Leaves::new);
        Arbitrary<Step> restarts = client.map(Step.Restarts::new);
        Arbitrary<Step> subscribes =
                client.flatMap(c ->
                        Arbitraries.integers()
                                .between(0, 2)
                                .map(topic -> new Step.Subscribes(c, topic)));
        Arbitrary<Step> passes =
                Arbitraries.of(1, 100, 3_000, 9_000, 11_000, 61_000).map(Step.TimePasses::new);
        return Arbitraries.frequencyOf(
                        Tuple.of(30, acts),
                        Tuple.of(2, leaves),
                        Tuple.of(3, restarts),
                        Tuple.of(2, subscribes),
                        Tuple.of(5, passes),
                        Tuple.of(1, Arbitraries.just(new Step.StoreHolds())),
                        Tuple.of(3, Arbitraries.just(new Step.StoreSaves())),
                        Tuple.of(1, Arbitraries.just(new Step.StoreFails())),
                        Tuple.of(1, Arbitraries.just(new Step.CoordinatorRestarts())))
                .list()
                .ofMinSize(20)
                .ofMaxSize(200);
    }

    /// Each generation has one leader and one protocol, and members receive only their own
    /// assignments. After any sequence of steps, clients that keep retrying end up in a stable
    /// group.
    @Property(tries = 150)
    void membersAgreeAndTheGroupBecomesStable(
            @ForAll("steps") List<Step> steps, @ForAll boolean delayed) {
        var settings = GroupCoordinatorSettings.defaults();
        var model =
                new Model(
                        new ClassicGroupFixture(
                                delayed ? settings : withInitialRebalanceDelayMs(settings, 0)));

        for (var step : steps) {
            model.apply(step);
            model.checkAgreement();
        }

        model.settle();
        assertThat(model.fixture.group.isStable()).isTrue();
        assertThat(model.participants).allMatch(Participant::hasAssignment);
        assertThat(model.fixture.group.members()).hasSize(CLIENTS);
        assertThat(model.pendingAfter(3 * ClassicGroupFixture.REBALANCE_MS)).isEmpty();
    }

    /// A test client that follows the protocol.
    private static final class Participant {
        ClassicGroupFixture.Client client;
        boolean synced;

        Participant(ClassicGroupFixture.Client client) {
            this.client = client;
        }

        boolean hasAssignment() {
            return synced
                    && !client.sync.isPending()
                    && client.sync.error() == Errors.NONE
                    && client.sync.as(GroupResponse.SyncGroupResult.class).assignment().size() > 0;
        }
    }

    private static final class Model {
        final ClassicGroupFixture fixture;
        final List<Participant> participants = new ArrayList<>();
        private final Map<Integer, Set<String>> leaders = new HashMap<>();
        private final Map<Integer, Set<String>> protocols = new HashMap<>();
        private final Set<GroupResponse> seen = new HashSet<>();
        private final List<ClassicGroupFixture.RecordingCaller> requests = new ArrayList<>();

        Model(ClassicGroupFixture fixture) {
            this.fixture = fixture;
            fixture.saved.add(new GroupImage("orders", 0, "", null, null, 0, List.of()));
            for (int i = 0; i < CLIENTS; i++) {
                var client = i % 2 == 0 ? fixture.client("d" + i) : fixture.staticClient("s" + i);
                client.withProtocols(i < 3 ? "range" : "sticky", i < 3 ? "sticky" : "range");
                participants.add(new Participant(client));
            }
        }

        void apply(Step step) {
            switch (step) {
                case Step.Acts(var client) -> act(participants.get(client));
                case Step.Leaves(var client) -> leave(participants.get(client));
                case Step.Restarts(var client) -> restart(participants.get(client));
                case Step.Subscribes(var client, var topic) ->
                        participants.get(client).client.subscribedTo("t", "t" + topic);
                case Step.TimePasses(var ms) -> fixture.advance(ms);
                case Step.StoreHolds() -> fixture.holdSaves = true;
                case Step.StoreSaves() -> {
                    fixture.holdSaves = false;
                    fixture.completeSaves();
                }
                case Step.StoreFails() -> fixture.failSaves(Errors.COORDINATOR_NOT_AVAILABLE);
                case Step.CoordinatorRestarts() -> restartCoordinator();
            }
        }

        /// The generation restarts from the saved one, so an unsaved generation may be reused and
        /// its recorded leader and protocol are discarded. Pending requests fail.
        private void restartCoordinator() {
            fixture.restart();
            int saved = fixture.group.generation();
            leaders.keySet().removeIf(generation -> generation > saved);
            protocols.keySet().removeIf(generation -> generation > saved);
            for (var participant : participants) {
                var client = participant.client;
                if (client.join != null && client.join.isPending()) {
                    client.join.onResponse(
                            GroupResponse.JoinGroupResult.rejected(
                                    Errors.NOT_COORDINATOR, client.memberId));
                }
                if (client.sync != null && client.sync.isPending()) {
                    client.sync.onResponse(
                            GroupResponse.SyncGroupResult.rejected(Errors.NOT_COORDINATOR));
                }
            }
        }

        private void act(Participant participant) {
            var client = participant.client;
            if (client.join == null) {
                join(participant);
            } else if (client.join.isPending()
                    || (client.sync != null && client.sync.isPending())) {
                return; // A client has only one join or sync in flight.
            } else if (client.join.error() != Errors.NONE) {
                afterRejection(participant, client.join.error());
            } else if (!participant.synced) {
                client.adoptMemberId();
                client.syncs();
                participant.synced = true;
                requests.add(client.sync);
            } else if (client.sync.error() != Errors.NONE) {
                afterRejection(participant, client.sync.error());
            } else {
                var error = client.heartbeats();
                if (error != Errors.NONE) {
                    afterRejection(participant, error);
                }
            }
        }

        private void afterRejection(Participant participant, Errors error) {
            if (error == Errors.UNKNOWN_MEMBER_ID || error == Errors.FENCED_INSTANCE_ID) {
                participant.client.memberId = "";
            } else if (error == Errors.MEMBER_ID_REQUIRED) {
                participant.client.adoptMemberId();
            }
            join(participant);
        }

        private void join(Participant participant) {
            participant.synced = false;
            participant.client.sync = null;
            requests.add(participant.client.sendJoin());
        }

        private void leave(Participant participant) {
            var client = participant.client;
            if (client.join != null && !client.join.isPending() && !client.memberId.isEmpty()) {
                client.leaves("");
                client.memberId = "";
                client.join = null;
                participant.synced = false;
            }
        }

        private void restart(Participant participant) {
            participant.client.memberId = "";
            participant.client.join = null;
            participant.client.sync = null;
            participant.synced = false;
        }

        void checkAgreement() {
            if (fixture.group.isStable() && fixture.held.isEmpty()) {
                assertThat(participants)
                        .as("no join is pending in a stable group")
                        .noneMatch(p -> p.client.join != null && p.client.join.isPending());
            }
            for (var participant : participants) {
                var join = participant.client.join;
                if (join == null || join.isPending() || join.error() != Errors.NONE) {
                    continue;
                }
                var joined = participant.client.joined();
                if (!seen.add(joined)) {
                    continue;
                }
                var chosen = protocols.computeIfAbsent(joined.generation(), _ -> new HashSet<>());
                chosen.add(joined.protocolName().orElseThrow());
                assertThat(chosen).as("protocols of %s", joined.generation()).hasSize(1);
                if (!joined.members().isEmpty() && !joined.skipAssignment()) {
                    var leading =
                            leaders.computeIfAbsent(joined.generation(), _ -> new HashSet<>());
                    leading.add(joined.memberId());
                    assertThat(leading).as("leaders of %s", joined.generation()).hasSize(1);
                }
            }
            for (var participant : participants) {
                if (participant.hasAssignment()) {
                    // The assignment was made for this member, or for the same static member before
                    // its restart.
                    var assignment = participant.client.assignment();
                    assertThat(assignment)
                            .startsWith("assignment of " + participant.client.name + "-");
                }
            }
        }

        /// Advances the time while all clients keep sending requests.
        void settle() {
            fixture.holdSaves = false;
            fixture.completeSaves();
            for (int round = 0; round < 400; round++) {
                participants.forEach(this::act);
                fixture.advance(1_000);
            }
        }

        /// Returns the requests that are still pending after that time.
        List<ClassicGroupFixture.RecordingCaller> pendingAfter(long ms) {
            fixture.advance(ms);
            return requests.stream()
                    .filter(ClassicGroupFixture.RecordingCaller::isPending)
                    .filter(this::isCurrent)
                    .toList();
        }

        private boolean isCurrent(ClassicGroupFixture.RecordingCaller request) {
            return participants.stream()
                    .map(p -> p.client)
                    .anyMatch(c -> request.equals(c.join) || request.equals(c.sync));
        }
    }
}
