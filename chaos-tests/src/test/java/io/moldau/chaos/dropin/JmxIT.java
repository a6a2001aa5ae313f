package io.moldau.chaos.dropin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.tools.attach.VirtualMachine;
import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.BrokerProcess;
import io.moldau.chaos.tools.KafkaTools;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import javax.management.ObjectName;
import javax.management.remote.JMXConnector;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// Monitoring tools on one node that is configured as they would configure Kafka.
@Timeout(300)
class JmxIT {
    private static final String REMOTE = "-Dcom.sun.management.jmxremote.";
    private static final String TOPICS = "kafka.server:type=BrokerTopicMetrics,name=";
    private static final String STATE = "kafka.server:type=KafkaServer,name=BrokerState";

    @TempDir Path home;
    private final String broker = "127.0.0.1:" + AcceptanceSupport.freePort();
    private final int port = AcceptanceSupport.freePort();
    private final String url = "service:jmx:rmi:///jndi/rmi://127.0.0.1:%s/jmxrmi".formatted(port);
    private final Map<String, String> settings = new HashMap<>();

    @Test
    void servesMBeansOnTheJmxPortAndMetricsToReporters() throws Exception {
        // given
        enableJmxPort();
        var working = PrintingReporter.class;
        settings.put(
                "CLASSPATH",
                Path.of(working.getProtectionDomain().getCodeSource().getLocation().toURI())
                        .toString());
        settings.put(
                "metric.reporters",
                "%1$s$ForKafkaServer,example.Missing,%1$s".formatted(working.getName()));
        settings.put("printing.prefix", "reporter");
        settings.put("metrics.jmx.exclude", "kafka.log:.*");
        try (var node = start();
                var jmx = connect()) {
            // when
            produce(10, 100);

            // then
            awaitValue(jmx, TOPICS + "MessagesInPerSec", "Count", count -> count == 10);
            awaitValue(jmx, STATE, "Value", state -> state == 3);
            assertThat(names(jmx, "kafka.log:*")).isEmpty();
            awaitLog(
                    node,
                    "reporter 1: current-state=leader",
                    "it needs org.apache.kafka.server.metrics.KafkaYammerMetrics",
                    "example.Missing is not used");
            assertThat(node.logText()).doesNotContain("has no effect", "The JMX port");
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void aJmxPortAloneOpensNothingToTheNetwork() throws Exception {
        // given
        settings.put("JMX_PORT", Integer.toString(port));
        settings.put("KAFKA_OPTS", "");

        // when
        try (var _ = start();
                var jmx = connect()) {
            // then
            awaitValue(jmx, STATE, "Value", state -> state == 3);
            var pid =
                    jmx.getMBeanServerConnection()
                            .getAttribute(new ObjectName("java.lang:type=Runtime"), "Pid");
            assertThat(listeningAddresses(Path.of("/proc/" + pid)))
                    .isNotEmpty()
                    .allMatch(address -> address.contains("0100007F:"));
        }
    }

    /// Returns the local addresses of the process's listening sockets, in the kernel's notation.
    private static List<String> listeningAddresses(Path process) throws IOException {
        var open = new HashSet<String>();
        try (var descriptors = Files.newDirectoryStream(process.resolve("fd"))) {
            for (var descriptor : descriptors) {
                try {
                    open.add(Files.readSymbolicLink(descriptor).toString());
                } catch (NoSuchFileException _) {
                    // It was closed in the meantime.
                }
            }
        }
        var rows = new ArrayList<>(Files.readAllLines(process.resolve("net/tcp")));
        if (Files.exists(process.resolve("net/tcp6"))) {
            rows.addAll(Files.readAllLines(process.resolve("net/tcp6")));
        }
        return rows.stream()
                .map(row -> row.strip().split("\\s+", -1))
                .filter(cells ->
                        cells[3].equals("0A") && open.contains("socket:[" + cells[9] + "]"))
                .map(cells -> cells[1])
                .toList();
    }

    @Test
    @Tag(Tier.FULL)
    void kafkaJmxReadsAMeter() throws Exception {
        // given
        enableJmxPort();
        try (var _ = start()) {
            produce(10, 100);
            var tools = new KafkaTools("4.3.1");
            var arguments =
                    List.of(
                            "--jmx-url",
                            url,
                            "--object-name",
                            TOPICS + "MessagesInPerSec",
                            "--one-time",
                            "true",
                            "--report-format",
                            "properties");

            // when, then
            eventually()
                    .untilAsserted(() ->
                            assertThat(tools.run("kafka-jmx", arguments, "").output())
                                    .contains(":Count=10", ":RateUnit=SECONDS", ":OneMinuteRate="));
        }
    }

    @Test
    @Tag(Tier.FULL)
    void everyOpenTelemetryRuleFindsItsMBean() throws Exception {
        // given
        var agent = MonitoringAgents.jar("opentelemetry");
        settings.put(
                "KAFKA_OPTS",
                String.join(
                        " -Dotel.",
                        "-javaagent:" + agent,
                        "jmx.target.system=kafka-broker",
                        "metrics.exporter=console",
                        "traces.exporter=none",
                        "logs.exporter=none",
                        "metric.export.interval=2000"));
        enableJmxPort();
        String rules;
        try (var jar = new JarFile(agent.toFile())) {
            var entry =
                    jar.stream()
                            .filter(file -> file.getName().endsWith("/kafka-broker.yaml"))
                            .findFirst()
                            .orElseThrow();
            rules = new String(jar.getInputStream(entry).readAllBytes(), StandardCharsets.UTF_8);
        }

        // when
        try (var node = start();
                var jmx = connect()) {
            produce(10, 100);

            // then
            for (var bean : matches(rules, "(kafka\\.\\w+:type=\\S+)")) {
                assertThat(names(jmx, bean))
                        .as(bean)
                        .hasSize(bean.endsWith("FetchFollower") ? 0 : 1);
            }
            awaitLog(node, matches(rules, "metric: (\\S+)"));
        }
    }

    @Test
    @Tag(Tier.FULL)
    void registersMBeansWhenAToolStartsTheJmxAgent() throws Exception {
        try (var node = start()) {
            // given
            produce(10, 100);
            var vm = VirtualMachine.attach(Long.toString(node.pid()));
            var options = new Properties();
            Map.of("port", port, "host", "127.0.0.1", "authenticate", false, "ssl", false)
                    .forEach((key, value) ->
                            options.put(REMOTE.substring(2) + key, value.toString()));

            // when
            vm.startManagementAgent(options);
            vm.detach();

            // then
            try (var jmx = connect()) {
                awaitValue(
                        jmx,
                        TOPICS + "MessagesInPerSec,topic=orders",
                        "Count",
                        count -> count == 10);
            }
        }
    }

    @Test
    @Tag(Tier.FULL)
    void registersMBeansWhenJolokiaAttaches() throws Exception {
        try (var node = start()) {
            // when
            var vm = VirtualMachine.attach(Long.toString(node.pid()));
            vm.loadAgent(
                    MonitoringAgents.jar("jolokia").toString(),
                    "host=127.0.0.1,discoveryEnabled=false,port=" + port);
            vm.detach();

            // then
            var read = "http://127.0.0.1:%s/jolokia/read/%s".formatted(port, STATE);
            eventually()
                    .untilAsserted(
                            () -> assertThat(MonitoringAgents.get(read)).contains("\"Value\":3"));
        }
    }

    @Test
    @Tag(Tier.FULL)
    void reportsRejectionsAndThrottlingAndForgetsADeletedTopic() throws Exception {
        // given
        enableJmxPort();
        settings.put("message.max.bytes", "20000");
        settings.put("log.flush.interval.messages", "1");
        try (var _ = start();
                var jmx = connect();
                var admin = TestClients.of(broker).admin()) {
            var quota =
                    new ClientQuotaAlteration(
                            new ClientQuotaEntity(Map.of("client-id", "shop:1")),
                            List.of(new ClientQuotaAlteration.Op("producer_byte_rate", 10_000.0)));
            admin.alterClientQuotas(List.of(quota)).all().get();

            // when
            produce(10, 100);
            produce(1, 120_000);

            // then
            var client = "kafka.server:type=Produce,client-id=\"shop:1\"";
            awaitValue(jmx, client, "throttle-time", ms -> ms > 0);
            awaitValue(jmx, client, "byte-rate", rate -> rate > 0);
            awaitValue(
                    jmx,
                    TOPICS + "BytesRejectedPerSec,topic=orders",
                    "Count",
                    bytes -> bytes > 120_000);
            awaitValue(
                    jmx,
                    "kafka.network:type=RequestMetrics,name=ErrorsPerSec,request=Produce,error=MESSAGE_TOO_LARGE",
                    "Count",
                    count -> count == 1);
            awaitValue(
                    jmx,
                    "kafka.log:type=LogFlushStats,name=LogFlushRateAndTimeMs",
                    "Mean",
                    ms -> ms > 0);
            awaitValue(
                    jmx,
                    "kafka.log:type=Log,name=LogEndOffset,topic=orders,partition=0",
                    "Value",
                    offset -> offset == 10);
            admin.deleteTopics(List.of("orders")).all().get();
            eventually().until(() -> names(jmx, "*:topic=orders,*").isEmpty());
        }
    }

    @Test
    @Tag(Tier.FULL)
    void reportsAnOpenTransactionOfAnIdlePartitionAfterARestart() throws Exception {
        // given
        enableJmxPort();
        var config =
                Map.<String, Object>of(
                        "bootstrap.servers",
                        broker,
                        "transactional.id",
                        "open",
                        "transaction.timeout.ms",
                        600_000);
        try (var node = start()) {
            var producer = TestClients.of(config).bytesProducer();
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("orders", new byte[1])).get();
            producer.close(Duration.ZERO); // Does not abort the transaction.
            node.kill();
        }

        // when
        try (var _ = start();
                var jmx = connect()) {
            // then
            awaitValue(
                    jmx,
                    "kafka.cluster:type=Partition,name=LastStableOffsetLag,topic=orders,partition=0",
                    "Value",
                    lag -> lag == 1);
        }
    }

    @Test
    @Tag(Tier.FULL)
    void countsFailedLogins() throws Exception {
        // given
        enableJmxPort();
        var login = "org.apache.kafka.common.security.plain.PlainLoginModule required ";
        settings.put("listeners", "SASL_PLAINTEXT://" + broker);
        settings.put("sasl.enabled.mechanisms", "PLAIN");
        settings.put(
                "listener.name.sasl_plaintext.plain.sasl.jaas.config",
                login + "user_alice=\"secret\";");
        var client =
                Map.<String, Object>of(
                        "bootstrap.servers",
                        broker,
                        "security.protocol",
                        "SASL_PLAINTEXT",
                        "sasl.mechanism",
                        "PLAIN",
                        "sasl.jaas.config",
                        login + "username=\"alice\" password=\"wrong\";");

        // when
        try (var _ = start();
                var jmx = connect();
                var _ = Admin.create(client)) {
            // then
            var listener =
                    "kafka.server:type=socket-server-metrics,listener=SASL_PLAINTEXT,networkProcessor=0";
            awaitValue(jmx, listener, "failed-authentication-total", count -> count > 0);
            awaitValue(jmx, listener, "successful-authentication-total", count -> count == 0);
        }
    }

    @SuppressWarnings("BanJNDI") // The server is the node that this test has started.
    private JMXConnector connect() throws IOException {
        return JMXConnectorFactory.connect(new JMXServiceURL(url));
    }

    private void enableJmxPort() {
        settings.put("JMX_PORT", Integer.toString(port));
        settings.put("KAFKA_JMX_HOSTNAME", "127.0.0.1");
        settings.put(
                "KAFKA_JMX_OPTS",
                "%1$shost=127.0.0.1 %1$sauthenticate=false %1$sssl=false".formatted(REMOTE));
    }

    private BrokerProcess start() throws IOException {
        settings.putIfAbsent("listeners", "PLAINTEXT://" + broker);
        settings.putIfAbsent("KAFKA_OPTS", "-Djava.rmi.server.hostname=127.0.0.1");
        settings.putAll(
                Map.of(
                        "node.id",
                        "1",
                        "log.dirs",
                        home.resolve("data").toString(),
                        "cluster.listen",
                        "127.0.0.1:0",
                        "admin.listen",
                        "none",
                        "MOLDAU_READY_LINE",
                        "node is ready"));
        var node = BrokerProcess.of(DropInLaunch.of(DropInLaunch.Broker.MOLDAU, home, settings));
        node.launch();
        try {
            awaitLog(node, "node is ready");
            return node;
        } catch (RuntimeException e) {
            node.kill();
            throw e;
        }
    }

    private void produce(int records, int bytes) {
        var client = Map.<String, Object>of("bootstrap.servers", broker, "client.id", "shop:1");
        try (var producer = TestClients.of(client).bytesProducer()) {
            for (int i = 0; i < records; i++) {
                var _ = producer.send(new ProducerRecord<>("orders", 0, null, new byte[bytes]));
            }
        }
    }

    private static String[] matches(String text, String regex) {
        var found =
                Pattern.compile(regex)
                        .matcher(text)
                        .results()
                        .map(match -> match.group(1))
                        .toArray(String[]::new);
        assertThat(found).isNotEmpty();
        return found;
    }

    private static Set<ObjectName> names(JMXConnector jmx, String pattern) throws Exception {
        return jmx.getMBeanServerConnection().queryNames(new ObjectName(pattern), null);
    }

    private static void awaitValue(
            JMXConnector jmx, String name, String attribute, Predicate<Double> condition)
            throws Exception {
        var server = jmx.getMBeanServerConnection();
        var bean = new ObjectName(name);
        eventually()
                .alias(name + " " + attribute)
                .until(
                        () -> ((Number) server.getAttribute(bean, attribute)).doubleValue(),
                        condition);
    }

    private static void awaitLog(BrokerProcess node, String... texts) {
        eventually().untilAsserted(() -> assertThat(node.logText()).contains(texts));
    }

    private static ConditionFactory eventually() {
        return await().atMost(2, TimeUnit.MINUTES).pollDelay(Duration.ZERO).ignoreExceptions();
    }
}
