package io.moldau.metadata.decision;

import static io.moldau.metadata.decision.Decision.rejected;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.ImageEdit;
import io.moldau.metadata.NodeImage;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.StoreClaims;
import io.moldau.metadata.tier.KeyPrefixes;
import io.moldau.proto.backup.BackupChange;
import io.moldau.proto.tiering.Claim;
import io.moldau.proto.tiering.ConfirmClaim;
import io.moldau.proto.tiering.ProposeClaim;
import io.moldau.proto.tiering.StoreChange;
import io.moldau.proto.tiering.StoreState;
import io.moldau.proto.tiering.Takeover;
import io.moldau.proto.tiering.TieringChange;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;

/// Applies the commands that prove the ownership of the cluster's objects; see `store.proto`.
public final class StoreDecisions {
    /// The object of a failed write may appear until so many later claims were proposed.
    private static final int PROPOSED_MAX = 64;

    /// Exceeds the generations of tiered topics that a previous owner can have used.
    private static final long GENERATION_INCREMENT = 100_000;

    private StoreDecisions() {}

    /// Applies a command of tiered storage, and notes if it calls for a new claim.
    public static Decision decide(TieringChange change, ClusterImage image) {
        var decision = TieringDecisions.decide(change, image);
        return change.hasLog() || change.hasForgetPrefix() ? withChange(decision) : decision;
    }

    /// Applies a command of backups unless a move forbids it, and notes if it calls for a new
    /// claim.
    public static Decision decide(
            BackupChange change, ClusterImage image, Supplier<Decision> decide) {
        var state = new StoreClaims(image).state();
        if (change.hasBegin() && state.getMove().getPaused()) {
            return stale(image);
        }
        if (change.hasBeginRestore() && state.hasMove()) {
            return invalid(
                    "The cluster is moving to another store. Wait for that; 'moldau remote status' shows its progress.",
                    image);
        }
        return change.hasComplete() || change.hasPublish() || change.hasForget()
                ? withChange(decide.get())
                : decide.get();
    }

    private static Decision withChange(Decision decision) {
        var state = new StoreClaims(decision.image()).state();
        return decision.outcome() instanceof Outcome.Rejected
                        || !state.hasWritten()
                        || state.getChanged()
                ? decision
                : new Decision(
                        with(state.toBuilder().setChanged(true), decision.image()),
                        decision.outcome());
    }

    static Decision decide(StoreChange change, ClusterImage image) {
        var claims = new StoreClaims(image);
        return switch (change.getKindCase()) {
            case PROPOSE -> propose(change.getPropose(), claims);
            case CONFIRM -> confirm(change.getConfirm(), claims);
            case RELEASE -> release(change.getRelease(), claims);
            case DROP_PREFIX -> dropPrefix(change.getDropPrefix(), image);
            case MOVE -> StoreMoveDecisions.decide(change.getMove(), claims);
            case KIND_NOT_SET -> invalid("The command has no change.", image);
        };
    }

    private static Decision propose(ProposeClaim command, StoreClaims claims) {
        var image = claims.image();
        var state = claims.state().toBuilder();
        long sequence = command.getClaim().getSequence();
        boolean follows =
                command.hasTakeover()
                        ? sequence > claims.lastSequence()
                        : sequence == claims.lastSequence() + 1 && !state.getRecovered();
        if (!follows
                || command.getWrittenSequence() != claims.writtenSequence()
                || command.getForMove() != state.getMove().getPaused()) {
            return stale(image);
        }
        if (command.hasTakeover()) {
            image = takeOver(command.getTakeover(), image);
            state.clearProposed()
                    .setFirstSequence(sequence)
                    .setForeignBackup(
                            Math.max(
                                    state.getForeignBackup(),
                                    command.getTakeover().getForeignBackup()));
        } else if (state.getProposedCount() >= PROPOSED_MAX) {
            state.removeProposed(0);
        }
        long nodeEpoch =
                image.nodes().values().stream().mapToLong(NodeImage::nodeEpoch).max().orElse(0);
        state.addProposed(command.getClaim().toBuilder().setNodeEpoch(nodeEpoch)).clearChanged();
        return done(state, image);
    }

    /// The previous owner may have made backups and tiered topics. Nothing is deleted until its
    /// backups are adopted.
    private static ClusterImage takeOver(Takeover takeover, ClusterImage image) {
        var backups = image.backups();
        for (long number : takeover.getLostBackupsList()) {
            backups = backups.without(number);
        }
        if (takeover.getForeignBackup() > 0) {
            backups =
                    backups.with(
                            backups.state().toBuilder()
                                    .clearRequest()
                                    .clearAttempt()
                                    .setAdopting(true)
                                    .setLastNumber(
                                            Math.max(
                                                    backups.state().getLastNumber(),
                                                    takeover.getForeignBackup())));
        }
        var tiering = image.tieredLogs().state();
        return new ImageEdit(image)
                .backups(backups)
                .tieredLogs(
                        image.tieredLogs()
                                .with(
                                        tiering.toBuilder()
                                                .setLastGeneration(
                                                        tiering.getLastGeneration()
                                                                + GENERATION_INCREMENT)
                                                .build()))
                .build();
    }

    /// Two nodes with different stores may both have proposed a claim. Only one store gets the next
    /// written claim.
    private static Decision confirm(ConfirmClaim command, StoreClaims claims) {
        var claim = proposed(command.getClaim(), claims);
        return claim.isEmpty() || command.getWrittenSequence() != claims.writtenSequence()
                ? stale(claims.image())
                : done(
                        claims.state().toBuilder().setWritten(claim.get()).clearRecovered(),
                        claims.image());
    }

    /// Returns the proposed claim with this name, if it may become the written one.
    static Optional<Claim> proposed(Claim name, StoreClaims claims) {
        return claims.state().getProposedList().stream()
                .filter(claim ->
                        StoreClaims.hasSameName(claim, name)
                                && claim.getSequence() > claims.writtenSequence()
                                && claim.getSequence() >= claims.state().getFirstSequence())
                .findFirst();
    }

    private static Decision release(long sequence, StoreClaims claims) {
        return claims.isStoreInUse() || sequence != claims.writtenSequence()
                ? stale(claims.image())
                : done(
                        claims.state().toBuilder()
                                .clearWritten()
                                .clearChanged()
                                .setFirstSequence(claims.lastSequence() + 1),
                        claims.image());
    }

    private static Decision dropPrefix(String prefix, ClusterImage image) {
        var logs = image.tieredLogs();
        if (!KeyPrefixes.isOfTopicGeneration(prefix, image.clusterId())
                || logs.prefixes(image.clusterId()).contains(prefix)) {
            return invalid("The objects under %s are not strays.".formatted(prefix), image);
        }
        return Decision.done(
                new ImageEdit(image)
                        .tieredLogs(
                                logs.with(
                                        logs.state().toBuilder()
                                                .addDroppedPrefixes(prefix)
                                                .build()))
                        .build());
    }

    static Decision done(StoreState.Builder state, ClusterImage image) {
        return Decision.done(with(state, image));
    }

    private static ClusterImage with(StoreState.Builder state, ClusterImage image) {
        var logs = image.tieredLogs();
        return new ImageEdit(image)
                .tieredLogs(logs.with(logs.state().toBuilder().setStore(state).build()))
                .build();
    }

    static Decision stale(ClusterImage image) {
        return rejected(
                image,
                Errors.INVALID_UPDATE_VERSION,
                "The state of the object store has changed meanwhile. Try again.");
    }

    static Decision invalid(String message, ClusterImage image) {
        return rejected(image, Errors.INVALID_REQUEST, message);
    }
}
