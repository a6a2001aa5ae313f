package io.moldau.broker.tiering.offline;

/// @param endOffset exclusive
public record OffsetRange(long startOffset, long endOffset) {
    @Override
    public String toString() {
        return startOffset + " to " + (endOffset - 1);
    }
}
