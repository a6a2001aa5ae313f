package io.moldau.chaos.released;

import static io.moldau.chaos.released.StoredCluster.BACKUPS;
import static io.moldau.chaos.released.StoredCluster.SCHEMA_CONTEXTS;
import static io.moldau.chaos.released.StoredCluster.SECURITY;
import static io.moldau.chaos.released.StoredCluster.SHARE_GROUPS;
import static io.moldau.chaos.released.StoredCluster.TOPIC_TRASH;
import static io.moldau.chaos.released.StoredCluster.TRANSACTIONS;
import static io.moldau.testing.TestClients.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.cluster.ClusterView;
import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.ClusterProcess;
import io.moldau.testing.LiveFiles;
import io.moldau.testing.TestClients;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/// Writes the content of a [StoredCluster] with an executable, kills its nodes and packs their
/// directories.
final class StoredClusterWriter {
    /// The metadata has the nodes' paths, so they must not depend on the checkout or the user.
    private static final Path HOME = Path.of("/tmp/moldau-stored-cluster");

    /// The nodes also try their stored addresses later. No other test uses these ports.
    private static final int FIRST_PORT = 10_101;

    /// Without `boot.id`, the nodes find a restarted machine wherever they are unpacked. The other
    /// files have only the host's name, or megabytes of random bytes.
    private static final List<String> OMITTED = List.of("boot.id", "in_use.lock", ".reserve");

    private final Path executable;
    private final int level;
    private final ClusterProcess cluster;
    private final TestClients clients;
    private final ClusterView view;
    private final Admin admin;

    private StoredClusterWriter(
            Path executable, int level, ClusterProcess cluster, ClusterView view) {
        this.executable = executable;
        this.level = level;
        this.cluster = cluster;
        this.clients = AcceptanceSupport.clients(cluster);
        this.view = view;
        this.admin = view.admin();
    }

    /// @param level the highest feature level that the executable supports
    static void write(Path executable, int level, Path archive) throws Exception {
        Files.createDirectories(AcceptanceSupport.cleanDirectory(HOME).resolve("store"));
        var ports = new AtomicInteger(FIRST_PORT);
        var settings = StoredCluster.settings(level, HOME);
        if (level < 7) {
            // These releases formed clusters with ACLs and an unprotected inter-node port.
            settings.remove(StoredCluster.SECRET);
        }
        try (var cluster =
                        ClusterProcess.of(
                                executable,
                                HOME,
                                StoredCluster.NODES,
                                ports::getAndIncrement,
                                settings.toArray(String[]::new));
                var view = new ClusterView(cluster.bootstrap())) {
            cluster.start();
            new StoredClusterWriter(executable, level, cluster, view).fillAndKill();
        }
        pack(archive);
        AcceptanceSupport.cleanDirectory(HOME);
    }

    private void fillAndKill() throws Exception {
        view.awaitNodes(StoredCluster.NODES);
        if (level > 1) {
            until(() -> view.featureLevel() == level);
        }
        create("orders", 3, Map.of("max.message.bytes", "2000000", "min.insync.replicas", "2"));
        create("payments", 2, Map.of());
        view.create(new NewTopic("single", Map.of(0, List.of(3))));
        send("single", 0, 0, 1);
        writeRound(0, "kim");
        if (level >= SHARE_GROUPS) {
            shareJobs();
        }
        if (level >= TOPIC_TRASH) {
            create("deleted", 1, Map.of());
            send("deleted", 0, 0, 3);
            get(admin.deleteTopics(List.of("deleted")).all());
        }
        if (level >= BACKUPS) {
            create(
                    "archive",
                    1,
                    Map.of("remote.storage.enable", "true", "local.retention.ms", "1"));
            upload(0, 5);
            run("backup", "create", "-b", cluster.bootstrap());
        }

        commitOffsetsUntilEachNodeHasASnapshot();

        writeRound(1, "lee");
        var change =
                new AlterConfigOp(
                        new ConfigEntry("retention.bytes", "3000000"), AlterConfigOp.OpType.SET);
        var orders = new ConfigResource(ConfigResource.Type.TOPIC, "orders");
        get(admin.incrementalAlterConfigs(Map.of(orders, List.of(change))).all());
        if (level >= BACKUPS) {
            upload(5, 10);
        }
        view.awaitFullIsr("orders");
        view.awaitFullIsr("payments");
        var open = clients.with("transactional.id", "gone").producer();
        if (level >= TRANSACTIONS) {
            open.initTransactions();
            begin(open, "open", "pending", 1);
        }
        cluster.kill();
        open.close(Duration.ZERO);
    }

    /// Writes what is both in the snapshot and in the metadata log after it.
    private void writeRound(int round, String user) throws Exception {
        for (int partition = 0; partition < 3; partition++) {
            send("orders", partition, 10 * round, 10 * round + 10);
        }
        var offset = new OffsetAndMetadata(5 + 10 * round, user);
        var committed = Map.of(new TopicPartition("orders", round), offset);
        get(admin.alterConsumerGroupOffsets("billing", committed).all());
        if (level >= TRANSACTIONS) {
            try (var producer = clients.with("transactional.id", "cashier").producer()) {
                producer.initTransactions();
                begin(producer, "paid " + round, "ledger", round + 1);
                producer.commitTransaction();
                begin(producer, "aborted " + round, "ledger", 9);
                producer.abortTransaction();
            }
        }
        if (level >= SECURITY) {
            addUser(user);
        }
        if (level >= SCHEMA_CONTEXTS) {
            var schema = "{\"type\": \"fixed\", \"name\": \"%s\", \"size\": 1}".formatted(user);
            var file = Files.writeString(HOME.resolve("user.avsc"), schema);
            var subject = round == 0 ? "users-value" : ":.staging:users-value";
            run("schemas", "register", subject, file.toString(), "-b", cluster.bootstrap());
        }
    }

    /// Begins a transaction with a record in each partition of `payments`, and an offset.
    private void begin(
            KafkaProducer<String, String> producer, String value, String group, long offset)
            throws Exception {
        producer.beginTransaction();
        for (int partition = 0; partition < 2; partition++) {
            producer.send(new ProducerRecord<>("payments", partition, null, value)).get();
        }
        try (var consumer = clients.with("group.id", group).consumer()) {
            producer.sendOffsetsToTransaction(
                    Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(offset)),
                    consumer.groupMetadata());
        }
    }

    private void addUser(String user) {
        var scram = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 4096);
        var credential = new UserScramCredentialUpsertion(user, scram, user + "-password");
        get(admin.alterUserScramCredentials(List.of(credential)).all());
        var acl =
                new AclBinding(
                        new ResourcePattern(ResourceType.TOPIC, "orders", PatternType.LITERAL),
                        new AccessControlEntry(
                                "User:" + user, "*", AclOperation.READ, AclPermissionType.ALLOW));
        get(admin.createAcls(List.of(acl)).all());
        var quota =
                new ClientQuotaAlteration(
                        new ClientQuotaEntity(Map.of("user", user)),
                        List.of(new ClientQuotaAlteration.Op("consumer_byte_rate", 100_000.0)));
        get(admin.alterClientQuotas(List.of(quota)).all());
    }

    private void shareJobs() throws Exception {
        create("jobs", 1, Map.of());
        send("jobs", 0, 0, 6);
        clients.configureGroup("workers", Map.of("share.auto.offset.reset", "earliest"));
        var settings = Map.of("group.id", "workers", "share.acknowledgement.mode", "explicit");
        var seen = new HashSet<Long>();
        try (var consumer = clients.with(settings).shareConsumer()) {
            consumer.subscribe(List.of("jobs"));
            until(() -> {
                for (var record : consumer.poll(Duration.ofMillis(100))) {
                    seen.add(record.offset());
                    boolean isDone = List.of(0L, 1L, 3L).contains(record.offset());
                    consumer.acknowledge(
                            record, isDone ? AcknowledgeType.ACCEPT : AcknowledgeType.RELEASE);
                }
                return seen.size() == 6;
            });
            assertThat(consumer.commitSync().values()).allMatch(error -> error.isEmpty());
        }
    }

    /// Produces to `archive`, and waits until the leader has the records only in the store.
    private void upload(int from, int to) throws Exception {
        send("archive", 0, from, to);
        var archive = new TopicPartition("archive", 0);
        var query = Map.of(archive, OffsetSpec.earliestLocal());
        until(() -> get(admin.listOffsets(query).partitionResult(archive)).offset() == to);
    }

    private void commitOffsetsUntilEachNodeHasASnapshot() {
        var offsets = new HashMap<TopicPartition, OffsetAndMetadata>();
        for (int i = 0; i < 3; i++) {
            offsets.put(
                    new TopicPartition("orders", i), new OffsetAndMetadata(0, "x".repeat(4000)));
        }
        for (var node : cluster.nodes()) {
            until(() -> {
                get(admin.alterConsumerGroupOffsets("filler", offsets).all());
                return LiveFiles.list(node.data().resolve("quorum")).stream()
                        .anyMatch(path -> path.toString().endsWith(".md5"));
            });
        }
    }

    private void create(String topic, int partitions, Map<String, String> configs) {
        clients.createTopic(new NewTopic(topic, partitions, (short) 3).configs(configs));
        view.awaitFullIsr(topic);
    }

    /// Sends records whose values are their offsets.
    private void send(String topic, int partition, int from, int to) throws Exception {
        try (var producer = clients.producer()) {
            for (int i = from; i < to; i++) {
                producer.send(new ProducerRecord<>(topic, partition, null, Integer.toString(i)))
                        .get();
            }
        }
    }

    /// Runs a command of the executable that the nodes run.
    private void run(String... arguments) throws Exception {
        var builder = new ProcessBuilder(executable.toString()).inheritIO();
        builder.command().addAll(List.of(arguments));
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        assertThat(builder.start().waitFor()).isZero();
    }

    private static void until(Callable<Boolean> condition) {
        await().pollInSameThread()
                .pollInterval(Duration.ofMillis(10))
                .atMost(Duration.ofMinutes(2))
                .until(condition);
    }

    private static void pack(Path archive) throws IOException {
        try (var zip = new ZipOutputStream(Files.newOutputStream(archive));
                var files = Files.walk(HOME)) {
            for (var file : files.sorted().toList()) {
                var name = HOME.relativize(file).toString();
                if (!name.matches("(store|node-\\d/data)(/.*)?")
                        || OMITTED.contains(file.getFileName().toString())) {
                    continue;
                }
                boolean isDirectory = Files.isDirectory(file);
                zip.putNextEntry(new ZipEntry(isDirectory ? name + "/" : name));
                if (!isDirectory) {
                    Files.copy(file, zip);
                }
            }
        }
    }
}
