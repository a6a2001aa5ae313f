package io.moldau.broker.tiering.format;

import io.moldau.proto.tiering.RemoteSegment;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/// The last part of a segment's key. Keys sort by start offset, and are never reused.
public record SegmentKey(long startOffset, long endOffset, int uploadEpoch, long nonce) {
    private static final Pattern NAME =
            Pattern.compile("(0\\d{19})-(0\\d{19})-(\\d{1,10})-([0-9a-f]{16})\\.segment");

    /// Of two uploads, the greater one continues at least the same committed segments.
    public static final Comparator<SegmentKey> BY_EPOCH =
            Comparator.comparingInt(SegmentKey::uploadEpoch)
                    .thenComparingLong(SegmentKey::endOffset)
                    .thenComparingLong(SegmentKey::nonce)
                    .thenComparingLong(SegmentKey::startOffset);

    public static SegmentKey of(RemoteSegment segment) {
        return new SegmentKey(
                segment.getStartOffset(),
                segment.getEndOffset(),
                segment.getUploadEpoch(),
                segment.getNonce());
    }

    /// Returns empty for an object that is not a segment.
    public static Optional<SegmentKey> parse(String name) {
        var parts = NAME.matcher(name);
        try {
            return parts.matches()
                    ? Optional.of(
                            new SegmentKey(
                                    Long.parseLong(parts.group(1)),
                                    Long.parseLong(parts.group(2)),
                                    Integer.parseInt(parts.group(3)),
                                    Long.parseUnsignedLong(parts.group(4), 16)))
                    : Optional.empty();
        } catch (NumberFormatException _) {
            return Optional.empty();
        }
    }

    public String name() {
        return String.format(
                Locale.ROOT,
                "%020d-%020d-%d-%016x.segment",
                startOffset,
                endOffset,
                uploadEpoch,
                nonce);
    }
}
