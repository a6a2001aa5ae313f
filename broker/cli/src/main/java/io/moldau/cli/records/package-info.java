/// The `produce` and `consume` commands.
///
/// A consumer in a group commits only the offsets of records that it has printed. The compatible
/// `kafka-console-consumer` uses the same offset tracking.
@NullMarked
package io.moldau.cli.records;

import org.jspecify.annotations.NullMarked;
