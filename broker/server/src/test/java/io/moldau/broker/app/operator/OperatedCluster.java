package io.moldau.broker.app.operator;

import io.moldau.broker.app.BrokerNode;
import io.moldau.broker.app.InProcessNodes;
import io.moldau.broker.app.StartOptions;
import io.moldau.broker.app.backup.RestoreOptions;
import io.moldau.broker.app.backup.RestoreProgress;
import io.moldau.broker.backup.format.BackupSelector;
import io.moldau.broker.backup.restore.RestoreChoices;
import io.moldau.cli.CommandResult;
import io.moldau.env.FreePorts;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.FeatureLevel;
import io.moldau.proto.backup.BackupListing;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// The machines of a cluster in the test's process. Each has its own settings and key file, and
/// keeps its ports across restarts.
final class OperatedCluster implements AutoCloseable {
    private static final Map<String, String> FAST =
            Map.of(
                    "remote.log.manager.task.interval.ms", "20",
                    "remote.storage.sweep.interval.ms", "300",
                    "remote.storage.deletion.recheck.ms", "0",
                    "log.retention.check.interval.ms", "100",
                    "log.segment.delete.delay.ms", "0",
                    "log.retention.ms", "-1",
                    "log.cleaner.enable", "false",
                    "balancer.enable", "false",
                    "auto.create.topics.enable", "false",
                    "offsets.topic.num.partitions", "1");
    private static final Pattern ABOUT_THE_STORE =
            Pattern.compile("(?is)\"problems\".*(store|backup[^A]|upload|remote)");

    private final List<Machine> machines;
    private final InProcessNodes nodes = new InProcessNodes();

    record Machine(int id, Path home, int port, Map<String, String> settings) {
        Path data() {
            return home.resolve("data");
        }

        Path keyFile() {
            return home.resolve("key");
        }

        void writeKeys(List<String> keys) throws IOException {
            var written = Files.write(home.resolve("new-key"), keys);
            Files.move(written, keyFile(), StandardCopyOption.ATOMIC_MOVE);
        }

        void setStore(Path store) {
            settings.put("remote.storage.url", store.toUri().toString());
        }

        Path store() {
            return Path.of(URI.create(settings.get("remote.storage.url")));
        }
    }

    private static final class NoProgress implements RestoreProgress {
        @Override
        public void onWaiting(String subject) {}

        @Override
        public void onProgress(BackupListing listing) {}

        @Override
        public void onWarning(String message) {}
    }

    OperatedCluster(Path home, int size, Path store, List<String> keys) throws IOException {
        this(
                home,
                IntStream.range(0, size).mapToObj(_ -> "127.0.0.1:" + FreePorts.next()).toList());
        for (var machine : machines) {
            machine.setStore(store);
            Files.createDirectories(machine.home());
            machine.writeKeys(keys);
        }
    }

    private OperatedCluster(Path home, List<String> peers) {
        machines =
                IntStream.rangeClosed(1, peers.size())
                        .mapToObj(id -> machine(home, id, peers))
                        .toList();
    }

    private static Machine machine(Path home, int id, List<String> peers) {
        var machine =
                new Machine(id, home.resolve("node-" + id), FreePorts.next(), new HashMap<>(FAST));
        var settings = machine.settings();
        settings.put("node.id", Integer.toString(id));
        settings.put("listeners", "PLAINTEXT://127.0.0.1:" + machine.port());
        settings.put("log.dir", machine.data().toString());
        settings.put("backup.key.file", machine.keyFile().toString());
        if (peers.size() > 1) {
            settings.put("cluster.listen", peers.get(id - 1));
            settings.put("cluster.join", String.join(",", peers));
        }
        return machine;
    }

    /// Returns a cluster with copies of the disks of this one, which must be stopped. Several nodes
    /// have the original's inter-node ports, so they cannot run at the same time as the original.
    OperatedCluster copyDisks(Path home) throws IOException {
        var copy =
                new OperatedCluster(
                        home,
                        machines.stream()
                                .map(each -> each.settings().getOrDefault("cluster.listen", ""))
                                .toList());
        Files.createDirectories(home);
        for (var machine : machines) {
            RecordFiles.copy(machine.home(), copy.machine(machine.id()).home());
            copy.machine(machine.id()).setStore(machine.store());
        }
        return copy;
    }

    List<Machine> machines() {
        return machines;
    }

    Machine machine(int id) {
        return machines.get(id - 1);
    }

    int size() {
        return machines.size();
    }

    void start() {
        startAll(machine -> start(machine, null));
    }

    /// Does what `moldau restore` does on every machine.
    void restore(Path store, String clusterId, String backupId) {
        var options =
                new RestoreOptions(
                        store.toUri().toString(),
                        new BackupSelector(clusterId, backupId, null),
                        0,
                        Map.of(),
                        1,
                        RestoreChoices.NONE);
        startAll(machine -> start(machine, options).restore(backupId, new NoProgress()));
    }

    void restart(Machine machine) {
        nodes.kill(machine.id());
        start(machine, null);
        awaitReady();
    }

    private void startAll(Consumer<Machine> start) {
        var starts =
                machines.stream()
                        .map(machine ->
                                CompletableFuture.runAsync(
                                        () -> start.accept(machine), Thread.ofPlatform()::start))
                        .toList();
        Patience.until(
                "the nodes have started",
                () -> starts.stream().allMatch(CompletableFuture::isDone));
        starts.forEach(CompletableFuture::join);
        awaitReady();
    }

    private BrokerNode start(Machine machine, RestoreOptions restore) {
        nodes.start(machine.id(), machine.settings(), StartOptions.of(() -> {}, restore));
        return nodes.node(machine.id());
    }

    private void awaitReady() {
        Patience.until(
                "every node is live and every replica in sync",
                () -> machines.stream().allMatch(each -> isReady(nodes.node(each.id()).image())));
    }

    private boolean isReady(ClusterImage image) {
        return image.featureLevel() == FeatureLevel.NEWEST
                && image.nodes().values().stream().filter(node -> !node.fenced()).count() == size()
                && image.topics().stream()
                        .flatMap(topic -> topic.partitions().stream())
                        .allMatch(each ->
                                each.leader() > 0 && each.isr().size() == each.replicas().size());
    }

    ClusterImage image() {
        return nodes.node(1).image();
    }

    String bootstrap() {
        return machines.stream()
                .map(machine -> "127.0.0.1:" + machine.port())
                .collect(Collectors.joining(","));
    }

    CommandResult run(String line) {
        return CommandResult.of(line + " -b " + bootstrap());
    }

    /// Returns the output of `cluster health` if it has a problem of tiering or backups, and
    /// otherwise the empty string. A loaded machine can cause other problems.
    String storeProblems() {
        var health = run("cluster health --format json").text();
        return ABOUT_THE_STORE.matcher(health).find() ? health : "";
    }

    /// Kills the nodes.
    @Override
    public void close() {
        nodes.close();
    }
}
