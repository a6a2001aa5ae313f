package io.moldau.chaos.store;

import static io.moldau.chaos.store.NumberedTransactions.PARTITIONS;
import static io.moldau.chaos.store.NumberedTransactions.TRANSACTION_BYTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.ClusterMonitor;
import io.moldau.chaos.run.ClusterProcess;
import io.moldau.chaos.timeline.RunClock;
import io.moldau.testing.Prerequisites;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.ReplicaInfo;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Writes many times the local retention through three nodes into an S3 server, in transactions and
/// while leaders are killed, and reads it from the start with the Java client and with kcat.
///
/// The system properties `moldau.tiered.quick.mb` (32) and `moldau.tiered.mb` (5000) are the sizes.
/// The nodes retain a 25th of the size each.
class TieredStorageIT {
    private static final int QUICK_MB = Integer.getInteger("moldau.tiered.quick.mb", 32);
    private static final int LARGE_MB = Integer.getInteger("moldau.tiered.mb", 5_000);
    private static final int LOCAL_FRACTION = 25;
    private static final int LARGE_KILLS = 6;
    private static final String TOPIC = "tiered";
    private static final String PREFIX = "cluster";
    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    private final long startNanos = System.nanoTime();

    @Test
    void committedRecordsAreReadOnceFromTheStoreAfterALeaderKill() throws Exception {
        var server =
                S3Servers.s3Proxy("tiered-quick-store")
                        .withVariable("JAVA_TOOL_OPTIONS", "-XX:TieredStopAtLevel=1");
        run("tiered-quick", server, QUICK_MB, 1);
    }

    @Test
    @Tag(Tier.NIGHT)
    void gigabytesAreReadOnceFromMinio() throws Exception {
        run("tiered-minio", S3Servers.minio("tiered-minio-store"), LARGE_MB, LARGE_KILLS);
    }

    @Test
    @Tag(Tier.NIGHT)
    void gigabytesAreReadOnceFromS3Proxy() throws Exception {
        run("tiered-s3proxy", S3Servers.s3Proxy("tiered-s3proxy-store"), LARGE_MB, LARGE_KILLS);
    }

    private void run(String name, S3Server server, int megabytes, int kills) throws Exception {
        long bytes = megabytes * 1_000_000L;
        var transactions = new NumberedTransactions(TOPIC, (int) (bytes / TRANSACTION_BYTES));
        long retentionBytes = bytes / LOCAL_FRACTION / PARTITIONS;
        long segmentBytes = Math.max(1 << 20, retentionBytes / 2);
        var cluster = AcceptanceSupport.cluster(name, 3, nodeSettings(server));
        try (server) {
            server.start();
            cluster.start();
            createTopic(cluster, retentionBytes, segmentBytes);
            print("started");
            try (var monitor =
                    new ClusterMonitor(cluster.bootstrap(), List.of(TOPIC), RunClock.start())) {
                int interval = Math.ceilDiv(transactions.count(), kills + 1);
                transactions.produce(
                        cluster.bootstrap(),
                        transaction -> {
                            if (transaction > 0 && transaction % interval == 0) {
                                killLeader(cluster, monitor, transaction / interval % PARTITIONS);
                            }
                        });
                print("wrote %s MB".formatted(megabytes));
                awaitInSync(monitor);
                await("every replica is within its local retention and one segment")
                        .atMost(TIMEOUT)
                        .ignoreExceptions()
                        .until(() -> largestReplicaBytes(monitor) <= retentionBytes + segmentBytes);
            }
            // The local retention does not wait for the upload of the segments that it keeps.
            var stored =
                    await("all but the active segments are in the store")
                            .atMost(TIMEOUT)
                            .until(
                                    () -> StoredSegments.in(server, PREFIX),
                                    found -> found.bytes() > bytes - PARTITIONS * segmentBytes);
            print(stored.toString());

            print("the Java client read %s records".formatted(readWithJava(cluster, transactions)));
            print("kcat read %s records".formatted(readWithKcat(name, cluster, transactions)));
        } finally {
            cluster.kill();
        }
        cluster.deleteData();
        AcceptanceSupport.cleanDirectory(
                AcceptanceSupport.workDirectory().resolve(name + "-store/data"));
    }

    private static String[] nodeSettings(S3Server server) {
        var settings = server.settings(PREFIX);
        settings.put("log.retention.check.interval.ms", "500");
        settings.put("remote.log.manager.task.interval.ms", "200");
        return settings.entrySet().stream()
                .map(setting -> setting.getKey() + "=" + setting.getValue())
                .toArray(String[]::new);
    }

    private static void createTopic(ClusterProcess cluster, long retention, long segmentBytes) {
        var settings =
                Map.of(
                        "remote.storage.enable", "true",
                        "local.retention.bytes", Long.toString(retention),
                        "segment.bytes", Long.toString(segmentBytes),
                        "file.delete.delay.ms", "0",
                        "min.insync.replicas", "2");
        TestClients.of(cluster.bootstrap())
                .createTopic(new NewTopic(TOPIC, PARTITIONS, (short) 3).configs(settings));
    }

    /// Kills the leader of a partition, and starts it again once another node leads.
    private void killLeader(ClusterProcess cluster, ClusterMonitor monitor, int partition) {
        awaitInSync(monitor);
        awaitFirstUploads(monitor);
        int leader = monitor.latest().partitions().get(partition).leaderId();
        cluster.node(leader).kill();
        await("another leader")
                .atMost(TIMEOUT)
                .until(() ->
                        monitor.refresh()
                                .map(sample -> sample.partitions().get(partition).leaderId())
                                .filter(id -> id >= 0 && id != leader)
                                .isPresent());
        cluster.node(leader).launch();
        print("killed node " + leader);
    }

    /// A leader closes its segment early for a first upload while a follower is offline. The
    /// segments of the other follower would then end at other offsets, so that it rightly keeps one
    /// more.
    private static void awaitFirstUploads(ClusterMonitor monitor) {
        for (int i = 0; i < PARTITIONS; i++) {
            var partition = new TopicPartition(TOPIC, i);
            await("the first upload of " + partition)
                    .atMost(TIMEOUT)
                    .until(() ->
                            monitor.admin()
                                            .listOffsets(
                                                    Map.of(partition, OffsetSpec.latestTiered()))
                                            .partitionResult(partition)
                                            .get()
                                            .offset()
                                    >= 0);
        }
    }

    private static void awaitInSync(ClusterMonitor monitor) {
        await("all replicas are in sync")
                .atMost(TIMEOUT)
                .until(() -> monitor.awaitInSync(Duration.ZERO));
    }

    private static long largestReplicaBytes(ClusterMonitor monitor) throws Exception {
        return monitor
                .admin()
                .describeLogDirs(List.of(1, 2, 3))
                .allDescriptions()
                .get()
                .values()
                .stream()
                .flatMap(directories -> directories.values().stream())
                .flatMap(directory -> directory.replicaInfos().values().stream())
                .mapToLong(ReplicaInfo::size)
                .max()
                .orElseThrow();
    }

    private static long readWithJava(ClusterProcess cluster, NumberedTransactions transactions) {
        var check = transactions.newCheck();
        var partitions =
                IntStream.range(0, PARTITIONS).mapToObj(p -> new TopicPartition(TOPIC, p)).toList();
        var consumer =
                TestClients.of(cluster.bootstrap())
                        .with(
                                Map.of(
                                        "isolation.level", "read_committed",
                                        "auto.offset.reset", "none"))
                        .bytesConsumer();
        try {
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            var ends = consumer.endOffsets(partitions);
            long deadlineNanos = System.nanoTime() + TIMEOUT.toNanos();
            while (partitions.stream().anyMatch(p -> consumer.position(p) < ends.get(p))
                    && System.nanoTime() - deadlineNanos < 0) {
                for (var record : consumer.poll(Duration.ofMillis(200))) {
                    check.onRecord(record.partition(), record.key(), record.value());
                }
            }
        } finally {
            consumer.close(CloseOptions.timeout(Duration.ZERO));
        }
        return check.requireComplete();
    }

    /// kcat verifies the batches' checksums, and prints only the keys.
    private static long readWithKcat(
            String name, ClusterProcess cluster, NumberedTransactions transactions)
            throws IOException, InterruptedException {
        var command = new ArrayList<>(List.of("kcat", "-C", "-b", cluster.bootstrap()));
        command.addAll(List.of("-t", TOPIC, "-o", "beginning", "-e", "-f", "%p %k\\n"));
        command.addAll(List.of("-X", "isolation.level=read_committed", "-X", "check.crcs=true"));
        command.addAll(List.of("-X", "auto.offset.reset=error"));
        var log = AcceptanceSupport.workDirectory().resolve(name).resolve("kcat.log");
        Process kcat;
        try {
            kcat = new ProcessBuilder(command).redirectError(log.toFile()).start();
        } catch (IOException e) {
            Prerequisites.missing("kcat is not installed");
            throw e;
        }
        CompletableFuture.delayedExecutor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .execute(kcat::destroyForcibly);
        var check = transactions.newCheck();
        try (var lines = kcat.inputReader(StandardCharsets.US_ASCII)) {
            for (var line = lines.readLine(); line != null; line = lines.readLine()) {
                var fields = line.split(" ", 2);
                check.onRecord(Integer.parseInt(fields[0]), Long.parseLong(fields[1]));
            }
            assertThat(kcat.waitFor()).as("kcat's exit status; see %s", log).isZero();
        } finally {
            kcat.destroyForcibly();
        }
        return check.requireComplete();
    }

    private void print(String event) {
        long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos);
        System.out.println("tiered storage, second %s: %s".formatted(seconds, event));
    }
}
