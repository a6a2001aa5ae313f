/// Records of a chaos run other than the client history: faults, leadership samples and per-second
/// load samples, and the clock that they share.
///
/// The harness and the workloads write them, and the report reads them. This package has no
/// dependencies.
@NullMarked
package io.moldau.chaos.timeline;

import org.jspecify.annotations.NullMarked;
