package io.moldau.metadata;

import static org.apache.kafka.common.utils.internals.ByteUtils.sizeOfVarint;
import static org.apache.kafka.common.utils.internals.ByteUtils.sizeOfVarlong;
import static org.apache.kafka.common.utils.internals.ByteUtils.writeVarint;
import static org.apache.kafka.common.utils.internals.ByteUtils.writeVarlong;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// Offsets of one group, serialized into one byte array. From feature level 2, the log stores each
/// commit as a block, and snapshots store one block per group and topic. Nodes forward a block
/// without parsing its rows; when it is applied, it is decoded once into [CommittedOffsetRows].
///
/// ```
/// block: group | commit time | expire time | coordinator epoch | topic count | 16-byte topic ID * topic count | rows * topic count
/// rows:  partition count | flags | (run? | partition delta | offset | leader epoch? | metadata?) * partition count
/// run:   row count | commit time delta | expire time delta
/// ```
///
/// Numbers are varints, and strings are length-prefixed. The flags indicate which optional columns
/// are present. Partitions are in ascending order. Only snapshots use runs: a run covers
/// consecutive rows with the same timestamps and precedes its first row. The deltas of the first
/// run are relative to the block's timestamps.
public final class OffsetBlock {
    private static final VarHandle LONG =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
    private static final int ID_BYTES = 16;
    static final int WITH_EPOCHS = 1;
    static final int WITH_METADATA = 2;
    static final int WITH_RUNS = 4;
    static final int NO_EPOCH = -1;

    private final byte[] bytes;
    private final String group;
    private final long commitTimestampMs;
    private final long expireTimestampMs;
    private final int coordinatorEpoch;
    private final int topicCount;
    private final int topicIdsPosition;

    /// @param bytes the serialized block, which must not be modified afterwards
    /// @throws RuntimeException if the header is truncated
    public OffsetBlock(byte[] bytes) {
        this.bytes = bytes;
        var in = new Cursor(bytes, 0);
        group = in.readString();
        commitTimestampMs = in.readVarlong();
        expireTimestampMs = in.readVarlong();
        coordinatorEpoch = (int) in.readVarlong();
        topicCount = (int) in.readVarlong();
        topicIdsPosition = in.position;
    }

    /// Reads Kafka's zigzag varints: seven bits per byte, least significant group first, with the
    /// sign in the lowest bit.
    private static final class Cursor {
        private final byte[] bytes;
        private int position;

        private Cursor(byte[] bytes, int startPosition) {
            this.bytes = bytes;
            this.position = startPosition;
        }

        long readVarlong() {
            long value = bytes[position++];
            if (value < 0) {
                value &= 0x7f;
                int shift = 7;
                long next = bytes[position++];
                for (; next < 0; next = bytes[position++]) {
                    value |= (next & 0x7f) << shift;
                    shift += 7;
                }
                value |= next << shift;
            }
            return (value >>> 1) ^ -(value & 1);
        }

        String readString() {
            int length = (int) readVarlong();
            position += length;
            return new String(bytes, position - length, length, StandardCharsets.UTF_8);
        }
    }

    static OffsetBlock of(
            String groupId,
            long commitTimestampMs,
            long expireTimestampMs,
            List<TopicCommits> commits,
            int coordinatorEpoch) {
        var topics = new ArrayList<Rows>(commits.size());
        for (var topic : commits) {
            topics.add(Rows.of(topic));
        }

        var group = groupId.getBytes(StandardCharsets.UTF_8);
        int size =
                sizeOfVarint(group.length)
                        + group.length
                        + sizeOfVarlong(commitTimestampMs)
                        + sizeOfVarlong(expireTimestampMs)
                        + sizeOfVarint(coordinatorEpoch)
                        + sizeOfVarint(commits.size())
                        + ID_BYTES * commits.size();
        for (var rows : topics) {
            size += rows.size();
        }
        var out = ByteBuffer.allocate(size);
        writeVarint(group.length, out);
        out.put(group);
        writeVarlong(commitTimestampMs, out);
        writeVarlong(expireTimestampMs, out);
        writeVarint(coordinatorEpoch, out);
        writeVarint(commits.size(), out);
        for (var topic : commits) {
            out.putLong(topic.topicId().getMostSignificantBits());
            out.putLong(topic.topicId().getLeastSignificantBits());
        }
        topics.forEach(rows -> rows.write(out));
        return new OffsetBlock(out.array());
    }

    /// The rows of one topic of a commit, prepared for serialization.
    private record Rows(List<PartitionCommit> commits, int flags) {
        static Rows of(TopicCommits topic) {
            int flags = 0;
            int last = -1;
            boolean ascending = true;
            for (var commit : topic.partitions()) {
                flags |= commit.leaderEpoch() == NO_EPOCH ? 0 : WITH_EPOCHS;
                flags |= commit.metadata().isEmpty() ? 0 : WITH_METADATA;
                ascending &= commit.partition() > last;
                last = commit.partition();
            }
            return new Rows(ascending ? topic.partitions() : sorted(topic.partitions()), flags);
        }

        /// Sorts by partition and keeps the last of several commits for one partition. This is the
        /// common path, because the Java client sends partitions in hash map order.
        private static List<PartitionCommit> sorted(List<PartitionCommit> commits) {
            var order = new long[commits.size()];
            for (int i = 0; i < order.length; i++) {
                order[i] = (long) commits.get(i).partition() << Integer.SIZE | i;
            }
            Arrays.sort(order);
            var sorted = new ArrayList<PartitionCommit>(order.length);
            for (long key : order) {
                var commit = commits.get((int) key);
                if (!sorted.isEmpty() && sorted.getLast().partition() == commit.partition()) {
                    sorted.removeLast();
                }
                sorted.add(commit);
            }
            return sorted;
        }

        int size() {
            int size = sizeOfVarint(commits.size()) + 1;

            int previous = 0;
            for (var commit : commits) {
                size +=
                        sizeOfVarint(commit.partition() - previous)
                                + sizeOfVarlong(commit.offset());
                previous = commit.partition();
                if ((flags & WITH_EPOCHS) != 0) {
                    size += sizeOfVarint(commit.leaderEpoch());
                }
                if ((flags & WITH_METADATA) != 0) {
                    int length = commit.metadata().getBytes(StandardCharsets.UTF_8).length;
                    size += sizeOfVarint(length) + length;
                }
            }
            return size;
        }

        void write(ByteBuffer out) {
            writeVarint(commits.size(), out);
            out.put((byte) flags);
            int previous = 0;
            for (var commit : commits) {
                writeVarint(commit.partition() - previous, out);
                previous = commit.partition();
                writeVarlong(commit.offset(), out);
                if ((flags & WITH_EPOCHS) != 0) {
                    writeVarint(commit.leaderEpoch(), out);
                }
                if ((flags & WITH_METADATA) != 0) {
                    var metadata = commit.metadata().getBytes(StandardCharsets.UTF_8);
                    writeVarint(metadata.length, out);
                    out.put(metadata);
                }
            }
        }
    }

    /// Returns the internal array, which must not be modified.
    public byte[] bytes() {
        return bytes;
    }

    public String group() {
        return group;
    }

    long commitTimestampMs() {
        return commitTimestampMs;
    }

    long expireTimestampMs() {
        return expireTimestampMs;
    }

    public int coordinatorEpoch() {
        return coordinatorEpoch;
    }

    public int topicCount() {
        return topicCount;
    }

    public Uuid topicId(int topic) {
        int startPosition = topicIdsPosition + topic * ID_BYTES;
        return new Uuid(
                (long) LONG.get(bytes, startPosition),
                (long) LONG.get(bytes, startPosition + Long.BYTES));
    }

    public interface Reader {
        /// Receives some partitions of one topic. A topic with many partitions takes several calls.
        void onRows(Uuid topicId, CommittedOffsetRows rows);
    }

    public void read(Reader reader) {
        var in = new Cursor(bytes, topicIdsPosition + topicCount * ID_BYTES);
        for (int topic = 0; topic < topicCount; topic++) {
            readTopic(in, topicId(topic), reader);
        }
    }

    private void readTopic(Cursor in, Uuid topicId, Reader reader) {
        int remaining = (int) in.readVarlong();
        int flags = in.bytes[in.position++];
        int partition = 0;
        int run = (flags & WITH_RUNS) == 0 ? remaining : 0;
        long commitMs = commitTimestampMs;
        long expireMs = expireTimestampMs;
        while (remaining > 0) {
            if (run == 0) {
                run = (int) in.readVarlong();
                commitMs += in.readVarlong();
                expireMs += in.readVarlong();
            }
            int count = Math.min(run, CommittedOffsetRows.MAX_ROWS);
            var rows = new CommittedOffsetRows(count, commitMs, expireMs, topicId);
            for (int row = 0; row < count; row++) {
                partition += (int) in.readVarlong();
                long offset = in.readVarlong();
                int leaderEpoch = (flags & WITH_EPOCHS) == 0 ? NO_EPOCH : (int) in.readVarlong();
                var metadata = (flags & WITH_METADATA) == 0 ? "" : in.readString();
                rows.set(row, partition, offset, leaderEpoch, metadata);
            }
            reader.onRows(topicId, rows);
            run -= count;
            remaining -= count;
        }
    }

    /// Returns the offset of each partition in this block.
    public Map<PartitionId, Long> offsets() {
        var offsets = new HashMap<PartitionId, Long>();
        read((topicId, rows) -> {
            for (int row = 0; row < rows.count(); row++) {
                int partition = rows.partition(row);
                offsets.put(new PartitionId(topicId, partition), rows.get(partition).offset());
            }
        });
        return offsets;
    }

    public Set<PartitionId> partitions() {
        return offsets().keySet();
    }

    /// Returns a copy without the offsets of `removed`. Only for the block of a single commit.
    OffsetBlock without(Set<PartitionId> removed) {
        var retained = new LinkedHashMap<Uuid, List<PartitionCommit>>();
        read((topicId, rows) -> {
            for (int row = 0; row < rows.count(); row++) {
                int partition = rows.partition(row);
                if (!removed.contains(new PartitionId(topicId, partition))) {
                    var value = rows.get(partition);
                    retained.computeIfAbsent(topicId, _ -> new ArrayList<>())
                            .add(
                                    new PartitionCommit(
                                            partition,
                                            value.offset(),
                                            value.leaderEpoch(),
                                            value.metadata()));
                }
            }
        });
        var topics = new ArrayList<TopicCommits>();
        retained.forEach((topicId, commits) -> topics.add(new TopicCommits(topicId, "", commits)));
        return of(group, commitTimestampMs, expireTimestampMs, topics, coordinatorEpoch);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof OffsetBlock block && Arrays.equals(bytes, block.bytes);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bytes);
    }

    @Override
    public String toString() {
        return "offsets of %s, %s bytes".formatted(group, bytes.length);
    }
}
