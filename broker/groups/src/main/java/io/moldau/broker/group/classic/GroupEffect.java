package io.moldau.broker.group.classic;

import io.moldau.broker.group.history.RebalanceReason;
import io.moldau.metadata.GroupImage;
import java.util.List;

/// An action that a step of [ClassicGroup] returns. The caller performs the actions in order.
public sealed interface GroupEffect {

    record Respond(Caller caller, GroupResponse response) implements GroupEffect {}

    /// Make `group` durable, then report [GroupEvent.Saved] or [GroupEvent.NotSaved].
    record Save(long saveId, GroupImage group) implements GroupEffect {}

    /// Reports that a rebalance has completed its join phase, for the log and the rebalance
    /// history.
    ///
    /// @param reasons the members that joined, left or timed out, oldest first; limited to the
    ///   first few
    /// @param leaderId empty if the group has no members
    record Rebalanced(
            int generation,
            int memberCount,
            String protocolName,
            String leaderId,
            long tookMs,
            List<RebalanceReason> reasons,
            int omittedReasons)
            implements GroupEffect {}
}
