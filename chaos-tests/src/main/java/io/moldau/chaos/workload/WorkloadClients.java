package io.moldau.chaos.workload;

import io.moldau.chaos.check.SchemaLedger;
import io.moldau.chaos.history.HistoryWriter;
import io.moldau.chaos.javaclient.JavaClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;

/// All clients of a run, grouped by role.
final class WorkloadClients implements AutoCloseable {
    private static final String GROUP = "chaos-group";
    private static final String CONSUMER_PROTOCOL_GROUP = "chaos-consumer-group";
    private static final String TRANSACTIONAL_GROUP = "chaos-txn-group";
    private static final int MEMBERS = 3;
    private static final int CONSUMER_PROTOCOL_MEMBERS = 2;
    private static final int ADMINS = 3;
    private static final int SCHEMA_CLIENTS = 4;
    private static final double ADMIN_OPERATIONS_PER_SECOND = 1;

    /// The time for the latest metadata changes to reach all nodes.
    private static final Duration METADATA_PROPAGATION_DELAY = Duration.ofSeconds(5);

    /// One eager and one cooperative assignor; the seed selects which is used.
    private static final List<String> ASSIGNORS =
            List.of(
                    "org.apache.kafka.clients.consumer.RangeAssignor",
                    "org.apache.kafka.clients.consumer.CooperativeStickyAssignor");

    private final WorkloadContext context;
    private final HistoryWriter metadataHistory;
    private final List<GroupProgress> groups = new CopyOnWriteArrayList<>();
    private final List<ClientThread> producers = new ArrayList<>();
    private final List<ClientThread> consumers = new ArrayList<>();
    private final List<ClientThread> members = new ArrayList<>();
    private final List<TopicAdmin> admins = new ArrayList<>();
    private final List<ShareWorkload> shareGroups = new ArrayList<>();
    private final List<SchemaClient> schemaClients = new ArrayList<>();
    private final List<String> skipped = new ArrayList<>();

    WorkloadClients(WorkloadContext context, HistoryWriter metadataHistory) {
        this.context = context;
        this.metadataHistory = metadataHistory;
    }

    /// Returns the name and transactional ID of a [TransactionalClient].
    static String transactor(int index) {
        return "transactor-" + index;
    }

    /// Returns the groups whose commits the history has.
    static List<String> groups() {
        var groups = new ArrayList<>(List.of(GROUP, CONSUMER_PROTOCOL_GROUP, TRANSACTIONAL_GROUP));
        for (int i = 0; i < TransactionalClient.COUNT; i++) {
            groups.add(TransactionalClient.groupOf(transactor(i)));
        }
        return groups;
    }

    void startProducers(int count, Random random) {
        context.clients().add(JavaClient.name() + " with idempotence");
        double ratePerProducer = (double) context.config().recordsPerSecond() / count;
        for (int i = 0; i < count; i++) {
            producers.add(
                    new WorkloadProducer(
                            context, "sender-" + i, ratePerProducer, random.nextLong()));
        }
    }

    void startConsumers(int count, Random random) {
        for (int i = 0; i < count; i++) {
            consumers.add(new ManualAssignmentConsumer(context, "reader-" + i, random.nextLong()));
        }
    }

    /// Starts one group for each group protocol.
    void startGroups(Random random) {
        var assignor = ASSIGNORS.get(random.nextInt(ASSIGNORS.size()));
        var classic = newGroup();
        for (int i = 0; i < MEMBERS; i++) {
            members.add(
                    WorkloadGroupMember.classic(context, "member-" + i, GROUP, assignor, classic));
        }
        if (!GroupProtocols.hasConsumerProtocol(context.config())) {
            skipped.add("the consumer group protocol: the cluster has not enabled it");
            return;
        }
        var progress = newGroup();
        for (int i = 0; i < CONSUMER_PROTOCOL_MEMBERS; i++) {
            members.add(
                    WorkloadGroupMember.consumerProtocol(
                            context, "consumer-member-" + i, CONSUMER_PROTOCOL_GROUP, progress));
        }
    }

    private GroupProgress newGroup() {
        groups.add(new GroupProgress(context.keys()));
        return groups.getLast();
    }

    /// Returns the highest lag of the groups that [#startGroups] has started. May be called from
    /// any thread.
    long lag() {
        return groups.stream().mapToLong(GroupProgress::lag).max().orElse(0);
    }

    /// The clients use the transaction versions and librdkafka in turn.
    void startTransactionalClients(Random random) {
        var java =
                List.<TransactionalProducer.Library>of(
                        JavaProducerDriver::current, JavaProducerDriver::version1);
        var libraries = new ArrayList<>(java);
        var obstacle = pythonObstacle(WorkloadKind.LIBRDKAFKA);
        obstacle.ifPresent(reason -> skipped.add("transactions of librdkafka: " + reason));
        libraries.add(obstacle.isEmpty() ? LibrdkafkaProducerDriver::new : java.getLast());
        for (int i = 0; i < TransactionalClient.COUNT; i++) {
            var library = libraries.get(i % libraries.size());
            producers.add(
                    new TransactionalClient(context, transactor(i), library, random.nextLong()));
        }
        var committed = new GroupProgress(context.keys());
        for (int i = 0; i < MEMBERS; i++) {
            consumers.add(
                    WorkloadGroupMember.transactional(
                            context,
                            "transactor-member-" + i,
                            TRANSACTIONAL_GROUP,
                            committed,
                            java.get(i % java.size()),
                            Duration.ofSeconds(10 + random.nextInt(20))));
        }
    }

    void startShareGroup(Random random) {
        shareGroups.add(new ShareWorkload(context));
        consumers.addAll(shareGroups.getLast().startMembers(random));
    }

    /// The consumers must have stopped.
    void checkShareGroups(long deadlineNanos) {
        shareGroups.forEach(group -> group.check(deadlineNanos));
    }

    void startSchemaClients(Random random) {
        var ledger = new SchemaLedger(context.problems()::add);
        for (int i = 0; i < SCHEMA_CLIENTS; i++) {
            schemaClients.add(new SchemaClient(context, ledger, "schemas-" + i, random.nextLong()));
        }
    }

    /// The producers must have stopped.
    void checkSchemas(long deadlineNanos) {
        schemaClients.stream().limit(1).forEach(client -> client.readAll(deadlineNanos));
    }

    void startAdmins(Random random) {
        var names = new TopicNames("meta-");
        for (int i = 0; i < ADMINS; i++) {
            admins.add(
                    new TopicAdmin(
                            context.config(),
                            metadataHistory,
                            names,
                            "admin-" + i,
                            ADMIN_OPERATIONS_PER_SECOND,
                            random.nextLong()));
        }
    }

    /// Starts the Python clients whose libraries are installed.
    void startPythonClients(Set<WorkloadKind> kinds, Random random) {
        for (var kind : List.of(WorkloadKind.LIBRDKAFKA, WorkloadKind.KAFKA_PYTHON)) {
            if (kind == WorkloadKind.KAFKA_PYTHON && kinds.contains(WorkloadKind.TXN)) {
                skipped.add(kind.label() + ": its consumers read aborted records");
            } else if (kinds.contains(kind)) {
                pythonObstacle(kind)
                        .ifPresentOrElse(
                                reason -> skipped.add(kind.label() + ": " + reason),
                                () -> startPythonLibrary(kind.label(), random));
            }
        }
    }

    /// Returns the reason why the clients of a Python library cannot run, if there is one.
    private Optional<String> pythonObstacle(WorkloadKind library) {
        var process = PythonClientProcess.start(context.config(), library.label(), "unused");
        process.ifPresent(PythonClientProcess::close);
        return process.isPresent()
                ? Optional.empty()
                : Optional.of("the Python module is not installed (confluent_kafka or kafka)");
    }

    private void startPythonLibrary(String library, Random random) {
        var producerProcess =
                PythonClientProcess.start(context.config(), library, library + "-sender")
                        .orElseThrow();
        var consumerProcess =
                PythonClientProcess.start(context.config(), library, library + "-reader")
                        .orElseThrow();
        context.history().comment("client library: " + consumerProcess.version());
        context.clients().add(consumerProcess.version());
        var producer = new PythonProducer(context, library, library + "-sender", random.nextLong());
        producers.add(producer);
        producer.start(producerProcess);
        var consumer = new PythonConsumer(context, library, library + "-reader", random.nextLong());
        consumers.add(consumer);
        consumer.start(consumerProcess);
    }

    String crashOne(Random random) {
        var crashable = new ArrayList<ClientThread>(producers);
        crashable.addAll(consumers);
        crashable.addAll(members);
        if (crashable.isEmpty()) {
            return "";
        }
        var client = crashable.get(random.nextInt(crashable.size()));
        client.crash();
        return client.name();
    }

    /// Stops the producers and admin clients, and waits for their outstanding responses.
    void stopProducing() {
        producers.forEach(ClientThread::stop);
        admins.forEach(ClientThread::stop);
        schemaClients.forEach(ClientThread::stop);
        producers.forEach(ClientThread::close);
        admins.forEach(ClientThread::close);
        schemaClients.forEach(ClientThread::close);
    }

    /// Waits until the groups have committed all acknowledged records.
    ///
    /// @return false if the deadline passed first
    boolean awaitGroups(long deadlineNanos) {
        shareGroups.forEach(group -> group.awaitFinished(deadlineNanos));
        while (lag() > 0) {
            if (System.nanoTime() > deadlineNanos) {
                return false;
            }
            Threads.pause(Duration.ofMillis(100));
        }
        return true;
    }

    void stopConsuming() {
        consumers.forEach(ClientThread::stop);
        members.forEach(ClientThread::stop);
        consumers.forEach(ClientThread::close);
        members.forEach(ClientThread::close);
    }

    /// Describes the final state of the topics that the admin clients changed.
    void describeTopics(Duration timeout) {
        if (!admins.isEmpty()) {
            Threads.pause(METADATA_PROPAGATION_DELAY);
            admins.getFirst().describeAll(timeout);
        }
    }

    /// Returns the requested workloads that were skipped, each with its reason.
    List<String> skipped() {
        return List.copyOf(skipped);
    }

    @Override
    public void close() {
        stopProducing();
        stopConsuming();
        admins.forEach(TopicAdmin::closeAdmin);
        schemaClients.forEach(SchemaClient::closeConnections);
        schemaClients.clear();
    }
}
