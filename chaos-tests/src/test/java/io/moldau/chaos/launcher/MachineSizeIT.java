package io.moldau.chaos.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.BrokerProcess;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Starts the executable as on a larger machine, and with the collectors that users select.
@Tag(Tier.FULL)
class MachineSizeIT {
    private static final TopicPartition PARTITION = new TopicPartition("t", 0);

    @Test
    void sizesItsThreadsForThirtyTwoProcessors() throws Exception {
        var launch =
                AcceptanceSupport.launchWithDefaults("32-processors")
                        .withEnvironment(Map.of("MOLDAU_JVM_OPTS", "-XX:ActiveProcessorCount=32"));
        try (var broker = BrokerProcess.start(launch)) {
            commitsAndListsGroups(broker);

            var threads = threadNames(broker);
            assertThat(threads).filteredOn(name -> name.startsWith("coordinator-")).hasSize(8);
            assertThat(threads).filteredOn(name -> name.startsWith("shard-")).hasSize(31);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "KAFKA_HEAP_OPTS, -Xmx300m -XX:+UseZGC, ZGC",
        "MOLDAU_JVM_OPTS, -XX:+UseSerialGC, MarkSweepCompact",
        "JAVA_TOOL_OPTIONS, -XX:+UseParallelGC, PS MarkSweep"
    })
    void runsWithTheSelectedCollector(String variable, String options, String collector)
            throws Exception {
        var metrics = "127.0.0.1:" + AcceptanceSupport.freePort();
        var launch =
                AcceptanceSupport.launchWithDefaults("collector-" + variable)
                        .withEnvironment(Map.of(variable, options))
                        .withOverrides("admin.listen=" + metrics);
        try (var broker = BrokerProcess.start(launch)) {
            commitsAndListsGroups(broker);

            try (var page = URI.create("http://" + metrics + "/metrics").toURL().openStream()) {
                assertThat(new String(page.readAllBytes(), StandardCharsets.UTF_8))
                        .contains("gc=\"" + collector);
            }
        }
    }

    private static void commitsAndListsGroups(BrokerProcess broker) throws Exception {
        var groups = IntStream.range(0, 24).mapToObj(i -> "g" + i).toList();
        try (var admin = TestClients.of(broker.bootstrap()).admin()) {
            admin.createTopics(List.of(new NewTopic(PARTITION.topic(), 1, (short) 1))).all().get();
            for (var group : groups) {
                admin.alterConsumerGroupOffsets(group, Map.of(PARTITION, new OffsetAndMetadata(7)))
                        .all()
                        .get();
            }
            assertThat(admin.listGroups().all().get())
                    .extracting(GroupListing::groupId)
                    .containsExactlyInAnyOrderElementsOf(groups);
        }
    }

    private static List<String> threadNames(BrokerProcess broker) throws IOException {
        var names = new ArrayList<String>();
        try (var threads = Files.newDirectoryStream(Path.of("/proc/" + broker.pid() + "/task"))) {
            for (var thread : threads) {
                try {
                    names.add(Files.readString(thread.resolve("comm")).strip());
                } catch (NoSuchFileException _) {
                    // The thread has ended.
                }
            }
        }
        return names;
    }
}
