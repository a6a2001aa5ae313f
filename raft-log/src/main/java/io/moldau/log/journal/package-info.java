/// The journal of a log directory, through which one sync makes the appends to many logs durable.
///
/// An append goes to its segment as always. The journal then copies the new bytes of all waiting
/// segments into one frame, and syncs only that. After a crash, the bytes are written to the same
/// positions again before any log is opened, so the recovery of a log does not know of the journal.
///
/// Two rules make this safe. A journal file is reused only after the segments of its entries have
/// been synced. And an entry applies only to a segment that still has its marker, which is deleted
/// before anything but an append changes the segment.
package io.moldau.log.journal;
