/// The files of one log segment (records, offset index, time index and transaction index), the
/// bounded pool of open files, and the asynchronous deletion of files.
///
/// This package works with the positions and offsets of a single segment. The `log` package
/// combines segments into a partition's log.
@NullMarked
package io.moldau.log.segment;

import org.jspecify.annotations.NullMarked;
