package io.moldau.broker.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.cli.CommandResult;
import io.moldau.cli.Main;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BulkProduceTest {
    private static final int DEFAULT_BATCH_BYTES = 16 << 10;
    private static final String INPUT =
            IntStream.range(0, 700)
                    .mapToObj(number -> number + "x".repeat(7_000) + "\n")
                    .collect(Collectors.joining());

    @TempDir Path directory;
    private final InProcessNodes nodes = new InProcessNodes();

    @BeforeEach
    void start() {
        nodes.start(1, Map.of("log.dir", directory.toString(), "admin.listen", "none"));
    }

    @AfterEach
    void stop() {
        nodes.close();
    }

    private String run(String line, String input) {
        return CommandResult.of(
                        line + " -b " + InProcessNodes.address(nodes.node(1)),
                        new ByteArrayInputStream(input.getBytes(UTF_8)))
                .assertSuccess();
    }

    /// Also checks that the topic has all lines, in their order.
    private int largestBatch(String topic, String topicOptions, String options) throws IOException {
        run("topics create " + topic + " --partitions 1" + topicOptions, "");
        run("produce " + topic + options, INPUT);
        assertThat(run("consume " + topic + " -e", "").strip()).isEqualTo(INPUT.strip());
        return largestBatch(topic);
    }

    private int largestBatch(String topic) throws IOException {
        var segment = directory.resolve(topic + "-0").resolve("0".repeat(20) + ".log");
        int largest = 0;
        for (var batch :
                MemoryRecords.readableRecords(ByteBuffer.wrap(Files.readAllBytes(segment)))
                        .batches()) {
            largest = Math.max(largest, batch.sizeInBytes());
        }
        return largest;
    }

    @Test
    void aLargeInputHasLargeBatchesWithinTheLimitsOfTheTopicAndTheUser() throws IOException {
        assertThat(largestBatch("usual", "", "")).isBetween(DEFAULT_BATCH_BYTES + 1, 512 << 10);
        assertThat(largestBatch("small", " -c max.message.bytes=100000", ""))
                .isLessThanOrEqualTo(50_000);
        assertThat(largestBatch("own", "", " -X batch.size=15000")).isLessThanOrEqualTo(15_000);
    }

    private String rejectionOf(String input, int limit) {
        run("topics create small --partitions 1 -c max.message.bytes=" + limit, "");
        return CommandResult.of(
                        "produce small -b " + InProcessNodes.address(nodes.node(1)),
                        new ByteArrayInputStream(input.getBytes(UTF_8)))
                .text();
    }

    @Test
    void stopsBeforeALargePipedLineThatTheTopicWouldReject() {
        assertThat(rejectionOf("a\nb\n" + "x".repeat(30_000) + "\nc\n", 20_000))
                .contains("Line 3: ", "max.message.bytes", "The 2 records before it were sent.");
        assertThat(run("consume small -e", "")).isEqualTo("a\nb\n");
    }

    @Test
    void namesTheLineThatTheBrokerFindsTooLarge() {
        assertThat(rejectionOf("x".repeat(2_000) + "\n", 1_000))
                .contains("Not all records", "Line 1: ");
    }

    @Test
    void theBatchesOfAllPartitionsFitInARequestOfTheDefaultSize() throws IOException {
        run("topics create wide --partitions 8", "");
        run("produce wide -p 0", INPUT);

        assertThat(largestBatch("wide")).isLessThanOrEqualTo((1 << 20) / 8);
    }

    @Test
    void saysWhatMayBeStoredAfterASignal(@TempDir Path output) throws Exception {
        run("topics create typed --partitions 1", "");
        var errors = output.resolve("errors");
        var process =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-XX:TieredStopAtLevel=1",
                                "-cp",
                                System.getProperty("java.class.path"),
                                Main.class.getName(),
                                "produce",
                                "typed",
                                "-b",
                                InProcessNodes.address(nodes.node(1)))
                        .redirectError(errors.toFile())
                        .start();
        try (var input = process.outputWriter(UTF_8)) {
            input.write("first line\n");
            input.flush();
            assertThat(run("consume typed -c 1", "")).isEqualTo("first line\n");

            process.toHandle().destroy();

            assertThat(process.waitFor()).isEqualTo(143);
        } finally {
            process.destroyForcibly();
        }
        assertThat(errors).content().contains("Interrupted, with ", "repeats");
    }
}
