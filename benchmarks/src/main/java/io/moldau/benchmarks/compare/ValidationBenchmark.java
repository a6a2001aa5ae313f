package io.moldau.benchmarks.compare;

import io.moldau.benchmarks.compare.VariantComparison.Variant;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The entry point of `benchmarks/validation`.
@Command(
        name = "benchmarks/validation",
        mixinStandardHelpOptions = true,
        showDefaultValues = true,
        description = {
            "Produces Avro records of 1,000 B to one node on 127.0.0.1: without schema validation, with the check of ids, and with the check of payloads.",
            "Pass --build as the first argument to rebuild Moldau first."
        })
public final class ValidationBenchmark implements Callable<Integer> {
    private static final int SCHEMA_ID = 1;

    @Mixin private final VariantComparison comparison = new VariantComparison();

    @Option(names = "--records", paramLabel = "N", description = "The records of a round.")
    private int records = 200_000;

    private ValidationBenchmark() {}

    public static void main(String[] args) {
        System.exit(new CommandLine(new ValidationBenchmark()).execute(args));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        int port = comparison.choosePort();
        var variants =
                List.of(
                        variant("none", Map.of(), port),
                        variant("id", validation(/* checksPayload= */ false), port),
                        variant("payload", validation(/* checksPayload= */ true), port));
        return comparison.run(
                new VariantComparison.Load(
                        "validation",
                        "schema.registry.listen",
                        port,
                        AvroOrders.values(SCHEMA_ID),
                        records,
                        variants));
    }

    private static Map<String, String> validation(boolean checksPayload) {
        return Map.of(
                "confluent.value.schema.validation",
                "true",
                "schema.validation.payload",
                Boolean.toString(checksPayload));
    }

    private Variant variant(String name, Map<String, String> topicSettings, int registryPort) {
        return new Variant(
                name,
                topicSettings,
                topic -> registerSchema(registryPort, topic),
                (topic, producer) -> producer.send(topic, records));
    }

    private static void registerSchema(int port, String topic)
            throws IOException, InterruptedException {
        var body =
                "{\"schema\": \"%s\"}"
                        .formatted(AvroOrders.SCHEMA.replace("\"", "\\\"").replace('\n', ' '));
        var uri = URI.create("http://127.0.0.1:" + port + "/subjects/" + topic + "-value/versions");
        var request =
                HttpRequest.newBuilder(uri)
                        .header("Content-Type", "application/vnd.schemaregistry.v1+json")
                        .POST(HttpRequest.BodyPublishers.ofString(body));
        try (var http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            var response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
            if (response.statusCode() != 200) {
                throw new IOException("cannot register the schema: " + response.body());
            }
        }
    }
}
