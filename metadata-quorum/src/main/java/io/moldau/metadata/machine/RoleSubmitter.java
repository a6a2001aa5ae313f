package io.moldau.metadata.machine;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.Role;
import io.moldau.metadata.SubmittedCommand;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/// Writes a command to the metadata log together with its role.
///
/// Below [FeatureLevel#ROLE_EPOCHS] the log cannot store a role. The node then catches up with the
/// log and checks the role itself. That stops a request that has waited in a paused node, but not a
/// command whose node is paused or isolated between the check and the write.
///
/// @param term returns the latest Raft term that this node knows
/// @param catchUp completes when `image` has all that was committed before the call, in time for a
///   command of this kind
/// @param log appends a command, and completes with its outcome
@NullMarked
public record RoleSubmitter(
        Supplier<ClusterImage> image,
        LongSupplier term,
        Function<MetadataCommand, CompletableFuture<?>> catchUp,
        Function<SubmittedCommand, CompletableFuture<Outcome>> log) {

    public CompletableFuture<Outcome> submit(Role role, MetadataCommand command) {
        return role instanceof Role.None || storesRoles()
                ? log.apply(new SubmittedCommand(role, command))
                : catchUp.apply(command).thenCompose(_ -> submitAfterCatchUp(role, command));
    }

    private CompletableFuture<Outcome> submitAfterCatchUp(Role role, MetadataCommand command) {
        if (storesRoles()) {
            return submit(role, command);
        }
        var rejection = RoleFence.check(role, image.get(), term.getAsLong());
        if (rejection != null) {
            return CompletableFuture.completedFuture(rejection);
        }
        // If the level is finalized first, the command is rejected for lack of a role.
        return log.apply(new SubmittedCommand(command))
                .thenCompose(outcome ->
                        outcome instanceof Outcome.Rejected && storesRoles()
                                ? submit(role, command)
                                : CompletableFuture.completedFuture(outcome));
    }

    private boolean storesRoles() {
        return image.get().supports(FeatureLevel.ROLE_EPOCHS);
    }
}
