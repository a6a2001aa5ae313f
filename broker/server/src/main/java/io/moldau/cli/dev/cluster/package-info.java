/// The nodes of a cluster for application tests, with their ports, settings and directories.
///
/// Without faults, the nodes run in the supervising process, where they start fastest. With faults,
/// each is a child process, so that killing and pausing it are real signals.
@NullMarked
package io.moldau.cli.dev.cluster;

import org.jspecify.annotations.NullMarked;
