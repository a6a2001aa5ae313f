package io.moldau.broker.app.operator;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.app.operator.ModelTopic.Entry;
import io.moldau.cli.CommandResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SequencedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The state of one sequence: a real cluster with its store, the model of both, and the invariants
/// that compare them.
@SuppressWarnings("AnnotateFormatMethod")
final class Site implements AutoCloseable {
    final SplittableRandom random;
    final SequencedMap<String, ModelTopic> topics = new TreeMap<>();

    /// The retained backups, oldest first.
    final List<Backup> backups = new ArrayList<>();

    /// The backups that may have lost an object. Only they may be refused.
    final Collection<String> damagedBackups = new HashSet<>();

    /// The lines of a correct key file.
    final List<String> keys = new ArrayList<>();

    OperatedCluster cluster;
    KafkaClients clients;
    Path store;

    private final Path home;
    private final long seed;
    private final List<String> steps = new ArrayList<>();
    private final long startNanos = System.nanoTime();
    private int lastNumber;

    record Backup(String id, Map<String, ModelTopic> topics) {}

    interface Action {
        void run() throws Exception;
    }

    Site(Path home, long seed) throws IOException {
        this.home = home;
        this.seed = seed;
        random = new SplittableRandom(seed);
        store = newDirectory("store");
        keys.add(newKey());
        cluster =
                new OperatedCluster(
                        newDirectory("cluster"), random.nextInt(3) == 0 ? 1 : 2, store, keys);
        clients = new KafkaClients(cluster.bootstrap());
    }

    /// Adds the seed and the steps to a failure.
    void run(Action sequence) {
        try {
            note("start %s nodes", cluster.size());
            cluster.start();
            sequence.run();
            if (Boolean.getBoolean("moldau.operator.trace")) {
                System.out.println(String.join("\n", steps));
            }
        } catch (Exception | AssertionError e) {
            throw new AssertionError(
                    "-Dmoldau.operator.seed=%s: %s%nThe steps were:%n%s"
                            .formatted(seed, e.getMessage(), String.join("\n", steps)),
                    e);
        }
    }

    void note(String format, Object... arguments) {
        steps.add(
                (System.nanoTime() - startNanos) / 1_000_000
                        + " ms: "
                        + String.format(Locale.ROOT, format, arguments));
    }

    CommandResult attempt(String format, Object... arguments) {
        note(format, arguments);
        return cluster.run(String.format(Locale.ROOT, format, arguments));
    }

    /// Runs a command that must succeed.
    String command(String format, Object... arguments) {
        return attempt(format, arguments).assertSuccess();
    }

    int nextNumber() {
        return ++lastNumber;
    }

    String newKey() {
        return "the backup key with the serial number " + nextNumber();
    }

    Path newDirectory(String prefix) throws IOException {
        return Files.createDirectory(home.resolve(prefix + "-" + nextNumber()));
    }

    <T> T any(Collection<T> choices) {
        return List.copyOf(choices).get(random.nextInt(choices.size()));
    }

    boolean oneIn(int count) {
        return random.nextInt(count) == 0;
    }

    /// Returns the directory with the cluster's objects.
    Path objects() {
        return store.resolve(cluster.image().clusterId());
    }

    /// Clients see exactly the model's topics and records.
    void assertTopics() {
        clients.assertTopics(topics.keySet());
        clients.assertRecords(List.copyOf(topics.values()));
    }

    /// Returns the result of reading every byte of a backup with a machine's keys.
    CommandResult verify(Backup backup, OperatedCluster.Machine machine) {
        return CommandResult.of(
                "backup verify %s --from %s --source-cluster=%s --key-file %s"
                        .formatted(
                                backup.id(),
                                store.toUri(),
                                cluster.image().clusterId(),
                                machine.keyFile()));
    }

    /// The closed segments of a tiered topic leave the leader's disk.
    void awaitUploads(String topic) {
        Patience.until(
                "the closed segments of " + topic + " are only in the store",
                () -> isUploaded(topic));
    }

    boolean isUploaded(String topic) throws Exception {
        return clients.localStartOffset(topic) >= topics.get(topic).endOffset() - 1;
    }

    /// Waits until the operator need not keep a backup for a restored topic.
    void awaitInheritedCopies() {
        Patience.until(
                "the tiered records of restored topics are copied",
                () -> cluster.image().backups().state().getInheritancesCount() == 0);
    }

    /// A record that no topic and no backup has leaves the store, unless its tiered object has
    /// other records.
    void awaitErasure() {
        var needed =
                Stream.concat(Stream.of(topics), backups.stream().map(Backup::topics))
                        .flatMap(each -> each.values().stream())
                        .flatMap(topic -> topic.entries().stream())
                        .map(Entry::value)
                        .collect(Collectors.toSet());
        Patience.eventually(() -> {
            var files = RecordFiles.byFile(objects());
            files.entrySet()
                    .removeIf(file ->
                            file.getKey().toString().endsWith(".segment")
                                    ? file.getValue().stream().anyMatch(needed::contains)
                                    : needed.containsAll(file.getValue()));
            assertThat(files).as("objects with deleted records").isEmpty();
        });
    }

    /// Each replica has the records on its own disk or in the store that its machine uses.
    void assertReplicasHave(String topic, List<String> values) throws IOException {
        for (int id : cluster.image().partition(topic, 0).replicas()) {
            var machine = cluster.machine(id);
            // The disk is read first, because records move from there to the store.
            var found = RecordFiles.valuesIn(machine.data().resolve(topic + "-0"));
            found.addAll(RecordFiles.valuesIn(machine.store()));
            assertThat(found).as("the disk and the store of node %s", id).containsAll(values);
        }
    }

    void awaitNoProblems() {
        Patience.eventually(() -> assertThat(cluster.storeProblems()).as("problems").isEmpty());
    }

    @Override
    public void close() {
        clients.close();
        cluster.close();
    }
}
