package io.moldau.broker.backup.restore;

import java.util.regex.Pattern;

/// Records that an operator leaves out of a restore.
///
/// @param endOffset exclusive; [Long#MAX_VALUE] for the end of the partition
public record SkippedRange(String topic, int partition, long startOffset, long endOffset) {
    private static final Pattern TEXT =
            Pattern.compile("(.+)-([0-9]{1,9}):([0-9]{1,18})-([0-9]{1,18}|end)");

    /// Parses the result of [#toString()], in which both offsets are inclusive.
    ///
    /// @throws IllegalArgumentException with a message for the operator
    public static SkippedRange parse(String text) {
        var parts = TEXT.matcher(text);
        if (parts.matches()) {
            long start = Long.parseLong(parts.group(3));
            long end =
                    parts.group(4).equals("end")
                            ? Long.MAX_VALUE
                            : Long.parseLong(parts.group(4)) + 1;
            if (start < end) {
                return new SkippedRange(
                        parts.group(1), Integer.parseInt(parts.group(2)), start, end);
            }
        }
        throw new IllegalArgumentException(
                "--skip-range %s is invalid. Name a partition and its first and last offset, as in orders-0:100-199 or orders-0:100-end."
                        .formatted(text));
    }

    String asOption() {
        return "--skip-range " + this;
    }

    @Override
    public String toString() {
        return "%s-%s:%s-%s"
                .formatted(
                        topic,
                        partition,
                        startOffset,
                        endOffset == Long.MAX_VALUE ? "end" : Long.toString(endOffset - 1));
    }
}
