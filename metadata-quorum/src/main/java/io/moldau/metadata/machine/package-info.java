/// The metadata state machine. It passes each command to its decisions, in `metadata.decision` or
/// in the `command` package of a feature, and holds the resulting state.
@NullMarked
package io.moldau.metadata.machine;

import org.jspecify.annotations.NullMarked;
