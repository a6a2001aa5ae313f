package io.moldau.benchmarks.compare;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.moldau.benchmarks.compare.VariantComparison.Variant;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The entry point of `benchmarks/http-produce`.
@Command(
        name = "benchmarks/http-produce",
        mixinStandardHelpOptions = true,
        showDefaultValues = true,
        description = {
            "Produces the same JSON records to one node on 127.0.0.1, in turns with a Java producer and over HTTP.",
            "Pass --build as the first argument to rebuild Moldau first."
        })
public final class HttpProduceBenchmark implements Callable<Integer> {
    @Mixin private final VariantComparison comparison = new VariantComparison();

    @Option(names = "--requests", paramLabel = "N", description = "The HTTP requests of a round.")
    private int requests = 20_000;

    @Option(names = "--batch", paramLabel = "N", description = "The records of an HTTP request.")
    private int batchRecords = 100;

    @Option(names = "--record-bytes", paramLabel = "N", description = "The size of a value.")
    private int recordBytes = 100;

    @Option(names = "--connections", paramLabel = "N", description = "The HTTP connections.")
    private int connections = 16;

    private HttpProduceBenchmark() {}

    public static void main(String[] args) {
        System.exit(new CommandLine(new HttpProduceBenchmark()).execute(args));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        int port = comparison.choosePort();
        int records = Math.multiplyExact(requests, batchRecords);
        var values = jsonValues();
        var http = new HttpRecordSender(port, connections, batchRecords, values);
        var variants =
                List.of(
                        new Variant(
                                "java",
                                Map.of(),
                                _ -> {},
                                (topic, producer) -> producer.send(topic, records)),
                        new Variant(
                                "http",
                                Map.of(),
                                _ -> {},
                                (topic, _) -> http.send(topic, requests)));
        return comparison.run(
                new VariantComparison.Load(
                        "http-produce", "http.produce.listen", port, values, records, variants));
    }

    private byte[][] jsonValues() {
        var template = "{\"id\":1234567,\"text\":\"%s\"}";
        return Stream.of(RecordSender.values(Math.max(1, recordBytes - template.length() + 2)))
                .map(text -> template.formatted(new String(text, US_ASCII)).getBytes(US_ASCII))
                .toArray(byte[][]::new);
    }
}
