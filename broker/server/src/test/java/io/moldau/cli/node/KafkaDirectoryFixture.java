package io.moldau.cli.node;

import io.moldau.cli.Main;
import io.moldau.cli.TestCommands;
import io.moldau.cli.common.CliSession;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.metadata.ConfigRecord;
import org.apache.kafka.common.metadata.FeatureLevelRecord;
import org.apache.kafka.common.metadata.PartitionRecord;
import org.apache.kafka.common.metadata.TopicRecord;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.coordinator.group.generated.OffsetCommitKey;
import org.apache.kafka.coordinator.group.generated.OffsetCommitValue;
import org.apache.kafka.coordinator.transaction.generated.TransactionLogKey;
import org.apache.kafka.coordinator.transaction.generated.TransactionLogValue;

/// Writes the directory of a stopped Kafka node, in states that a real Kafka cannot be stopped in
/// at will. `KafkaImportIT` imports the directories of real nodes.
final class KafkaDirectoryFixture {
    static final String METADATA = "__cluster_metadata-0";
    static final String OFFSETS = "__consumer_offsets-0";
    static final String TRANSACTIONS = "__transaction_state-0";

    record Result(int status, String output) {}

    private final Path root;
    private final Map<String, Long> endOffsets = new TreeMap<>();
    private final Map<String, Long> baseOffsets = new HashMap<>();
    private long nowMs = System.currentTimeMillis();
    private final int nodeId;

    KafkaDirectoryFixture(Path root, int nodeId) {
        this.root = root;
        this.nodeId = nodeId;
        write(
                "meta.properties",
                "#Sat Dec 26 04:24:10 UTC 2026\nversion=1\nnode.id=%s\ncluster.id=%s\n"
                        .formatted(nodeId, KraftNodes.CLUSTER_ID));
        metadata(new FeatureLevelRecord().setName("metadata.version").setFeatureLevel((short) 7));
    }

    static Result moldau(String... args) {
        var out = new ByteArrayOutputStream();
        var stream = TestCommands.printingTo(out);
        int status =
                Main.run(
                        new CliSession(InputStream.nullInputStream(), stream, stream, false), args);
        stream.flush();
        return new Result(status, out.toString(StandardCharsets.UTF_8));
    }

    Result importTo(Path data, String... options) {
        var args =
                new ArrayList<>(
                        List.of("import", "--from", root.toString(), "--data", data.toString()));
        args.addAll(List.of(options));
        return moldau(args.toArray(String[]::new));
    }

    Path root() {
        return root;
    }

    void write(String name, String text) {
        try {
            Files.createDirectories(root.resolve(name).getParent());
            Files.writeString(root.resolve(name), text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void voters(int... ids) {
        write(
                METADATA + "/quorum-state",
                IntStream.of(ids)
                        .mapToObj("{\"voterId\":%s}"::formatted)
                        .collect(Collectors.joining(",", "{\"currentVoters\":[", "]}")));
    }

    static Uuid idOf(String topic) {
        return new Uuid(77, topic.hashCode());
    }

    void metadata(ApiMessage... records) {
        for (var record : records) {
            var body = MessageUtil.toByteBufferAccessor(record, (short) 0).buffer();
            var frame = ByteBuffer.allocate(3 + body.remaining());
            frame.put((byte) 1).put((byte) record.apiKey()).put((byte) 0).put(body);
            append(
                    METADATA,
                    MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(frame.array())));
        }
    }

    /// Creates a topic with one partition, whose replicas are all in sync and led by the first.
    void topic(String name, Integer... replicas) {
        metadata(
                new TopicRecord().setName(name).setTopicId(idOf(name)),
                new PartitionRecord()
                        .setTopicId(idOf(name))
                        .setPartitionId(0)
                        .setReplicas(List.of(replicas))
                        .setIsr(List.of(replicas))
                        .setLeader(replicas[0])
                        .setLeaderEpoch(1)
                        .setPartitionEpoch(1));
        if (List.of(replicas).contains(nodeId)) {
            write(name + "-0/partition.metadata", "version: 0\ntopic_id: " + idOf(name));
        }
    }

    void config(ConfigResource.Type type, String resource, String name, String value) {
        metadata(
                new ConfigRecord()
                        .setResourceType(type.id())
                        .setResourceName(resource)
                        .setName(name)
                        .setValue(value));
    }

    void produce(String log, String... values) {
        for (var value : values) {
            append(log, MemoryRecords.withRecords(Compression.NONE, record(value)));
        }
    }

    SimpleRecord record(String value) {
        return new SimpleRecord(nowMs, Utils.utf8(value), Utils.utf8(value));
    }

    SimpleRecord offsetCommit(String group, String topic, long offset) {
        var key = new OffsetCommitKey().setGroup(group).setTopic(topic).setPartition(0);
        var value =
                new OffsetCommitValue().setOffset(offset).setMetadata("").setCommitTimestamp(nowMs);
        return new SimpleRecord(
                nowMs,
                MessageUtil.toVersionPrefixedBytes((short) 1, key),
                MessageUtil.toVersionPrefixedBytes((short) 3, value));
    }

    void commitOffset(String group, String topic, long offset) {
        append(
                OFFSETS,
                MemoryRecords.withRecords(Compression.NONE, offsetCommit(group, topic, offset)));
    }

    void produceInTransaction(String log, long producerId, int epoch, SimpleRecord record) {
        append(
                log,
                MemoryRecords.withTransactionalRecords(
                        Compression.NONE, producerId, (short) epoch, 0, record));
    }

    void marker(
            String log, long producerId, int epoch, ControlRecordType type, int coordinatorEpoch) {
        var marker = new EndTransactionMarker(type, coordinatorEpoch);
        append(
                log,
                MemoryRecords.withEndTransactionMarker(nowMs, producerId, (short) epoch, marker));
    }

    void transactionState(String transactionalId, TransactionLogValue state) {
        var key = new TransactionLogKey().setTransactionalId(transactionalId);
        state.setTransactionStartTimestampMs(nowMs + 1)
                .setTransactionLastUpdateTimestampMs(nowMs + 10);
        nowMs += 10;
        var record =
                new SimpleRecord(
                        nowMs,
                        MessageUtil.toVersionPrefixedBytes((short) 0, key),
                        MessageUtil.toVersionPrefixedBytes((short) 1, state));
        append(TRANSACTIONS, MemoryRecords.withRecords(Compression.NONE, record));
    }

    /// Appends one batch, in leader epoch 1.
    void append(String log, MemoryRecords records) {
        var batch = records.batches().iterator().next();
        long endOffset = endOffsets.getOrDefault(log, 0L);
        batch.setLastOffset(endOffset);
        if (batch.magic() >= 2) {
            batch.setPartitionLeaderEpoch(1);
        }
        endOffsets.put(log, endOffset + 1);
        appendBytes(log, Utils.toArray(records.buffer()));
    }

    void appendBytes(String log, byte[] bytes) {
        try {
            Files.createDirectories(root.resolve(log));
            Files.write(
                    activeSegment(log),
                    bytes,
                    StandardOpenOption.CREATE,
                    StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Path activeSegment(String log) {
        return root.resolve(log)
                .resolve(
                        String.format(Locale.ROOT, "%020d.log", baseOffsets.getOrDefault(log, 0L)));
    }

    /// Starts a new segment, after a gap of `skipped` offsets.
    void roll(String log, int skipped) {
        baseOffsets.put(log, endOffsets.merge(log, (long) skipped, Long::sum));
    }

    /// Checkpoints the log end offsets as recovery points and high watermarks.
    void flush() {
        var lines = new ArrayList<String>();
        endOffsets.forEach((log, end) -> {
            if (!log.equals(METADATA)) {
                lines.add(log.replaceFirst("-0$", " 0 ") + end + "\n");
            }
        });
        var text = "0\n" + lines.size() + "\n" + String.join("", lines);
        write("recovery-point-offset-checkpoint", text);
        write("replication-offset-checkpoint", text);
    }

    void shutDown() {
        flush();
        write(".kafka_cleanshutdown", "");
    }

    /// Leaves the lock file, as a process that is killed does.
    void kill() {
        write(".lock", "");
    }
}
