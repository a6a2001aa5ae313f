package io.moldau.broker.group.streams;

import static io.moldau.broker.group.streams.StreamsGroupFixture.subtopology;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.streams.MemberMetadata;
import io.moldau.metadata.streams.Topology;
import io.moldau.testing.Tier;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Assigns the largest permitted number of tasks, and prints how long the coordinator takes.
@Tag(Tier.FULL)
class LargeStreamsGroupTest {
    private static final int SUBTOPOLOGIES = 10;

    private final StreamsGroupFixture app = new StreamsGroupFixture(1, 0);

    /// No member differs from another in both tags, so the search for a standby task cannot end
    /// early.
    @ParameterizedTest
    @ValueSource(ints = {1, 100, 2_000})
    void allTasksAreAssigned(int members) {
        app.topology =
                new Topology(
                        0,
                        IntStream.range(0, SUBTOPOLOGIES)
                                .mapToObj(id ->
                                        subtopology(
                                                Integer.toString(id), "in" + id, "changelog" + id))
                                .toList());
        app.topology
                .topics()
                .forEach(
                        topic -> app.topics.put(topic, TopologyResolver.TASKS_MAX / SUBTOPOLOGIES));
        app.configs.putAll(
                Map.of(
                        "streams.initial.rebalance.delay.ms",
                        "3000",
                        "streams.num.standby.replicas",
                        "2",
                        "streams.rack.aware.assignment.tags",
                        "zone,rack"));
        for (int i = 0; i < members; i++) {
            var member = app.client("m" + i);
            member.processId = "p" + i;
            member.endpoint = new MemberMetadata.Endpoint("host", i);
            member.tags =
                    Map.of("zone", i == 0 ? "other" : "same", "rack", i == 1 ? "other" : "same");
            member.join();
        }

        long startNanos = System.nanoTime();
        app.advance(3_000);
        long assignedNanos = System.nanoTime();
        app.clients.forEach(StreamsGroupFixture.Client::heartbeat);

        System.out.printf(
                "%s members: assignment %s ms, all heartbeats %s ms%n",
                members,
                (assignedNanos - startNanos) / 1_000_000,
                (System.nanoTime() - assignedNanos) / 1_000_000);
        assertThat(app.state()).isEqualTo("Stable");
        assertThat(app.clients)
                .allSatisfy(member ->
                        assertThat(member.tasks.active())
                                .hasSize(TopologyResolver.TASKS_MAX / members));
        assertThat(app.clients.stream().mapToInt(member -> member.tasks.standby().size()).sum())
                .isEqualTo(Math.min(2, members - 1) * TopologyResolver.TASKS_MAX);
    }
}
