package io.moldau.chaos.sim.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.sim.cluster.SimCluster;
import io.moldau.chaos.sim.cluster.SimNode;
import io.moldau.chaos.sim.world.MutationHooks;
import io.moldau.chaos.sim.world.Scenario;
import io.moldau.chaos.sim.world.SimFault;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.DeleteGroup;
import io.moldau.metadata.SubmittedCommand;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.Locale;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SimCommandSubmitterTest {
    private static final int COMMANDS = 40;

    private final SimCluster cluster =
            new SimCluster(
                    Scenario.of(1, EnumSet.allOf(SimFault.class)), MutationHooks.PRODUCTION, false);
    private final ArrayList<String> committed = new ArrayList<>();
    private SimNode node;

    private void start() {
        cluster.controller().start();
        cluster.scheduler().runUntil(500);
        node = cluster.node(1);
        cluster.metadata()
                .listen((command, _, _) -> {
                    if (command instanceof DeleteGroup(var group, _)) {
                        committed.add(group);
                    }
                });
    }

    private static DeleteGroup command(int number) {
        return new DeleteGroup(
                String.format(Locale.ROOT, "%03d", number), MetadataCommand.ANY_COORDINATOR);
    }

    @Test
    void commitsCommandsInSubmissionOrder() {
        // given
        start();

        // when
        IntStream.range(0, COMMANDS)
                .forEach(i -> node.submitInOrder(new SubmittedCommand(command(i)), _ -> {}));
        cluster.scheduler().runUntil(cluster.scheduler().nowMs() + 350);

        // then
        assertThat(committed).hasSize(COMMANDS).isSorted();
    }

    @Test
    void timedOutCommandCommitsBeforeLaterCommandsOrNever() {
        // given
        start();
        node.setIsolated(true);
        var outcomes = new ArrayList<Object>();

        // when
        IntStream.range(0, COMMANDS)
                .forEach(i -> node.submitInOrder(new SubmittedCommand(command(i)), outcomes::add));
        cluster.scheduler().runUntil(cluster.scheduler().nowMs() + 500);
        int committedBefore = committed.size();
        node.setIsolated(false);
        node.submitInOrder(new SubmittedCommand(command(COMMANDS)), _ -> {});
        cluster.scheduler().runUntil(cluster.scheduler().nowMs() + 350);

        // then
        assertThat(committedBefore).isZero();
        assertThat(outcomes).hasSize(COMMANDS).containsOnlyNulls();
        assertThat(committed).hasSizeBetween(COMMANDS / 4, COMMANDS * 3 / 4).isSorted();
        assertThat(committed).endsWith(String.format(Locale.ROOT, "%03d", COMMANDS));
    }
}
