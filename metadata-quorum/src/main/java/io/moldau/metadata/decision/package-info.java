/// The decisions of the state machine: each validates a command and computes the next image and the
/// outcome. Links, the balancer, share groups and streams groups have their own `command` packages.
///
/// Every node applies every committed command and must reach the same state, so the classes read no
/// clock, do no I/O and take random seeds from the command. The broker runs the same code on the
/// current image for "validate only" requests, and to assign replicas before it submits a command.
///
/// See KIP-455 (reassignment), KIP-890 (transactions) and KIP-966 (eligible leader replicas).
@NullMarked
package io.moldau.metadata.decision;

import org.jspecify.annotations.NullMarked;
