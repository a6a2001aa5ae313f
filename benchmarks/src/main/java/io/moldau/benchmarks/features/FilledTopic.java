package io.moldau.benchmarks.features;

import io.moldau.benchmarks.compare.Clients;
import io.moldau.benchmarks.compare.Cluster;
import io.moldau.benchmarks.compare.RecordSender;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.NullMarked;

/// A topic with records of 1,000 bytes, for the cases whose size is in megabytes.
@NullMarked
record FilledTopic(String name, int records) {
    static final int PARTITIONS = 6;
    static final int SMALL_MB = 1;
    static final int USUAL_MB = 20;
    static final Peer DISK = Floors.disk(megabytes -> megabytes * 1_000_000L);

    private static final int RECORD_BYTES = 1_000;

    static Case caseOf(String name, Trial.Action action, Peer peer) {
        return new Case(name, "MB", SMALL_MB, USUAL_MB, action, peer);
    }

    /// Returns the cluster's topic of the trial's size, which the caller must not change.
    static FilledTopic shared(Trial trial, Cluster cluster) throws Exception {
        return trial.fixture()
                .shared(
                        List.of(cluster, trial.size()),
                        FilledTopic.class,
                        () -> create(trial, cluster, Map.of()));
    }

    static FilledTopic create(Trial trial, Cluster cluster, Map<String, String> configs)
            throws Exception {
        return fill(
                trial, cluster, trial.fixture().clients(cluster).createTopic(PARTITIONS, configs));
    }

    static FilledTopic fill(Trial trial, Cluster cluster, String name) throws Exception {
        int records = trial.size() * (1_000_000 / RECORD_BYTES);
        new RecordSender(
                        trial.fixture().clients(cluster),
                        RECORD_BYTES,
                        Map.of("batch.size", 64_000))
                .send(name, records);
        cluster.syncFiles();
        return new FilledTopic(name, records);
    }

    List<TopicPartition> partitions() {
        return Clients.partitions(name, PARTITIONS);
    }

    /// Fails unless a topic has as many records as this one.
    void expectCopy(Clients clients, String copy) {
        clients.expectRecords(copy, PARTITIONS, records);
    }

    /// Fails if the files in a directory are smaller than the trial's records.
    static void expectFiles(Trial trial, Path directory) throws IOException {
        try (var files = Files.walk(directory)) {
            long bytes = files.mapToLong(file -> file.toFile().length()).sum();
            if (bytes < trial.size() * 1_000_000L) {
                throw new IOException("%s has only %s bytes".formatted(directory, bytes));
            }
        }
    }
}
