package io.moldau.broker.records.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.records.TestTopic;
import io.moldau.broker.records.registry.TopicSchemas.Permissions;
import io.moldau.broker.records.value.CodecException;
import io.moldau.broker.records.value.RecordPart;
import io.moldau.testing.StandInRegistry;
import io.moldau.testing.StandInRegistry.Response;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CachingRegistryClientTest {
    private static final String REFERENCE =
            "[{\"name\":\"Part\",\"subject\":\"%s\",\"version\":1}]";
    private static final Pattern TOKEN = Pattern.compile("\"[^\"]*\"|[\\w.]+|\\S");
    private static final List<String> TOKENS =
            List.of(
                    "",
                    "null",
                    "{}",
                    "[]",
                    "[null]",
                    "[[]]",
                    "-1",
                    "4294967297",
                    "1e999",
                    "true",
                    "\"\"",
                    "\"..\"",
                    "\":.\"",
                    "\"\\ud800\"",
                    "\"a/b?c#\"",
                    "\"PROTOBUF\"",
                    "\"JSON\"");
    private static final List<Integer> STATUSES =
            List.of(200, 302, 400, 401, 403, 404, 422, 429, 500);

    private StandInRegistry server;
    private CachingRegistryClient registry;

    @BeforeEach
    void start() throws IOException {
        server = new StandInRegistry(null);
        server.register("a-value", 1, type("A"));
        server.register("b-value", 2, type("B"));
        registry = TestTopic.clientOf(server);
    }

    @AfterEach
    void stop() {
        registry.close();
        server.close();
    }

    private static String type(String name) {
        return "{\"type\":\"enum\",\"name\":\"%s\",\"symbols\":[\"X\"]}".formatted(name);
    }

    private TopicSchemas schemas(String topic) {
        return new TestTopic(topic, registry).schemas();
    }

    @Test
    void theWaitsForSeveralIdsDoNotAddUp() {
        for (int id = 10; id < 20; id++) {
            var _ = server.hold("/schemas/ids/" + id);
        }
        expectNoResponse(10);
        long waitsBefore = waitsOfThisThread();

        for (int id = 11; id < 20; id++) {
            expectNoResponse(id);
        }

        assertThat(waitsOfThisThread()).isEqualTo(waitsBefore);
    }

    private void expectNoResponse(int id) {
        assertThatThrownBy(() -> registry.schema(id, "a-value", () -> false))
                .hasMessageContaining("has not responded yet");
    }

    private static long waitsOfThisThread() {
        return ManagementFactory.getThreadMXBean()
                .getThreadInfo(Thread.currentThread().threadId())
                .getWaitedCount();
    }

    @Test
    void subjectSelectsTheContextOfAnIdAndOfItsReferences() {
        server.register("part", 3, type("Wrong"));
        server.register(":.eu:part", 3, type("Part"));
        server.register(":.eu:c-value", 1, "AVRO", "\"Part\"", REFERENCE.formatted("part"));

        assertThat(schemas("a").byId(1).typeNames()).containsExactly("A");
        assertThat(schemas("c").byId(1).typeNames()).containsExactly("Part");
    }

    @ParameterizedTest
    @ValueSource(ints = {408, 429, 500, 502, 503, 504})
    void retriesATemporaryFailure(int status) {
        var requests = new AtomicInteger();
        server.change(
                "/schemas/ids/1",
                response -> requests.incrementAndGet() < 3 ? new Response(status, "") : response);

        assertThat(schemas("a").byId(1).typeNames()).containsExactly("A");
    }

    @ParameterizedTest
    @ValueSource(ints = {200, 403, 422, 500})
    void failureOfOneSchemaLeavesTheOthers(int status) {
        server.change("/schemas/ids/1", _ -> new Response(status, "<html>"));

        assertThatThrownBy(() -> schemas("a").byId(1)).hasMessageContaining("status " + status);
        assertThat(schemas("b").byId(2).typeNames()).containsExactly("B");
    }

    @Test
    void deniedSchemaIsNotReportedAsOneOfAnotherTopic() {
        server.register("a-Own", 4, type("Own"));
        server.change("/schemas/ids/4", _ -> new Response(403, "{}"));

        assertThatThrownBy(() -> schemas("a").ownById(4))
                .isInstanceOf(SchemaLookupException.class)
                .hasMessageContaining("status 403");
    }

    @Test
    void userNeedsATopicOfTheSchemaWhoseNameDoesNotMerelyStartAlike() {
        server.register(
                "a-secret-value",
                3,
                "{\"type\":\"record\",\"name\":\"Invalid\",\"fields\":[{\"name\":\"salary\"}]}");
        server.register("a-Own", 4, type("Own"));
        var schemas =
                new TopicSchemas(
                        new TopicRegistry(registry, "a", false, Optional::empty),
                        RecordPart.VALUE,
                        () -> true,
                        new Permissions(topics -> topics.contains("b"), _ -> false));

        assertThat(List.of(1, 2, 4))
                .flatMap(id -> schemas.byId(id).typeNames())
                .containsExactly("A", "B", "Own");
        for (var id : List.of(3, new UUID(0, 3))) {
            assertThatThrownBy(() -> schemas.byId(id))
                    .hasMessageContaining("no subject of a topic that you may read");
        }
        assertThatThrownBy(() -> schemas.latest("a-secret-value"))
                .hasMessageNotContaining("salary");
    }

    /// `-Dmoldau.fuzz.inputs` sets the number of responses.
    @Test
    void anyResponseGivesASchemaOrAMessageForThatSchemaAlone() {
        var random = new Random(7);
        int rejected = 0;
        int inputs = Integer.getInteger("moldau.fuzz.inputs", 150);
        for (int input = 0; input < inputs; input++) {
            int id = 10 + input;
            var topic = "t" + id;
            server.register("part" + id, -id, type("Part"));
            server.register(topic + "-value", id + inputs, "[\"null\"]");
            server.register(
                    topic + "-value",
                    id,
                    "AVRO",
                    "[\"null\",\"Part\"]",
                    REFERENCE.formatted("part" + id));
            var guid = new UUID(0, id);
            var paths =
                    List.of(
                            "/schemas/ids/" + id,
                            "/schemas/ids/" + id + "/versions",
                            "/subjects/part" + id + "/versions/1",
                            "/schemas/guids/" + guid,
                            "/schemas/guids/" + guid + "/ids",
                            "/subjects/" + topic + "-value/versions/latest",
                            "/subjects/" + topic + "-value/versions/1");
            int target = random.nextInt(paths.size());
            long seed = random.nextLong();
            server.change(paths.get(target), response -> mutate(response, new Random(seed)));
            var schemas =
                    new TopicSchemas(
                            new TopicRegistry(registry, topic, false, Optional::empty),
                            RecordPart.VALUE,
                            () -> true,
                            new Permissions(_ -> false, _ -> false));

            try {
                var _ =
                        target < 3
                                ? schemas.ownById(id)
                                : target < 5
                                        ? schemas.byId(guid)
                                        : schemas.latestOfOnlyType().schema();
            } catch (CodecException failure) {
                assertThat(failure.getMessage())
                        .as("input %s", input)
                        .matches("(?s)[A-Z'].{15,}\\.");
                assertThat(schemas("uncached" + id).byId(2).typeNames()).containsExactly("B");
                rejected++;
            }
        }
        assertThat(rejected).isBetween(inputs / 4, inputs - 1);
    }

    private static Response mutate(Response response, Random random) {
        var body = response.body();
        List<MatchResult> tokens = TOKEN.matcher(body).results().toList();
        var token = tokens.get(random.nextInt(tokens.size()));
        int at = random.nextInt(body.length());
        return switch (random.nextInt(8)) {
            case 0 ->
                    new Response(
                            STATUSES.get(random.nextInt(STATUSES.size())),
                            random.nextBoolean() ? body : "");
            case 1 ->
                    new Response(
                            200,
                            random.nextBoolean()
                                    ? body.substring(0, at)
                                    : TOKENS.get(random.nextInt(TOKENS.size())));
            case 2 ->
                    new Response(
                            200,
                            body.substring(0, at)
                                    + (char) random.nextInt(128)
                                    + body.substring(at + 1));
            default ->
                    new Response(
                            200,
                            body.substring(0, token.start())
                                    + TOKENS.get(random.nextInt(TOKENS.size()))
                                    + body.substring(token.end()));
        };
    }
}
