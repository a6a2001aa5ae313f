package io.moldau.broker.tiering.owner;

import io.moldau.broker.metrics.RemoteStats;
import io.moldau.broker.objectstore.ObjectStore;
import io.moldau.broker.tiering.Activity;
import io.moldau.broker.tiering.StoreAccess;
import io.moldau.broker.tiering.TieringFailure;
import io.moldau.metadata.StoreClaims;
import io.moldau.proto.tiering.StoreChange;
import io.moldau.proto.tiering.StoreStatus;
import io.moldau.proto.tiering.Takeover;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps one broker's proof that its cluster owns the store. Thread-safe.
public final class StoreOwner implements StoreAccess {
    private static final Logger LOGGER = LoggerFactory.getLogger(StoreOwner.class);

    /// So many brokers list the claims in each period, because one may not reach the store.
    private static final int WATCHERS = 2;

    /// The others list them in every so many periods.
    private static final int IDLE_PERIODS = 6;

    private final OwnerContext context;
    private final StoreLocator locator;
    private final Ownership ownership;
    private final OwnedStore store;
    private final ClaimWriter writer;
    private final ClaimSchedule schedule;
    private final StoreMover mover;
    private final Inquiries inquiries;
    private final Activity check;

    /// The last finding of [#check], and when its problem began.
    private volatile @Nullable Finding judged;

    private volatile long problemSinceMs;
    private volatile boolean hasFoundOriginal;

    public StoreOwner(OwnerContext context) {
        this.context = context;
        this.locator = new StoreLocator(context);
        this.ownership = new Ownership(context, locator);
        this.store = new OwnedStore(context, locator, ownership);
        this.writer = new ClaimWriter(context);
        this.schedule = new ClaimSchedule(context);
        this.mover = new StoreMover(context, locator, ownership, store);
        this.inquiries = new Inquiries(context);
        this.check = new Activity("check the object store", "store", context.workers().clock());
    }

    /// Returns the store through which all other work must go.
    public ObjectStore store() {
        return store;
    }

    /// Returns the store that the cluster uses now, for objects that are not the cluster's data.
    /// Blocks after a move.
    public NamedStore currentStore() throws IOException {
        return store.located();
    }

    public StoreOperations operations() {
        return new StoreOperations(context, locator, ownership, mover, inquiries, store);
    }

    @Override
    public void tick() {
        var claims = context.claims();
        mover.tick();
        inquiries.tick();
        boolean isClaimDue = schedule.isDue(claims);
        if (!claims.isStoreInUse() && !mayHaveUnusedClaims(claims)) {
            ownership.clearProblem();
            check.clearFailure();
        } else if (isListingDue(claims) || (isClaimDue && !isBlocked())) {
            check.start(this::check, () -> {});
        }
    }

    private boolean mayHaveUnusedClaims(StoreClaims claims) {
        var finding = judged;
        return claims.oldestBroker() == context.nodeId()
                && claims.lastSequence() > 0
                && (claims.state().hasWritten()
                        || finding == null
                        || finding.claims().anyMatch(claim -> !claims.isForeign(claim)));
    }

    private boolean isListingDue(StoreClaims claims) {
        var finding = judged;
        boolean watches =
                claims.oldestBrokers(WATCHERS).contains(context.nodeId())
                        || ownership.problem() != null;
        return finding == null
                || finding.expectedSequence() != claims.writtenSequence()
                || context.nowMs() - finding.listedAtMs()
                        >= context.periodMs() * (watches ? 1 : IDLE_PERIODS);
    }

    private boolean isBlocked() {
        return obstacle() != null;
    }

    private CompletableFuture<?> check() {
        return context.call(locator::locate)
                .thenCompose(finding ->
                        finding.hasUnknown(context.claims())
                                ? context.metadata().barrier().thenApply(_ -> finding)
                                : CompletableFuture.completedFuture(finding))
                .thenCompose(inquiries::answer)
                .thenCompose(this::onListed);
    }

    private CompletableFuture<?> onListed(Finding finding) {
        var claims = context.claims();
        judged = finding;
        if (!finding.isOwn() && finding.expectedSequence() != claims.writtenSequence()) {
            return done(); // This node's metadata was outdated. It lists again.
        }
        if (claims.state().getRecovered() && (finding.isOwn() || finding.hasUnknown(claims))) {
            return takeOverAfterRecovery(finding, claims);
        }
        judge(finding);
        if (!claims.isStoreInUse()) {
            return release(finding, claims);
        }
        if (ownership.isSuperseded() && !finding.hasObjection(context.keys())) {
            return writer.object(finding);
        }
        return !isBlocked() && schedule.isDue(claims)
                ? writer.advance(finding)
                        .thenCompose(_ -> context.call(locator::locate))
                        .thenAccept(this::onAdvanced)
                : done();
    }

    /// The lost quorum's claims look foreign, and the recovery adopts its objects. But the
    /// recovered disks may be a copy, so the node first asks whether the original still runs. If it
    /// does, the node does not ask again, because a restart of the original must not end its
    /// ownership.
    private CompletableFuture<?> takeOverAfterRecovery(Finding finding, StoreClaims claims) {
        if (hasFoundOriginal) {
            report(ownership.problem(), ownership.onOriginalRuns());
            return done();
        }
        ownership.clearProblem();
        if (!schedule.isDue(claims)) {
            return done();
        }
        return inquiries
                .isAnswered(finding.store().store())
                .thenCompose(isAnswered -> {
                    if (context.claims().lastSequence() != claims.lastSequence()) {
                        return done(); // Another node has begun the take-over meanwhile.
                    }
                    if (isAnswered) {
                        hasFoundOriginal = true;
                        report(ownership.problem(), ownership.onOriginalRuns());
                        return done();
                    }
                    return context.call(locator::locate)
                            .thenCompose(current ->
                                    writer.takeOver(current, Takeover.getDefaultInstance()))
                            .thenAccept(_ -> {});
                });
    }

    /// Spares this node the wait for the next task interval.
    private void onAdvanced(Finding finding) {
        if (!finding.hasUnknown(context.claims())) {
            judged = finding;
            judge(finding);
        }
    }

    private void judge(Finding finding) {
        report(ownership.problem(), ownership.judge(finding));
    }

    private void report(Ownership.@Nullable Problem before, Ownership.@Nullable Problem problem) {
        if (problem != null && (before == null || before.state() != problem.state())) {
            problemSinceMs = context.workers().clock().wallMs();
            LOGGER.atError()
                    .addKeyValue("reason", problem.message())
                    .log("cannot prove that this cluster owns the object store");
        } else if (problem == null && before != null) {
            LOGGER.atInfo().log("this cluster owns the object store again");
        }
    }

    /// A cluster that stores nothing leaves no object behind, and can be given another store. The
    /// release comes first, because until then a proposed claim may become the written one.
    private CompletableFuture<?> release(Finding finding, StoreClaims claims) {
        if (claims.lastSequence() >= Math.max(1, claims.state().getFirstSequence())) {
            return context.submit(StoreChange.newBuilder().setRelease(claims.writtenSequence()));
        }
        return finding.hasUnknown(claims)
                ? done()
                : writer.deleteBelow(claims.lastSequence() + 1, finding);
    }

    private static CompletableFuture<Void> done() {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public boolean isFound() {
        return ownership.isFound();
    }

    @Override
    public boolean hasClaim(long sequence) {
        return ownership.hasClaim(sequence);
    }

    @Override
    public boolean mayWrite() {
        return ownership.mayWrite();
    }

    @Override
    public boolean mayDelete() {
        return ownership.mayDelete();
    }

    @Override
    public boolean isPreparing() {
        var claims = context.claims();
        return claims.state().getMove().getPaused()
                || (!claims.coversLiveBrokers() && !isBlocked() && check.failure() == null);
    }

    @Override
    public @Nullable String obstacle() {
        var problem = ownership.problem();
        return problem == null || problem.state() == StoreStatus.State.CONTESTED
                ? null
                : problem.message();
    }

    @Override
    public Stream<TieringFailure> failures() {
        var problem = ownership.problem();
        var found =
                problem == null
                        ? null
                        : new TieringFailure(
                                problem.state() == StoreStatus.State.MISMATCH
                                        ? RemoteStats.FINDING
                                        : RemoteStats.OWNING,
                                "store",
                                problem.message(),
                                problemSinceMs);
        return Stream.of(found, check.failure(), mover.failure()).filter(Objects::nonNull);
    }
}
