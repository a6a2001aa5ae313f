package io.moldau.metadata;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// The interface through which request handlers, coordinators and replicas read and change
/// metadata. It is implemented by the quorum and by the simulator. Thread-safe.
public interface MetadataStore {
    ClusterImage image();

    /// Returns the current table. Do not keep it: a snapshot from the leader replaces it.
    CommittedOffsets offsets();

    /// Captures the image together with the offsets that belong to it. May block briefly. The
    /// caller must close the result, which is null if the store cannot capture its state now.
    default @Nullable StateCapture capture() {
        return null;
    }

    /// Returns a future that completes once local reads reflect every command that was
    /// acknowledged, on any node, before this call.
    CompletableFuture<?> barrier();

    /// Submits a command. The future completes once the command is durable and its effect is
    /// visible to local reads. The commands of one caller are applied in submission order, except
    /// that elections and changes of a node's state may overtake other commands.
    ///
    /// The command is rejected if this node no longer has `role` when the command is applied. Below
    /// [FeatureLevel#ROLE_EPOCHS], the log cannot store the role, and it is not checked.
    CompletableFuture<Outcome> submit(Role role, MetadataCommand command);

    /// Submits a command that needs no [Role].
    default CompletableFuture<Outcome> submit(MetadataCommand command) {
        return submit(Role.NONE, command);
    }

    /// Returns true if, as far as this node knows, the quorum has a leader.
    default boolean hasLeader() {
        return true;
    }

    /// Returns a time within which the quorum replaces a failed leader. A request that has waited
    /// longer should not expect a commit.
    default long failoverMs() {
        return 7_000;
    }

    /// Returns the rejection of a client's command because this node of a pair accepts no writes,
    /// or null. It precedes every other rejection, so `validateOnly` must check it first.
    default Outcome.@Nullable Rejected checkFence(MetadataCommand command) {
        return null;
    }

    /// Counts commands against the limits that [#submit] enforces, without submitting them.
    interface LimitCheck {
        /// Returns null if the command fits beside those that were added before. Not thread-safe.
        Outcome.@Nullable Rejected add(MetadataCommand command);
    }

    default LimitCheck newLimitCheck() {
        return _ -> null;
    }
}
