package io.moldau.broker.admin.model;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reading and producing records. Reading joins no group and commits no offset.
public final class RecordModel {
    private RecordModel() {}

    /// Where a read starts. `NEWEST` reads backward, and the others read forward.
    public enum ReadFrom {
        NEWEST,
        OLDEST,
        OFFSET,
        TIME
    }

    public enum SearchScope {
        ALL,
        KEY,
        VALUE,
        HEADERS
    }

    /// The records to read. The components are query parameters.
    ///
    /// @param partition null for all partitions
    /// @param from `NEWEST` by default; ignored if there is a `cursor`
    /// @param offset required for `OFFSET`
    /// @param timestampMs required for `TIME`
    /// @param cursor a cursor of an earlier response for the same `partition`
    /// @param search text that a record must contain; ASCII letters match in any case
    /// @param limit the maximum number of records; 50 by default, and 10,000 for an export
    public record RecordQuery(
            @Nullable Integer partition,
            @Nullable ReadFrom from,
            @Exact @Nullable Long offset,
            @Nullable Long timestampMs,
            @Nullable String cursor,
            @Nullable String search,
            @Nullable SearchScope searchIn,
            @Nullable Integer limit) {}

    /// @param waitMs how long a forward read waits for new records; at most 10,000
    /// @param truncateBytes the bytes to return of each key, value and header; 16,384 by default
    public record ReadRecordsRequest(
            String topic,
            RecordQuery query,
            @Nullable Integer waitMs,
            @Nullable Integer truncateBytes) {}

    /// Why a read ended: it has `limit` records, there are no more, or it reached its limit of
    /// bytes or of time.
    public enum StopReason {
        LIMIT,
        END,
        BYTES,
        TIME
    }

    /// @param records in reading order: by offset within a partition, by timestamp across them
    /// @param cursor continues the read in the same direction
    /// @param tailCursor reads forward from the current end of the partitions
    /// @param notices the partitions and batches that could not be read
    public record RecordPage(
            List<TopicRecord> records,
            StopReason stoppedBy,
            String cursor,
            String tailCursor,
            long scannedRecords,
            long scannedBytes,
            List<String> notices) {}

    /// `PENDING` is a transactional record at or after the last stable offset.
    public enum TransactionOutcome {
        COMMITTED,
        ABORTED,
        PENDING
    }

    /// @param key null is distinct from an empty key; likewise `value`
    /// @param transaction null if the record is not transactional
    /// @param producerId null if the producer is not idempotent
    public record TopicRecord(
            int partition,
            @Exact long offset,
            long timestampMs,
            @Nullable RecordData key,
            @Nullable RecordData value,
            List<RecordHeader> headers,
            @Nullable TransactionOutcome transaction,
            @Exact @Nullable Long producerId) {}

    public record RecordHeader(String key, @Nullable RecordData value) {}

    /// A key or a value. Exactly one of `text` and `base64` is set.
    ///
    /// @param text set if the bytes are valid UTF-8 and do not start with a schema id
    /// @param sizeBytes the size before truncation
    /// @param schemaId set if the bytes start like the wire format of a schema registry
    public record RecordData(
            @Nullable String text,
            @Nullable String base64,
            int sizeBytes,
            boolean truncated,
            @Nullable Integer schemaId) {}

    public enum ExportFormat {
        JSONL,
        CSV
    }

    /// @param format `JSONL` by default: one [TopicRecord] per line
    public record ExportRequest(String topic, RecordQuery query, @Nullable ExportFormat format) {}

    /// A key or a value to produce. Exactly one component must be set.
    public record NewData(@Nullable String text, @Nullable String base64) {}

    public record NewHeader(String key, @Nullable NewData value) {}

    /// @param partition by default the one that a Java producer selects for the key
    public record ProduceRecordRequest(
            String topic,
            @Nullable Integer partition,
            @Nullable NewData key,
            @Nullable NewData value,
            List<NewHeader> headers) {}

    /// Produces the key, value and headers of a stored record again. A share group's dead letter
    /// stands for the record that it refers to.
    ///
    /// @param toTopic the record's topic by default
    /// @param toPartition by default the record's partition in its own topic, and otherwise the one
    ///   that a Java producer selects for the key
    /// @param verbatim whether to send a dead letter itself instead of its record
    public record ResendRequest(
            String topic,
            int partition,
            @Exact long offset,
            @Nullable String toTopic,
            @Nullable Integer toPartition,
            boolean verbatim) {
        public ResendRequest(
                String topic,
                int partition,
                long offset,
                @Nullable String toTopic,
                @Nullable Integer toPartition) {
            this(topic, partition, offset, toTopic, toPartition, false);
        }
    }

    public record Produced(String topic, int partition, @Exact long offset) {}
}
