package io.moldau.cli.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.broker.records.codec.CodecOptions;
import io.moldau.broker.records.codec.Decodability;
import io.moldau.broker.records.codec.Decoded;
import io.moldau.broker.records.codec.Decoder;
import io.moldau.broker.records.codec.RecordView;
import io.moldau.broker.records.file.RecordCsv;
import io.moldau.broker.records.file.RecordJson;
import io.moldau.broker.records.filter.RecordSelector;
import io.moldau.broker.records.filter.Verdict;
import io.moldau.broker.records.registry.CachingRegistryClient;
import io.moldau.broker.records.registry.RegistryUnavailableException;
import io.moldau.broker.records.registry.SchemaLookupException;
import io.moldau.broker.records.registry.TopicRegistry;
import io.moldau.broker.records.registry.TopicSchemas;
import io.moldau.broker.records.registry.TopicSchemas.Permissions;
import io.moldau.broker.records.value.CodecException;
import io.moldau.broker.records.value.RecordPart;
import io.moldau.broker.records.value.ValueBudget;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.CliSession;
import io.moldau.cli.common.ExitStatus;
import io.moldau.cli.text.RecordFormat;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.jspecify.annotations.Nullable;

/// Selects, decodes and prints the records of `consume`, and reports those that it cannot.
final class RecordPrinter {
    private static final int REPORTED_RECORDS_MAX = 10;

    enum Format {
        TABLE,
        JSON,
        CSV
    }

    private final CliSession session;
    private final Format format;
    private final RecordFormat text;
    private final RecordSelector selector;

    private final Function<String, TopicRegistry> registryOf;
    private final Map<RecordPart, CodecOptions> options = new EnumMap<>(RecordPart.class);
    private final Map<String, RecordView.Decoders> decodersByTopic = new HashMap<>();

    /// The parts that are printed in their decoded form.
    private final Set<RecordPart> decodedParts = EnumSet.noneOf(RecordPart.class);

    private final Set<String> reportedGuesses = new HashSet<>();
    private RecordView.@Nullable Position current;
    private boolean movesGroup;
    private boolean stopsAtOmission;
    private long examined;
    private long printed;
    private long failed;
    private long withoutField;
    private @Nullable String missingField;

    /// @param text the format of a record for [Format#TABLE]
    /// @param registryOf returns `registry` for a topic
    RecordPrinter(
            CliSession session,
            Format format,
            RecordFormat text,
            RecordSelector selector,
            FormatOptions formats,
            CachingRegistryClient registry,
            Function<String, TopicRegistry> registryOf) {
        this.session = session;
        this.format = format;
        this.text = text;
        this.selector = selector;

        this.registryOf = registryOf;
        for (var part : RecordPart.values()) {
            options.put(part, formats.of(part));
            options.get(part).requireType();
            if (options.get(part).needsRegistry() && !registry.exists()) {
                throw FormatOptions.noSchema(options.get(part));
            }
            // Another program gets the bytes unchanged, unless it asks for a format.
            boolean isShown = text.hasField(part == RecordPart.KEY ? 'k' : 's');
            if (format != Format.TABLE
                    || (isShown && (formats.isSet(part) || session.terminal()))) {
                decodedParts.add(part);
            }
        }
    }

    /// From now on, a record that cannot be printed stops the command, because a group's position
    /// would pass it.
    ///
    /// @param skipsUndecodable whether only a schema that the registry withholds does that
    void onMovingGroup(boolean skipsUndecodable) {
        movesGroup = true;
        stopsAtOmission = !skipsUndecodable;
    }

    /// Whether the content of a record can stop the command.
    boolean canStop() {
        return !selector.selectsAll() || !decodedParts.isEmpty();
    }

    private RecordView.Decoders decoders(String topic) {
        var decoders = decodersByTopic.get(topic);
        if (decoders == null) {
            var source = registryOf.apply(topic);
            decoders =
                    new RecordView.Decoders(
                            decoder(source, RecordPart.KEY), decoder(source, RecordPart.VALUE));
            decodersByTopic.put(topic, decoders);
        }
        return decoders;
    }

    private Decoder decoder(TopicRegistry source, RecordPart part) {
        return new Decoder(
                options.get(part),
                new TopicSchemas(source, part, this::onSlowRegistry, Permissions.ALL));
    }

    /// Lets the formats be guessed from the records that are about to be printed.
    void sample(ConsumerRecords<byte[], byte[]> records) {
        if (!canStop()) {
            return;
        }
        for (var partition : records.partitions()) {
            var decoders = decoders(partition.topic());
            for (var record : records.records(partition)) {
                if (!decoders.needsSample()) {
                    break;
                }
                decoders.addToSample(
                        wrap(record.key()), wrap(record.value()), record.headers().toArray());
            }
        }
    }

    private boolean onSlowRegistry() {
        notice(
                "The schema registry has not responded yet; waiting for up to %s s."
                        .formatted(CachingRegistryClient.TIMEOUT.toSeconds()));
        return true;
    }

    void printHeader(OutputStream out) throws IOException {
        if (format == Format.CSV) {
            out.write(RecordCsv.HEADER.getBytes(UTF_8));
        }
    }

    /// Throws as [#print] would for a selected record, but prints and counts nothing.
    void check(ConsumerRecord<byte[], byte[]> record) {
        var view = viewOf(record);
        var cause = failureOf(decode(view, RecordPart.KEY), decode(view, RecordPart.VALUE));
        if (cause != null) {
            requireContinuation(cause, format == Format.TABLE);
        }
        if (format == Format.CSV && !fitsInRow(record)) {
            requireContinuation(tooLargeForRow(), true);
        }
    }

    /// Returns false if the record is left out.
    ///
    /// @throws CliException if the command must stop before the record
    boolean print(ConsumerRecord<byte[], byte[]> record, RecordOutput out) throws IOException {
        examined++;
        if (!canStop()) {
            text.write(record, out, out.literals());
            printed++;
            return true;
        }
        var view = viewOf(record);
        if (!isSelected(view)) {
            return false;
        }
        var key = decode(view, RecordPart.KEY);
        var value = decode(view, RecordPart.VALUE);
        if (selector.selectsOnlyUndecodable()) {
            // The user has asked for these records, so their bytes are printed, without a failure.
            key = key instanceof Decoded.Failed ? null : key;
            value = value instanceof Decoded.Failed ? null : value;
            if (format != Format.JSON && view.check() instanceof Decodability.Fails(var reason)) {
                notice(reason.getMessage());
            }
        }
        var cause = failureOf(key, value);
        if (cause != null) {
            // JSON and CSV have the bytes of such a record.
            onFailure(cause, format == Format.TABLE);
        }
        switch (format) {
            case JSON -> RecordJson.write(view, null, out.json());
            case CSV -> {
                if (!fitsInRow(record)) {
                    onFailure(tooLargeForRow(), true);
                    return false;
                }
                out.write(RecordCsv.row(view, null).getBytes(UTF_8));
            }
            case TABLE -> {
                if (cause != null) {
                    return false;
                }
                text.write(withDecodedParts(record, key, value), out, out.literals());
            }
        }
        printed++;
        return true;
    }

    private RecordView viewOf(ConsumerRecord<byte[], byte[]> record) {
        current =
                new RecordView.Position(
                        record.topic(), record.partition(), record.offset(), record.timestamp());
        return new RecordView(
                current,
                wrap(record.key()),
                wrap(record.value()),
                record.headers().toArray(),
                decoders(record.topic()));
    }

    /// Returns null if the part is null, or is not printed in its decoded form.
    private @Nullable Decoded decode(RecordView view, RecordPart part) {
        if (!decodedParts.contains(part)) {
            return null;
        }
        // Another program may produce the text again, and does not get the bytes with it.
        boolean replacesBytes = format == Format.TABLE && !session.terminal();
        return replacesBytes ? view.lossless(part) : view.decoded(part);
    }

    private boolean isSelected(RecordView view) {
        var verdict = selector.test(view);
        if (verdict instanceof Verdict.Undecided(var cause)) {
            onFailure(cause, true);
        } else if (verdict instanceof Verdict.MissingField(var message) && withoutField++ == 0) {
            missingField = message;
        }
        return verdict instanceof Verdict.Match;
    }

    /// Returns why a part does not have the format that the user selected, or else null.
    private static @Nullable CodecException failureOf(
            @Nullable Decoded key, @Nullable Decoded value) {
        var ofKey = failureOf(key);
        return ofKey != null ? ofKey : failureOf(value);
    }

    private static @Nullable CodecException failureOf(@Nullable Decoded part) {
        return part instanceof Decoded.Failed(var cause, var isGuess)
                        && (!isGuess || cause instanceof SchemaLookupException)
                ? cause
                : null;
    }

    private static boolean fitsInRow(ConsumerRecord<byte[], byte[]> record) {
        return (long) record.serializedKeySize() + record.serializedValueSize()
                <= ValueBudget.BYTES_MAX;
    }

    private static CodecException tooLargeForRow() {
        return new CodecException(
                "The record exceeds %s MiB, the limit for CSV; use --format json."
                        .formatted(ValueBudget.BYTES_MAX >> 20));
    }

    private ConsumerRecord<byte[], byte[]> withDecodedParts(
            ConsumerRecord<byte[], byte[]> record, @Nullable Decoded key, @Nullable Decoded value) {
        return new ConsumerRecord<>(
                record.topic(),
                record.partition(),
                record.offset(),
                record.timestamp(),
                record.timestampType(),
                record.serializedKeySize(),
                record.serializedValueSize(),
                shown(RecordPart.KEY, record.key(), key),
                shown(RecordPart.VALUE, record.value(), value),
                record.headers(),
                Optional.empty());
    }

    private byte @Nullable [] shown(
            RecordPart part, byte @Nullable [] bytes, @Nullable Decoded decoded) {
        if (decoded instanceof Decoded.Value value) {
            if (value.isGuess() && reportedGuesses.add(part.label() + value.format())) {
                notice(
                        "The %s is shown as %s, which is a guess; --%s-format selects the format."
                                .formatted(part.label(), value.format().label(), part.label()));
            }
            return value.text().getBytes(UTF_8);
        }
        if (decoded instanceof Decoded.Failed failure
                && reportedGuesses.size() < REPORTED_RECORDS_MAX
                && reportedGuesses.add(failure.message())) {
            notice(failure.message() + " Its bytes are printed.");
        }
        return bytes;
    }

    /// A record whose schema is unavailable could be decoded later, so it is never skipped.
    private void requireContinuation(CodecException cause, boolean isOmitted) {
        if (cause instanceof RegistryUnavailableException
                || (movesGroup && cause instanceof SchemaLookupException)) {
            throw CliException.failure(current.describe(cause.getMessage()));
        }
        if (isOmitted && stopsAtOmission) {
            throw CliException.failure(
                    current.describe(cause.getMessage())
                            + " Stopped before this record, so that the group does not lose it. Correct the options, or add --skip-undecodable.");
        }
    }

    private void onFailure(CodecException cause, boolean isOmitted) {
        requireContinuation(cause, isOmitted);
        if (++failed <= REPORTED_RECORDS_MAX) {
            notice(cause.getMessage());
        } else if (failed == REPORTED_RECORDS_MAX + 1) {
            session.err().println("moldau: Further such records are only counted.");
        }
    }

    private void notice(String message) {
        session.err().println("moldau: " + current.describe(message));
    }

    long printed() {
        return printed;
    }

    /// Reports the records that were left out, and returns the exit status.
    int finish() {
        if (printed == 0 && withoutField > 0) {
            session.err()
                    .println(
                            "moldau: No record matches, and %s of %s lack a field that the filter reads, or have null in it: %s"
                                    .formatted(withoutField, examined, missingField));
        }
        if (failed > 0) {
            session.err()
                    .println(
                            "moldau: %s of %s records could not be decoded or compared."
                                    .formatted(failed, examined));
        }
        return failed > 0 ? ExitStatus.FAILURE : ExitStatus.OK;
    }

    private static @Nullable ByteBuffer wrap(byte @Nullable [] bytes) {
        return bytes == null ? null : ByteBuffer.wrap(bytes);
    }
}
