/// The delivery state of one partition for one share group: acquisition locks, delivery counts,
/// acknowledgements and the lock limit.
///
/// The classes are a pure state machine. They do no I/O and take the time as an argument.
///
/// See KIP-932 (share groups), KIP-1206 (record limit), KIP-1222 (renewal) and KIP-1191
/// (dead-letter topics).
@NullMarked
package io.moldau.broker.share.core;

import org.jspecify.annotations.NullMarked;
