package io.moldau.quorum.divergence;

import io.moldau.metadata.codec.StateChecksum;
import io.moldau.quorum.durability.CommittedEntries.Conflict;
import java.util.Optional;
import java.util.Set;

/// This node's member of the quorum. Members are identified by their Raft peer ids.
public interface LocalMember {
    /// @param leader empty if it is unknown
    /// @param voters during a change, both the old and the new ones
    /// @param members the voters and the observers
    /// @param lastIndex that of the last entry in the log
    /// @param appliedTerm that of the last applied entry
    record View(
            String self,
            String leader,
            Set<String> voters,
            Set<String> members,
            long lastIndex,
            long appliedTerm) {}

    /// Returns empty while Ratis is not running.
    Optional<View> view();

    /// Returns true if this node is the leader and the quorum has other members.
    boolean leadsOthers();

    /// Returns the last leader that this node rejects because of its log.
    Optional<Conflict> conflict();

    /// Blocks until the checksum is calculated. Returns empty if this node has already applied a
    /// later entry, or does not reach `index` within `waitMs`.
    Optional<StateChecksum> checksumAt(long index, long waitMs) throws InterruptedException;

    /// Stops the node.
    void fail(String reason);
}
