package io.moldau.cli.common;

import io.moldau.cli.text.Table;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.InvalidTimestampException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// The results of the records that a command has produced from its input. Thread-safe.
///
/// A broker names each invalid record of a batch (KIP-467). The producer gives each of them an
/// exception of its own, and the others of the batch one that does not say why.
@NullMarked
public final class ProduceResults {
    private static final int LINES_MAX = 20;

    private final TreeMap<Long, Exception> invalidLines = new TreeMap<>();
    private volatile @Nullable Exception firstFailure;
    private @Nullable Exception lastInvalid;
    private @Nullable Exception ofWholeBatch;
    private long firstFailedLine;
    private long invalid;
    private long acknowledged;

    /// Sends the record of a line, and adds its result when it is known.
    public void send(BulkProducer producer, ProducerRecord<byte[], byte[]> record, long line) {
        try {
            producer.send(record, forLine(line));
        } catch (KafkaException failure) {
            // For a moment after a denied producer id, the producer throws instead of calling back.
            if (!isDeniedProducerId(failure)) {
                throw failure;
            }
            add(line, failure);
        }
    }

    /// Returns the callback for the record of a line.
    Callback forLine(long line) {
        return (_, failure) -> add(line, failure);
    }

    @SuppressWarnings("ReferenceEquality") // The records of a batch can share an exception.
    private synchronized void add(long line, @Nullable Exception failure) {
        if (failure == null) {
            acknowledged++;
            return;
        }
        if (firstFailure == null) {
            firstFailure = failure;
            firstFailedLine = line;
        }
        if (failure == lastInvalid) {
            ofWholeBatch = failure;
        } else if (failure instanceof InvalidRecordException
                || failure instanceof InvalidTimestampException) {
            lastInvalid = failure;
            invalid++;
            invalidLines.put(line, failure);
            if (invalidLines.size() > LINES_MAX) {
                invalidLines.pollLastEntry();
            }
        }
    }

    public boolean hasFailed() {
        return firstFailure != null;
    }

    public synchronized long acknowledged() {
        return acknowledged;
    }

    /// Prints the first invalid lines, and returns why records have failed, or null if none has.
    public synchronized @Nullable String report(Consumer<String> notices) {
        var failure = ofWholeBatch != null ? ofWholeBatch : firstFailure;
        if (failure instanceof RecordTooLargeException && invalid == 0) {
            // The producer splits a rejected batch until the record is alone.
            return describe(Map.entry(firstFailedLine, failure));
        }
        if (failure == null || ofWholeBatch != null || invalid == 0) {
            return failure == null ? null : messageOf(failure);
        }
        if (invalid == 1) {
            return describe(invalidLines.firstEntry()) + " Its whole batch was rejected.";
        }
        invalidLines.entrySet().forEach(each -> notices.accept("moldau: " + describe(each)));
        return "The broker rejected %s invalid records, and the others of their batches."
                .formatted(invalid);
    }

    private static String describe(Map.Entry<Long, Exception> line) {
        return "Line %s: %s".formatted(line.getKey(), Table.printable(messageOf(line.getValue())));
    }

    private static boolean isDeniedProducerId(Exception failure) {
        return CliErrors.unwrap(failure) instanceof ClusterAuthorizationException;
    }

    private static String messageOf(Exception failure) {
        // A broker gives a producer id only to a user that may write some topic.
        var cause =
                isDeniedProducerId(failure)
                        ? new AuthorizationException(
                                "You are not authorized for Write on the topic.")
                        : failure;
        return String.valueOf(CliErrors.toCliException(cause).getMessage());
    }
}
