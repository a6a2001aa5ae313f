package io.moldau.chaos.fuzz;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;

/// The content of a Kafka node's directory, as an input of the fuzzer.
///
/// Records are stored without their batches, so that a mutated record still gets a valid CRC.
record KafkaDirectoryInput(List<Entry> entries) {
    private static final String SEGMENT = "/00000000000000000000.log";

    /// The files that an input can have.
    enum File {
        METADATA_LOG("__cluster_metadata-0" + SEGMENT),
        OFFSETS_LOG("__consumer_offsets-0" + SEGMENT),
        TRANSACTIONS_LOG("__transaction_state-0" + SEGMENT),
        TOPIC_LOG("fuzz-0" + SEGMENT),
        IDENTITY("meta.properties"),
        QUORUM_STATE("__cluster_metadata-0/quorum-state"),
        RECOVERY_POINTS("recovery-point-offset-checkpoint"),
        LOG_STARTS("log-start-offset-checkpoint"),
        HIGH_WATERMARKS("replication-offset-checkpoint"),
        TOPIC_ID("fuzz-0/partition.metadata"),
        LEADER_EPOCHS("fuzz-0/leader-epoch-checkpoint"),
        CLEAN_SHUTDOWN(".kafka_cleanshutdown");

        private final String path;

        File(String path) {
            this.path = path;
        }
    }

    /// A record of a log, or bytes that are appended to a file as they are.
    ///
    /// @param key empty if the record has none
    /// @param value empty for a tombstone
    record Entry(File file, boolean isRecord, ByteBuffer key, ByteBuffer value) {
        Entry with(ByteBuffer newKey, ByteBuffer newValue) {
            return new Entry(file, isRecord, newKey, newValue);
        }
    }

    /// Parses the result of [#toBytes()].
    static KafkaDirectoryInput parse(byte[] bytes) {
        var in = ByteBuffer.wrap(bytes);
        var entries = new ArrayList<Entry>();
        while (in.hasRemaining()) {
            entries.add(new Entry(File.values()[in.get()], in.get() != 0, read(in), read(in)));
        }
        return new KafkaDirectoryInput(entries);
    }

    private static ByteBuffer read(ByteBuffer in) {
        var bytes = new byte[in.getInt()];
        in.get(bytes);
        return ByteBuffer.wrap(bytes);
    }

    @SuppressWarnings("EnumOrdinal") // A stored input stays valid if files are only added.
    byte[] toBytes() {
        var out = new ByteArrayOutputStream();
        for (var entry : entries) {
            out.write(entry.file().ordinal());
            out.write(entry.isRecord() ? 1 : 0);
            for (var part : List.of(entry.key(), entry.value())) {
                out.writeBytes(ByteBuffer.allocate(Integer.BYTES).putInt(part.remaining()).array());
                out.writeBytes(Utils.toArray(part));
            }
        }
        return out.toByteArray();
    }

    void writeTo(Path root) throws IOException {
        var contents = new EnumMap<File, ByteArrayOutputStream>(File.class);
        var recordCounts = new EnumMap<File, Long>(File.class);
        for (var entry : entries) {
            var bytes =
                    entry.isRecord()
                            ? batch(entry, recordCounts.merge(entry.file(), 1L, Long::sum) - 1)
                            : entry.value();
            contents.computeIfAbsent(entry.file(), _ -> new ByteArrayOutputStream())
                    .writeBytes(Utils.toArray(bytes));
        }
        for (var content : contents.entrySet()) {
            var file = root.resolve(content.getKey().path);
            Files.createDirectories(file.getParent());
            Files.write(file, content.getValue().toByteArray());
        }
    }

    private static ByteBuffer batch(Entry entry, long offset) {
        var record =
                new SimpleRecord(
                        1,
                        entry.key().hasRemaining() ? entry.key().duplicate() : null,
                        entry.value().hasRemaining() ? entry.value().duplicate() : null);
        return MemoryRecords.withRecords(offset, Compression.NONE, 1, record).buffer();
    }
}
