package io.moldau.benchmarks.compare;

import io.moldau.env.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;

/// Compares ways of producing the same records to one Moldau node. A mixin of their commands.
@NullMarked
final class VariantComparison {
    private static final int PARTITIONS = RecordWorkloads.PARTITIONS;

    interface Preparation {
        void run(String topic) throws Exception;
    }

    interface Sender {
        void run(String topic, RecordSender producer) throws Exception;
    }

    /// @param preparation runs on the new topic of each round, and is not measured
    /// @param send produces the records of a round
    record Variant(
            String name, Map<String, String> topicSettings, Preparation preparation, Sender send) {}

    /// @param portSetting the setting of a further listener, which gets `port`
    /// @param values those of the Java producer
    /// @param records the number that a variant sends in a round
    /// @param variants the first is the reference of the others
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    record Load(
            String name,
            String portSetting,
            int port,
            byte[][] values,
            int records,
            List<Variant> variants) {}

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
            description = "The longest time of the rounds that do not count.")
    private int warmupSeconds = 50;

    @Option(
            names = "--duration",
            paramLabel = "SECONDS",
            description = "The time of the other rounds.")
    private int durationSeconds = 85;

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
            description = "A setting of the Java producer. Repeatable.")
    private Map<String, String> producerSettings = new LinkedHashMap<>();

    /// Returns a port for [Load#port()].
    int choosePort() {
        return firstPort == 0 ? FreePorts.next() : firstPort;
    }

    /// Prints a table for each variant but the first, and returns the exit status.
    int run(Load load) throws IOException, InterruptedException {
        var options = clusterOptions(load);
        options.requireFiles();
        var home =
                Files.createTempDirectory(Files.createDirectories(directory), load.name() + "-")
                        .toAbsolutePath();
        System.err.println("Logs are in " + home);
        Rounds rounds;
        try (var clusters = new RunningClusters(options, home, /* isBesideLoad= */ false)) {
            rounds =
                    clusters.run(
                            new Alternation(warmupSeconds, Integer.MAX_VALUE, durationSeconds),
                            load.variants().stream()
                                    .map(variant -> trial(clusters, options, load, variant))
                                    .toList());
        }
        var reference = load.variants().getFirst().name();
        for (var variant : load.variants().subList(1, load.variants().size())) {
            System.out.println(Report.table(rounds.results(), reference, variant.name()));
        }
        return rounds.failed() ? ExitCode.SOFTWARE : ExitCode.OK;
    }

    private Options clusterOptions(Load load) {
        var options = new Options();
        options.moldau = moldau;
        options.steady = true;
        options.firstPort = firstPort == 0 ? 0 : firstPort + 1;
        options.systems = List.of(BrokerType.MOLDAU);
        options.workloads = List.of(Workload.PRODUCE);
        options.brokerSettings.put(load.portSetting(), "127.0.0.1:" + load.port());
        options.brokerSettings.putAll(brokerSettings);
        return options;
    }

    /// The results have the variant's name in place of the system's.
    private Alternation.Trial trial(
            RunningClusters clusters, Options options, Load load, Variant variant) {
        return () -> {
            var result =
                    clusters.runRound(
                            BrokerType.MOLDAU,
                            load.name(),
                            cluster -> measure(cluster, options, load, variant));
            return new Result(variant.name(), result.workload(), result.metrics(), result.error());
        };
    }

    private Map<String, Double> measure(
            Cluster cluster, Options options, Load load, Variant variant) throws Exception {
        try (var clients = new Clients(cluster.bootstrapServers(), options)) {
            var topic = clients.createTopic(PARTITIONS, variant.topicSettings());
            var producer = new RecordSender(clients.producer(producerSettings), load.values());
            variant.preparation().run(topic);
            producer.sendToEach(Clients.partitions(topic, PARTITIONS));

            var metrics = new Measurement(cluster, /* measuresJit= */ true);
            metrics.begin();
            variant.send().run(topic, producer);
            metrics.put("records_per_s", load.records() / metrics.elapsedSeconds());
            metrics.putCpuPer("million_records", load.records() / 1e6);

            clients.expectRecords(topic, PARTITIONS, (long) load.records() + PARTITIONS);
            clients.deleteTopics(List.of(topic));
            return metrics.values();
        }
    }
}
