package io.moldau.cli.records;

import io.moldau.cli.common.ByteClients;
import io.moldau.cli.common.CliErrors;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.ClientOptions;
import io.moldau.cli.common.ExitStatus;
import io.moldau.cli.common.MoldauCommand;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "produce",
        description = {
            "Produce each line of standard input as a record.",
            "echo 'k1:hello' | moldau produce greetings -K :"
        })
public final class ProduceCommand extends MoldauCommand {
    private static final int DELIVERY_TIMEOUT_MS = 30_000;

    @Mixin private ClientOptions client;

    @Parameters(paramLabel = "TOPIC", description = "topic to produce to")
    private String topic;

    @Option(
            names = {"-K", "--key-delimiter"},
            paramLabel = "TEXT",
            description = "delimiter between the key and the value in each line")
    private String delimiter;

    @Option(
            names = {"-k", "--key"},
            paramLabel = "KEY",
            description = "key of all records")
    private String key;

    @Option(
            names = {"-H", "--header"},
            paramLabel = "NAME=VALUE",
            description = "header to add to every record; repeatable")
    private final List<String> headers = new ArrayList<>();

    @Option(
            names = {"-p", "--partition"},
            paramLabel = "N",
            description = "produce to this partition regardless of the key")
    private Integer partition;

    @Option(
            names = {"-z", "--compression"},
            paramLabel = "CODEC",
            description = "none, gzip, snappy, lz4 or zstd")
    private String compression;

    @Option(
            names = {"-Z", "--empty-is-null"},
            description = "send an empty value as null (a tombstone)")
    private boolean emptyIsNull;

    @Override
    protected int run() throws IOException {
        if (key != null && delimiter != null) {
            throw CliException.usage("Use either --key or --key-delimiter.");
        }
        var properties =
                client.properties(
                        Map.of(
                                "max.block.ms", DELIVERY_TIMEOUT_MS,
                                "delivery.timeout.ms", DELIVERY_TIMEOUT_MS,
                                "compression.type", compression == null ? "none" : compression));
        var recordHeaders = parsedHeaders();
        client.checkConnection(properties);
        long sent;
        try (var producer = ByteClients.producer(properties)) {
            sent = sendLines(producer, recordHeaders);
        }
        if (session().terminal()) {
            printNotice(session().dim("%s records sent to %s".formatted(sent, topic)));
        }
        return ExitStatus.OK;
    }

    private long sendLines(KafkaProducer<byte[], byte[]> producer, List<Header> recordHeaders)
            throws IOException {
        var firstFailure = new AtomicReference<Exception>();
        var in = new BufferedInputStream(session().in(), 1 << 16);
        var buffer = new ByteArrayOutputStream();
        long sent = 0;
        while (firstFailure.get() == null) {
            byte[] line = readLine(in, buffer);
            if (line == null) {
                break;
            }
            var _ = // The callback handles the result.
                    producer.send(
                            record(line, sent + 1, recordHeaders),
                            (_, failure) -> firstFailure.compareAndSet(null, failure));
            sent++;
        }
        producer.flush();
        var failure = firstFailure.get();
        if (failure != null) {
            throw CliException.failure(
                    "Not all records were produced to %s: %s"
                            .formatted(topic, CliErrors.toCliException(failure).getMessage()));
        }
        return sent;
    }

    private ProducerRecord<byte[], byte[]> record(
            byte[] line, long number, List<Header> recordHeaders) {
        byte[] recordKey = key == null ? null : key.getBytes(StandardCharsets.UTF_8);
        byte[] value = line;
        if (delimiter != null) {
            byte[] delimiterBytes = delimiter.getBytes(StandardCharsets.UTF_8);
            int at = indexOf(line, delimiterBytes);
            if (at < 0) {
                throw CliException.failure(
                        "Line %s has no key: it does not contain the delimiter %s."
                                .formatted(number, delimiter));
            }
            recordKey = Arrays.copyOfRange(line, 0, at);
            value = Arrays.copyOfRange(line, at + delimiterBytes.length, line.length);
        }
        return new ProducerRecord<>(
                topic,
                partition,
                recordKey,
                emptyIsNull && value.length == 0 ? null : value,
                recordHeaders);
    }

    private List<Header> parsedHeaders() {
        var parsed = new ArrayList<Header>();
        for (var header : headers) {
            var parts = header.split("=", 2);
            var value = parts.length == 1 ? null : parts[1].getBytes(StandardCharsets.UTF_8);
            parsed.add(new RecordHeader(parts[0], value));
        }
        return parsed;
    }

    /// @return -1 if the line does not contain the bytes
    private static int indexOf(byte[] line, byte[] target) {
        for (int i = 0; i <= line.length - target.length; i++) {
            if (Arrays.equals(line, i, i + target.length, target, 0, target.length)) {
                return i;
            }
        }
        return -1;
    }

    /// Reads a line as bytes, so that binary data passes through unchanged.
    ///
    /// @param line a reusable buffer
    /// @return the line without its line feed; null at the end of the input
    private static byte @Nullable [] readLine(InputStream in, ByteArrayOutputStream line)
            throws IOException {
        line.reset();
        int b = in.read();
        if (b < 0) {
            return null;
        }
        while (b >= 0 && b != '\n') {
            line.write(b);
            b = in.read();
        }
        return line.toByteArray();
    }
}
