package io.moldau.broker.group.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.group.consumer.ConsumerRig.Client;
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
    enum What {
        REPORT,
        LOSE_THE_ANSWER,
        LOSE_THE_COORDINATOR,
        JOIN,
        LEAVE,
        DIE,
        TAKE_OVER,
        ADD_A_TOPIC,
        WAIT
    }

    record Step(What what, int who) {}

    @Provide
    Arbitrary<List<Step>> steps() {
        var what =
                Arbitraries.frequency(
                        Tuple.of(12, What.REPORT),
                        Tuple.of(2, What.LOSE_THE_ANSWER),
                        Tuple.of(2, What.LOSE_THE_COORDINATOR),
                        Tuple.of(3, What.JOIN),
                        Tuple.of(1, What.LEAVE),
                        Tuple.of(1, What.DIE),
                        Tuple.of(1, What.TAKE_OVER),
                        Tuple.of(1, What.ADD_A_TOPIC),
                        Tuple.of(2, What.WAIT));
        return Combinators.combine(what, Arbitraries.integers().between(0, 9))
                .as(Step::new)
                .list()
                .ofMinSize(5)
                .ofMaxSize(80);
    }

    @Property(tries = 200)
    void noPartitionEverHasTwoReadersAndInTheEndEachHasOne(@ForAll("steps") List<Step> steps) {
        var rig = ConsumerRig.settled(7);
        rig.patternOfAll = Optional.of("t.*");
        int names = 0;
        int partitions = 7;
        for (var step : steps) {
            if (step.what() == What.JOIN || rig.clients.isEmpty()) {
                rig.client("m" + names++).reports();
                continue;
            }
            var client = rig.clients.get(step.who() % rig.clients.size());
            switch (step.what()) {
                case REPORT -> client.reports();
                case LOSE_THE_ANSWER -> client.reportsInVain();
                case LOSE_THE_COORDINATOR -> client.reportsToADyingCoordinator();
                case LEAVE -> client.leaves();
                case DIE -> client.dies();
                case TAKE_OVER -> rig.takeOver();
                case ADD_A_TOPIC -> {
                    rig.store.withTopic("t-more-" + names++, 3);
                    partitions += 3;
                }
                case WAIT -> rig.advance(9_000);
                case JOIN -> {}
            }
        }

        rig.settleAfterDeaths();

        var all = new ArrayList<>();
        rig.clients.forEach(member -> all.addAll(member.owned));
        assertThat(all).hasSize(rig.clients.isEmpty() ? 0 : partitions);
        var sizes = rig.clients.stream().map((Client member) -> member.owned.size()).sorted();
        var sorted = sizes.toList();
        assertThat(sorted.isEmpty() ? 0 : sorted.getLast() - sorted.getFirst())
                .isLessThanOrEqualTo(1);
    }
}
