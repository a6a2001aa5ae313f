package io.moldau.benchmarks.compare;

import io.moldau.benchmarks.compare.TieredOptions.Phase;
import io.moldau.chaos.store.S3Program;
import io.moldau.env.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.common.utils.Utils;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// The entry point of `benchmarks/tiered`.
@Command(
        name = "benchmarks/tiered",
        sortOptions = false,
        showDefaultValues = true,
        usageHelpWidth = 100,
        description = {
            "Measures tiered storage on 127.0.0.1: reads of remote records against Apache Kafka's, the replacement of a node, and a producer's latency while the bucket is read or hangs.",
            "Pass --build as the first argument to rebuild Moldau first. See docs/benchmarks.md."
        })
public final class TieredBenchmark implements Callable<Integer> {
    /// Moldau's default. The cache holds at most half of the records, so that no pass finds any.
    private static final long CACHE_BYTES_MAX = 1L << 30;

    @Mixin private final TieredOptions options = new TieredOptions();
    private final List<Result> results = new ArrayList<>();
    private final long startNs = System.nanoTime();

    private TieredBenchmark() {}

    public static void main(String[] args) {
        System.exit(
                new CommandLine(new TieredBenchmark())
                        .setCaseInsensitiveEnumValuesAllowed(true)
                        .execute(args));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        Optional<S3Program> program;
        try {
            options.validate();
            options.cluster(1, Map.of()).requireFiles();
            program =
                    options.phases.stream().allMatch(Phase.READ::equals)
                            ? Optional.empty()
                            : Optional.of(s3Program());
        } catch (IllegalArgumentException e) {
            System.err.println("tiered: " + e.getMessage());
            return CommandLine.ExitCode.USAGE;
        }
        var directory =
                Files.createTempDirectory(Files.createDirectories(options.directory), "tiered-")
                        .toAbsolutePath();
        System.err.println("Logs are in " + directory);
        System.err.println("Commit " + Commit.of(options.moldau));
        if (options.phases.contains(Phase.READ)) {
            for (var system : options.systems) {
                read(system, directory.resolve("read-" + system));
            }
        }
        if (program.isPresent()) {
            useBucket(program.get(), directory.resolve("bucket"));
        }
        printProgress("done");
        System.out.print(Report.table(results));
        return results.stream().anyMatch(Result::failed) ? 1 : 0;
    }

    private S3Program s3Program() {
        var found =
                options.s3Server.isPresent()
                        ? S3Program.at(options.s3Server.get())
                        : S3Program.find(
                                System.getenv().getOrDefault("PATH", ""),
                                new Options().moldau.toAbsolutePath());
        return found.orElseThrow(() ->
                new IllegalArgumentException(
                        "no S3 server found; set --s3-server to MinIO's executable or to a directory with the jars of S3Proxy"));
    }

    /// Runs the read phase on one node whose store is a directory.
    private void read(BrokerType system, Path home) throws IOException, InterruptedException {
        var store = Files.createDirectories(home.resolve("store"));
        var settings =
                system == BrokerType.KAFKA
                        ? kafkaSettings(store)
                        : withCache(
                                Map.of("remote.storage.url", store.toUri().toString()),
                                options.readMegabytes / 2);
        var clusterOptions = options.cluster(1, settings);
        try (var cluster = new Cluster(system, clusterOptions, home);
                var clients = new Clients(cluster.bootstrapServers(), clusterOptions)) {
            run(
                    cluster,
                    home,
                    Phase.READ,
                    metrics -> {
                        cluster.startEmpty();
                        new TieredWorkloads(options, cluster, clients, metrics).read();
                        return true;
                    });
        } finally {
            Utils.delete(store.toFile());
        }
    }

    private static Map<String, String> kafkaSettings(Path store) {
        return Map.of(
                "remote.log.storage.system.enable", "true",
                "remote.log.storage.manager.class.name",
                        "org.apache.kafka.server.log.remote.storage.LocalTieredStorage",
                "rsm.config.dir", store.toString(),
                "remote.log.metadata.manager.listener.name", "PLAINTEXT",
                "rlmm.config.remote.log.metadata.topic.num.partitions", "1",
                "rlmm.config.remote.log.metadata.topic.replication.factor", "1",
                "rlmm.config.remote.log.metadata.topic.min.isr", "1",
                "log.initial.task.delay.ms", "0");
    }

    private static Map<String, String> withCache(Map<String, String> settings, int megabytes) {
        var all = new HashMap<>(settings);
        all.put(
                "remote.storage.cache.bytes",
                Long.toString(Math.clamp(megabytes * 1_000_000L, 8 << 20, CACHE_BYTES_MAX)));
        return all;
    }

    /// Runs the other phases on three nodes whose store is an S3 server.
    private void useBucket(S3Program program, Path home) throws IOException, InterruptedException {
        var store = home.resolve("store");
        try (var server = program.server(store, FreePorts.next()).start()) {
            printProgress("started " + program.name());
            var clusterOptions =
                    options.cluster(
                            3,
                            withCache(server.settings("benchmark"), options.replaceMegabytes / 6));
            try (var cluster = new Cluster(BrokerType.MOLDAU, clusterOptions, home);
                    var clients = new Clients(cluster.bootstrapServers(), clusterOptions)) {
                var topic =
                        run(
                                cluster,
                                home,
                                Phase.REPLACE,
                                metrics -> {
                                    cluster.startEmpty();
                                    return new TieredWorkloads(options, cluster, clients, metrics)
                                            .fillAndTier(options.phases.contains(Phase.REPLACE));
                                });
                if (topic.isPresent() && options.phases.contains(Phase.LATENCY)) {
                    run(
                            cluster,
                            home,
                            Phase.LATENCY,
                            metrics -> {
                                new TieredLatencyWorkload(options, clients, metrics)
                                        .run(cluster.bootstrapServers(), topic.get(), server);
                                return true;
                            });
                }
            }
        } finally {
            Utils.delete(store.resolve("data").toFile());
        }
    }

    private interface Work<T> {
        T run(Measurement metrics) throws Exception;
    }

    /// Adds the result of a phase. Returns empty if it failed.
    private <T> Optional<T> run(Cluster cluster, Path home, Phase phase, Work<T> work)
            throws IOException, InterruptedException {
        var system = cluster.type().toString();
        var name = phase.name().toLowerCase(Locale.ROOT);
        printProgress(system + ": " + name);
        var metrics = new Measurement(cluster, false);
        try {
            var value = WorkloadRunner.supervise(cluster, () -> work.run(metrics));
            results.add(new Result(system, name, metrics.values(), ""));
            System.err.println("  " + metrics.values());
            return Optional.of(value);
        } catch (ExecutionException e) {
            results.add(
                    new Result(
                            system, name, Map.of(), WorkloadRunner.saveError(home, e.getCause())));
            return Optional.empty();
        }
    }

    private void printProgress(String event) {
        System.err.printf(Locale.ROOT, "[%3.0f s] %s%n", Measurement.secondsSince(startNs), event);
    }
}
