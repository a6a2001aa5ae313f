package io.moldau.chaos.workload;

import io.moldau.chaos.history.HistoryWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;

/// All clients of a run, grouped by role.
final class Crew implements AutoCloseable {
    private static final int MEMBERS = 3;
    private static final int ADMINS = 3;
    private static final double ADMIN_OPERATIONS_PER_SECOND = 1;

    /// The time for the latest metadata changes to reach all nodes.
    private static final Duration NEWS = Duration.ofSeconds(5);

    /// One eager and one cooperative assignor; the seed selects which is used.
    private static final List<String> ASSIGNORS =
            List.of(
                    "org.apache.kafka.clients.consumer.RangeAssignor",
                    "org.apache.kafka.clients.consumer.CooperativeStickyAssignor");

    private final Scene scene;
    private final HistoryWriter metadataHistory;
    private final GroupProgress progress;
    private final List<LoadClient> senders = new ArrayList<>();
    private final List<LoadClient> readers = new ArrayList<>();
    private final List<LoadClient> members = new ArrayList<>();
    private final List<TopicAdmin> admins = new ArrayList<>();
    private final List<String> skipped = new ArrayList<>();

    Crew(Scene scene, HistoryWriter metadataHistory, GroupProgress progress) {
        this.scene = scene;
        this.metadataHistory = metadataHistory;
        this.progress = progress;
    }

    void startSenders(int count, Random random) {
        double each = (double) scene.plan().recordsPerSecond() / count;
        for (int i = 0; i < count; i++) {
            senders.add(new Sender(scene, "sender-" + i, each, random.nextLong()));
        }
    }

    void startReaders(int count, Random random) {
        for (int i = 0; i < count; i++) {
            readers.add(new AssignedReader(scene, "reader-" + i, random.nextLong()));
        }
    }

    void startGroups(Random random) {
        var assignor = ASSIGNORS.get(random.nextInt(ASSIGNORS.size()));
        for (int i = 0; i < MEMBERS; i++) {
            members.add(
                    GroupMember.classic(scene, "member-" + i, "chaos-group", assignor, progress));
        }
    }

    void startTransactors(Random random) {
        for (int i = 0; i < Transactor.COUNT; i++) {
            senders.add(new Transactor(scene, "transactor-" + i, random.nextLong()));
        }
        var committed = new GroupProgress(scene.keys());
        for (int i = 0; i < MEMBERS; i++) {
            readers.add(
                    GroupMember.transactional(
                            scene,
                            "transactor-member-" + i,
                            "chaos-txn-group",
                            committed,
                            Duration.ofSeconds(10 + random.nextInt(20))));
        }
    }

    void startAdmins(Random random) {
        var names = new TopicNames("meta-");
        for (int i = 0; i < ADMINS; i++) {
            admins.add(
                    new TopicAdmin(
                            scene.plan(),
                            metadataHistory,
                            names,
                            "admin-" + i,
                            ADMIN_OPERATIONS_PER_SECOND,
                            random.nextLong()));
        }
    }

    /// Starts the Python clients whose libraries are installed.
    void startOthers(Set<WorkloadKind> kinds, Random random) {
        for (var kind : List.of(WorkloadKind.LIBRDKAFKA, WorkloadKind.KAFKA_PYTHON)) {
            if (kind == WorkloadKind.KAFKA_PYTHON && kinds.contains(WorkloadKind.TXN)) {
                skipped.add(kind.label() + ": its consumers read aborted records");
            } else if (kinds.contains(kind) && !scene.plan().security().isEmpty()) {
                skipped.add(kind.label() + ": only the Java clients run with --secure");
            } else if (kinds.contains(kind)) {
                startRemote(kind.label(), random);
            }
        }
    }

    private void startRemote(String library, Random random) {
        var forSender = RemoteClient.start(scene.plan(), library, library + "-sender");
        if (forSender.isEmpty()) {
            skipped.add(library + ": the Python module is not installed (confluent_kafka or kafka)");
            return;
        }
        var forReader =
                RemoteClient.start(scene.plan(), library, library + "-reader").orElseThrow();
        scene.history().note("client library: " + forReader.version());
        var sender = new RemoteSender(scene, library, library + "-sender", random.nextLong());
        senders.add(sender);
        sender.start(forSender.get());
        var reader = new RemoteReader(scene, library, library + "-reader", random.nextLong());
        readers.add(reader);
        reader.start(forReader);
    }

    String crashOne(Random random) {
        var crashable = new ArrayList<LoadClient>(senders);
        crashable.addAll(readers);
        crashable.addAll(members);
        if (crashable.isEmpty()) {
            return "";
        }
        var client = crashable.get(random.nextInt(crashable.size()));
        client.crash();
        return client.name();
    }

    /// Stops the producers and admin clients, and waits for their outstanding responses.
    void stopSending() {
        senders.forEach(LoadClient::stop);
        admins.forEach(LoadClient::stop);
        senders.forEach(LoadClient::close);
        admins.forEach(LoadClient::close);
    }

    /// Waits until the group has committed all acknowledged records.
    ///
    /// @return false if the deadline passed first
    boolean awaitGroups(long deadlineNanos) {
        while (!members.isEmpty() && progress.lag() > 0) {
            if (System.nanoTime() > deadlineNanos) {
                return false;
            }
            Threads.pause(Duration.ofMillis(100));
        }
        return true;
    }

    void stopReading() {
        readers.forEach(LoadClient::stop);
        members.forEach(LoadClient::stop);
        readers.forEach(LoadClient::close);
        members.forEach(LoadClient::close);
    }

    /// Describes the final state of the topics that the admin clients changed.
    void describeTopics(Duration timeout) {
        if (!admins.isEmpty()) {
            Threads.pause(NEWS);
            admins.getFirst().describeAll(timeout);
        }
    }

    /// Returns the requested workloads that were skipped, each with its reason.
    List<String> skipped() {
        return List.copyOf(skipped);
    }

    @Override
    public void close() {
        stopSending();
        stopReading();
        admins.forEach(TopicAdmin::closeAdmin);
    }
}
