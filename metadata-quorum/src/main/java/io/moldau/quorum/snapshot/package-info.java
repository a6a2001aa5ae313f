/// The snapshots of the state machine: their files, and when and on which thread they are written.
@NullMarked
package io.moldau.quorum.snapshot;

import org.jspecify.annotations.NullMarked;
