package io.moldau.metadata.decision;

import static io.moldau.metadata.decision.StoreDecisions.done;
import static io.moldau.metadata.decision.StoreDecisions.invalid;
import static io.moldau.metadata.decision.StoreDecisions.stale;

import io.moldau.metadata.StoreClaims;
import io.moldau.proto.backup.Backup;
import io.moldau.proto.tiering.MoveChange;
import io.moldau.proto.tiering.StoreMove;

/// Applies the commands of a move to another store; see `store.proto`.
final class StoreMoveDecisions {
    private StoreMoveDecisions() {}

    static Decision decide(MoveChange change, StoreClaims claims) {
        var move = claims.state().getMove();
        if (!change.hasBegin() && (!claims.state().hasMove() || move.getId() != change.getId())) {
            return stale(claims.image());
        }
        boolean isOfPause = move.getPaused() && move.getPause() == change.getPause();
        return switch (change.getKindCase()) {
            case BEGIN -> begin(change, claims);
            case PROGRESS -> with(move.toBuilder().setProgress(change.getProgress()), claims);
            case PAUSED ->
                    change.getPaused()
                            ? pause(change.getPause(), claims)
                            : isOfPause
                                    ? with(
                                            move.toBuilder().clearPaused().clearReadyNodeEpochs(),
                                            claims)
                                    : stale(claims.image());
            case READY_NODE_EPOCH ->
                    isOfPause && !move.getReadyNodeEpochsList().contains(change.getReadyNodeEpoch())
                            ? with(
                                    move.toBuilder().addReadyNodeEpochs(change.getReadyNodeEpoch()),
                                    claims)
                            : stale(claims.image());
            case COMPLETE -> isOfPause ? complete(change, claims) : stale(claims.image());
            case FAIL ->
                    done(
                            claims.state().toBuilder()
                                    .clearMove()
                                    .setFailedMove(ended(move).setError(change.getFail())),
                            claims.image());
            case KIND_NOT_SET -> invalid("The command has no change.", claims.image());
        };
    }

    /// A restore may read objects of another cluster in the same store, which are not moved.
    private static Decision begin(MoveChange change, StoreClaims claims) {
        var backups = claims.image().backups().state();
        if (claims.state().hasMove() || !claims.state().hasWritten()) {
            return stale(claims.image());
        }
        if (backups.hasRestore() || backups.getInheritancesCount() > 0) {
            return invalid(
                    "A restore still reads the current store. Move when 'moldau backup list' no longer shows it.",
                    claims.image());
        }
        return with(
                StoreMove.newBuilder().setId(change.getId()).setTargetHash(change.getBegin()),
                claims);
    }

    /// A backup must have all of its objects in one store, so the pause begins between backups.
    private static Decision pause(int number, StoreClaims claims) {
        var move = claims.state().getMove();
        var backups = claims.image().backups();
        return move.getPaused()
                        || number != move.getPause() + 1
                        || backups.state().hasAttempt()
                        || backups.byNumber().values().stream()
                                .anyMatch(backup -> backup.getState() == Backup.State.PUBLISHING)
                ? stale(claims.image())
                : with(move.toBuilder().setPaused(true).setPause(number), claims);
    }

    private static Decision complete(MoveChange change, StoreClaims claims) {
        var claim = StoreDecisions.proposed(change.getComplete(), claims);
        return claim.isEmpty() || !claims.awaitedBrokers().isEmpty()
                ? stale(claims.image())
                : done(
                        claims.state().toBuilder()
                                .clearMove()
                                .clearFailedMove()
                                .setCompletedMove(ended(claims.state().getMove()))
                                .setWritten(claim.get())
                                .setFirstSequence(claim.get().getSequence()),
                        claims.image());
    }

    private static StoreMove.Builder ended(StoreMove move) {
        return move.toBuilder().clearPaused().clearReadyNodeEpochs();
    }

    private static Decision with(StoreMove.Builder move, StoreClaims claims) {
        return done(claims.state().toBuilder().setMove(move), claims.image());
    }
}
