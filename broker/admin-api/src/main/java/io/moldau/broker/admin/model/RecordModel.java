package io.moldau.broker.admin.model;

import java.util.List;
import java.util.Locale;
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

    /// The format of a key or a value. `AUTO` guesses it when reading.
    public enum DataFormat {
        AUTO,
        TEXT,
        JSON,
        INT16,
        INT32,
        INT64,
        FLOAT32,
        FLOAT64,
        UUID,
        HEX,
        BASE64,
        AVRO,
        PROTOBUF,
        JSON_SCHEMA;

        public boolean hasSchema() {
            return this == AVRO || this == PROTOBUF || this == JSON_SCHEMA;
        }

        /// Whether its values are shown as JSON.
        public boolean isStructured() {
            return this == JSON || hasSchema();
        }

        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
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
    /// @param filter an expression that a record must satisfy
    /// @param undecodable whether to return only the records whose key or value does not decode
    public record RecordQuery(
            @Nullable Integer partition,
            @Nullable ReadFrom from,
            @Exact @Nullable Long offset,
            @Nullable Long timestampMs,
            @Nullable String cursor,
            @Nullable String search,
            @Nullable SearchScope searchIn,
            @Nullable Integer limit,
            @Nullable String filter,
            @Nullable DataFormat keyFormat,
            @Nullable DataFormat valueFormat,
            boolean undecodable) {

        /// Returns the query that continues this one at a cursor.
        public RecordQuery continuedAt(String next) {
            return new RecordQuery(
                    partition,
                    null,
                    null,
                    null,
                    next,
                    search,
                    searchIn,
                    limit,
                    filter,
                    keyFormat,
                    valueFormat,
                    undecodable);
        }
    }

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
            List<String> notices,
            Unmatched unmatched) {}

    /// The records before the cursor that were left out without being compared.
    ///
    /// @param withoutField those that lack a field or header that the filter reads
    /// @param missingField the message for the first of them
    /// @param undecided those that could not be decoded, or for which the filter failed
    /// @param undecidedReason the message for the first of them
    public record Unmatched(
            long withoutField,
            @Nullable String missingField,
            long undecided,
            @Nullable String undecidedReason) {}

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
    /// @param schemaId set if the bytes start like the wire format of a schema registry. It is a
    ///   guess unless the registry has decoded them.
    /// @param decoded null for text and unknown bytes, unless the query selects a format
    /// @param error why the bytes could not be decoded
    /// @param errorIsTemporary whether the schema registry was slow or unavailable
    public record RecordData(
            @Nullable String text,
            @Nullable String base64,
            int sizeBytes,
            boolean truncated,
            @Nullable Integer schemaId,
            @Nullable DecodedData decoded,
            @Nullable String error,
            boolean errorIsTemporary) {}

    /// @param guessed whether the format was detected instead of selected
    /// @param text JSON if the format has a structure
    /// @param typeName the name of the Avro or Protobuf type, or the title of the JSON Schema
    /// @param checksum lets an import see whether `text` was edited
    public record DecodedData(
            DataFormat format,
            boolean guessed,
            String text,
            boolean truncated,
            @Nullable String typeName,
            @Nullable String checksum) {}

    /// `JSON` has the lines of `moldau consume --format json`, and `JSONL` one [TopicRecord] per
    /// line.
    public enum ExportFormat {
        JSON,
        JSONL,
        CSV
    }

    /// @param format `JSONL` by default
    /// @param until a tail cursor at which a forward export ends
    /// @param committedOnly whether to omit the records of aborted and open transactions
    public record ExportRequest(
            String topic,
            RecordQuery query,
            @Nullable ExportFormat format,
            @Nullable String until,
            boolean committedOnly) {}

    /// A key or a value to produce. Either `text` or `base64` must be set.
    ///
    /// @param encoding converts `text`; by default with the latest schema of `TOPIC-key` or
    ///   `TOPIC-value`, and without such a subject as UTF-8
    public record NewData(
            @Nullable String text, @Nullable String base64, @Nullable Encoding encoding) {}

    /// @param schemaId by default that of the subject's latest version
    /// @param subject `TOPIC-key` or `TOPIC-value` by default
    /// @param messageType required if a Protobuf schema has several
    /// @param originalBase64 the bytes of which the text is an edit; what it does not change is
    ///   kept
    public record Encoding(
            DataFormat format,
            @Nullable Integer schemaId,
            @Nullable String subject,
            @Nullable String messageType,
            @Nullable String originalBase64) {}

    public record NewHeader(String key, @Nullable NewData value) {}

    /// @param partition by default the one that a Java producer selects for the key
    /// @param idempotenceToken from [Idempotence]; the requests with one token store one record
    public record ProduceRecordRequest(
            String topic,
            @Nullable Integer partition,
            @Nullable NewData key,
            @Nullable NewData value,
            List<NewHeader> headers,
            @Nullable String topicId,
            @Nullable String idempotenceToken)
            implements TopicAction {
        public ProduceRecordRequest(
                String topic,
                @Nullable Integer partition,
                @Nullable NewData key,
                @Nullable NewData value,
                List<NewHeader> headers) {
            this(topic, partition, key, value, headers, null, null);
        }
    }

    /// @param token lets a client repeat the produce or resend of one record to one topic
    public record Idempotence(String token) {}

    /// Produces the key, value and headers of a stored record again. A share group's dead letter
    /// stands for the record that it refers to.
    ///
    /// @param toTopic the record's topic by default
    /// @param toPartition by default the record's partition in its own topic, and otherwise the one
    ///   that a Java producer selects for the key
    /// @param verbatim whether to send a dead letter itself instead of its record
    /// @param idempotenceToken from [Idempotence], for the topic that receives the record
    public record ResendRequest(
            String topic,
            int partition,
            @Exact long offset,
            @Nullable String toTopic,
            @Nullable Integer toPartition,
            boolean verbatim,
            @Nullable String topicId,
            @Nullable String idempotenceToken)
            implements TopicAction {
        public ResendRequest(
                String topic,
                int partition,
                long offset,
                @Nullable String toTopic,
                @Nullable Integer toPartition,
                boolean verbatim) {
            this(topic, partition, offset, toTopic, toPartition, verbatim, null, null);
        }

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
