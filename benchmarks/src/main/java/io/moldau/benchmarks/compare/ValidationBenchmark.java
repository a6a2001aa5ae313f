package io.moldau.benchmarks.compare;

import io.moldau.env.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.ToDoubleFunction;
import picocli.CommandLine;
import picocli.CommandLine.Command;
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
    private static final int PARTITIONS = 6;
    private static final int SCHEMA_ID = 1;

    private enum Check {
        NONE,
        ID,
        PAYLOAD
    }

    private record Round(double recordsPerSecond, double cpuMicros) {}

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
    private int warmupSeconds = 50;

    @Option(
            names = "--duration",
            paramLabel = "SECONDS",
            description = "The time of the other rounds.")
    private int durationSeconds = 85;

    @Option(names = "--records", paramLabel = "N", description = "The records of a round.")
    private int records = 200_000;

    @Option(
            names = "--first-port",
            paramLabel = "PORT",
            description = "The first of 20 ports; 0 for free ones.")
    private int firstPort;

    @Option(
            names = "--broker",
            paramLabel = "KEY=VALUE",
            description = "A setting of the node. Repeatable.")
    private Map<String, String> brokerSettings = new LinkedHashMap<>();

    @Option(
            names = "--client",
            paramLabel = "KEY=VALUE",
            description = "A setting of the producer. Repeatable.")
    private Map<String, String> producerSettings = new LinkedHashMap<>();

    private ValidationBenchmark() {}

    public static void main(String[] args) {
        System.exit(new CommandLine(new ValidationBenchmark()).execute(args));
    }

    @Override
    public Integer call() throws Exception {
        var registry = "127.0.0.1:" + (firstPort == 0 ? FreePorts.next() : firstPort);
        var options = new Options();
        options.nodes = 1;
        options.moldau = moldau;
        options.firstPort = firstPort == 0 ? 0 : firstPort + 1;
        options.systems = List.of(BrokerType.MOLDAU);
        options.workloads = List.of(Workload.PRODUCE);
        options.brokerSettings.put("schema.registry.listen", registry);
        options.brokerSettings.put("log.segment.delete.delay.ms", "0");
        // The producer's refresh of its metadata would create the deleted topics again.
        options.brokerSettings.put("auto.create.topics.enable", "false");
        options.brokerSettings.putAll(brokerSettings);
        options.requireFiles();
        var home = Files.createTempDirectory(Files.createDirectories(directory), "validation-");
        System.err.println("Logs are in " + home.toAbsolutePath());
        try (var cluster = new Cluster(BrokerType.MOLDAU, options, home.toAbsolutePath());
                var clients = new Clients(cluster.bootstrapServers(), options)) {
            cluster.startEmpty();
            var sender =
                    new RecordSender(
                            clients.producer(producerSettings), AvroOrders.values(SCHEMA_ID));
            var load = new Load(cluster, clients, sender, registry, records);
            var _ = load.alternate(warmupSeconds);
            print(load.alternate(durationSeconds));
        }
        return CommandLine.ExitCode.OK;
    }

    private record Load(
            Cluster cluster, Clients clients, RecordSender sender, String registry, int records) {
        /// Each cycle has one round of each check, and starts with another one.
        Map<Check, List<Round>> alternate(int seconds) throws Exception {
            var rounds = new EnumMap<Check, List<Round>>(Check.class);
            long startNs = System.nanoTime();
            var checks = Check.values();
            for (int cycle = 0;
                    cycle == 0 || Measurement.secondsSince(startNs) < seconds;
                    cycle++) {
                var topics = new ArrayList<String>();
                for (int i = 0; i < checks.length; i++) {
                    var check = checks[(cycle + i) % checks.length];
                    topics.add(createTopic(check));
                    rounds.computeIfAbsent(check, _ -> new ArrayList<>())
                            .add(run(topics.getLast()));
                }
                clients.deleteTopics(topics);
                cluster.awaitFileRemoval();
                cluster.syncFiles();
            }
            return rounds;
        }

        private Round run(String topic) {
            sender.sendToEach(Clients.partitions(topic, PARTITIONS));
            double cpuSeconds = cluster.cpuSeconds() - cluster.jitSeconds();
            long startNs = System.nanoTime();
            var _ = sender.send(topic, records);
            var round =
                    new Round(
                            records / Measurement.secondsSince(startNs),
                            (cluster.cpuSeconds() - cluster.jitSeconds() - cpuSeconds)
                                    * 1e6
                                    / records);
            clients.expectRecords(topic, PARTITIONS, (long) records + PARTITIONS);
            return round;
        }

        private String createTopic(Check check) throws Exception {
            var topic =
                    clients.createTopic(
                            PARTITIONS,
                            check == Check.NONE
                                    ? Map.of()
                                    : Map.of(
                                            "confluent.value.schema.validation",
                                            "true",
                                            "schema.validation.payload",
                                            Boolean.toString(check == Check.PAYLOAD)));
            var body =
                    "{\"schema\": \"%s\"}"
                            .formatted(AvroOrders.SCHEMA.replace("\"", "\\\"").replace('\n', ' '));
            var request =
                    HttpRequest.newBuilder(
                                    URI.create(
                                            "http://%s/subjects/%s-value/versions"
                                                    .formatted(registry, topic)))
                            .header("Content-Type", "application/vnd.schemaregistry.v1+json")
                            .POST(HttpRequest.BodyPublishers.ofString(body));
            try (var http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
                var response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
                if (response.statusCode() != 200) {
                    throw new IOException("cannot register the schema: " + response.body());
                }
            }
            return topic;
        }
    }

    private static void print(Map<Check, List<Round>> rounds) {
        double baseline = spread(rounds.get(Check.NONE), Round::recordsPerSecond).median();
        var format = "%-8s %6s  %-34s %5s  %s%n";
        System.out.printf(
                Locale.ROOT,
                format,
                "check",
                "rounds",
                "records/s",
                "ratio",
                "broker CPU without JIT, us/record");
        rounds.forEach((check, each) -> {
            var rate = spread(each, Round::recordsPerSecond);
            System.out.printf(
                    Locale.ROOT,
                    format,
                    check.name().toLowerCase(Locale.ROOT),
                    each.size(),
                    rate.format(),
                    String.format(Locale.ROOT, "%.2f", rate.median() / baseline),
                    spread(each, Round::cpuMicros).format());
        });
    }

    private static Spread spread(List<Round> rounds, ToDoubleFunction<Round> metric) {
        return Spread.of(rounds.stream().mapToDouble(metric));
    }
}
