/// Tests of the executable: how it selects a JVM, starts, reports errors and stops.
///
/// The launcher script is tested with fake JVMs and the exit statuses with the real one. The tests
/// use `chaos.run` and processes.
package io.moldau.chaos.launcher;
