package io.moldau.chaos.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.BrokerProcess;
import io.moldau.testing.Tier;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Sends concurrent requests whose bodies or responses together exceed the heap of 512 MB. A slow
/// machine may reject some of them with 429.
@Tag(Tier.FULL)
class RegistryMemoryIT {
    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final String registry = "127.0.0.1:" + AcceptanceSupport.freePort();
    private final String admin = "127.0.0.1:" + AcceptanceSupport.freePort();

    @Test
    void concurrentListsAndBodiesDoNotExhaustTheHeap() {
        var options = "-Xmx512m -XX:ActiveProcessorCount=8 -XX:TieredStopAtLevel=1";
        var launch =
                AcceptanceSupport.launch("registry-memory")
                        .withEnvironment(Map.of("MOLDAU_JVM_OPTS", options))
                        .withOverrides(
                                "schema.registry.listen=" + registry, "admin.listen=" + admin);
        try (client;
                var node = BrokerProcess.start(launch)) {
            var schema =
                    "{'type':'fixed','name':'F','size':1,'doc':'%s'}"
                            .formatted("d".repeat(10_000))
                            .replace("'", "\\\"");
            for (int batch = 0; batch < 50; batch++) {
                var prefix = batch + "-";
                assertThat(statuses(20, i -> register(prefix + i, schema, "[]"))).containsOnly(200);
            }
            var values = "[" + "{},".repeat(900_000) + "{}]";

            assertThat(
                            List.of(
                                    statuses(80, _ -> get(registry + "/schemas")),
                                    statuses(
                                            80,
                                            _ -> get(admin + "/api/v1/registry?target=/schemas")),
                                    statuses(12, i -> register("unknown" + i, schema, values))))
                    .allSatisfy(row -> assertThat(row).contains(200).isSubsetOf(200, 429));
            assertThat(statuses(1, _ -> get(registry + "/schemas"))).containsOnly(200);
            assertThat(node.ranOutOfMemory()).isFalse();
        }
    }

    private static HttpRequest get(String target) {
        return HttpRequest.newBuilder(URI.create("http://" + target)).build();
    }

    private HttpRequest register(String subject, String schema, String unknownField) {
        var body = "{\"schema\":\"%s\",\"unknown\":%s}".formatted(schema, unknownField);
        return HttpRequest.newBuilder(
                        URI.create("http://%s/subjects/%s/versions".formatted(registry, subject)))
                .POST(BodyPublishers.ofString(body))
                .build();
    }

    private List<Integer> statuses(int count, IntFunction<HttpRequest> request) {
        var responses =
                IntStream.range(0, count)
                        .mapToObj(
                                i -> client.sendAsync(request.apply(i), BodyHandlers.discarding()))
                        .toList();
        return responses.stream()
                .map(CompletableFuture::join)
                .map(HttpResponse::statusCode)
                .toList();
    }
}
