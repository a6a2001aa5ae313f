package io.moldau.broker.app;

import io.moldau.broker.config.BrokerConfig;
import io.moldau.env.Disk;
import io.moldau.log.layout.StrayLog;
import io.moldau.testing.TestClients;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;

/// Starts nodes on given directories, and reads and modifies the files in those directories.
public final class DataFixture {
    public static final String KAFKA_CLUSTER = "gX0h1ClH4S2ecmaXFAHPdg";

    /// As Kafka 4.3.1 writes it.
    public static final String KRAFT_META_PROPERTIES =
            """
            #
            #Sat Dec 26 04:24:10 UTC 2026
            node.id=1
            directory.id=ZjIfe9IdcpTmbNpMsSgWrw
            version=1
            cluster.id=gX0h1ClH4S2ecmaXFAHPdg
            """;

    private DataFixture() {}

    public static BrokerConfig config(Map<String, String> more, Path... logDirs) {
        return InProcessNodes.config(settings(more, logDirs));
    }

    public static Map<String, String> settings(Map<String, String> more, Path... logDirs) {
        var settings = new HashMap<String, String>();
        settings.put("disk.reserve.bytes", "0");
        settings.put("num.network.threads", "1");

        settings.put(
                "log.dirs",
                Arrays.stream(logDirs).map(Path::toString).collect(Collectors.joining(",")));
        settings.putAll(more);
        return settings;
    }

    public static BrokerNode start(Path... logDirs) {
        return start(Map.of(), logDirs);
    }

    public static BrokerNode start(Map<String, String> more, Path... logDirs) {
        return InProcessNodes.startNode(settings(more, logDirs));
    }

    private static TestClients clients(BrokerNode node) {
        return TestClients.of(InProcessNodes.address(node)).with("enable.metrics.push", false);
    }

    public static Admin admin(BrokerNode node) {
        return clients(node).admin();
    }

    /// Creates a topic of two partitions, and writes the value `<tag>/<topic>-<partition>;` to
    /// each.
    public static void createAndFill(BrokerNode node, String topic, String tag) throws Exception {
        createTopic(node, new NewTopic(topic, 2, (short) 1));
        for (int partition = 0; partition < 2; partition++) {
            produce(node, topic, partition, value(tag, topic, partition));
        }
    }

    public static String value(String tag, String topic, int partition) {
        return "%s/%s-%s;".formatted(tag, topic, partition);
    }

    public static void createTopic(BrokerNode node, NewTopic topic) throws Exception {
        try (var admin = admin(node)) {
            admin.createTopics(List.of(topic)).all().get();
        }
    }

    public static void delete(BrokerNode node, String topic) throws Exception {
        try (var admin = admin(node)) {
            admin.deleteTopics(List.of(topic)).all().get();
        }
    }

    public static void produce(BrokerNode node, String topic, int partition, String value)
            throws Exception {
        try (var producer = clients(node).producer()) {
            producer.send(new ProducerRecord<>(topic, partition, null, value)).get();
        }
    }

    public static List<String> consume(BrokerNode node, String topic, int index) {
        return consume(node, topic, index, "read_uncommitted");
    }

    public static List<String> consume(
            BrokerNode node, String topic, int index, String isolationLevel) {
        return clients(node).with("isolation.level", isolationLevel).readValues(topic, index);
    }

    /// Writes the directory of a stopped KRaft node with one partition.
    public static void writeKafkaDirectory(Path directory) throws IOException {
        write(directory.resolve("meta.properties"), KRAFT_META_PROPERTIES);
        write(directory.resolve("bootstrap.checkpoint"), "bootstrap");
        write(directory.resolve("__cluster_metadata-0/00000000000000000000.log"), "metadata");
        write(directory.resolve("orders-0/00000000000000000000.log"), value("kafka", "orders", 0));
        write(
                directory.resolve("orders-0/partition.metadata"),
                "version: 0\ntopic_id: 5Qm7w0aXQ1m3cyGqT5a2Gw");
    }

    public static void write(Path file, String text) throws IOException {
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
    }

    /// Returns every path below `root`, with its content.
    public static Map<String, String> contents(Path root) throws IOException {
        var contents = new TreeMap<String, String>();
        for (var path : walk(root)) {
            contents.put(
                    root.relativize(path).toString(),
                    Files.isDirectory(path)
                            ? ""
                            : Files.readString(path, StandardCharsets.ISO_8859_1));
        }
        return contents;
    }

    /// Returns the bytes of all segments below `root` that are not about to be deleted.
    public static String records(Path root) throws IOException {
        var bytes = new StringBuilder();
        for (var path : walk(root)) {
            if (path.toString().endsWith(".log")
                    && !path.getParent().toString().endsWith("-delete")) {
                bytes.append(Files.readString(path, StandardCharsets.ISO_8859_1));
            }
        }
        return bytes.toString();
    }

    /// Returns the former names of the stray directories.
    public static List<String> strays(Path... logDirs) {
        return Arrays.stream(logDirs)
                .flatMap(directory -> StrayLog.in(Disk.system(), directory).stream())
                .map(StrayLog::partition)
                .toList();
    }

    /// Replaces `target` with a copy of `source`.
    public static void copy(Path source, Path target) throws IOException {
        remove(target);
        Files.createDirectories(target.getParent());
        for (var path : walk(source)) {
            Files.copy(path, target.resolve(source.relativize(path)));
        }
    }

    public static void remove(Path root) throws IOException {
        if (Files.exists(root)) {
            for (var path : walk(root).reversed()) {
                Files.delete(path);
            }
        }
    }

    private static List<Path> walk(Path root) {
        try (var paths = Files.walk(root)) {
            return paths.sorted(Comparator.naturalOrder()).toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
