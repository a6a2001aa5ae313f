package io.moldau.log.batch;

/// Limits on the size of a compressed batch after decompression.
///
/// @param recordBytes `max.decompressed.message.bytes`: one record without its length field
/// @param batchBytes `max.decompressed.batch.bytes`: all records together
public record DecompressionLimits(int recordBytes, long batchBytes) {
    public static final DecompressionLimits NONE =
            new DecompressionLimits(Integer.MAX_VALUE, Long.MAX_VALUE);

    /// Returns true if no records of this total size can exceed a limit.
    boolean allowAnyRecords(int totalBytes) {
        return totalBytes <= recordBytes && totalBytes <= batchBytes;
    }

    /// Checks a record's declared length, before the record is decompressed.
    ///
    /// @param end the offset of the record's end among the decompressed bytes
    /// @throws MalformedBatchException if a limit is exceeded
    void check(int length, long end) {
        if (length > recordBytes) {
            throw new MalformedBatchException(
                    "decompressed record of %s bytes exceeds max.decompressed.message.bytes %s"
                            .formatted(length, recordBytes));
        }
        if (end > batchBytes) {
            throw new MalformedBatchException.TooLarge(
                    "decompressed batch of at least %s bytes exceeds max.decompressed.batch.bytes %s"
                            .formatted(end, batchBytes));
        }
    }
}
