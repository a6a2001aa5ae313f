package io.moldau.cli.compat;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.cli.common.BulkProducer;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.CliSession;
import io.moldau.cli.common.ClientOptions;
import io.moldau.cli.common.ExitStatus;
import io.moldau.cli.common.ProduceResults;
import io.moldau.cli.common.ProducerLeaderWatch;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.jspecify.annotations.Nullable;

/// `kafka-console-producer`; see [KafkaTool].
///
/// Lines are held as ISO 8859-1, one character for each byte, so that any bytes pass unchanged.
/// Like the tool of Kafka that scripts expect, it applies no schema.
final class KafkaConsoleProducer {
    static final Set<String> FLAGS =
            Set.of(
                    "--topic",
                    "--property",
                    "--reader-property",
                    "--sync",
                    "--line-reader",
                    "--compression-codec",
                    "--request-required-acks");

    private static final int DELIVERY_TIMEOUT_MS = 30_000;

    private final CliSession session;
    private final KafkaToolArgs args;
    private final String topic;
    private final Map<String, String> properties = new HashMap<>();
    private long lineNumber;

    KafkaConsoleProducer(CliSession session, KafkaToolArgs args) {
        this.session = session;
        this.args = args;
        topic = args.required("--topic");
        args.properties("--property", "--reader-property")
                .forEach((name, value) ->
                        properties.put(name, new String(value.getBytes(UTF_8), ISO_8859_1)));
    }

    int run(ClientOptions client) throws IOException {
        var defaults = new HashMap<String, Object>();
        defaults.put("client.id", "console-producer");
        defaults.put("max.block.ms", DELIVERY_TIMEOUT_MS);
        defaults.put("delivery.timeout.ms", DELIVERY_TIMEOUT_MS);
        var settings = client.properties(defaults);
        args.value("--compression-codec")
                .ifPresent(codec ->
                        settings.put("compression.type", codec.isEmpty() ? "gzip" : codec));
        args.value("--request-required-acks").ifPresent(acks -> settings.put("acks", acks));
        client.checkConnection(settings);

        var results = new ProduceResults();
        var in = new BufferedReader(new InputStreamReader(session.in(), ISO_8859_1));
        try (var producer = new BulkProducer(settings, topic);
                var leaders = new ProducerLeaderWatch(session, producer::partitions, null)) {
            String text;
            while (!results.hasFailed() && (text = readLine(in)) != null) {
                results.send(producer, record(text), lineNumber);
                if (!results.hasFailed()) {
                    leaders.afterSend();
                }
                if (args.has("--sync")) {
                    producer.flush();
                }
            }
            producer.flush();
        }
        var failure = results.report(session.err()::println);
        if (failure != null) {
            throw CliException.failure(
                    "Not all records were produced to %s: %s".formatted(topic, failure));
        }
        return ExitStatus.OK;
    }

    private @Nullable String readLine(BufferedReader in) throws IOException {
        var console = session.terminal() ? System.console() : null;
        if (console != null && console.isTerminal()) {
            session.out().print(">");
            session.out().flush();
        }
        lineNumber++;
        return in.readLine();
    }

    /// A line is `headers`, `key` and `value`, of which the first two are optional.
    private ProducerRecord<byte[], byte[]> record(String text) {
        var headers = split(text, "parse.headers", "headers.delimiter");
        var key = split(headers.rest(), "parse.key", "key.separator");
        return new ProducerRecord<>(
                topic, null, bytes(key.field()), bytes(key.rest()), headers(headers.field()));
    }

    private record Split(@Nullable String field, @Nullable String rest) {}

    private Split split(String text, String enabledBy, String separatorName) {
        if (!isTrue(enabledBy)) {
            return new Split(null, text);
        }
        return split(
                text,
                separatorName,
                properties.getOrDefault(separatorName, "\t"),
                new Split(null, text));
    }

    /// @param ignored the result if the separator is missing and `ignore.error` is set
    private Split split(String text, String separatorName, String separator, Split ignored) {
        int at = text.indexOf(separator);
        if (at >= 0) {
            return new Split(text.substring(0, at), text.substring(at + separator.length()));
        }
        if (isTrue("ignore.error")) {
            return ignored;
        }
        throw CliException.failure(
                "Line %s does not contain the %s.".formatted(lineNumber, separatorName));
    }

    private List<Header> headers(@Nullable String text) {
        var headers = new ArrayList<Header>();
        if (bytes(text) == null) {
            return headers;
        }
        var keySeparator = properties.getOrDefault("headers.key.separator", ":");
        for (var pair :
                text.split(Pattern.quote(properties.getOrDefault("headers.separator", ",")), -1)) {
            var header = split(pair, "headers.key.separator", keySeparator, new Split(pair, null));
            var name = new String(header.field().getBytes(ISO_8859_1), UTF_8);
            headers.add(new RecordHeader(name, bytes(header.rest())));
        }
        return headers;
    }

    private byte @Nullable [] bytes(@Nullable String field) {
        return field == null || field.equals(properties.get("null.marker"))
                ? null
                : field.getBytes(ISO_8859_1);
    }

    private boolean isTrue(String property) {
        return Boolean.parseBoolean(properties.get(property));
    }
}
