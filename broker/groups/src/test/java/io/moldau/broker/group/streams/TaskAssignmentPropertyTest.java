package io.moldau.broker.group.streams;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.group.streams.StreamsGroupFixture.Client;
import io.moldau.metadata.streams.MemberTasks;
import io.moldau.metadata.streams.TaskId;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Predicate;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/// Checks the assignments that groups converge to after random joins and leaves.
class TaskAssignmentPropertyTest {
    private static StreamsGroupFixture randomGroup(Random random, int standbys) {
        var app = new StreamsGroupFixture(1 + random.nextInt(12), random.nextInt(8));
        app.configs.put("streams.num.standby.replicas", Integer.toString(standbys));
        for (int step = 0; step < 8; step++) {
            if (app.clients.size() > 1 && random.nextInt(3) == 0) {
                app.clients.get(random.nextInt(app.clients.size())).leave(StreamsHeartbeat.LEAVING);
            } else {
                app.join("abcd".charAt(random.nextInt(4)) + "-" + step);
            }
            switch (random.nextInt(4)) {
                case 0 -> app.converge();
                case 1 -> app.settle();
                case 2 -> app.failOver();
                default -> {}
            }
        }
        app.converge();
        return app;
    }

    private static List<MemberTasks> tasksOf(StreamsGroupFixture app) {
        return app.clients.stream().map(client -> client.tasks).toList();
    }

    private static long spread(StreamsGroupFixture app, Predicate<TaskId> counted) {
        var counts =
                app.clients.stream()
                        .mapToLong(client -> client.tasks.active().stream().filter(counted).count())
                        .summaryStatistics();
        return counts.getMax() - counts.getMin();
    }

    @Property(tries = 40, seed = "1")
    void assignmentIsCompleteAndBalancedWithCopiesInDifferentProcesses(@ForAll long seed) {
        var random = new Random(seed);
        int standbys = random.nextInt(3);

        var app = randomGroup(random, standbys);

        assertThat(app.clients.stream().flatMap(client -> client.tasks.active().stream()))
                .doesNotHaveDuplicates()
                .hasSize(app.topics.get("in") + app.topics.get("other"));
        assertThat(spread(app, _ -> true)).isLessThanOrEqualTo(1);
        assertThat(spread(app, task -> task.subtopology().equals("0"))).isLessThanOrEqualTo(1);
        long processes = app.clients.stream().map(client -> client.processId).distinct().count();
        for (int partition = 0; partition < app.topics.get("in"); partition++) {
            var task = StreamsGroupFixture.task(partition);
            assertThat(
                            app.clients.stream()
                                    .filter(client -> client.tasks.contains(task))
                                    .map(client -> client.processId))
                    .doesNotHaveDuplicates()
                    .hasSize((int) Math.min(processes, 1 + standbys));
        }
    }

    @Property(tries = 40, seed = "2")
    void assigningAgainMovesNothing(@ForAll long seed) {
        var random = new Random(seed);
        var app = randomGroup(random, random.nextInt(3));
        var before = tasksOf(app);

        app.configs.put("streams.num.warmup.replicas", "3");
        app.settle();

        assertThat(tasksOf(app)).isEqualTo(before);
    }

    @Property(tries = 40, seed = "3")
    void statefulTasksMoveOnlyToAnAddedMember(@ForAll long seed) {
        var app = randomGroup(new Random(seed), 0);
        var before = tasksOf(app);

        app.join("e");
        app.converge();

        for (int i = 0; i < before.size(); i++) {
            assertThat(app.clients.get(i).tasks.active())
                    .filteredOn(task -> task.subtopology().equals("0"))
                    .isSubsetOf(before.get(i).active());
        }
    }

    @Property(tries = 20, seed = "4")
    void standbyIsInAnotherZoneThanItsActiveTask(@ForAll long seed) {
        var random = new Random(seed);
        var app = new StreamsGroupFixture(1 + random.nextInt(12), 0);
        app.configs.putAll(
                Map.of(
                        "streams.num.standby.replicas",
                        "1",
                        "streams.rack.aware.assignment.tags",
                        "zone"));
        for (var id : List.of("a", "b", "c", "d", "e")) {
            var client = app.client(id);
            client.tags =
                    Map.of(
                            "zone",
                            id.equals("a") || (!id.equals("e") && random.nextBoolean())
                                    ? "east"
                                    : "west");
            client.join();
            app.converge();
        }

        for (Client client : app.clients) {
            for (var task : client.tasks.standby()) {
                assertThat(app.clients)
                        .filteredOn(other -> other.tasks.active().contains(task))
                        .singleElement()
                        .matches(other -> !other.tags.equals(client.tags));
            }
        }
    }
}
