/// The commands that run on a node's machine: `start`, `check`, `import`, `recover` and `strays`.
///
/// This package also manages the node's process: the startup banner, shutdown on a signal, halting
/// after an invariant violation, and building a missing AOT cache.
@NullMarked
package io.moldau.cli.node;

import org.jspecify.annotations.NullMarked;
