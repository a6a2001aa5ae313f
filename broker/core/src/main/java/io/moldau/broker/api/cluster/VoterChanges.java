package io.moldau.broker.api.cluster;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/// Changes the voters and members of the metadata quorum. Can be called on any node.
public interface VoterChanges {
    /// The result of a change.
    ///
    /// @param message empty on success, or if the error code needs no explanation
    record Result(Errors error, String message) {}

    /// Promotes an observer to a voter, and clears an earlier demotion.
    ///
    /// @param directoryId empty to match any directory id
    CompletableFuture<Result> addVoter(int nodeId, Optional<Uuid> directoryId);

    /// Demotes a voter to an observer until it is added again. The automatic promotion that
    /// replaces missing voters skips it.
    ///
    /// @param isForced skips the check that the resulting majority is online
    CompletableFuture<Result> removeVoter(int nodeId, Optional<Uuid> directoryId, boolean isForced);

    /// Whether the node is a voter or an observer.
    boolean isMember(int nodeId);

    /// Removes a node from the quorum. Also succeeds if the node is not a member.
    CompletableFuture<Result> removeMember(int nodeId);
}
