package io.moldau.broker.app;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.MinimumLevel;
import io.moldau.quorum.MetadataQuorum;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Makes a registered node wait for the [MinimumLevel], and tells the operator why.
@NullMarked
final class MinimumLevelWait {
    private static final Logger LOGGER = LoggerFactory.getLogger(MinimumLevelWait.class);

    /// Nodes that start together reach the level within this time, and log nothing.
    private static final long CHECK_INTERVAL_MS = 2_000;

    private static final int CHECKS_PER_REPETITION = 30;

    private MinimumLevelWait() {}

    /// Returns when the cluster has the minimum level or `cancelled` is complete. There is no
    /// timeout, because only an operator can start or remove a missing node.
    ///
    /// @param onWaiting see [StartOptions#onWaiting]
    static void await(
            MetadataQuorum quorum, CompletableFuture<?> cancelled, Consumer<String> onWaiting) {
        var reached = new CompletableFuture<Void>();
        Consumer<ClusterImage> check =
                image -> {
                    if (MinimumLevel.isReached(image)) {
                        reached.complete(null);
                    }
                };
        quorum.follow(check, (_, image) -> check.accept(image));
        var ended = CompletableFuture.anyOf(reached, cancelled).thenApply(_ -> true);
        var logged = "";
        for (int checks = 0; !awaitOneInterval(ended); checks++) {
            var image = quorum.image();
            var problem = MinimumLevel.problem(image).orElse("");
            onWaiting.accept(problem);
            if (!problem.isEmpty()
                    && (!problem.equals(logged) || checks % CHECKS_PER_REPETITION == 0)) {
                logged = problem;
                (image.isNew() && MinimumLevel.outdatedNodes(image).isEmpty()
                                ? LOGGER.atInfo()
                                : LOGGER.atWarn())
                        .addKeyValue("reason", problem)
                        .log("waiting for the minimum feature level; clients are rejected");
            }
        }
    }

    private static boolean awaitOneInterval(CompletableFuture<Boolean> ended) {
        return ended.copy()
                .completeOnTimeout(false, CHECK_INTERVAL_MS, TimeUnit.MILLISECONDS)
                .join();
    }
}
