package io.moldau.quorum.controller;

import io.moldau.env.HostPort;
import io.moldau.metadata.MetadataCommand;
import io.moldau.quorum.controller.ControllerEvent.Member;

/// An action that the controller requests. The caller performs the actions in order, without
/// blocking.
public sealed interface ControllerEffect {
    /// Submit `command`, only while this node is the leader, and report
    /// [ControllerEvent.CommandCompleted] with the same id.
    record Submit(long id, MetadataCommand command) implements ControllerEffect {}

    /// Probe the node's port after `delayMs`, and report [ControllerEvent.ProbeCompleted] with the
    /// same id.
    record Probe(long id, int nodeId, HostPort address, long delayMs) implements ControllerEffect {}

    /// Close a session from the controller's side.
    record CloseSession(long session, Reason reason) implements ControllerEffect {}

    /// Report to a node in controlled shutdown how many of its partitions still need another
    /// leader.
    record ShutdownProgress(long session, int waiting) implements ControllerEffect {}

    /// Make an observer a voter, and report [ControllerEvent.MembershipChanged] when the change
    /// ends.
    record Promote(Member member) implements ControllerEffect {}

    /// Make a voter an observer, and report [ControllerEvent.MembershipChanged] when the change
    /// ends.
    record Demote(Member member) implements ControllerEffect {}

    /// Remove a member, and report [ControllerEvent.MembershipChanged] when the change ends.
    record Remove(Member member) implements ControllerEffect {}

    /// Transfer the quorum's leadership to another voter, because this node is impaired.
    record TransferLeadership() implements ControllerEffect {}

    enum Reason {
        /// This incarnation of the node is not registered.
        UNKNOWN_NODE,
        /// A newer session or incarnation of the node has replaced this one.
        REPLACED,
        /// No heartbeat arrived within the session timeout.
        SILENT
    }
}
