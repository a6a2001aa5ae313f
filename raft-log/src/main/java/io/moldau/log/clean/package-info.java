/// Retention and log compaction: which segments are deleted and which records are removed.
///
/// The decisions are pure functions of plain values. The cleaner reads closed segments and writes
/// new ones next to them on a separate thread; the `log` package swaps them in.
///
/// See KIP-58 and KIP-354 (compaction lag) and KIP-534 (delete horizon).
@NullMarked
package io.moldau.log.clean;

import org.jspecify.annotations.NullMarked;
