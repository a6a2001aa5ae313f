package io.moldau.benchmarks.compare;

import io.moldau.benchmarks.compare.TieredOptions.Phase;
import io.moldau.chaos.store.S3Program;
import io.moldau.env.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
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
            "Pass --build as the first argument to rebuild Moldau first. See docs/reference/benchmarks.md."
        })
public final class TieredBenchmark implements Callable<Integer> {
    /// Moldau's default. The cache holds at most half of the records, so that no pass finds any.
    private static final long CACHE_BYTES_MAX = 1L << 30;

    @Mixin private final TieredOptions options = new TieredOptions();
    private final PhaseRunner phases = new PhaseRunner();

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
                            : Optional.of(options.store.s3Program());
        } catch (IllegalArgumentException e) {
            System.err.println("tiered: " + e.getMessage());
            return CommandLine.ExitCode.USAGE;
        }
        var directory = options.store.createDirectory("tiered-");
        if (options.phases.contains(Phase.READ)) {
            for (var system : options.systems) {
                read(system, directory.resolve("read-" + system));
            }
        }
        if (program.isPresent()) {
            useBucket(program.get(), directory.resolve("bucket"));
        }
        return phases.finish(options.store.format, program);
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
        clusterOptions.reportsJitShare = true;
        try (var cluster = new Cluster(system, clusterOptions, home);
                var clients = new Clients(cluster.bootstrapServers(), clusterOptions)) {
            phases.run(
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

    /// Returns the settings of a Kafka whose store is a directory.
    public static Map<String, String> kafkaSettings(Path store) {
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
            phases.printProgress("started " + program.name());
            var clusterOptions =
                    options.cluster(
                            3,
                            withCache(server.settings("benchmark"), options.replaceMegabytes / 6));
            try (var cluster = new Cluster(BrokerType.MOLDAU, clusterOptions, home);
                    var clients = new Clients(cluster.bootstrapServers(), clusterOptions)) {
                var topic =
                        phases.run(
                                cluster,
                                home,
                                Phase.REPLACE,
                                metrics -> {
                                    cluster.startEmpty();
                                    return new TieredWorkloads(options, cluster, clients, metrics)
                                            .fillAndTier(options.phases.contains(Phase.REPLACE));
                                });
                if (topic.isPresent() && options.phases.contains(Phase.LATENCY)) {
                    phases.run(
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
}
