package io.moldau.metadata.link.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.link.Pairs;
import io.moldau.metadata.link.command.PairModel.Action;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PairModelTest {
    private static final int SEEDS = Integer.getInteger("moldau.pair.seeds", 1_000);
    private static final int STEPS_MAX = 200;

    /// The seeds stop after every number of steps, so the recovery begins at each kind of step.
    @ParameterizedTest(name = "with forced promotions: {0}")
    @ValueSource(booleans = {false, true})
    void clustersLoseNoRecordAndEndAsOnePrimaryAndItsCopy(boolean mayForce) {
        int switchovers = 0;
        int failbacks = 0;
        for (int seed = 0; seed < SEEDS; seed++) {
            var model = new PairModel();
            try {
                run(model, new Random(seed), seed % STEPS_MAX, mayForce);
            } catch (AssertionError e) {
                throw new AssertionError(
                        "seed " + seed + ":\n" + String.join("\n", model.trace), e);
            }
            switchovers += model.switchovers;
            failbacks += model.failbacks;
        }

        assertThat(switchovers).isGreaterThan(SEEDS / 10);
        assertThat(failbacks > SEEDS / 10).isEqualTo(mayForce);
    }

    private static void run(PairModel model, Random random, int steps, boolean mayForce) {
        // Each seed has its own frequencies, so that some seeds have a slow copy or network.
        var actions = new ArrayList<Action>();
        for (var action : EnumSet.range(Action.WRITE, mayForce ? Action.FORCE : Action.REDELIVER)) {
            actions.addAll(Collections.nCopies(1 << random.nextInt(4), action));
        }
        actions.addAll(Collections.nCopies(8, Action.CONTINUE));
        for (int i = 0; i < steps; i++) {
            model.step(actions.get(random.nextInt(actions.size())), random);
            model.checkSafety();
        }
        model.recover();
        model.checkSafety();
        var clusters = List.of(model.first, model.second);
        assertThat(clusters).filteredOn(PairModel.Cluster::acceptsWrites).hasSize(1);
        assertThat(clusters).filteredOn(cluster -> Pairs.mayCopy(cluster.link())).hasSize(1);
        assertThat(model.second.log).isEqualTo(model.first.log);
    }
}
