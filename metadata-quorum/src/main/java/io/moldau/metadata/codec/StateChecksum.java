package io.moldau.metadata.codec;

import com.google.protobuf.CodedOutputStream;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.OffsetCapture;
import io.moldau.proto.metadata.ConsumerMember;
import io.moldau.proto.metadata.SnapshotRecord;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/// A checksum of the metadata, which is equal on all nodes that have applied the same commands. It
/// covers the records of a snapshot, except for what nodes may hold differently:
///
/// - The applied index, which an entry without commands does not advance.
/// - The offset history, which no decision reads.
/// - The assignment epochs of consumers and the offers of an import. Earlier releases drop fields
///   of these, and no feature level kept later ones from writing them.
///
/// @param parts the CRC-32C of each kind of record, by the kind's name
/// @param bytes the size of the records
public record StateChecksum(Map<String, Integer> parts, long bytes) {
    /// Must be raised if the checksum of a state changes without a new feature level.
    private static final int REVISION = 2;

    /// Only checksums of the same version may be compared.
    public static final int VERSION = FeatureLevel.NEWEST * 1000 + REVISION;

    /// Reads an image and the offsets that were captured at its index. Commands may be applied
    /// concurrently.
    public static StateChecksum of(ClusterImage image, OffsetCapture offsets) {
        var sink = new Sink();
        try {
            SnapshotCodec.forEachRecord(image, offsets, sink);
        } catch (IOException impossible) {
            throw new UncheckedIOException("a record exceeds its calculated size", impossible);
        }
        var parts = new TreeMap<String, Integer>();
        sink.checksums.forEach((kind, crc) ->
                parts.put(kind.name().toLowerCase(Locale.ROOT), (int) crc.getValue()));
        return new StateChecksum(parts, sink.bytes);
    }

    private static final class Sink implements SnapshotCodec.RecordSink {
        private final Map<SnapshotRecord.KindCase, CRC32C> checksums =
                new EnumMap<>(SnapshotRecord.KindCase.class);
        private long bytes;

        @Override
        public void accept(SnapshotRecord.Builder record) throws IOException {
            if (record.hasOffsetHistory() || record.hasKafkaImport() || record.hasEnd()) {
                return;
            }
            if (record.hasHeader()) {
                record.getHeaderBuilder().clearAppliedIndex();
            } else if (record.hasConsumerGroup()) {
                record.getConsumerGroupBuilder()
                        .getMembersBuilderList()
                        .forEach(ConsumerMember.Builder::clearAssignmentEpochs);
            }
            add(record.build());
        }

        private void add(SnapshotRecord record) throws IOException {
            var encoded = new byte[record.getSerializedSize()];
            var out = CodedOutputStream.newInstance(encoded);
            out.useDeterministicSerialization(); // Sorts the entries of maps.
            record.writeTo(out);
            checksums.computeIfAbsent(record.getKindCase(), _ -> new CRC32C()).update(encoded);
            bytes += encoded.length;
        }
    }
}
