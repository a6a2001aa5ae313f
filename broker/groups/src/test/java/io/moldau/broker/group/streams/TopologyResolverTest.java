package io.moldau.broker.group.streams;

import static io.moldau.broker.group.streams.StreamsGroupFixture.internal;
import static io.moldau.broker.group.streams.StreamsGroupFixture.subtopology;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.streams.Topology;
import io.moldau.metadata.streams.Topology.Subtopology;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatResponse.Status;
import org.junit.jupiter.api.Test;

class TopologyResolverTest {
    /// Repartitions `left` and joins it with the table `right`.
    private static Topology join(int fixedPartitions) {
        return new Topology(
                0,
                List.of(
                        new Subtopology(
                                "0",
                                List.of("left"),
                                List.of(),
                                List.of("keyed"),
                                List.of(),
                                List.of()),
                        new Subtopology(
                                "1",
                                List.of("right"),
                                List.of(internal("keyed", fixedPartitions)),
                                List.of(),
                                List.of(internal("store", 0)),
                                List.of(List.of("keyed", "right")))));
    }

    private static ResolvedTopology resolve(Topology topology, Map<String, Integer> topics) {
        assertThat(TopologyValidator.problem(topology)).isEmpty();
        return TopologyResolver.resolve(topology, name -> topics.getOrDefault(name, 0));
    }

    private static String problem(Subtopology... subtopologies) {
        return TopologyValidator.problem(new Topology(0, List.of(subtopologies))).orElseThrow();
    }

    @Test
    void repartitionTopicsFollowTheLargestUpstreamInputInAnyOrder() {
        var topology =
                new Topology(
                        0,
                        List.of(
                                new Subtopology(
                                        "0",
                                        List.of(),
                                        List.of(internal("second", 0)),
                                        List.of(),
                                        List.of(),
                                        List.of()),
                                new Subtopology(
                                        "1",
                                        List.of(),
                                        List.of(internal("first", 0)),
                                        List.of("second"),
                                        List.of(),
                                        List.of()),
                                new Subtopology(
                                        "2",
                                        List.of("a", "b"),
                                        List.of(),
                                        List.of("first"),
                                        List.of(),
                                        List.of())));

        assertThat(resolve(topology, Map.of("a", 2, "b", 5)).missingTopics())
                .containsExactly(internal("first", 5), internal("second", 5));
    }

    @Test
    void joinedRepartitionTopicGetsTheCountOfTheOtherSide() {
        assertThat(resolve(join(0), Map.of("left", 8, "right", 3)).missingTopics())
                .containsExactly(internal("keyed", 3), internal("store", 3));
    }

    @Test
    void fixedCountThatDiffersFromTheOtherSideOfAJoinIsReported() {
        assertThat(resolve(join(4), Map.of("left", 8, "right", 3)).problem())
                .isEqualTo(
                        new GroupStatus(
                                Status.INCORRECTLY_PARTITIONED_TOPICS,
                                "Joined topics must have the same number of partitions, but keyed"
                                        + " has 4, right has 3."));
    }

    @Test
    void changelogWithAnotherCountThanItsTasksIsReported() {
        var resolved = resolve(join(0), Map.of("left", 8, "right", 3, "keyed", 3, "store", 2));

        assertThat(resolved.problem().detail())
                .startsWith("The internal topic store has 2 partitions, but the topology needs 3.");
        assertThat(resolved.tasks(true)).isEmpty();
    }

    @Test
    void readyTopologyHasOneTaskPerInputPartition() {
        var resolved = resolve(join(0), Map.of("left", 8, "right", 3, "keyed", 3, "store", 3));

        assertThat(resolved.tasks(false)).hasSize(8);
        assertThat(resolved.tasks(true)).hasSize(3);
    }

    @Test
    void numberOfTasksIsLimited() {
        var topology = new Topology(0, List.of(subtopology("0", "in")));

        assertThat(
                        resolve(topology, Map.of("in", TopologyResolver.TASKS_MAX + 1))
                                .problem()
                                .detail())
                .contains("more than the limit");
    }

    @Test
    void invalidTopologiesAreRejectedWithTheCause() {
        assertThat(problem(subtopology("0", "__consumer_offsets"))).contains("internal topic");
        assertThat(problem(subtopology("0", "a b"))).contains("invalid topic name");
        assertThat(problem(subtopology("0", "a"), subtopology("0", "b")))
                .contains("subtopology 0 twice");
        assertThat(problem(subtopology("0", "a"), subtopology("1", "a")))
                .contains("reads the topic a twice");
        assertThat(
                        problem(
                                new Subtopology(
                                        "0", List.of(), List.of(), List.of(), List.of(),
                                        List.of())))
                .contains("no source topic");
        assertThat(
                        problem(
                                new Subtopology(
                                        "0",
                                        List.of("a"),
                                        List.of(),
                                        List.of(),
                                        List.of(internal("log", 1)),
                                        List.of())))
                .contains("must not specify");
        assertThat(
                        problem(
                                new Subtopology(
                                        "0",
                                        List.of(),
                                        List.of(internal("loop", 0)),
                                        List.of("loop"),
                                        List.of(),
                                        List.of())))
                .contains("cannot be derived");
    }
}
