/// The training run for the JVM's ahead-of-time (AOT) cache; see JEP 483, JEP 514 and JEP 515.
///
/// This package is a separate entry point, which the launcher script starts for `--train`. It runs
/// commands through `cli.Main`, so no other package may depend on it.
@NullMarked
package io.moldau.cli.aot;

import org.jspecify.annotations.NullMarked;
