package io.moldau.cli.records;

import io.moldau.broker.records.file.CsvRecordReader;
import io.moldau.broker.records.file.CsvRowReader;
import io.moldau.broker.records.file.InputRecord;
import io.moldau.broker.records.file.JsonRecordReader;
import io.moldau.broker.records.file.RecordReader;
import io.moldau.broker.records.registry.RegistrySnapshot;
import io.moldau.broker.records.registry.RegistryUnavailableException;
import io.moldau.broker.records.registry.SchemaLookupException;
import io.moldau.broker.records.registry.TopicRegistry;
import io.moldau.broker.records.value.CodecException;
import io.moldau.broker.validation.rule.ValidationRule;
import io.moldau.cli.common.BulkProducer;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.ClientOptions;
import io.moldau.cli.common.ExitStatus;
import io.moldau.cli.common.MoldauCommand;
import io.moldau.cli.common.ProduceResults;
import io.moldau.cli.common.ProducerLeaderWatch;
import io.moldau.cli.common.ProgressLine;
import io.moldau.cli.common.SignalNotice;
import io.moldau.cli.endpoint.ListenerRegistry;
import io.moldau.cli.text.Words;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntSupplier;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.AbstractRecords;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "produce",
        description = {
            "Produce records from standard input or a file: by default, each line is a record.",
            "If the topic has a subject in the schema registry, the lines are encoded with its schema.",
            "echo 'k1:hello' | moldau produce greetings -K :"
        })
public final class ProduceCommand extends MoldauCommand {
    private static final int DELIVERY_TIMEOUT_MS = 30_000;
    private static final int PROGRESS_RECORDS = 1_000;
    private static final int REPORTED_LINES_MAX = 20;

    private enum Format {
        LINES,
        JSON,
        CSV,
        CSV_ROWS;

        /// The parser also accepts this spelling.
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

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

    @Option(
            names = {"-i", "--input"},
            paramLabel = "FILE",
            description = "read this file, and check all of it before sending a record")
    private Path file;

    @Option(
            names = "--format",
            paramLabel = "lines|json|csv|csv-rows",
            description =
                    "json and csv read what consume and the console export; csv-rows sends each row of any table as an object")
    private Format format = Format.LINES;

    @Option(
            names = "--key-column",
            paramLabel = "NAME",
            description = "column of csv-rows that is also the key")
    private String keyColumn;

    @Option(
            names = "--csv-delimiter",
            paramLabel = "CHARACTER",
            description = "delimiter of the cells, if the first row leaves it open")
    private Character csvDelimiter;

    @Option(
            names = "--keep-partitions",
            description =
                    "use the partitions that json and csv name, instead of selecting them by key")
    private boolean keepsPartitions;

    @Mixin private ImportOptions importOptions;

    @Option(
            names = "--dry-run",
            description = "check all records against their schemas and the topic, and send none")
    private boolean isDryRun;

    @Mixin private EncodingOptions encoding;

    private ProduceInput source;
    private ListenerRegistry ownRegistry;
    private SubjectProbe probe;
    private CompletableFuture<Optional<String>> pairRefusal;
    private @Nullable TopicValidator validator;
    private ImportRetention retention;
    private InputRecord.Encoders encoders;
    private byte @Nullable [] commonKey;
    private Header[] commonHeaders;
    private final ProduceResults results = new ProduceResults();
    private int partitionCount;
    private int requestBytesMax;

    @Override
    protected int run() throws Exception {
        checkOptions();
        var properties =
                client.properties(
                        Map.of(
                                "max.block.ms", DELIVERY_TIMEOUT_MS,
                                "delivery.timeout.ms", DELIVERY_TIMEOUT_MS,
                                "compression.type", compression == null ? "none" : compression));
        var setting =
                ProducerConfig.configDef().configKeys().get(ProducerConfig.MAX_REQUEST_SIZE_CONFIG);
        requestBytesMax =
                (Integer)
                        ConfigDef.parseType(
                                setting.name,
                                properties.getOrDefault(setting.name, setting.defaultValue),
                                setting.type);
        try (var registry = encoding.registry(properties);
                var own = new ListenerRegistry(properties)) {
            ownRegistry = own;
            commonHeaders = parsedHeaders().toArray(Header[]::new);
            probe = new SubjectProbe(client, properties, topic, registry);

            encoders =
                    encoding.encoders(
                            TopicRegistry.of(
                                    registry,
                                    encoding.otherRegistry(properties),
                                    topic,
                                    probe::subjects),
                            List.of(commonHeaders),
                            this::printNotice);
            client.checkConnection(properties);
            // While the producer is created. The probe's connection also shows the role.
            CompletableFuture<?> probed =
                    encoders.value().dependsOnTopic()
                            ? probe.start()
                            : CompletableFuture.completedFuture(null);
            pairRefusal =
                    probed.handleAsync(
                            (_, _) ->
                                    probe.acceptsWrites() ? Optional.empty() : client.pairRefusal(),
                            task -> Thread.ofPlatform().daemon().name("role-probe").start(task));
            // Other lines are sent as they are read, also from a redirected file.
            source =
                    isImport()
                            ? ProduceInput.of(file, session().in())
                            : new ProduceInput(file, session().in(), -1);
            retention =
                    isImport()
                            ? importOptions.retention(client, topic)
                            : ImportRetention.unlimited(topic);
            return isDryRun ? dryRun(properties) : produce(properties);
        }
    }

    /// Reports each invalid line, up to a limit.
    private int dryRun(Properties properties) throws Exception {
        requirePrimary();
        var limits = TopicLimits.of(client, topic, properties);
        if (!limits.mayWrite()) {
            throw CliException.failure(
                    "No record can be sent: you are not authorized for Write on topic %s."
                            .formatted(topic));
        }
        encodeCommonKey();
        validator = newValidator();
        long valid = 0;
        int invalid = 0;
        try (var in = source.open()) {
            var reader = reader(in);
            while (invalid < REPORTED_LINES_MAX) {
                try {
                    var input = reader.next();
                    if (input == null) {
                        break;
                    }
                    if (!input.isUncommitted()) {
                        var record = record(limits::partitionCount, input);
                        limits.check(record);
                        validate(record);
                        retention.add(record);
                        valid++;
                    }
                } catch (CodecException failure) {
                    printNotice(
                            "moldau: Line %s: %s".formatted(reader.line(), failure.getMessage()));
                    invalid++;
                    if (!reader.canContinue() || failure instanceof RegistryUnavailableException) {
                        throw CliException.failure(
                                "The input was checked only up to this line. No record was sent.");
                    }
                }
            }
            printNoticeOf(reader);
        }
        if (invalid > 0) {
            throw CliException.failure(
                    "%s%s cannot be sent. No record was sent."
                            .formatted(
                                    invalid == REPORTED_LINES_MAX ? "At least " : "",
                                    Words.count(invalid, "record")));
        }
        retention.requireKept(this::printNotice);
        printNotice(
                "%s can be sent to %s. No record was sent."
                        .formatted(Words.count(valid, "record"), topic));
        if (!limits.hasSettings()) {
            printNotice(
                    "Not checked, because that needs DescribeConfigs on the topic: its max.message.bytes, and whether it is compacted and so needs keys.");
        }
        return ExitStatus.OK;
    }

    private int produce(Properties properties) throws Exception {
        try (var producer = new BulkProducer(properties, topic)) {
            requirePrimary();
            encodeCommonKey();
            long total = source.isRepeatable() ? check(producer, properties) : -1;
            try (var in = source.open();
                    var leaders =
                            new ProducerLeaderWatch(session(), producer::partitions, partition);
                    var _ = new SignalNotice(session(), this::describeInterruption)) {
                send(
                        producer,
                        leaders,
                        reader(in),
                        total,
                        new LargeRecordCheck(client, properties));
            }
        }
        return ExitStatus.OK;
    }

    private String describeInterruption() {
        return "moldau: Interrupted, with %s acknowledged. Records in flight may be stored too, so sending the input again repeats records."
                .formatted(Words.count(results.acknowledged(), "record"));
    }

    /// On a standby, the producer would wait for a topic that is never created.
    private void requirePrimary() {
        var refusal = pairRefusal.join();
        if (refusal.isPresent()) {
            throw CliException.failure(refusal.get() + " No record was sent.");
        }
    }

    private @Nullable TopicValidator newValidator() {
        var rule = ValidationRule.of(topic, probe.validation());
        return rule == null || !rule.rejects()
                ? null
                : new TopicValidator(rule, new RegistrySnapshot(ownRegistry));
    }

    /// Predicts the topic's validation. Only a dry run depends on the registry for that.
    private void validate(ProducerRecord<byte[], byte[]> record) {
        try {
            var invalid =
                    validator == null
                            ? null
                            : validator.check(record.key(), record.value(), record.headers());
            if (invalid != null) {
                throw new CodecException("The topic would reject it. " + invalid.message());
            }
        } catch (SchemaLookupException unknown) {
            if (isDryRun) {
                throw unknown;
            }
            validator = null;
            printNotice(
                    "The input was not checked against the topic's validation, so the broker may reject a part of it. "
                            + unknown.getMessage());
        }
    }

    private void encodeCommonKey() {
        if (key != null) {
            var keys = encoders.key().forText();
            commonKey = keys.explaining(() -> keys.encodeText(key));
        }
    }

    /// Whether the input has stored records, with their timestamps and partitions.
    private boolean isImport() {
        return format == Format.JSON || format == Format.CSV;
    }

    private void checkOptions() {
        require(key == null || delimiter == null, "Use either --key or --key-delimiter.");
        require(
                format == Format.LINES || (key == null && delimiter == null && !emptyIsNull),
                "--key, --key-delimiter and --empty-is-null need --format lines.");
        require(
                keyColumn == null || format == Format.CSV_ROWS,
                "--key-column needs --format csv-rows.");
        require(
                csvDelimiter == null || format == Format.CSV || format == Format.CSV_ROWS,
                "--csv-delimiter needs --format csv or csv-rows.");
        require(
                isImport() || !(keepsPartitions || importOptions.isSet()),
                "--keep-partitions, --new-timestamps and --accept-expiry need --format json or csv.");
        require(
                partition == null || !keepsPartitions,
                "Use either --partition or --keep-partitions.");
        // The JVM has replaced the bytes of an argument that it could not decode.
        require(
                Stream.concat(Stream.of(key, delimiter), headers.stream())
                        .noneMatch(text -> text != null && text.indexOf('\ufffd') >= 0),
                "--key, --key-delimiter or --header has bytes that are not text in the locale's encoding. Use a UTF-8 locale, or --format json, which takes any bytes in Base64.");
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw CliException.usage(message);
        }
    }

    private void printNoticeOf(RecordReader reader) {
        if (reader instanceof LineRecordReader lines) {
            lines.notice().ifPresent(this::printNotice);
        }
    }

    private RecordReader reader(InputStream in) throws IOException {
        return switch (format) {
            case LINES -> new LineRecordReader(in, delimiter, emptyIsNull, encoders);
            case JSON -> new JsonRecordReader(in, encoders);
            case CSV -> new CsvRecordReader(in, csvDelimiter, encoders);
            case CSV_ROWS -> new CsvRowReader(in, csvDelimiter, keyColumn, encoders);
        };
    }

    /// Reads the whole file, and returns the number of records to send.
    private long check(BulkProducer producer, Properties properties) throws Exception {
        var limits = TopicLimits.find(client, topic, properties);
        validator = limits.isPresent() ? newValidator() : null;
        try (var in = source.open()) {
            var reader = reader(in);
            long count = 0;
            try {
                for (var input = reader.next(); input != null; input = reader.next()) {
                    var record = record(() -> producer.partitions().size(), input);
                    if (!input.isUncommitted()) {
                        limits.ifPresent(each -> each.check(record));
                        validate(record);
                        retention.add(record);
                        count++;
                    }
                }
            } catch (CodecException invalid) {
                throw invalidInput(reader, invalid, 0);
            }
            retention.requireKept(this::printNotice);
            printNoticeOf(reader);
            return count;
        }
    }

    /// @param total -1 if it is unknown
    private void send(
            BulkProducer producer,
            ProducerLeaderWatch leaders,
            RecordReader reader,
            long total,
            LargeRecordCheck largeRecords)
            throws IOException {
        var progress = new ProgressLine(session());
        IntSupplier partitions = () -> producer.partitions().size();
        long skipped = 0;
        CodecException invalid = null;
        try {
            for (long read = 1; !results.hasFailed(); read++) {
                var input = reader.next();
                if (input == null) {
                    break;
                }
                if (input.isUncommitted()) {
                    skipped++;
                } else {
                    var record = record(partitions, input);
                    if (total < 0) {
                        retention.requireKept(record);
                        largeRecords.check(record);
                    }
                    results.send(producer, record, reader.line());
                    if (!results.hasFailed()) {
                        leaders.afterSend();
                    }
                }
                if (read % PROGRESS_RECORDS == 0 && (total >= 0 || session().terminal())) {
                    progress.show(
                            results.acknowledged()
                                    + (total < 0 ? "" : " of " + total)
                                    + " records sent");
                }
            }
        } catch (CodecException e) {
            invalid = e;
        }
        producer.flush();
        progress.clear();
        var failure = results.report(this::printNotice);
        if (failure != null) {
            throw CliException.failure(
                    "Not all records were produced to %s: %s %s"
                            .formatted(
                                    topic, failure, describeAcknowledged(results.acknowledged())));
        }
        if (invalid != null) {
            throw invalidInput(reader, invalid, results.acknowledged());
        }
        if (total < 0) {
            printNoticeOf(reader);
        }
        if (skipped > 0) {
            printNotice(
                    "Skipped %s of aborted or open transactions."
                            .formatted(Words.count(skipped, "record")));
        }
        if (session().terminal()) {
            printNotice(
                    session()
                            .dim(
                                    "%s sent to %s"
                                            .formatted(
                                                    Words.count(results.acknowledged(), "record"),
                                                    topic)));
        }
    }

    private static String describeAcknowledged(long count) {
        if (count == 0) {
            return "None of them was acknowledged.";
        }
        return count == 1
                ? "1 was acknowledged, which need not be the first one."
                : "%s were acknowledged, which need not be the first ones.".formatted(count);
    }

    private static CliException invalidInput(
            RecordReader reader, CodecException invalid, long sent) {
        return CliException.failure(
                "Line %s: %s %s"
                        .formatted(
                                reader.line(),
                                invalid.getMessage(),
                                sent == 0
                                        ? "No record was sent."
                                        : sent == 1
                                                ? "The record before it was sent."
                                                : "The %s records before it were sent."
                                                        .formatted(sent)));
    }

    private ProducerRecord<byte[], byte[]> record(IntSupplier partitions, InputRecord input) {
        if (keepsPartitions && input.partition() == null) {
            throw new CodecException("--keep-partitions needs a partition in each record.");
        }
        var target = keepsPartitions ? input.partition() : partition;
        // The producer would wait for the partition until its timeout.
        if (target != null && partitionCount == 0) {
            partitionCount = partitions.getAsInt();
        }
        if (target != null && target >= partitionCount) {
            throw new CodecException(
                    "Topic %s has no partition %s; its partition count is %s."
                            .formatted(topic, target, partitionCount));
        }
        var record =
                new ProducerRecord<>(
                        topic,
                        target,
                        importOptions.timestampMs(input.timestampMs()),
                        key == null ? input.key() : commonKey,
                        input.value(),
                        input.headers().isEmpty() ? null : input.headers());
        for (var header : commonHeaders) {
            record.headers().add(header);
        }
        // The producer's own estimate, with which it would reject the record after sending earlier
        // ones.
        int bytes =
                AbstractRecords.estimateSizeInBytesUpperBound(
                        RecordBatch.CURRENT_MAGIC_VALUE,
                        CompressionType.NONE,
                        record.key(),
                        record.value(),
                        record.headers().toArray());
        if (bytes > requestBytesMax && !input.isUncommitted()) {
            throw new CodecException(
                    "It needs %s bytes, but max.request.size is %s. Raise it with -X max.request.size=BYTES."
                            .formatted(bytes, requestBytesMax));
        }
        return record;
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
}
