package io.moldau.chaos.dropin;

import static org.assertj.core.api.Assertions.withinPercentage;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.dropin.DropInLaunch.Broker;
import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.ClusterProcess;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.assertj.core.api.SoftAssertions;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Runs the Prometheus JMX exporter with the same rules and load on three nodes of Kafka and of
/// Moldau. The scrapes remain in the work directory.
@Tag(Tier.FULL)
@Timeout(900)
class JmxExporterIT {
    private static final int SUBNET = 61;
    private static final int PARTITIONS = 3;
    private static final int RECORDS_PER_PARTITION = 300;
    private static final Pattern MBEAN =
            Pattern.compile(
                    "mbean\\{attribute=\"(.*?)\",keys=\"(.*?:type=([^,]+)(?:, name=([^,]+))?)(, .*)?\"} \\S+");

    /// The counts to compare, as expressions for the names and labels of their series.
    private static final List<String> COUNTS =
            List.of(
                    "_bytesin_total.*orders",
                    "_bytesout_total.*orders",
                    "_messagesin_total.*orders",
                    "_totalproducerequests_total.*orders",
                    "_requests_total.*Produce\"",
                    "_requests_total.*FetchConsumer",
                    "\"Count.*ReplicationBytesIn",
                    "\"Count.*ReplicationBytesOut",
                    "\"Count.*ErrorsPerSec, request=Produce, error=NONE",
                    "\"Count.*TotalTimeMs, request=Produce",
                    "\"Mean.*RequestBytes, request=Produce",
                    "name=Size, topic=orders",
                    "name=InSyncReplicasCount, topic=orders",
                    "offset-commit-count",
                    "name=NumOffsets",
                    "name=ActiveControllerCount",
                    "name=ActiveBrokerCount",
                    "name=BrokerState");

    @Test
    void exportsKafkasSeriesWithTheSameCounts() throws Exception {
        // when
        var moldau = run(Broker.MOLDAU);
        var kafka = run(Broker.KAFKA);

        // then
        var softly = new SoftAssertions();
        for (var count : COUNTS) {
            System.out.printf(
                    "%s: Kafka %s, Moldau %s%n", count, sum(kafka, count), sum(moldau, count));
            softly.assertThat(sum(moldau, count))
                    .as(count)
                    .isPositive()
                    .isCloseTo(sum(kafka, count), withinPercentage(2));
        }
        var documented = documentedAsMissing();
        var missing = onlyIn(kafka, moldau);
        softly.assertThat(missing)
                .as("series without a reason in docs/operate/jmx.md")
                .filteredOn(name -> documented.stream().noneMatch(name::matches))
                .isEmpty();
        softly.assertThat(documented)
                .as("outdated entries of docs/operate/jmx.md")
                .filteredOn(entry -> missing.stream().noneMatch(name -> name.matches(entry)))
                .isEmpty();
        // Kafka registers the failure meters of a topic at the first failure. Of the others, it has
        // the first only with ZooKeeper, and the second only during a recovery.
        softly.assertThat(onlyIn(moldau, kafka))
                .filteredOn(name -> !name.matches("BrokerTopicMetrics/(Failed|BytesRejected).*"))
                .containsExactly(
                        "ControllerStats/LeaderElectionRateAndTimeMs",
                        "LogManager/remainingLogsToRecover");
        softly.assertAll();
    }

    /// Returns the series of all nodes after the load, and checks the effect of stopping a node.
    private static List<String> run(Broker broker) throws Exception {
        var directory =
                AcceptanceSupport.cleanDirectory(
                        AcceptanceSupport.workDirectory().resolve("jmx-exporter-" + broker));
        var deployment = new DropInDeployment("jmx-exporter", directory, SUBNET);
        var cluster = new ClusterProcess();
        try {
            for (int id : deployment.nodes()) {
                // Kafka has BrokerRegistrationState only for a broker that registers after the
                // controller's first metadata image.
                if (broker == Broker.KAFKA && id == 3) {
                    awaitBrokers(deployment.anonymousClient(List.of(1, 2)), 2);
                }
                var settings = deployment.node(id);
                settings.put(
                        "KAFKA_OPTS",
                        settings.get("KAFKA_OPTS")
                                .replace(
                                        "@agent@",
                                        MonitoringAgents.jar("jmx_prometheus").toString()));
                cluster.add(DropInLaunch.of(broker, deployment.home(id), settings)).launch();
            }
            var client = deployment.anonymousClient(deployment.nodes());
            awaitBrokers(client, 3);
            createTopic(client);
            produce(client);
            consume(client);
            List<String> series;
            // Kafka's nodes are each other's clients, so its series of client software always
            // exist.
            try (var connected = Admin.create(client)) {
                connected.describeCluster().nodes().get();
                series = eventually().until(() -> scrape(deployment, 3), JmxExporterIT::isComplete);
            }
            Files.write(directory.resolve("series.txt"), series);

            cluster.nodes().getLast().process().destroy();
            eventually()
                    .until(
                            () -> underReplicated(scrape(deployment, 2)),
                            count -> count >= PARTITIONS);
            return series;
        } finally {
            cluster.kill();
        }
    }

    /// A new MBean appears within five seconds. Those of the fetches are the last.
    private static boolean isComplete(List<String> series) {
        return underReplicated(series) == 0
                && sum(series, "(?i)clientSoftwareName") > 0
                && sum(series, "_requests_total.*FetchConsumer")
                        >= PARTITIONS * RECORDS_PER_PARTITION
                && sum(series, "_bytesout_total.*orders") >= sum(series, "_bytesin_total.*orders");
    }

    private static double underReplicated(List<String> series) {
        return sum(series, "^kafka_server_replicamanager_underreplicatedpartitions");
    }

    private static void awaitBrokers(Map<String, Object> client, int count) {
        try (var admin = Admin.create(client)) {
            eventually().until(() -> admin.describeCluster().nodes().get().size() == count);
        }
    }

    private static void createTopic(Map<String, Object> client) throws Exception {
        try (var admin = Admin.create(client)) {
            var replicas = Map.of(0, List.of(1, 2, 3), 1, List.of(2, 3, 1), 2, List.of(3, 1, 2));
            admin.createTopics(List.of(new NewTopic("orders", replicas))).all().get();
            var entity = new ClientQuotaEntity(Map.of("user", "ANONYMOUS", "client-id", "shop"));
            var limits =
                    Stream.of("producer_byte_rate", "consumer_byte_rate", "request_percentage")
                            .map(key -> new ClientQuotaAlteration.Op(key, 1e9))
                            .toList();
            admin.alterClientQuotas(List.of(new ClientQuotaAlteration(entity, limits))).all().get();
            admin.alterConsumerGroupOffsets(
                            "billing",
                            Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(0)))
                    .all()
                    .get();
        }
    }

    /// Sends one request per record.
    private static void produce(Map<String, Object> client) throws Exception {
        try (var producer = TestClients.of(client).bytesProducer()) {
            for (int i = 0; i < PARTITIONS * RECORDS_PER_PARTITION; i++) {
                producer.send(new ProducerRecord<>("orders", i % PARTITIONS, null, new byte[1_000]))
                        .get();
            }
        }
    }

    /// Sends one request per record, because of `max.partition.fetch.bytes`.
    private static void consume(Map<String, Object> client) {
        try (var consumer = TestClients.of(client).bytesConsumer()) {
            for (int index = 0; index < PARTITIONS; index++) {
                var partition = new TopicPartition("orders", index);
                consumer.assign(List.of(partition));
                consumer.seek(partition, 0);
                while (consumer.position(partition) < RECORDS_PER_PARTITION) {
                    consumer.poll(Duration.ofSeconds(1));
                }
            }
        }
    }

    private static List<String> scrape(DropInDeployment deployment, int nodes) throws IOException {
        var series = new ArrayList<String>();
        for (int id = 1; id <= nodes; id++) {
            MonitoringAgents.get("http://%s:9404/metrics".formatted(deployment.host(id)))
                    .lines()
                    .filter(line -> line.startsWith("kafka_") || line.startsWith("mbean"))
                    .forEach(series::add);
        }
        return series;
    }

    private static double sum(List<String> series, String regex) {
        return series.stream()
                .filter(Pattern.compile(regex).asPredicate())
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .sum();
    }

    private static Set<String> onlyIn(List<String> series, List<String> others) {
        var names = namesByShape(series);
        names.keySet().removeAll(namesByShape(others).keySet());
        return new TreeSet<>(names.values());
    }

    /// Maps the domain, type, name, further keys in their order, and attribute of each series to
    /// `TYPE/NAME`, or to `TYPE/ATTRIBUTE` if there is no name.
    private static Map<String, String> namesByShape(List<String> series) {
        var names = new HashMap<String, String>();
        for (var line : series) {
            var match = MBEAN.matcher(line);
            if (match.matches()) {
                var keys = Objects.requireNonNullElse(match.group(5), "").replaceAll("=[^,]*", "");
                names.put(
                        match.group(2) + keys + " " + match.group(1),
                        match.group(3)
                                + "/"
                                + Objects.requireNonNullElse(match.group(4), match.group(1)));
            }
        }
        return names;
    }

    /// Returns the entries of the table as regular expressions.
    private static List<String> documentedAsMissing() throws IOException {
        var page = Files.readString(AcceptanceSupport.checkout().resolve("docs/operate/jmx.md"));
        var entries = new ArrayList<String>();
        for (var row :
                page.substring(page.indexOf("## What only Kafka has"))
                        .lines()
                        .filter(line -> line.startsWith("| `"))
                        .skip(1) // The names of the columns.
                        .toList()) {
            var cells = row.replace("`", "").replace("*", ".*").split(" ?\\| ?", -1);
            for (var name : cells[2].split(", ", -1)) {
                entries.add(
                        "(%s)/%s"
                                .formatted(
                                        cells[1].replace(", ", "|"),
                                        name.equals("All") ? ".*" : name));
            }
        }
        return entries;
    }

    private static ConditionFactory eventually() {
        return await().atMost(5, TimeUnit.MINUTES)
                .pollInterval(Duration.ofSeconds(2))
                .ignoreExceptions();
    }
}
