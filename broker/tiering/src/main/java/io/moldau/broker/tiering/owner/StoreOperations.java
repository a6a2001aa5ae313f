package io.moldau.broker.tiering.owner;

import io.moldau.broker.objectstore.ObjectStore;
import io.moldau.broker.tiering.Activity;
import io.moldau.proto.tiering.MoveChange;
import io.moldau.proto.tiering.StoreCall;
import io.moldau.proto.tiering.StoreChange;
import io.moldau.proto.tiering.StoreReply;
import io.moldau.proto.tiering.StoreStatus;
import io.moldau.proto.tiering.StoreSurvey;
import io.moldau.proto.tiering.StrayPrefix;
import io.moldau.proto.tiering.TakeoverCall;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Serves the requests of `moldau remote` that need a cluster. It does not block. A future fails
/// with an `IOException` or an `ApiException` whose message is for the operator.
public final class StoreOperations {
    private final OwnerContext context;
    private final StoreLocator locator;
    private final Ownership ownership;
    private final StoreMover mover;
    private final Inquiries inquiries;
    private final ObjectStore store;

    StoreOperations(
            OwnerContext context,
            StoreLocator locator,
            Ownership ownership,
            StoreMover mover,
            Inquiries inquiries,
            ObjectStore store) {
        this.context = context;
        this.locator = locator;
        this.ownership = ownership;
        this.mover = mover;
        this.inquiries = inquiries;
        this.store = store;
    }

    /// The metadata must be current.
    public CompletableFuture<StoreReply> handle(StoreCall call) {
        CompletableFuture<StoreReply.Builder> reply =
                switch (call.getKindCase()) {
                    case DESCRIBE -> CompletableFuture.completedFuture(StoreReply.newBuilder());
                    case TAKE_OVER ->
                            takeOver(call.getTakeOver())
                                    .thenApply(StoreReply.newBuilder()::setSurvey);
                    case MOVE ->
                            (call.getMove() ? beginMove() : cancelMove())
                                    .thenApply(_ -> StoreReply.newBuilder());
                    case LIST_STRAYS -> strays().thenApply(StoreReply.newBuilder()::addAllStrays);
                    case DELETE_STRAYS ->
                            deleteStrays(call.getDeleteStrays())
                                    .thenApply(StoreReply.newBuilder()::addAllStrays);
                    case KIND_NOT_SET ->
                            refused("This node does not know the request. Upgrade it.");
                };
        return reply.thenApply(result -> result.setStatus(status()).build());
    }

    /// Returns true if a move has led this node to `remote.storage.next.url`.
    public boolean usesNext() {
        return locator.current().equals(context.next());
    }

    private StoreStatus status() {
        var claims = context.claims();
        var problem = ownership.problem();
        var finding = locator.last();
        var status =
                StoreStatus.newBuilder()
                        .setNodeId(context.nodeId())
                        .setUrl(locator.current().url())
                        .setNextUrl(context.next() == null ? "" : context.next().url())
                        .setUsesNext(usesNext())
                        .setPeriodMs(context.periodMs())
                        .setMetadata(claims.state().toBuilder().clearProposed())
                        .addAllAwaitedNodes(claims.awaitedBrokers());
        if (problem != null) {
            status.setState(problem.state()).setProblem(problem.message());
        } else if (claims.isStoreInUse()) {
            boolean isProved =
                    finding != null
                            && finding.listedAtMs() >= ownership.deletableFromMs()
                            && !finding.hasObjection(context.keys())
                            && (ownership.mayDelete() || claims.state().hasMove());
            status.setState(isProved ? StoreStatus.State.OWNED : StoreStatus.State.CHECKING);
        }
        return status.build();
    }

    private CompletableFuture<StoreSurvey> takeOver(TakeoverCall call) {
        var image = context.metadata().image();
        if (context.claims().state().hasMove()) {
            return refused("A move is in progress. End it with 'moldau remote move --cancel'.");
        }
        return Activity.call(
                        context.workers().maintenance(),
                        () -> StoreComparison.of(image, locator.locate().store().store()))
                .thenCompose(survey -> {
                    boolean hasLoss =
                            survey.getDamagedPartitionCount() > 0
                                    || survey.getTakeover().getLostBackupsCount() > 0;
                    if (call.getDryRun()) {
                        return CompletableFuture.completedFuture(survey);
                    }
                    return hasLoss && !call.getAcceptLoss()
                            ? refused(
                                    "The store lacks objects that this cluster needs, so nothing was changed. Correct remote.storage.url or copy them there. To continue without them, add --accept-loss.")
                            : requireNoOtherCluster()
                                    .thenCompose(_ -> context.call(locator::locate))
                                    .thenCompose(finding ->
                                            new ClaimWriter(context)
                                                    .takeOver(finding, survey.getTakeover()))
                                    .thenCompose(_ -> context.call(locator::locate))
                                    .thenApply(finding -> {
                                        var _ = ownership.judge(finding);
                                        return survey;
                                    });
                });
    }

    /// A claim would stop the uploads of another cluster, which may be the one in production.
    private CompletableFuture<Boolean> requireNoOtherCluster() {
        return inquiries
                .isAnswered(locator.current().store())
                .thenCompose(isAnswered ->
                        isAnswered
                                ? refused(
                                        "Another cluster with this ID still runs and uses the store, so nothing was changed. Stop one of the two for good, and run the command on the other.")
                                : CompletableFuture.completedFuture(true));
    }

    private CompletableFuture<?> beginMove() {
        var claims = context.claims();
        var problem = ownership.problem();

        if (claims.state().hasMove()) {
            return CompletableFuture.completedFuture(null);
        }
        if (!claims.isStoreInUse()) {
            return refused(
                    "The cluster keeps no objects, so it needs no move. Change remote.storage.url on every broker.");
        }
        if (problem != null) {
            return refused(problem.message() + ".");
        }
        long id = context.workers().random().getAsLong() | 1;
        return context.call(() -> markTarget(id))
                .thenCompose(_ ->
                        context.submit(
                                MoveChange.newBuilder()
                                        .setId(id)
                                        .setBegin(context.next().location().hashCode())));
    }

    private long markTarget(long moveId) throws IOException {
        var next = context.next();
        var keys = context.keys();
        if (next != null) {
            var foreign = new ArrayList<String>();
            next.store()
                    .forEach(
                            keys.prefix(),
                            object -> {
                                if (object.key().equals(keys.objection())
                                        || ClaimKeys.parse(object.key())
                                                .filter(context.claims()::isForeign)
                                                .isPresent()) {
                                    foreign.add(object.key());
                                }
                            });
            if (!foreign.isEmpty()) {
                throw new IOException(
                        "Another cluster with this ID has used the store %s: it has the object %s. Choose another remote.storage.next.url."
                                .formatted(next.url(), foreign.getFirst()));
            }
            keys.write(next.store(), keys.ofMove(moveId));
        }
        var obstacle = mover.obstacle(moveId);
        if (obstacle.isPresent()) {
            if (next != null) {
                next.store().delete(keys.ofMove(moveId));
            }
            throw new IOException(obstacle.get());
        }
        return moveId;
    }

    private CompletableFuture<?> cancelMove() {
        var state = context.claims().state();
        return state.hasMove()
                ? context.submit(
                        MoveChange.newBuilder()
                                .setId(state.getMove().getId())
                                .setFail("An operator cancelled the move."))
                : refused(
                        "No move is in progress. 'moldau remote status' shows the current store.");
    }

    private CompletableFuture<List<StrayPrefix>> strays() {
        return Activity.call(
                        context.workers().maintenance(),
                        () -> StrayObjects.list(context.metadata().image(), store))
                .thenCompose(listed -> context.metadata().barrier().thenApply(_ -> listed))
                .thenApply(listed -> {
                    var image = context.metadata().image();
                    var known = image.tieredLogs().prefixes(image.clusterId());
                    return listed.stream()
                            .filter(each -> !known.contains(each.getPrefix()))
                            .toList();
                });
    }

    private CompletableFuture<List<StrayPrefix>> deleteStrays(String topicId) {
        var problem = ownership.problem();
        if (problem != null) {
            return refused(problem.message() + ".");
        }
        return strays().thenCompose(all -> {
            var strays = all.stream().filter(each -> each.getTopicId().equals(topicId)).toList();
            if (strays.isEmpty()) {
                return refused(
                        "No stray objects have the topic ID %s. 'moldau remote strays' lists them."
                                .formatted(topicId));
            }
            return CompletableFuture.allOf(
                            strays.stream()
                                    .map(each ->
                                            context.submit(
                                                    StoreChange.newBuilder()
                                                            .setDropPrefix(each.getPrefix())))
                                    .toArray(CompletableFuture[]::new))
                    .thenApply(_ -> strays);
        });
    }

    private static <T> CompletableFuture<T> refused(String message) {
        return CompletableFuture.failedFuture(new IOException(message));
    }
}
