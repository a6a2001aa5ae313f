package io.moldau.chaos.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.SoftAssertions.assertSoftly;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.released.InterfaceNames.Kind;
import io.moldau.chaos.released.ReleasedVersion.Version;
import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.BrokerProcess;
import io.moldau.chaos.run.BrokerProcess.Launch;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Creates the same state on a node of the last release and on a current node, and checks that
/// every command, flag, JSON field, route, column, metric and label of the release still exists.
@Tag(Tier.FULL)
@Timeout(600)
class ReleasedInterfaceIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int EXIT_CHECK_FAILED = 13;
    private static final String PASSWORD = "password-of-alice";

    /// The undocumented second names that the changelog lists as removed.
    private static final Set<String> REMOVED_FIELDS =
            Set.of(
                    "acls denials: []/times",
                    "acls denials: []/why",
                    "acls explain --principal alice --operation Read --topic orders: []/why",
                    "clients --seconds 0.1: []/tells",
                    "cluster info: /nodesWithoutAccessRules",
                    "cluster quorum: []/logEnd",
                    "cluster upgrade status: []/inUse",
                    "cluster upgrade status: []/knows",
                    "groups explain billing: []/causes[]/kind",
                    "groups explain billing: []/causes[]/why",
                    "groups explain billing: []/stoodStillMs",
                    "groups history billing --partitions: []/place",
                    "groups history billing: []/place",
                    "groups history billing: []/readSince",
                    "nodes list: []/leads",
                    "nodes list: []/role",
                    "top --seconds 0.2: /nodes[]/state",
                    "topics describe orders: []/durable",
                    "topics explain orders: []/why");

    /// The changelog lists this field as nullable, so its schema is now a part of an `anyOf`.
    private static final String LAG_SCHEMA =
            "/api/v1/openapi.json: /components/schemas/LinkSummary/properties/lagRecords";

    private static final List<String> QUERIES =
            List.of(
                    "topics list",
                    "topics describe orders",
                    "topics explain orders",
                    "groups list",
                    "groups describe billing",
                    "groups explain billing",
                    "groups history billing",
                    "groups history billing --partitions",
                    "groups reset-offsets billing --to earliest",
                    "groups reset-offsets billing --to history@2999-01-01T00:00:00Z",
                    "consume orders --count 1",
                    "configs describe topic orders",
                    "cluster info",
                    "cluster nodes",
                    "cluster quorum",
                    "cluster upgrade status",
                    "nodes list",
                    "transactions list",
                    "transactions describe payments",
                    "clients --seconds 0.1",
                    "top --seconds 0.2",
                    "users list",
                    "acls list",
                    "acls explain --principal alice --operation Read --topic orders",
                    "acls denials");

    /// These need another cluster or registry, another type of group, TLS, a node's files, input,
    /// tiered segments, a second store or a particular backup, so only their flags are compared.
    private static final Set<String> NOT_RUN =
            Set.of(
                    "backup cancel",
                    "backup delete",
                    "check",
                    "dev",
                    "groups redrive",
                    "groups topology",
                    "import",
                    "link create",
                    "link delete",
                    "link pause",
                    "link promote",
                    "link resume",
                    "link reverse",
                    "link status",
                    "link verify",
                    "produce",
                    "profiles list",
                    "recover",
                    "remote download",
                    "remote move",
                    "schemas export",
                    "schemas import",
                    "strays list",
                    "strays remove");

    /// The schemas of all routes of the admin API are compared as fields of `openapi.json`.
    private static final List<String> ROUTES =
            List.of(
                    "/client-usage",
                    "/acl-denials",
                    "/expiring-offsets",
                    "/groups/billing/rebalances",
                    "/groups/billing/offset-history",
                    "/api/v1/acls",
                    "/api/v1/acls/denials",
                    "/api/v1/balancer",
                    "/api/v1/clients",
                    "/api/v1/cluster",
                    "/api/v1/cluster/configs",
                    "/api/v1/groups",
                    "/api/v1/groups/billing",
                    "/api/v1/groups/billing/offsets",
                    "/api/v1/quotas",
                    "/api/v1/session",
                    "/api/v1/topics",
                    "/api/v1/topics/orders",
                    "/api/v1/topics/orders/configs",
                    "/api/v1/topics/orders/partitions",
                    "/api/v1/topics/orders/producers",
                    "/api/v1/topics/orders/records?from=oldest",
                    "/api/v1/topics/orders/segments",
                    "/api/v1/transactions",
                    "/api/v1/users",
                    "/livez",
                    "/readyz",
                    "/safe-to-stop",
                    "/metrics",
                    "/clients",
                    "/admins",
                    "/denials",
                    "/expiring",
                    "/segments?topic=orders",
                    "/groups?group=billing",
                    "/past?group=billing");

    @Test
    void nothingThatProgramsSeeInTheReleaseIsMissing() throws Exception {
        var versions = ReleasedVersion.install("interface");

        var released = collect(versions, Version.RELEASED);
        var current = collect(versions, Version.CURRENT);

        var report = new StringBuilder();
        for (var kind : Kind.values()) {
            report.append(
                    "%s: %s released, %s current%n"
                            .formatted(kind, released.of(kind).size(), current.of(kind).size()));
            current.of(kind)
                    .forEach(name ->
                            report.append(released.of(kind).contains(name) ? "    " : "  + ")
                                    .append(name)
                                    .append('\n'));
        }
        Files.writeString(AcceptanceSupport.report("released-interface.txt"), report);
        assertSoftly(softly -> {
            for (var kind : Kind.values()) {
                var missing = new TreeSet<>(released.of(kind));
                missing.removeAll(current.of(kind));
                missing.removeAll(REMOVED_FIELDS);
                missing.removeIf(name ->
                        current.of(kind)
                                .contains(name.replace(LAG_SCHEMA, LAG_SCHEMA + "/anyOf[]")));
                softly.assertThat(released.of(kind)).as("released: %s", kind).isNotEmpty();
                softly.assertThat(missing).as("missing: %s", kind).isEmpty();
            }
        });
    }

    private static InterfaceNames collect(ReleasedVersion versions, Version version)
            throws Exception {
        var home = AcceptanceSupport.workDirectory().resolve("interface-" + version);
        Files.createDirectories(AcceptanceSupport.cleanDirectory(home));
        int port = AcceptanceSupport.freePort();
        int saslPort = AcceptanceSupport.freePort();
        int adminPort = AcceptanceSupport.freePort();
        var settings =
                Files.writeString(
                        home.resolve("node.properties"),
                        settings(home.resolve("data"), port, saslPort, adminPort)
                                + storeSettings(home)
                                + registrySettings());
        var passwordFile = Files.writeString(home.resolve("password"), PASSWORD);
        versions.select(version);
        var launch =
                Launch.bare(versions.executable(), home, port, Map.of())
                        .withArguments("--config", settings.toString());
        try (var node = BrokerProcess.of(launch);
                var cli = new VersionedCli(versions.classPath(version))) {
            node.launch();
            var probe = new InterfaceProbe(cli, node.bootstrap(), adminPort);
            probe.readHelp("");
            node.awaitServing();
            createState(probe, node.bootstrap(), passwordFile);
            sendDeniedRequest(saslPort);
            probe.run("users add operator --password-file " + passwordFile);
            queryWithClientsConnected(probe, node.bootstrap());
            runStoreAndCheckCommands(probe, settings);
            runSchemaCommands(probe, home);
            runBalancerAndTrashCommands(probe);
            runRemainingCommands(probe, passwordFile);
            if (version == Version.RELEASED) {
                assertThat(probe.commandsNotRun()).isEqualTo(NOT_RUN);
            }
            return probe.names();
        }
    }

    private static String settings(Path data, int port, int saslPort, int adminPort) {
        return """
        node.id=1
        log.dirs=%s
        listeners=PLAINTEXT://127.0.0.1:%s,SASL_PLAINTEXT://127.0.0.1:%s
        cluster.listen=127.0.0.1:%s
        admin.listen=127.0.0.1:%s
        sasl.enabled.mechanisms=SCRAM-SHA-512
        authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
        super.users=User:ANONYMOUS;User:operator
        group.initial.rebalance.delay.ms=0
        """
                .formatted(data, port, saslPort, AcceptanceSupport.freePort(), adminPort);
    }

    private static String storeSettings(Path home) throws IOException {
        var key =
                Base64.getEncoder()
                        .encodeToString(
                                "a key of 32 bytes for this test."
                                        .getBytes(StandardCharsets.UTF_8));
        return "remote.storage.url=%s%nbackup.key.file=%s%n"
                .formatted(
                        Files.createDirectories(home.resolve("store")).toUri(),
                        Files.writeString(home.resolve("backup.key"), key));
    }

    private static String registrySettings() {
        return "schema.registry.listen=127.0.0.1:%s%n".formatted(AcceptanceSupport.freePort());
    }

    private static void createState(InterfaceProbe probe, String bootstrap, Path passwordFile)
            throws Exception {
        // Waits until the offset history is available, which needs the finalized feature level.
        await().atMost(TIMEOUT).untilAsserted(() -> probe.run("groups history billing"));
        probe.run("topics create orders --partitions 2 --config retention.ms=3600000");
        probe.run("topics create compacted --config cleanup.policy=compact");
        probe.run("users add alice --password-file " + passwordFile);
        probe.run("acls allow --principal alice --operation Read --topic orders");
        probe.run("acls deny --principal alice --operation Write --topic orders");
        try (var admin = TestClients.of(bootstrap).admin()) {
            var anonymous = new ClientQuotaEntity(Map.of(ClientQuotaEntity.USER, "ANONYMOUS"));
            var limit = new ClientQuotaAlteration.Op("producer_byte_rate", 1e7);
            admin.alterClientQuotas(List.of(new ClientQuotaAlteration(anonymous, List.of(limit))))
                    .all()
                    .get();
        }
    }

    private static void sendDeniedRequest(int saslPort) {
        var jaas =
                "%s required username=alice password=\"%s\";"
                        .formatted(ScramLoginModule.class.getName(), PASSWORD);
        var config =
                Map.<String, Object>of(
                        "bootstrap.servers",
                        "127.0.0.1:" + saslPort,
                        "security.protocol",
                        "SASL_PLAINTEXT",
                        "sasl.mechanism",
                        "SCRAM-SHA-512",
                        "sasl.jaas.config",
                        jaas);
        try (var admin = Admin.create(config)) {
            var result = admin.createTopics(List.of(new NewTopic("denied", 1, (short) 1))).all();
            assertThatThrownBy(result::get).hasCauseInstanceOf(TopicAuthorizationException.class);
        }
    }

    /// Runs the queries while the group has a member and a transaction is open.
    private static void queryWithClientsConnected(InterfaceProbe probe, String bootstrap)
            throws Exception {
        var producerConfig =
                Map.<String, Object>of(
                        "bootstrap.servers",
                        bootstrap,
                        "transactional.id",
                        "payments",
                        "transaction.timeout.ms",
                        600_000);
        var consumerConfig =
                Map.<String, Object>of(
                        "bootstrap.servers",
                        bootstrap,
                        "group.id",
                        "billing",
                        "auto.offset.reset",
                        "earliest");
        try (var producer = TestClients.of(producerConfig).producer();
                var consumer = TestClients.of(consumerConfig).consumer()) {
            var record = new ProducerRecord<>("orders", 0, "key", "value");
            record.headers().add("header", new byte[] {'h'});
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(record).get();
            producer.commitTransaction();
            consumer.subscribe(List.of("orders"));
            await().atMost(TIMEOUT)
                    .pollInSameThread()
                    .until(() -> !consumer.poll(Duration.ofMillis(200)).isEmpty());
            consumer.commitSync();
            consumer.commitSync(); // The second commit adds the first to the offset history.
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("orders", 0, "key", "open")).get();

            QUERIES.forEach(probe::query);
            for (var route : ROUTES) {
                probe.requestAs("operator", PASSWORD, route);
            }
            probe.run("transactions abort payments");
        }
    }

    private static void runBalancerAndTrashCommands(InterfaceProbe probe) throws Exception {
        probe.request("/api/v1/openapi.json");
        probe.run("configs set brokers topic.trash.retention.ms=3600000");
        probe.query("cluster health");
        probe.query("balance status");
        probe.run("balance plan");
        probe.run("balance pause");
        probe.run("balance resume");
        probe.run("partitions move orders 0 --to 1");
        probe.run("partitions pin orders");
        probe.run("partitions unpin orders");
        probe.run("partitions elect orders");
        probe.run("link list");
        probe.run("topics delete orders");

        probe.query("topics undelete orders");
    }

    private static void runStoreAndCheckCommands(InterfaceProbe probe, Path settings)
            throws Exception {
        probe.run("backup create");
        probe.query("backup list");
        probe.query("backup describe");
        probe.runOffline("backup verify --config " + settings);
        probe.run("backup restore --topic orders --as restored --expired keep");
        probe.query("remote status");
        probe.run("remote strays");
        probe.run("remote take-over --dry-run");
        probe.runOffline("remote list --config " + settings);
        probe.requestAs("operator", PASSWORD, "/metrics"); // Now with those of backups.
        probe.runFailingCheck("cluster check", EXIT_CHECK_FAILED);
        probe.run("nodes check-removal --keep 127.0.0.1");
        probe.run("nodes check-restart");
        probe.query("topics trim orders --partition 0 --before 1");
        probe.query("topics empty orders");
        probe.run(
                "apply "
                        + Files.writeString(
                                settings.resolveSibling("apply.json"),
                                "{\"topics\": [{\"name\": \"applied\"}]}"));
        probe.run("configs set brokers topic.trash.retention.ms=3600000");
        probe.run("topics delete restored");
        probe.query("topics trash");
        probe.run("topics purge restored");
    }

    private static void runSchemaCommands(InterfaceProbe probe, Path home) throws Exception {
        var first = Files.writeString(home.resolve("first.avsc"), "\"int\"");
        var second = Files.writeString(home.resolve("second.avsc"), "\"long\"");
        probe.query("schemas register counts-value " + first);
        probe.run("schemas check counts-value " + second);
        probe.query("schemas register counts-value " + second);
        probe.query("schemas list");
        probe.query("schemas list counts-value");
        probe.query("schemas show counts-value");
        probe.run("schemas diff counts-value");
        probe.run("schemas compatibility counts-value");
        probe.run("schemas delete counts-value");
        probe.run("strays export orders --list");
    }

    private static void runRemainingCommands(InterfaceProbe probe, Path passwordFile)
            throws Exception {
        probe.run("topics alter orders --partitions 3");
        probe.run("configs set topic orders retention.ms=7200000");
        probe.run("configs delete topic orders retention.ms");
        probe.run("users password alice --password-file " + passwordFile);
        probe.run("acls remove --principal alice --operation Read --topic orders");
        probe.run("users remove alice");
        probe.run("groups delete billing");
        probe.run("topics delete compacted");
        probe.run("cluster upgrade finalize");
        probe.runRejected("nodes add 2");
        probe.runRejected("nodes drain 2");
        probe.runRejected("nodes remove 2");
        probe.runRejected("nodes replace 2 3");
    }
}
