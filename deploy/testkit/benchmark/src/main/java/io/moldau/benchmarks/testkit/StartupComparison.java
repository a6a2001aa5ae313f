package io.moldau.benchmarks.testkit;

import io.moldau.testkit.spring.MoldauEmbeddedKafkaBroker;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.springframework.kafka.test.EmbeddedKafkaBroker;
import org.springframework.kafka.test.EmbeddedKafkaKraftBroker;

/// Measures the time from creating a one-node cluster with one topic until a new producer's first
/// record is acknowledged. Each round runs every candidate in a new JVM with default options.
///
///     StartupComparison ROUNDS EXECUTABLE RUNTIME_JAR
public final class StartupComparison {
    private static final int CLUSTERS_PER_JVM = 6;
    private static final String CLASS_PATH = System.getProperty("java.class.path");
    private static final String RESULT = "elapsed ms: ";

    private StartupComparison() {}

    public static void main(String[] args) throws IOException, InterruptedException {
        var candidates = new LinkedHashMap<String, List<String>>();
        candidates.put("@EmbeddedKafka", List.of("-Dkafka=true"));
        candidates.put("Moldau", List.of());
        candidates.put("Moldau, installed", List.of("-Dmoldau.testkit.executable=" + args[1]));
        var runtimeJar = new File(args[2]);
        if (runtimeJar.exists()) {
            candidates.put(
                    "Moldau, runtime",
                    List.of("-cp", CLASS_PATH + File.pathSeparator + runtimeJar));
        }
        var first = new LinkedHashMap<String, List<Long>>();
        var later = new LinkedHashMap<String, List<Long>>();
        for (int round = 1; round <= Integer.parseInt(args[0]); round++) {
            for (var name : candidates.keySet()) {
                var times = runJvm(candidates.get(name));
                System.err.println("round " + round + ", " + name + ": " + times);
                first.computeIfAbsent(name, key -> new ArrayList<>()).add(times.get(0));
                later.computeIfAbsent(name, key -> new ArrayList<>())
                        .addAll(times.subList(1, times.size()));
            }
        }
        var row = "%-20s %26s %26s%n";
        System.out.printf(
                Locale.ROOT, row, "median (range), ms", "first cluster", "later clusters");
        for (var name : candidates.keySet()) {
            System.out.printf(
                    Locale.ROOT, row, name, summary(first.get(name)), summary(later.get(name)));
        }
    }

    private static List<Long> runJvm(List<String> options)
            throws IOException, InterruptedException {
        var command = new ArrayList<String>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of("-cp", CLASS_PATH));
        command.addAll(options);
        command.add(Trial.class.getName());
        var process = new ProcessBuilder(command).redirectErrorStream(true).start();
        var lines = process.inputReader().lines().toList();
        if (process.waitFor() != 0) {
            throw new IllegalStateException("A trial failed:\n" + String.join("\n", lines));
        }
        return lines.stream()
                .filter(line -> line.startsWith(RESULT))
                .map(line -> Long.valueOf(line.substring(RESULT.length())))
                .toList();
    }

    private static String summary(List<Long> times) {
        var sorted = times.stream().sorted().toList();
        return "%s (%s to %s)"
                .formatted(
                        sorted.get(sorted.size() / 2),
                        sorted.get(0),
                        sorted.get(sorted.size() - 1));
    }

    /// Starts several clusters, one after the other.
    public static final class Trial {
        private Trial() {}

        public static void main(String[] args) throws Exception {
            for (int i = 0; i < CLUSTERS_PER_JVM; i++) {
                long startNanos = System.nanoTime();
                // @EmbeddedKafka creates the first of these.
                EmbeddedKafkaBroker broker =
                        Boolean.getBoolean("kafka")
                                ? new EmbeddedKafkaKraftBroker(1, 1, "orders")
                                : new MoldauEmbeddedKafkaBroker(1, 1, "orders");
                broker.afterPropertiesSet();
                var settings =
                        Map.<String, Object>of("bootstrap.servers", broker.getBrokersAsString());
                try (var producer =
                        new KafkaProducer<>(
                                settings, new StringSerializer(), new StringSerializer())) {
                    producer.send(new ProducerRecord<>("orders", "tea")).get();
                    System.out.println(RESULT + (System.nanoTime() - startNanos) / 1_000_000);
                }
                broker.destroy();
            }
            System.exit(0);
        }
    }
}
