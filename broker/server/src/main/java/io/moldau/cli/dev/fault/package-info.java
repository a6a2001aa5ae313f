/// Faults that affect single requests of a test cluster.
///
/// The process that supervises the nodes keeps the rules, so that a count applies to the whole
/// cluster. Each node asks it about every request. Only `TestNodeMain` installs the handler that
/// does so; a node of `moldau start` does not have it.
@NullMarked
package io.moldau.cli.dev.fault;

import org.jspecify.annotations.NullMarked;
