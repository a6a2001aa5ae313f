package io.moldau.broker.tiering.owner;

import io.moldau.broker.tiering.format.ClaimContent;
import io.moldau.broker.tiering.format.CommittedRange;
import io.moldau.metadata.Outcome;
import io.moldau.proto.tiering.Claim;
import io.moldau.proto.tiering.ConfirmClaim;
import io.moldau.proto.tiering.ProposeClaim;
import io.moldau.proto.tiering.StoreChange;
import io.moldau.proto.tiering.Takeover;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/// Writes and deletes claims. Each name is committed before its object is written, so that a node
/// with current metadata knows every claim of its own cluster. Thread-safe.
record ClaimWriter(OwnerContext context) {
    /// Allows for a slow store, and for a change of the node that writes the claims.
    private static final long NEXT_CLAIM_MARGIN_MS = 300_000;

    /// Writes the next claim to a store that has the written one. That one stays, for the nodes
    /// whose metadata is older. The earlier ones are deleted first, which makes room in a file
    /// system that is full.
    CompletableFuture<?> advance(Finding finding) {
        long written = finding.claim().getSequence();
        var proposal =
                ProposeClaim.newBuilder()
                        .setClaim(claimAfter(context.claims().lastSequence()))
                        .setWrittenSequence(written);
        var deletion = deleteBelow(written, finding);
        return deletion.handle((_, _) -> proposal)
                .thenCompose(each -> write(each, finding.store()))
                .thenCompose(claim -> confirm(claim, written))
                .thenCompose(_ -> deletion);
    }

    /// Writes a claim that makes all listed ones obsolete, and deletes those and the objection.
    CompletableFuture<?> takeOver(Finding finding, Takeover takeover) {
        var claims = context.claims();
        long last =
                finding.claims().map(Claim::getSequence).reduce(claims.lastSequence(), Math::max);
        var proposal =
                ProposeClaim.newBuilder()
                        .setClaim(claimAfter(last))
                        .setWrittenSequence(claims.writtenSequence())
                        .setTakeover(takeover);
        return write(proposal, finding.store())
                .thenCompose(claim -> confirm(claim, claims.writtenSequence()))
                .thenCompose(_ -> deleteBelow(last + 1, finding))
                .thenCompose(_ -> delete(List.of(context.keys().objection()), finding));
    }

    /// Writes the next claim to the target of a move, and returns it.
    CompletableFuture<Claim> claimTarget(NamedStore target) {
        var claims = context.claims();
        return write(
                ProposeClaim.newBuilder()
                        .setClaim(claimAfter(claims.lastSequence()))
                        .setWrittenSequence(claims.writtenSequence())
                        .setForMove(true),
                target);
    }

    /// Makes the other cluster stop its deletions, even if this one's claims are obsolete to it.
    CompletableFuture<?> object(Finding finding) {
        return put(context.keys().objection(), finding.store(), () -> "");
    }

    CompletableFuture<?> deleteBelow(long sequence, Finding finding) {
        return delete(
                finding.claims()
                        .filter(claim -> claim.getSequence() < sequence)
                        .map(context.keys()::of)
                        .toList(),
                finding);
    }

    private Claim claimAfter(long sequence) {
        return Claim.newBuilder()
                .setSequence(sequence + 1)
                .setNonce(context.workers().random().getAsLong())
                .build();
    }

    private CompletableFuture<Claim> write(ProposeClaim.Builder proposal, NamedStore store) {
        var claim = proposal.getClaim();
        return context.submit(StoreChange.newBuilder().setPropose(proposal))
                .thenCompose(_ -> put(context.keys().of(claim), store, () -> content().format()))
                .thenApply(_ -> claim);
    }

    private CompletableFuture<Outcome> confirm(Claim claim, long writtenSequence) {
        return context.submit(
                StoreChange.newBuilder()
                        .setConfirm(
                                ConfirmClaim.newBuilder()
                                        .setClaim(claim)
                                        .setWrittenSequence(writtenSequence)));
    }

    private CompletableFuture<String> put(String key, NamedStore store, Supplier<String> details) {
        return context.call(() -> {
            context.keys().write(store.store(), key, details.get());
            return key;
        });
    }

    private ClaimContent content() {
        var image = context.metadata().image();
        var ranges = new ArrayList<CommittedRange>();
        image.tieredLogs()
                .topics()
                .forEach((id, tiered) -> {
                    var topic = image.topic(id);
                    for (var log : tiered.logs().values()) {
                        if (log.hasOldest() && !log.getAdopting()) {
                            ranges.add(
                                    CommittedRange.of(
                                            log, topic == null ? id.toString() : topic.name()));
                        }
                    }
                });
        // A deleted topic takes longest, because its objects are listed twice.
        return new ClaimContent(
                context.options().deletionDelayMs() + context.periodMs() + NEXT_CLAIM_MARGIN_MS,
                ranges);
    }

    private CompletableFuture<List<String>> delete(List<String> keys, Finding finding) {
        return context.call(() -> {
            for (var key : keys) {
                finding.store().store().delete(key);
            }
            return keys;
        });
    }
}
