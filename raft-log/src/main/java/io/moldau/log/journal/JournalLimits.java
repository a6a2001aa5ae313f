package io.moldau.log.journal;

import org.jspecify.annotations.NullMarked;

/// The sizes of a journal.
///
/// @param fileBytesMin the size of the files while they fill slowly; a multiple of 4 KiB
/// @param fileBytesMax the size to which they grow under load; a multiple of 4 KiB
/// @param filesMax the segments are synced once half of this many files are full
/// @param entryBytesMax a log with more bytes to sync does so in place, which writes them only once
/// @param ageMsMax how long the journal may keep a copy of a record
@NullMarked
public record JournalLimits(
        int fileBytesMin, int fileBytesMax, int filesMax, int entryBytesMax, long ageMsMax) {
    public static final JournalLimits DEFAULTS =
            new JournalLimits(1 << 20, 32 << 20, 16, 256 << 10, 300_000);
}
