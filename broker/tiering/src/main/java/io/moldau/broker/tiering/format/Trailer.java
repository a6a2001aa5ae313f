package io.moldau.broker.tiering.format;

import io.moldau.proto.tiering.RemoteSegment;
import java.nio.ByteBuffer;

/// The last bytes of an object, with which a reader that has no metadata finds the index.
record Trailer(int indexBytes, int indexCrc) {
    static final int BYTES = 16;

    /// "MOLDAUT1" in ASCII. The last character is the version of the format.
    private static final long MAGIC = 0x4d4f4c4441555431L;

    static Trailer read(ByteBuffer bytes, String key, long objectBytes, ObjectDamage damage)
            throws CorruptObjectException {
        var trailer = new Trailer(bytes.getInt(0), bytes.getInt(Integer.BYTES));
        if (bytes.getLong(2 * Integer.BYTES) != MAGIC
                || trailer.indexBytes < 0
                || trailer.indexBytes > objectBytes - BYTES) {
            throw damage.corrupt(key, "it does not end with a trailer that this version supports");
        }
        return trailer;
    }

    void writeTo(ByteBuffer target) {
        target.putInt(indexBytes).putInt(indexCrc).putLong(MAGIC);
    }

    RemoteSegment addTo(RemoteSegment segment) {
        return segment.toBuilder().setIndexBytes(indexBytes).setIndexCrc(indexCrc).build();
    }
}
