package io.moldau.broker.group.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.group.consumer.ConsumerGroupFixture.Client;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tuple;

/// Members join, leave and crash, coordinators fail over, and responses are lost. The fixture
/// checks that no partition is ever consumed by two members.
class ConsumerGroupPropertyTest {
    enum Action {
        HEARTBEAT,
        LOSE_RESPONSE,
        CRASH_COORDINATOR_BEFORE_SAVE,
        JOIN,
        LEAVE,
        CRASH_MEMBER,
        FAIL_OVER,
        ADD_TOPIC,
        WAIT
    }

    record Step(Action action, int clientIndex) {}

    @Provide
    Arbitrary<List<Step>> steps() {
        var action =
                Arbitraries.frequency(
                        Tuple.of(12, Action.HEARTBEAT),
                        Tuple.of(2, Action.LOSE_RESPONSE),
                        Tuple.of(2, Action.CRASH_COORDINATOR_BEFORE_SAVE),
                        Tuple.of(3, Action.JOIN),
                        Tuple.of(1, Action.LEAVE),
                        Tuple.of(1, Action.CRASH_MEMBER),
                        Tuple.of(1, Action.FAIL_OVER),
                        Tuple.of(1, Action.ADD_TOPIC),
                        Tuple.of(2, Action.WAIT));
        return Combinators.combine(action, Arbitraries.integers().between(0, 9))
                .as(Step::new)
                .list()
                .ofMinSize(5)
                .ofMaxSize(80);
    }

    @Property(tries = 200)
    void noPartitionEverHasTwoOwnersAndEachEventuallyHasOne(@ForAll("steps") List<Step> steps) {
        var fixture = ConsumerGroupFixture.stable(7);
        fixture.defaultRegex = Optional.of("t.*");
        int names = 0;
        int partitions = 7;
        for (var step : steps) {
            if (step.action() == Action.JOIN || fixture.clients.isEmpty()) {
                fixture.client("m" + names++).heartbeats();
                continue;
            }
            var client = fixture.clients.get(step.clientIndex() % fixture.clients.size());
            switch (step.action()) {
                case HEARTBEAT -> client.heartbeats();
                case LOSE_RESPONSE -> client.heartbeatsAndLosesResponse();
                case CRASH_COORDINATOR_BEFORE_SAVE -> client.heartbeatsToACrashingCoordinator();
                case LEAVE -> client.leaves();
                case CRASH_MEMBER -> client.crashes();
                case FAIL_OVER -> fixture.failOver();
                case ADD_TOPIC -> {
                    fixture.store.withTopic("t-more-" + names++, 3);
                    partitions += 3;
                }
                case WAIT -> fixture.advance(9_000);
                case JOIN -> {}
            }
        }

        fixture.reconcileAfterCrashes();

        var all = new ArrayList<>();
        fixture.clients.forEach(member -> all.addAll(member.owned));
        assertThat(all).hasSize(fixture.clients.isEmpty() ? 0 : partitions);
        var sizes = fixture.clients.stream().map((Client member) -> member.owned.size()).sorted();
        var sorted = sizes.toList();
        assertThat(sorted.isEmpty() ? 0 : sorted.getLast() - sorted.getFirst())
                .isLessThanOrEqualTo(1);
    }
}
