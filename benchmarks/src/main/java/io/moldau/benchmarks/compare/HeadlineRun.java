package io.moldau.benchmarks.compare;

import static io.moldau.benchmarks.compare.BrokerType.KAFKA;
import static io.moldau.benchmarks.compare.BrokerType.MOLDAU;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Measures the loads of `benchmarks/headline` on one cluster of three nodes for each system.
///
/// @param warmupSeconds the time from the start until the measured rounds begin, at the latest
/// @param durationSeconds the time of the measured rounds
@NullMarked
public record HeadlineRun(Path moldau, Path directory, int warmupSeconds, int durationSeconds) {
    private static final int PRODUCE_RECORDS_MIN = 10_000;
    private static final int PRODUCE_RECORDS_MAX = 400_000;
    private static final int CONSUME_RECORDS = 100_000;
    private static final int CONSUME_PASSES = 4;
    private static final double ROUND_SECONDS = 2;

    /// @throws IllegalArgumentException if Moldau or Kafka is missing
    public Rounds run() throws IOException, InterruptedException {
        var options = options();
        options.requireFiles();
        var home =
                Files.createTempDirectory(Files.createDirectories(directory), "headline-")
                        .toAbsolutePath();
        System.err.println("Logs are in " + home);
        try (var clusters = new RunningClusters(options, home, /* isBesideLoad= */ false)) {
            return measure(clusters, options);
        }
    }

    private Options options() {
        var options = new Options();
        options.moldau = moldau;
        options.nodes = 3;
        options.systems = List.of(KAFKA, MOLDAU);
        options.workloads = List.of(Workload.PRODUCE);
        options.steady = true;
        options.records = PRODUCE_RECORDS_MIN;
        options.warmupSeconds = 0;
        return options;
    }

    /// Sizes each round by the rate of the one before, so that it is short on any machine.
    private Alternation.Trial produce(
            RunningClusters clusters, BrokerType system, Workload workload) {
        var options = options();
        var trial = clusters.trial(system, workload, options);
        return () -> {
            var round = trial.runRound();
            long records =
                    Math.round(ROUND_SECONDS * round.metrics().getOrDefault("records_per_s", 0.0));
            options.records = Math.clamp(records, PRODUCE_RECORDS_MIN, PRODUCE_RECORDS_MAX);
            return round;
        };
    }

    private Rounds measure(RunningClusters clusters, Options options)
            throws IOException, InterruptedException {
        // Both of Moldau's rounds are compared with the one of Kafka between them.
        var trials =
                new ArrayList<>(
                        List.of(
                                produce(clusters, MOLDAU, Workload.PRODUCE_UNSYNCED),
                                produce(clusters, KAFKA, Workload.PRODUCE),
                                produce(clusters, MOLDAU, Workload.PRODUCE)));
        var prepared = new ArrayList<PreparedTrial>();
        for (var load : loads(options)) {
            prepared.add(new PreparedTrial(clusters, KAFKA, options, load));
            prepared.add(new PreparedTrial(clusters, MOLDAU, options, load));
        }
        trials.addAll(prepared);
        try {
            var alternation = new Alternation(warmupSeconds, Integer.MAX_VALUE, durationSeconds);
            var rounds = clusters.run(alternation, trials);
            for (var trial : prepared) {
                if (!rounds.failed()) {
                    rounds = rounds.plus(trial.finish());
                }
            }
            return rounds;
        } finally {
            prepared.forEach(PreparedTrial::closeClients);
        }
    }

    private interface Preparation {
        PreparedLoad prepare(Clients clients) throws Exception;
    }

    private record Load(Workload workload, Preparation preparation) {}

    private static List<Load> loads(Options options) {
        return List.of(
                new Load(
                        Workload.CONSUME,
                        clients ->
                                new ConsumerLoads(options, clients)
                                        .consume(CONSUME_RECORDS, CONSUME_PASSES, Map.of())),
                new Load(
                        Workload.LATENCY_UNBATCHED,
                        clients ->
                                new ConsumerLoads(options, clients)
                                        .latency(Map.of("linger.ms", 0))),
                new Load(Workload.COMMITS, clients -> new CommitWorkloads(clients).offsets()));
    }

    /// Prepares its load in the first round, and keeps the topic and the clients for the others.
    private static final class PreparedTrial implements Alternation.Trial {
        private final RunningClusters clusters;
        private final BrokerType system;
        private final Options options;
        private final Load load;
        private @Nullable Clients clients;
        private @Nullable PreparedLoad prepared;

        PreparedTrial(RunningClusters clusters, BrokerType system, Options options, Load load) {
            this.clusters = clusters;
            this.system = system;
            this.options = options;
            this.load = load;
        }

        @Override
        public Result runRound() throws IOException, InterruptedException {
            return run(cluster -> {
                var metrics = new Measurement(cluster, /* measuresJit= */ true);
                preparedOn(cluster).round().run(ROUND_SECONDS, metrics);
                return metrics.values();
            });
        }

        /// Returns a result only if the load's check fails.
        Rounds finish() throws IOException, InterruptedException {
            var result =
                    run(cluster -> {
                        preparedOn(cluster).check().run();
                        return Map.of();
                    });
            return Rounds.withoutWarmup(result.failed() ? List.of(result) : List.of());
        }

        private Result run(RunningClusters.Work work) throws IOException, InterruptedException {
            return clusters.runRound(system, load.workload().toString(), work);
        }

        private PreparedLoad preparedOn(Cluster cluster) throws Exception {
            if (prepared == null) {
                clients = new Clients(cluster.bootstrapServers(), options);
                prepared = load.preparation().prepare(clients);
                cluster.keepTopic(prepared.topic());
            }
            return prepared;
        }

        void closeClients() {
            if (clients != null) {
                clients.close();
            }
        }
    }
}
