package io.moldau.quorum.bootstrap;

import io.moldau.env.HostPort;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// Decides whether a starting node asks to be added to the quorum. A node that has joined later
/// always does, because it cannot know whether it was added. An initial voter does so only if the
/// leader has it registered, but not as a member. Thread-safe.
public final class AdmissionRequest implements AutoCloseable {
    private final Uuid directoryId;
    private final Consumer<String> onRemoved;
    private @Nullable Function<Optional<HostPort>, JoinAttempt> pending;
    private @Nullable JoinAttempt attempt;

    /// @param onRemoved receives the message with which a removed node must stop
    public AdmissionRequest(Uuid directoryId, Consumer<String> onRemoved) {
        this.directoryId = directoryId;
        this.onRemoved = onRemoved;
    }

    /// @param starter starts the attempt, given the leader's address if that is known
    public synchronized void start(
            InitialMembership cluster, Function<Optional<HostPort>, JoinAttempt> starter) {
        if (cluster.voter(directoryId).isEmpty()) {
            attempt = starter.apply(Optional.empty());
        } else {
            pending = starter;
        }
    }

    /// Handles a response of the leader that does not list this node as a member.
    public synchronized void onExcluded(DiscoveryResponse leader) {
        var starter = pending;
        pending = null;
        if (starter == null) {
            return;
        }
        if (leader.hasRegistered(directoryId)) {
            attempt = starter.apply(leader.address());
        } else {
            onRemoved.accept(
                    MembershipCheck.removedMessage(
                            leader.clusterId().orElseThrow(), leader.address().orElseThrow()));
        }
    }

    @Override
    public synchronized void close() {
        pending = null;
        if (attempt != null) {
            attempt.close();
        }
    }
}
