package io.moldau.chaos.released;

import static io.moldau.testing.TestClients.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.cluster.ClusterView;
import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.BrokerProcess;
import io.moldau.chaos.run.ClusterProcess;
import io.moldau.cli.CommandResult;
import io.moldau.testing.TestClients;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.zip.ZipInputStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.security.scram.ScramLoginModule;

/// The directories of three nodes that a release wrote until they were killed, and their object
/// store. The nodes run the current executable, on new addresses.
///
/// [StoredClusterWriter] wrote what the release's feature level supports, partly before a metadata
/// snapshot and partly after it. Except in `payments`, the value of a record is its offset.
///
/// | Level | Content |
/// |---|---|
/// | 1 | `orders` with two configs; offsets of `billing`; `single`, whose only replica is on node 3 |
/// | 2 | In `payments`, committed and aborted transactions of `cashier` and an open one of `gone`, with offsets |
/// | 3 | The users `kim` and `lee`, each with an ACL and a quota |
/// | 6 | The share group `workers`, which has accepted the offsets 0, 1 and 3 of `jobs` |
/// | 7 | `deleted`, in the trash for a hundred years |
/// | 10 | The tiered topic `archive`; a backup with the first half of the records |
/// | 20 | The nodes' journals; a schema for each user, the second one in the context `staging` |
public final class StoredCluster implements AutoCloseable {
    public static final int NODES = 3;
    public static final String SECRET = "cluster.secret=the-secret-of-a-stored-cluster";

    // The feature levels of the table.
    static final int TRANSACTIONS = 2;
    static final int SECURITY = 3;
    static final int SHARE_GROUPS = 6;
    static final int TOPIC_TRASH = 7;
    static final int BACKUPS = 10;
    static final int SCHEMA_CONTEXTS = 20;

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final TopicPartition ORDERS_0 = new TopicPartition("orders", 0);

    private final int level;
    private final Path home;
    private final ClusterProcess processes;
    private final int loginPort = AcceptanceSupport.freePort();

    private StoredCluster(String name, int level, InputStream archive) throws IOException {
        this.level = level;
        home = AcceptanceSupport.workDirectory().resolve(name + "-files");
        extract(archive, AcceptanceSupport.cleanDirectory(home));
        processes = nodes(name, settings(level, home));
        for (int id = 1; id <= NODES; id++) {
            Files.createDirectories(node(id).data().getParent());
            Files.move(home.resolve("node-" + id).resolve("data"), node(id).data());
        }
    }

    private ClusterProcess nodes(String name, List<String> settings) {
        return AcceptanceSupport.cluster(
                name,
                NODES,
                (id, launch) -> {
                    int port = id == 1 ? loginPort : AcceptanceSupport.freePort();
                    return launch.withSecondListener("SASL_PLAINTEXT://127.0.0.1:" + port)
                            .withOverrides(settings.toArray(String[]::new))
                            .withOverrides(
                                    "cluster.upgrade.finalize.after.ms=-1",
                                    "sasl.enabled.mechanisms=SCRAM-SHA-512",
                                    "group.share.min.heartbeat.interval.ms=100",
                                    "group.share.heartbeat.interval.ms=100");
                });
    }

    /// Unpacks the cluster of the release with this feature level, without starting it.
    ///
    /// @param name the prefix of the test's working directory
    public static StoredCluster unpack(String name, int level) throws IOException {
        return new StoredCluster(name + "-" + level, level, archive(level));
    }

    static StoredCluster unpack(String name, int level, Path archive) throws IOException {
        return new StoredCluster(name, level, Files.newInputStream(archive));
    }

    /// Unpacks only the files, as `node-1/data` and so on, for a test that configures the nodes.
    public static void unpackFiles(int level, Path home) throws IOException {
        extract(archive(level), home);
    }

    static String resource(int level) {
        return "released/cluster-level-%s.zip".formatted(level);
    }

    private static InputStream archive(int level) {
        return StoredCluster.class.getResourceAsStream("/" + resource(level));
    }

    private static void extract(InputStream archive, Path home) throws IOException {
        try (var zip = new ZipInputStream(archive)) {
            for (var entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                if (entry.isDirectory()) {
                    Files.createDirectories(home.resolve(entry.getName()));
                } else {
                    Files.copy(zip, home.resolve(entry.getName()));
                }
            }
        }
    }

    /// Returns the settings of the nodes, which keep records and offsets however old they are.
    static List<String> settings(int level, Path home) throws IOException {
        var settings =
                new ArrayList<>(
                        List.of(
                                SECRET,
                                "log.retention.ms=-1",
                                "offsets.retention.minutes=" + Integer.MAX_VALUE,
                                "offsets.topic.num.partitions=3"));
        if (level >= TRANSACTIONS) {
            settings.add("transaction.state.log.num.partitions=3");
        }
        if (level >= SECURITY) {
            settings.add(
                    "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer");
            settings.add("super.users=User:ANONYMOUS");
        }
        if (level >= TOPIC_TRASH) {
            settings.add("topic.trash.retention.ms=" + Duration.ofDays(36_500).toMillis());
        }
        if (level >= BACKUPS) {
            var key = Files.writeString(home.resolve("key"), ReleasedData.LEVEL_10_KEY);
            settings.add("backup.key.file=" + key);
            settings.add("remote.storage.url=" + home.resolve("store").toUri());
            settings.add("log.retention.check.interval.ms=500");
        }
        if (level >= SCHEMA_CONTEXTS) {
            settings.add("schema.registry.listen=127.0.0.1:0");
        }
        return settings;
    }

    public ClusterProcess processes() {
        return processes;
    }

    /// Returns nodes with the same settings, but without data and without a store.
    public ClusterProcess emptyNodes(String name) throws IOException {
        var settings = settings(level, home);
        settings.removeIf(setting -> setting.startsWith("remote.storage.url"));
        return nodes(name, settings);
    }

    /// Returns the options with which `moldau restore` finds the latest backup.
    public String[] restoreOptions() {
        return new String[] {
            "--from", home.resolve("store").toUri().toString(), "--key-file", home + "/key"
        };
    }

    public BrokerProcess node(int id) {
        return processes.node(id);
    }

    /// Starts the nodes 1 and 2, and waits until they are the only ones that are alive.
    public void startWithoutNode3() {
        List.of(node(1), node(2)).forEach(BrokerProcess::launch);
        List.of(node(1), node(2)).forEach(BrokerProcess::awaitServing);
        try (var view = new ClusterView(node(1).bootstrap())) {
            view.awaitNodes(2);
        }
    }

    /// Waits until these nodes serve clients.
    public void awaitServing(int... ids) {
        for (int id : ids) {
            ReleasedData.awaitServing(node(id));
        }
    }

    /// Runs a command against node 1.
    public CommandResult run(String line) {
        return CommandResult.of(line + " -b " + node(1).bootstrap());
    }

    void undelete() {
        if (level >= TOPIC_TRASH) {
            run("topics undelete deleted").assertSuccess();
        }
    }

    /// Asserts that the cluster has everything but `single`, and that it accepts writes. A cluster
    /// with a trash needs [#undelete()] first.
    public void assertIsWhole() throws Exception {
        var clients = TestClients.of(node(1).bootstrap());
        try (var admin = clients.admin()) {
            assertOrders(clients, admin);
            if (level >= TRANSACTIONS) {
                assertTransactions(clients, admin);
            }
            if (level >= SECURITY) {
                assertUsers(admin);
            }
        }
        if (level >= SHARE_GROUPS) {
            assertUnfinishedJobs(clients);
        }
        if (level >= TOPIC_TRASH) {
            assertRecords("deleted", 0, 3);
        }
        if (level >= BACKUPS) {
            assertRecords("archive", 0, 10);
            run("backup restore --topic orders --as restored").assertSuccess();
            assertRecords("restored", 0, 10);
        }
        if (level >= SCHEMA_CONTEXTS) {
            assertThat(run("schemas show --id 1").text()).contains("\"kim\"");
            assertThat(run("schemas show --id 1 --context staging").text()).contains("\"lee\"");
        }
    }

    /// Asserts that a partition has the records below `end`, and no others.
    public void assertRecords(String topic, int partition, int end) {
        assertThat(TestClients.of(node(1).bootstrap()).read(new TopicPartition(topic, partition)))
                .as("%s-%s", topic, partition)
                .extracting(record -> record.offset() + "=" + record.value())
                .isEqualTo(IntStream.range(0, end).mapToObj(i -> i + "=" + i).toList());
    }

    private void assertOrders(TestClients clients, Admin admin) throws Exception {
        try (var producer = clients.producer()) {
            for (int partition = 0; partition < 3; partition++) {
                producer.send(new ProducerRecord<>("orders", partition, null, "20")).get();
                assertRecords("orders", partition, 21);
            }
        }
        var orders = new ConfigResource(ConfigResource.Type.TOPIC, "orders");
        var configs = get(admin.describeConfigs(List.of(orders)).all()).get(orders);
        assertThat(configs.get("max.message.bytes").value()).isEqualTo("2000000");
        assertThat(configs.get("retention.bytes").value()).isEqualTo("3000000");
        assertThat(offsets(admin, "billing"))
                .containsOnly(
                        Map.entry(ORDERS_0, new OffsetAndMetadata(5, "kim")),
                        Map.entry(
                                new TopicPartition("orders", 1), new OffsetAndMetadata(15, "lee")));
    }

    /// The open transaction is aborted by its timeout or by its next producer.
    private static void assertTransactions(TestClients clients, Admin admin) throws Exception {
        try (var producer = clients.with("transactional.id", "gone").producer()) {
            producer.initTransactions();
            producer.beginTransaction();
            for (int partition = 0; partition < 2; partition++) {
                producer.send(new ProducerRecord<>("payments", partition, null, "paid 2")).get();
            }
            producer.commitTransaction();
        }
        for (int partition : List.of(0, 1)) {
            await().atMost(TIMEOUT)
                    .pollDelay(Duration.ZERO)
                    .untilAsserted(() ->
                            assertThat(clients.readCommitted().readValues("payments", partition))
                                    .containsExactly("paid 0", "paid 1", "paid 2"));
            assertThat(clients.readValues("payments", partition))
                    .containsExactly(
                            "paid 0", "aborted 0", "paid 1", "aborted 1", "open", "paid 2");
        }
        assertThat(offsets(admin, "ledger"))
                .containsOnly(Map.entry(ORDERS_0, new OffsetAndMetadata(2)));
        assertThat(offsets(admin, "pending")).isEmpty();
    }

    private void assertUsers(Admin admin) {
        assertThat(get(admin.describeAcls(AclBindingFilter.ANY).values()))
                .extracting(acl -> acl.entry().principal() + " " + acl.pattern().name())
                .containsExactlyInAnyOrder("User:kim orders", "User:lee orders");
        assertThat(get(admin.describeClientQuotas(ClientQuotaFilter.all()).entities()).values())
                .hasSize(2)
                .containsOnly(Map.of("consumer_byte_rate", 100_000.0));
        for (var user : List.of("kim", "lee")) {
            var login =
                    "%s required username=%s password=\"%2$s-password\";"
                            .formatted(ScramLoginModule.class.getName(), user);
            var clients =
                    TestClients.of("127.0.0.1:" + loginPort)
                            .with("security.protocol", "SASL_PLAINTEXT")
                            .with("sasl.mechanism", "SCRAM-SHA-512")
                            .with("sasl.jaas.config", login);
            assertThat(clients.read(ORDERS_0)).hasSize(21);
            assertThatThrownBy(() -> clients.read("payments"))
                    .isInstanceOf(TopicAuthorizationException.class);
        }
    }

    private static void assertUnfinishedJobs(TestClients clients) {
        var delivered = new TreeSet<Long>();
        var settings = Map.of("group.id", "workers", "fetch.max.wait.ms", 10);
        try (var consumer = clients.with(settings).shareConsumer()) {
            consumer.subscribe(List.of("jobs"));
            await().pollInSameThread()
                    .atMost(TIMEOUT)
                    .until(() -> {
                        consumer.poll(Duration.ofMillis(100))
                                .forEach(record -> delivered.add(record.offset()));
                        return delivered.contains(5L);
                    });
        }
        assertThat(delivered).containsExactly(2L, 4L, 5L);
    }

    private static Map<TopicPartition, OffsetAndMetadata> offsets(Admin admin, String group) {
        return get(admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata());
    }

    @Override
    public void close() {
        processes.kill();
        processes.close();
    }
}
