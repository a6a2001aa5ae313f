package io.moldau.benchmarks.groups;

import io.moldau.benchmarks.quorum.ProcessCounters;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import org.apache.kafka.clients.admin.NewTopic;
import org.jspecify.annotations.Nullable;

/// Measures what the metadata quorum costs the controller and another node, for several cluster
/// sizes: when idle, with one committing client, and with many, whose commits share log entries.
///
/// CPU time includes the kernel and excludes the JIT compilers. Bytes are the TCP payload between
/// nodes. Needs Linux and `ss`.
///
/// Options: `nodes` (3,6,12), `partitions` per commit (10), `clients` (64), `warmup` (20) and
/// `seconds` per measurement (10). See [LocalCluster] for further options.
public final class QuorumLoad {
    private static final String TOPIC = "quorum-load";
    private static final int GROUPS = 200;
    private static final int HEARTBEATS_PER_SECOND = 4;
    private static final String ROW = "%5s  %-10s %-9s %8s %9s %11s %9s %10s %12s%n";

    private final LoadOptions options;
    private final LocalCluster cluster;
    private final int partitions;

    private QuorumLoad(LoadOptions options, LocalCluster cluster) {
        this.options = options;
        this.cluster = cluster;
        this.partitions = options.number("partitions", 10);
    }

    public static void main(String[] args) throws Exception {
        var options = LoadOptions.of(args);
        System.out.printf(
                Locale.ROOT,
                ROW,
                "NODES",
                "LOAD",
                "UNIT",
                "UNITS/S",
                "PER ENTRY",
                "LEADER US",
                "SENT B",
                "RECEIVED B",
                "OTHER US");
        for (var nodes : options.text("nodes", "3,6,12").split(",", -1)) {
            try (var cluster =
                    LocalCluster.start(options, "quorum-" + nodes, Integer.parseInt(nodes))) {
                new QuorumLoad(options, cluster).run();
            }
        }
    }

    private void run() throws Exception {
        var topic = new NewTopic(TOPIC, partitions, (short) Math.min(3, cluster.size()));
        cluster.admin().createTopics(List.of(topic)).all().get();
        int clients = options.number("clients", 64);
        var many = commits(clients);
        Thread.sleep(Duration.ofSeconds(options.number("warmup", 20)));
        measure(clients + " clients", many);
        many.stop();
        var one = commits(1);
        Thread.sleep(Duration.ofSeconds(1));
        measure("1 client", one);
        one.stop();
        Thread.sleep(Duration.ofSeconds(1));
        measure("idle", null);
    }

    private RequestLoop commits(int clients) {
        return new RequestLoop(
                cluster,
                clients,
                RequestLoop.UNLIMITED,
                Long.MAX_VALUE,
                (client, number) ->
                        client.commit(
                                "group-" + number % GROUPS, TOPIC, partitions, 1_000_000 + number));
    }

    /// @param commits null to divide by the session heartbeats of all nodes
    private void measure(String load, @Nullable RequestLoop commits) throws Exception {
        var before = cluster.admin().describeMetadataQuorum().quorumInfo().get();
        int leader = before.leaderId();
        int other = leader % cluster.size() + 1;
        var leaderBefore = sample(leader);
        var otherBefore = sample(other);
        long commitsBefore = commits == null ? 0 : commits.completed();
        long startNanos = System.nanoTime();
        Thread.sleep(Duration.ofSeconds(options.number("seconds", 10)));
        var leaderAfter = sample(leader);
        var otherAfter = sample(other);
        double seconds = (System.nanoTime() - startNanos) / 1e9;
        double units =
                commits == null
                        ? seconds * HEARTBEATS_PER_SECOND * cluster.size()
                        : (double) (commits.completed() - commitsBefore);
        var after = cluster.admin().describeMetadataQuorum().quorumInfo().get();
        if (after.leaderEpoch() != before.leaderEpoch()) {
            throw new IllegalStateException("the quorum's leader changed during the measurement");
        }
        System.out.printf(
                Locale.ROOT,
                ROW,
                cluster.size(),
                load,
                commits == null ? "heartbeat" : "commit",
                Math.round(units / seconds),
                commits == null
                        ? "-"
                        : String.format(
                                Locale.ROOT,
                                "%.1f",
                                units / (after.highWatermark() - before.highWatermark())),
                Math.round(leaderAfter.cpuNanosSince(leaderBefore) / 1e3 / units),
                Math.round(leaderAfter.sentBytesSince(leaderBefore) / units),
                Math.round(leaderAfter.receivedBytesSince(leaderBefore) / units),
                commits == null
                        ? "-"
                        : Math.round(otherAfter.cpuNanosSince(otherBefore) / 1e3 / units));
    }

    private ProcessCounters sample(int nodeId) throws IOException {
        return ProcessCounters.read(
                cluster.pid(nodeId), port -> port != cluster.clientPort(nodeId));
    }
}
