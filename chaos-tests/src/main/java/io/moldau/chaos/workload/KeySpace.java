package io.moldau.chaos.workload;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLongArray;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/// Maps the partitions of a run to history keys and tracks their acknowledged offsets. Thread-safe.
///
/// Keys are numbered by topic and then by partition. The values of a key are 0, 1, 2, …, and each
/// is sent once across all producers.
final class KeySpace {
    /// A typical record size. A record holds its value in decimal, padded with spaces.
    private static final int RECORD_BYTES = 100;

    private final List<TopicPartition> partitions = new ArrayList<>();
    private final Map<TopicPartition, Integer> keys = new HashMap<>();
    private final AtomicLongArray nextValues;
    private final AtomicLongArray acknowledgedEnds;
    private final AtomicLongArray polledEnds;
    private final AtomicLongArray logEnds;

    KeySpace(List<LoadTopic> topics) {
        for (var topic : topics) {
            for (int partition = 0; partition < topic.partitions(); partition++) {
                var tp = new TopicPartition(topic.name(), partition);
                keys.put(tp, partitions.size());
                partitions.add(tp);
            }
        }
        nextValues = new AtomicLongArray(partitions.size());
        acknowledgedEnds = new AtomicLongArray(partitions.size());
        polledEnds = new AtomicLongArray(partitions.size());
        logEnds = new AtomicLongArray(partitions.size());
        for (int key = 0; key < partitions.size(); key++) {
            logEnds.set(key, Long.MAX_VALUE);
        }
    }

    int size() {
        return partitions.size();
    }

    /// Returns all partitions, indexed by key.
    List<TopicPartition> partitions() {
        return Collections.unmodifiableList(partitions);
    }

    TopicPartition partition(int key) {
        return partitions.get(key);
    }

    int key(TopicPartition partition) {
        return keys.get(partition);
    }

    List<Long> keysOf(Iterable<TopicPartition> selected) {
        var result = new ArrayList<Long>();
        selected.forEach(partition -> result.add((long) key(partition)));
        result.sort(null);
        return result;
    }

    /// Returns an unused value of `key`.
    long newValue(int key) {
        return nextValues.getAndIncrement(key);
    }

    void onAcknowledged(int key, long offset) {
        acknowledgedEnds.accumulateAndGet(key, offset + 1, Math::max);
    }

    /// Returns the offset after the last acknowledged record.
    long acknowledgedEnd(int key) {
        return acknowledgedEnds.get(key);
    }

    /// A polled record may belong to a transaction with an unknown outcome, and thus be beyond the
    /// last acknowledged one.
    void onPolled(int key, long offset) {
        polledEnds.accumulateAndGet(key, offset + 1, Math::max);
    }

    /// Records the final log end offset, after all producers have stopped.
    void onLogEnd(int key, long offset) {
        logEnds.set(key, offset);
    }

    /// Returns the offset at which a consumer has read all acknowledged or polled records that are
    /// still in the log.
    long readableEnd(int key) {
        return Math.min(Math.max(acknowledgedEnd(key), polledEnds.get(key)), logEnds.get(key));
    }

    ProducerRecord<byte[], byte[]> recordOf(int key, long value) {
        var partition = partition(key);
        return new ProducerRecord<>(partition.topic(), partition.partition(), null, bytesOf(value));
    }

    static byte[] bytesOf(long value) {
        var bytes = new byte[RECORD_BYTES];
        var digits = Long.toString(value).getBytes(StandardCharsets.US_ASCII);
        Arrays.fill(bytes, (byte) ' ');
        System.arraycopy(digits, 0, bytes, 0, digits.length);
        return bytes;
    }

    /// @throws NumberFormatException if the workload did not produce the record
    static long valueOf(byte[] bytes) {
        return Long.parseLong(new String(bytes, StandardCharsets.US_ASCII).strip());
    }
}
