package io.moldau.benchmarks.compare;

import static io.moldau.benchmarks.compare.RecordWorkloads.PARTITIONS;
import static io.moldau.benchmarks.compare.RecordWorkloads.RECORD_BYTES;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.moldau.broker.objectstore.StoredObject;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;

/// The workloads that back up a cluster of three nodes.
record BackupWorkloads(BackupOptions options, Cluster cluster, Clients clients, Bucket bucket) {
    private static final int RATE = 2000;

    /// The only topic of the second backup, and the objects with its records.
    record Contents(String topic, long records, List<StoredObject> objects) {}

    TieredTopic fill(Measurement metrics) throws Exception {
        cluster.startEmpty();
        var topic = TieredTopic.fill(clients, 3, options.megabytes);
        cluster.syncFiles();
        metrics.put("log_mb", topic.localMegabytes());
        return topic;
    }

    /// Measures a steady producer of another topic before, during and after the backup, and then
    /// deletes that topic.
    boolean firstBackup(Measurement metrics) throws Exception {
        var live = clients.createTopic(PARTITIONS);
        int secondsMax =
                options.warmupSeconds
                        + 2 * options.durationSeconds
                        + Clients.TIMEOUT_S
                        + options.megabytes / 20;
        var duration = Duration.ofSeconds(options.durationSeconds);
        try (var load =
                new FixedRateLoad(
                        clients,
                        Clients.partitions(live, PARTITIONS),
                        RATE,
                        secondsMax,
                        RECORD_BYTES,
                        Map.of())) {
            Thread.sleep(Duration.ofSeconds(options.warmupSeconds).plus(duration));
            long requestedNs = System.nanoTime();
            var requested = Instant.now();
            var backup = createBackup();
            long returnedNs = System.nanoTime();
            Thread.sleep(duration);
            load.finish();

            // The backup's own times exclude the start of the command's JVM.
            long begunNs =
                    requestedNs + Duration.between(requested, timeOf(backup, "beganAt")).toNanos();
            long completedNs =
                    requestedNs
                            + Duration.between(requested, timeOf(backup, "completedAt")).toNanos();
            metrics.putPercentiles(
                    "before_ack",
                    load.acknowledgementLatencies(requestedNs - duration.toNanos(), requestedNs));
            metrics.putPercentiles(
                    "during_ack", load.acknowledgementLatencies(begunNs, completedNs));
            metrics.putPercentiles(
                    "after_ack",
                    load.acknowledgementLatencies(returnedNs, returnedNs + duration.toNanos()));
            double seconds = (completedNs - begunNs) / 1e9;
            metrics.put("backup_s", seconds);
            metrics.put("upload_mb_per_s", uploadedMegabytes(backup) / seconds);
        }
        clients.deleteTopics(List.of(live));
        return true;
    }

    /// Adds 1% to the topic, and measures what the next backup writes to the store.
    Contents secondBackup(TieredTopic topic, Measurement metrics) throws Exception {
        double earlierMegabytes = topic.localMegabytes();
        var earlier = new HashSet<>(bucket.list());
        int added = topic.records() / 100;
        new RecordSender(clients, RECORD_BYTES).send(topic.name(), added);
        metrics.put("new_log_mb", topic.localMegabytes() - earlierMegabytes);

        var backup = createBackup();

        var all = bucket.list();
        var written = all.stream().filter(object -> !earlier.contains(object)).toList();
        metrics.put("reported_upload_mb", uploadedMegabytes(backup));
        metrics.put("store_written_mb", Bucket.sizeBytes(written) / 1e6);
        metrics.put("store_written_objects", written.size());
        metrics.put(
                "backup_s",
                Duration.between(timeOf(backup, "beganAt"), timeOf(backup, "completedAt"))
                                .toMillis()
                        / 1e3);
        var topicId =
                clients.admin()
                        .describeTopics(List.of(topic.name()))
                        .allTopicNames()
                        .get()
                        .get(topic.name())
                        .topicId();
        var pieces =
                all.stream()
                        .filter(object ->
                                object.key().contains("/backups/records/" + topicId + "/"))
                        .toList();
        return new Contents(topic.name(), (long) topic.records() + added, pieces);
    }

    private JsonNode createBackup() throws IOException, InterruptedException {
        var command =
                new ProcessBuilder(
                        options.store.moldau.toAbsolutePath().toString(),
                        "backup",
                        "create",
                        "--bootstrap-server",
                        cluster.bootstrapServers(),
                        "--format",
                        "json");
        command.environment().put("JAVA_HOME", System.getProperty("java.home"));
        var process = command.redirectError(Redirect.INHERIT).start();
        try {
            var output = process.getInputStream().readAllBytes();
            Measurement.expect("the exit status of 'moldau backup create'", 0, process.waitFor());
            return new ObjectMapper().readTree(output);
        } finally {
            process.destroyForcibly();
        }
    }

    private static Instant timeOf(JsonNode backup, String field) {
        return Instant.parse(backup.required(field).asText());
    }

    private static double uploadedMegabytes(JsonNode backup) {
        return backup.required("uploadedBytes").asLong() / 1e6;
    }
}
