package io.moldau.benchmarks.compare;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/// A consumer that reads a topic from its start again and again. It has its own JVM, so that its
/// garbage collections do not count as another client's latency. It ends with its standard input.
final class ReplayProcess implements AutoCloseable {
    static final int PAUSED = 0;
    static final int UNLIMITED = Integer.MAX_VALUE;
    private static final long PAUSE_MS = 5;

    private final Process process;
    private final PrintStream commands;
    private final BufferedReader replies;

    /// Starts the process, paused.
    ReplayProcess(String bootstrapServers, String topic) throws IOException {
        process =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-Xmx512m",
                                "-XX:+UseSerialGC",
                                "-Dorg.slf4j.simpleLogger.defaultLogLevel=error",
                                "-cp",
                                System.getProperty("java.class.path"),
                                ReplayProcess.class.getName(),
                                bootstrapServers,
                                topic)
                        .redirectError(ProcessBuilder.Redirect.INHERIT)
                        .start();
        commands = new PrintStream(process.getOutputStream(), true, StandardCharsets.US_ASCII);
        replies = process.inputReader(StandardCharsets.US_ASCII);
    }

    /// Sets the rate, and returns the bytes that were read since the previous call.
    long setRate(int megabytesPerSecond) throws IOException {
        commands.println(megabytesPerSecond);
        var reply = replies.readLine();
        if (reply == null) {
            throw new IOException("the replaying consumer has exited");
        }
        return Long.parseLong(reply);
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }

    public static void main(String[] arguments) throws IOException {
        var rate = new AtomicInteger(PAUSED);
        var bytes = new AtomicLong();
        var partitions = Clients.partitions(arguments[1], RecordWorkloads.PARTITIONS);
        Thread.ofPlatform()
                .daemon()
                .start(() -> {
                    try {
                        replay(arguments[0], partitions, rate, bytes);
                    } catch (InterruptedException | RuntimeException e) {
                        System.err.println("the replay failed: " + e);
                        System.exit(1);
                    }
                });
        var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.US_ASCII));
        for (var line = input.readLine(); line != null; line = input.readLine()) {
            rate.set(Integer.parseInt(line));
            System.out.println(bytes.getAndSet(0));
        }
    }

    private static void replay(
            String bootstrapServers,
            List<TopicPartition> partitions,
            AtomicInteger rate,
            AtomicLong bytes)
            throws InterruptedException {
        var settings = Map.<String, Object>of("bootstrap.servers", bootstrapServers);
        try (var consumer =
                new KafkaConsumer<>(
                        settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            var ends = consumer.endOffsets(partitions);
            long dueNs = System.nanoTime();
            while (true) {
                int megabytesPerSecond = rate.get();
                if (megabytesPerSecond == PAUSED || dueNs - System.nanoTime() > 0) {
                    Thread.sleep(PAUSE_MS);
                    continue;
                }
                var records = consumer.poll(Clients.POLL_TIMEOUT);
                long size = (long) records.count() * RecordWorkloads.RECORD_BYTES;
                bytes.addAndGet(size);
                // Time that was lost is made up only for the length of one poll.
                dueNs =
                        Math.max(dueNs, System.nanoTime() - Clients.POLL_TIMEOUT.toNanos())
                                + size * 1_000 / megabytesPerSecond;
                for (var partition : records.partitions()) {
                    if (consumer.position(partition) >= ends.get(partition)) {
                        consumer.seek(partition, 0);
                    }
                }
            }
        }
    }
}
