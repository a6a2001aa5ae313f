/// The active controller's logic, which runs on the quorum leader: it tracks node liveness and
/// determines when to fence nodes, move partition leaders and change voters.
///
/// [ControllerCore][io.moldau.quorum.controller.ControllerCore] is a pure state machine that takes
/// an event and the time and returns effects. It uses no clock, thread or I/O, so the simulator
/// runs it too. It only chooses when to submit a command; the `metadata` package computes the
/// command's result identically on every node.
@NullMarked
package io.moldau.quorum.controller;

import org.jspecify.annotations.NullMarked;
