package io.moldau.broker.admin.resource;

import static io.moldau.broker.admin.resource.ApiTestClient.FIRST_PAGE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.admin.model.Empty;
import io.moldau.broker.admin.model.GroupModel.GroupsRequest;
import io.moldau.broker.admin.model.PageQuery;
import io.moldau.broker.admin.model.TopicModel.TopicsRequest;
import io.moldau.broker.admin.route.ApiRoutes;
import io.moldau.broker.app.InProcessNodes;
import io.moldau.broker.app.TestNodes;
import io.moldau.testing.Tier;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The response times of the lists on three nodes with 10,000 partitions and 10,000 groups. Half of
/// the partitions are in one topic, and each of the others is a topic.
@Tag(Tier.NIGHT)
class ApiScaleTest {
    private static final int COUNT = 10_000;
    private static final int WIDE = COUNT / 2;
    private static final int ROUNDS = 5;
    private static final long LIMIT_MS = 10_000;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final List<String> TARGETS =
            List.of(
                    "topics",
                    "topics?sort=sizeBytes&descending=true&search=topic-1",
                    "topics/wide/partitions",
                    "groups",
                    "groups?sort=lagRecords&descending=true&skip=5000",
                    "groups?topic=wide",
                    "groups/group-1/offsets",
                    "cluster",
                    "clients",
                    "transactions",
                    "users",
                    "quotas",
                    "moves",
                    "links",
                    "acls/denials");

    @TempDir Path directory;

    @Test
    void everyListRespondsInTime() throws Exception {
        try (var nodes =
                TestNodes.withApi(directory, 3, Map.of("broker.session.timeout.ms", "60000"))) {
            var api = nodes.api(1);
            await().atMost(TIMEOUT)
                    .until(() ->
                            api.call(ApiRoutes.OVERVIEW, new Empty()).nodes().stream()
                                            .filter(node -> node.connections() != null)
                                            .count()
                                    == 3);
            populate(nodes);
            TARGETS.forEach(
                    target -> System.out.printf("first %s: %s ms%n", target, timeMs(api, target)));
            await().atMost(TIMEOUT)
                    .pollInterval(Duration.ofSeconds(1))
                    .until(() ->
                            api.call(
                                                    ApiRoutes.GROUPS,
                                                    new GroupsRequest(
                                                            new PageQuery(
                                                                    null,
                                                                    "lagRecords",
                                                                    false,
                                                                    COUNT - 1,
                                                                    1),
                                                            null,
                                                            null,
                                                            null))
                                            .items()
                                            .getFirst()
                                            .lagRecords()
                                    != null);
            assertThat(api.call(ApiRoutes.TOPICS, new TopicsRequest(FIRST_PAGE, false)).total())
                    .isEqualTo(COUNT - WIDE + 1);

            var times = new LinkedHashMap<String, List<Long>>();
            var rounds = new AtomicInteger();
            // The pause outdates the nodes' reports, so that each round has them computed again.
            await().atMost(TIMEOUT)
                    .pollInterval(Duration.ofMillis(1_500))
                    .until(() -> {
                        TARGETS.forEach(target ->
                                times.computeIfAbsent(target, _ -> new ArrayList<>())
                                        .add(timeMs(api, target)));
                        return rounds.incrementAndGet() == ROUNDS;
                    });

            times.forEach((target, all) -> System.out.printf("then %s: %s ms%n", target, all));
            assertThat(times).allSatisfy((_, all) -> assertThat(all).allMatch(ms -> ms < LIMIT_MS));
        }
    }

    private static long timeMs(ApiTestClient api, String target) {
        long startNanos = System.nanoTime();
        var response = api.send("GET", "/api/v1/" + target, "");
        long elapsedMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
        assertThat(response.status()).as(response.body()).isEqualTo(200);
        return elapsedMs;
    }

    private static void populate(InProcessNodes nodes) throws Exception {
        try (var admin = nodes.clients().admin()) {
            admin.createTopics(List.of(new NewTopic("wide", WIDE, (short) 1))).all().get();
            for (int from = WIDE; from < COUNT; from += 500) {
                admin.createTopics(
                                IntStream.range(from, from + 500)
                                        .mapToObj(i ->
                                                new NewTopic("topic-" + (i - WIDE), 1, (short) 1))
                                        .toList())
                        .all()
                        .get();
            }
            for (int from = 0; from < COUNT; from += 100) {
                var commits =
                        IntStream.range(from, from + 100)
                                .mapToObj(i ->
                                        admin.alterConsumerGroupOffsets(
                                                        "group-" + i,
                                                        Map.of(
                                                                i < WIDE
                                                                        ? new TopicPartition(
                                                                                "wide", i)
                                                                        : new TopicPartition(
                                                                                "topic-"
                                                                                        + (i
                                                                                                - WIDE),
                                                                                0),
                                                                new OffsetAndMetadata(0)))
                                                .all())
                                .toList();
                for (var commit : commits) {
                    commit.get();
                }
            }
        }
    }
}
