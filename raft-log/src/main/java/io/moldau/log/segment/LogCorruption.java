package io.moldau.log.segment;

import java.nio.file.Path;

/// The location and cause of corruption in a segment file.
///
/// @param position the file position of the first batch that cannot be trusted
/// @param fromOffset the first offset that cannot be trusted; no corruption was found below it
/// @param endOffset the offset after the corrupt batch; -1 if it is unknown, in which case nothing
///   after `fromOffset` in this file is reachable
/// @param reason a description of the corruption
public record LogCorruption(
        Path file, long position, long fromOffset, long endOffset, String reason) {
    @Override
    public String toString() {
        return "%s is corrupt at position %s, offset %s: %s"
                .formatted(file, position, fromOffset, reason);
    }
}
