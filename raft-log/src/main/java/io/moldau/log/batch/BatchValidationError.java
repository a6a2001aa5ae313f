package io.moldau.log.batch;

import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/// The reason why a batch is rejected: a Kafka error code and a message for the client.
///
/// @param records the invalid records; empty if the error applies to the whole batch
public record BatchValidationError(Errors error, String message, List<RecordError> records) {
    /// The maximum number of record errors that are reported to the client.
    public static final int RECORDS_MAX = 1000;

    /// An invalid record.
    ///
    /// @param index its zero-based index in the batch
    public record RecordError(int index, String message) {}

    /// @param count the number of invalid records, of which `records` are the first
    public static BatchValidationError ofRecords(
            Errors error, int count, List<RecordError> records) {
        var first = records.getFirst();
        return new BatchValidationError(
                error,
                "%s record(s) rejected; record %s: %s"
                        .formatted(count, first.index(), first.message()),
                List.copyOf(records));
    }

    static BatchValidationError of(Errors error, String message) {
        return new BatchValidationError(error, message, List.of());
    }
}
