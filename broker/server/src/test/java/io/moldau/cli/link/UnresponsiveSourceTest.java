package io.moldau.cli.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.app.StartOptions;
import io.moldau.cli.dev.fault.FaultInjectingHandler;
import io.moldau.cli.dev.fault.RequestFault;
import io.moldau.cli.dev.fault.RequestSummary;
import io.moldau.testing.Tier;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag(Tier.FULL)
@Timeout(60)
class UnresponsiveSourceTest {
    private final AtomicBoolean ignoresNextGroupListing = new AtomicBoolean();

    /// The ignored request would fail only after 15 s, which is later than the cutover's timeout.
    @Test
    void promotionDoesNotWaitForAPeriodicSynchronization(@TempDir Path directory) throws Exception {
        // given
        var options =
                new StartOptions(
                        () -> {},
                        true,
                        (router, image) ->
                                FaultInjectingHandler.wrap(router, image, this::faultFor));
        try (var source = new LinkNode(directory.resolve("source"), options);
                var target = new LinkNode(directory.resolve("target"))) {
            source.createTopic("orders", Map.of());
            target.linkFrom(source);
            ignoresNextGroupListing.set(true);
            LinkNode.eventually().untilFalse(ignoresNextGroupListing);

            // when
            var output = target.run("link promote old --leave-source-open --idle 0 --timeout 10");

            // then
            assertThat(output).contains("Promoted 1 topic");
        }
    }

    private CompletableFuture<RequestFault> faultFor(RequestSummary request) {
        return request.api() == ApiKeys.LIST_GROUPS && ignoresNextGroupListing.getAndSet(false)
                ? new CompletableFuture<>()
                : CompletableFuture.completedFuture(new RequestFault.None());
    }
}
