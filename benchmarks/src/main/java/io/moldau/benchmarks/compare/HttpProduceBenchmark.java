package io.moldau.benchmarks.compare;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.moldau.env.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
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
    private static final int PARTITIONS = 6;

    private record Round(double recordsPerSecond, double cpuMicros) {}

    private record Cycle(Round java, Round http) {}

    private interface Sender {
        void send(String topic) throws Exception;
    }

    @Option(names = "--moldau", paramLabel = "FILE", description = "The Moldau executable.")
    private Path moldau = new Options().moldau;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            description = "The parent directory for data and logs.")
    private Path directory = new Options().directory;

    @Option(
            names = "--warmup",
            paramLabel = "SECONDS",
            description = "The time of the rounds that do not count.")
    private int warmupSeconds = 30;

    @Option(
            names = "--duration",
            paramLabel = "SECONDS",
            description = "The time of the other rounds.")
    private int durationSeconds = 55;

    @Option(names = "--requests", paramLabel = "N", description = "The HTTP requests of a round.")
    private int requests = 20_000;

    @Option(names = "--batch", paramLabel = "N", description = "The records of an HTTP request.")
    private int batchRecords = 100;

    @Option(names = "--record-bytes", paramLabel = "N", description = "The size of a value.")
    private int recordBytes = 100;

    @Option(names = "--connections", paramLabel = "N", description = "The HTTP connections.")
    private int connections = 16;

    @Option(
            names = "--first-port",
            paramLabel = "PORT",
            description = "The first of 20 ports; 0 for free ones.")
    private int firstPort;

    @Option(
            names = "--client",
            paramLabel = "KEY=VALUE",
            description = "A setting of the Java producer. Repeatable.")
    private Map<String, String> producerSettings = new LinkedHashMap<>();

    private HttpProduceBenchmark() {}

    public static void main(String[] args) {
        System.exit(new CommandLine(new HttpProduceBenchmark()).execute(args));
    }

    @Override
    public Integer call() throws Exception {
        int port = firstPort == 0 ? FreePorts.next() : firstPort;
        var options = new Options();
        options.nodes = 1;
        options.moldau = moldau;
        options.firstPort = firstPort == 0 ? 0 : firstPort + 1;
        options.systems = List.of(BrokerType.MOLDAU);
        options.workloads = List.of(Workload.PRODUCE);
        options.brokerSettings.put("http.produce.listen", "127.0.0.1:" + port);
        options.brokerSettings.put("log.segment.delete.delay.ms", "0");
        // The producer's refresh of its metadata would create the deleted topics again.
        options.brokerSettings.put("auto.create.topics.enable", "false");
        options.requireFiles();
        var home = Files.createTempDirectory(Files.createDirectories(directory), "http-produce-");
        System.err.println("Logs are in " + home.toAbsolutePath());
        try (var cluster = new Cluster(BrokerType.MOLDAU, options, home.toAbsolutePath());
                var clients = new Clients(cluster.bootstrapServers(), options)) {
            cluster.startEmpty();
            var values = jsonValues();
            var java = new RecordSender(clients.producer(producerSettings), values);
            var http = new HttpRecordSender(port, connections, batchRecords, values);
            var load = new Load(cluster, clients, java, http, requests);
            var _ = load.alternate(warmupSeconds);
            print(load.alternate(durationSeconds));
        }
        return CommandLine.ExitCode.OK;
    }

    private byte[][] jsonValues() {
        var template = "{\"id\":1234567,\"text\":\"%s\"}";
        return Stream.of(RecordSender.values(Math.max(1, recordBytes - template.length() + 2)))
                .map(text -> template.formatted(new String(text, US_ASCII)).getBytes(US_ASCII))
                .toArray(byte[][]::new);
    }

    private record Load(
            Cluster cluster,
            Clients clients,
            RecordSender java,
            HttpRecordSender http,
            int requests) {
        List<Cycle> alternate(int seconds) throws Exception {
            var cycles = new ArrayList<Cycle>();
            long startNs = System.nanoTime();
            do {
                cycles.add(
                        new Cycle(
                                run(topic -> java.send(topic, records())),
                                run(topic -> http.send(topic, requests))));
            } while (Measurement.secondsSince(startNs) < seconds);
            return cycles;
        }

        private int records() {
            return requests * http.batchRecords();
        }

        private Round run(Sender sender) throws Exception {
            var topic = clients.createTopic(PARTITIONS, Map.of());
            java.sendToEach(Clients.partitions(topic, PARTITIONS));
            double cpuBefore = cluster.cpuSeconds() - cluster.jitSeconds();
            long startNs = System.nanoTime();
            sender.send(topic);
            double rate = records() / Measurement.secondsSince(startNs);
            double cpuSeconds = cluster.cpuSeconds() - cluster.jitSeconds() - cpuBefore;
            clients.expectRecords(topic, PARTITIONS, (long) records() + PARTITIONS);
            clients.deleteTopics(List.of(topic));
            cluster.awaitFileRemoval();
            cluster.syncFiles();
            return new Round(rate, cpuSeconds * 1e6 / records());
        }
    }

    private static void print(List<Cycle> cycles) {
        System.out.printf(
                Locale.ROOT,
                """
                Medians of %s rounds each:

                | Client | Records/s | CPU of the node per record (µs) |
                |---|--:|--:|
                | Java producer | %,.0f | %.2f |
                | HTTP | %,.0f | %.2f |

                HTTP reaches %.0f %% of the Java producer's rate.
                """,
                cycles.size(),
                median(cycles, cycle -> cycle.java().recordsPerSecond()),
                median(cycles, cycle -> cycle.java().cpuMicros()),
                median(cycles, cycle -> cycle.http().recordsPerSecond()),
                median(cycles, cycle -> cycle.http().cpuMicros()),
                median(
                        cycles,
                        cycle ->
                                100
                                        * cycle.http().recordsPerSecond()
                                        / cycle.java().recordsPerSecond()));
    }

    private static double median(List<Cycle> cycles, ToDoubleFunction<Cycle> figure) {
        return cycles.stream().mapToDouble(figure).sorted().toArray()[cycles.size() / 2];
    }
}
