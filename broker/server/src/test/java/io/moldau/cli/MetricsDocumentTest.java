package io.moldau.cli;

import static io.moldau.testing.GeneratedSection.code;
import static io.moldau.testing.GeneratedSection.table;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.api.streams.StreamsTestMember;
import io.moldau.broker.app.InProcessNodes;
import io.moldau.broker.app.RestTestClient;
import io.moldau.broker.app.TestNodes;
import io.moldau.broker.metrics.LabelKind;
import io.moldau.env.Clock;
import io.moldau.testing.GeneratedSection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Generates the tables of docs/reference/metrics.md from the scrape of a node and from the
/// alerting rules.
class MetricsDocumentTest {
    /// These metrics exist only on Linux, so the page describes them outside the table.
    private static final String LINUX_ONLY = "kafka_server_kafkaserver_linux_";

    private static final Pattern LABEL = Pattern.compile("(\\w+)=\"(?:[^\"\\\\]|\\\\.)*+\"");
    private static final Pattern ALERT =
            Pattern.compile(
                    "- alert: (\\w+)\\s+expr: (?:[>|]-?)?(.*?)(?:\\s+for: (\\w+))?"
                            + "\\s+labels: \\{severity: (\\w+)}",
                    Pattern.DOTALL);

    private record Family(String name, String type, String help, Set<String> labels) {
        List<String> row() {
            var selector = labels.isEmpty() ? "" : "{" + String.join(",", labels) + "}";
            return List.of(code(name + selector), type, help);
        }
    }

    private record AdvancedClock(AtomicLong aheadMs) implements Clock {
        @Override
        public long wallMs() {
            return Clock.system().wallMs() + aheadMs.get();
        }

        @Override
        public long monotonicNanos() {
            return Clock.system().monotonicNanos();
        }
    }

    @Test
    void documentMatchesTheScrapeOfANode(@TempDir Path directory) throws Exception {
        // given
        var settings =
                Map.of(
                        "remote.storage.url",
                        Files.createDirectory(directory.resolve("store")).toUri().toString(),
                        "schema.registry.listen",
                        "127.0.0.1:0",
                        "http.produce.listen",
                        "127.0.0.1:0",
                        "audit.log.file",
                        directory.resolve("audit.jsonl").toString(),
                        "offsets.retention.check.interval.ms",
                        "50",
                        "group.streams.session.timeout.ms",
                        "600000");
        var clock = new AdvancedClock(new AtomicLong());
        try (var node = TestNodes.monitored(directory, clock, settings);
                var source = TestNodes.standalone(directory.resolve("source"));
                var primary = TestNodes.standalone(directory.resolve("primary"));
                var standby =
                        TestNodes.monitored(Files.createDirectory(directory.resolve("standby")))) {
            standby.commands().run("link create dr --standby --from " + primary.bootstrap());
            source.commands().run("topics create linked");
            node.commands()
                    .output(
                            "link",
                            "create",
                            "old",
                            "--from",
                            source.bootstrap(),
                            "--topics",
                            "linked");
            node.commands()
                    .output(
                            "topics",
                            "create",
                            "orders",
                            "-p",
                            "1",
                            "-c",
                            "remote.storage.enable=true");
            AgedRecords.produce(node, "orders", 0, false);
            node.commands()
                    .run(
                            "topics create checked -c confluent.value.schema.validation=true -c schema.validation.mode=report");
            try (var producer = node.clients().producer()) {
                producer.send(new ProducerRecord<>("checked", "no schema")).get();
            }
            node.clients().commit("billing", "orders", 5);
            try (var admin = node.clients().admin()) {
                admin.alterShareGroupOffsets("workers", Map.of(new TopicPartition("orders", 0), 5L))
                        .all()
                        .get();
            }
            try (var thread =
                    new StreamsTestMember(node.bootstrap(), "counter", "thread", "orders")) {
                thread.join();
            }
            // A failed request gives both request metrics of the registry a series.
            node.api(1).send("GET", "/api/v1/registry?target=/schemas/ids/1", "");
            RestTestClient.of(node.node(1)).v2("json", "orders", ""); // Likewise.
            node.commands().run("cluster upgrade status"); // Probes the idle disk.
            // Offsets are reported as expiring during the last day of their retention.
            clock.aheadMs().set(TimeUnit.HOURS.toMillis(6 * 24 + 12));

            // when
            await().atMost(1, TimeUnit.MINUTES)
                    .untilAsserted(() ->
                            assertThat(familiesWithoutSeries(scrapeOf(node, standby))).isEmpty());
            var scrape = scrapeOf(node, standby);

            // then
            assertThat(families(scrape).values())
                    .flatMap(Family::labels)
                    .filteredOn(label -> LabelKind.declared(label.toString()).isEmpty())
                    .as("labels that LabelKind must declare, as harmless or as a name")
                    .isEmpty();
            var rows =
                    families(scrape).values().stream()
                            .filter(family -> !family.name().startsWith(LINUX_ONLY))
                            .map(Family::row)
                            .toList();
            new GeneratedSection("reference/metrics.md", "metrics")
                    .verify(table(List.of("Metric{labels}", "Type", "Description"), rows));
        }
    }

    @Test
    void documentMatchesTheAlertingRules() throws Exception {
        // given
        var rules = TestCommands.outputOf("generate", "alerts").replaceAll("(?m)^ *#.*", "");

        // when
        var rows =
                ALERT.matcher(rules)
                        .results()
                        .map(alert ->
                                List.of(
                                        alert.group(1),
                                        alert.group(4),
                                        alert.group(3) == null ? "" : alert.group(3),
                                        code(alert.group(2).strip().replaceAll("\\s+", " "))))
                        .toList();

        // then
        assertThat(rows).hasSize(rules.split("- alert: ", -1).length - 1);
        new GeneratedSection("reference/metrics.md", "alerts")
                .verify(table(List.of("Alert", "Severity", "For", "Expression"), rows));
    }

    /// A cluster of a pair can have no other link, so its metrics come from another node.
    private static List<String> scrapeOf(InProcessNodes node, InProcessNodes standby)
            throws Exception {
        var isOfPair = Pattern.compile("^(# \\w+ )?moldau_pair_").asPredicate();
        return Stream.concat(
                        node.metrics().stream().filter(isOfPair.negate()),
                        standby.metrics().stream().filter(isOfPair))
                .toList();
    }

    /// The labels of a family are known only from its series.
    private static List<String> familiesWithoutSeries(List<String> scrape) {
        return IntStream.range(0, scrape.size())
                .filter(i -> scrape.get(i).startsWith("# TYPE "))
                .filter(i -> i + 1 == scrape.size() || scrape.get(i + 1).startsWith("#"))
                .mapToObj(scrape::get)
                .toList();
    }

    /// Parses the Prometheus text format, in which a family's series follow its HELP and TYPE
    /// lines.
    private static Map<String, Family> families(List<String> scrape) {
        var families = new TreeMap<String, Family>();
        var help = new HashMap<String, String>();
        Set<String> labels = new TreeSet<>();
        for (var line : scrape) {
            var words = line.split(" ", 4);
            if (line.startsWith("# HELP ")) {
                help.put(words[2], words[3]);
            } else if (line.startsWith("# TYPE ")) {
                labels = new TreeSet<>();
                var name = words[2];
                families.put(name, new Family(name, words[3], help.getOrDefault(name, ""), labels));
            } else {
                LABEL.matcher(line).results().map(label -> label.group(1)).forEach(labels::add);
            }
        }
        return families;
    }
}
