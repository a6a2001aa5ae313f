package io.moldau.quorum.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FoundingRulesTest {
    private static final FoundingRules PARTIAL = new FoundingRules("servers", false, true, 0);
    private static final FoundingRules BROKER = new FoundingRules("servers", true, true, 0);

    /// Every list contains one common node and a random subset of the others.
    @Test
    void overlappingPartialListsGiveExactlyOneCluster() {
        for (long seed = 0; seed < 300; seed++) {
            var random = new Random(seed);
            var town = new Town(seed);
            var nodes = new ArrayList<Town.Node>();
            for (var name : List.of("a", "b", "c", "d", "e")) {
                var list = new ArrayList<>(List.of("c"));
                Stream.of("a", "b", "d", "e")
                        .filter(_ -> random.nextInt(3) == 0)
                        .forEach(list::add);
                nodes.add(town.start(name, String.join(",", list), PARTIAL));
                town.rounds(random.nextInt(3));
            }
            town.rounds(12);

            assertThat(nodes.stream().flatMap(node -> node.formation().stream()).distinct())
                    .as("seed %s", seed)
                    .hasSize(1);
            assertThat(nodes)
                    .as("seed %s", seed)
                    .noneMatch(node -> node.verdict() instanceof Verdict.KeepAsking)
                    .noneMatch(node -> node.verdict() instanceof Verdict.Refuse);
        }
    }

    @Test
    void brokersAloneNeverFoundACluster() {
        var town = new Town(1);
        var first = town.start("a", "a,b", BROKER);
        var second = town.start("b", "a,b", BROKER);

        town.rounds(10);

        assertThat(first.waitsFor()).contains("process.roles=broker never bootstraps");
        assertThat(second.formation()).isEmpty();
    }

    @Test
    void aBrokerInTheListIsNotAmongTheFirstVoters() {
        var town = new Town(1);
        var controller = town.start("a", "a,b,c");
        var broker = town.start("b", "a,b,c", BROKER);
        town.start("c", "a,b,c", BROKER);

        town.rounds(10);

        assertThat(controller.formation().orElseThrow().voters())
                .map(Peer::directoryId)
                .containsExactly(controller.directoryId);
        assertThat(broker.verdict()).isInstanceOf(Verdict.Join.class);
    }

    @Test
    void severalVotersAtOneAddressDoNotFoundAClusterOfOne() {
        var town = new Town(1);
        var node = town.start("a,alias", "a,alias", new FoundingRules("voters", false, false, 2));

        town.rounds(10);

        assertThat(node.waitsFor()).contains("lists 2 voters, but its addresses lead to 1");
    }

    @Test
    void separateClustersWithOneIdAreRejected() {
        var town = new Town(1);
        town.lone("a", "same");
        town.lone("b", "same");
        var node = town.start("c", "a,b,c", PARTIAL);

        town.rounds(2);

        assertThat(node.verdict()).isInstanceOf(Verdict.Refuse.class);
    }
}
