package io.moldau.quorum;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.metadata.ClusterImage;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

class PublishedStateTest {
    @Test
    void aListenerThatHasShutDownDoesNotAffectOtherListeners() {
        // given
        var published = new PublishedState(Runnable::run);
        List<ClusterImage> seen = new ArrayList<>();
        published.listen((_, _) -> {
            throw new RejectedExecutionException("the shard is closed");
        });
        published.listen((_, after) -> seen.add(after));

        // when
        published.setController(3);

        // then
        assertThat(seen).extracting(ClusterImage::controllerId).containsExactly(3);
    }

    /// Regression test: a node that missed images during startup confused a deleted topic with the
    /// one that replaced it.
    @Test
    void followMissesNoImageThatIsPublishedDuringRegistration() throws InterruptedException {
        // given
        var published = new PublishedState(Runnable::run);
        published.setController(1);
        List<Integer> seen = new ArrayList<>();
        var applying = new Thread(() -> published.setController(2));

        // when
        published.follow(
                first -> {
                    seen.add(first.controllerId());
                    applying.start();
                    await().until(() -> applying.getState() == Thread.State.BLOCKED);
                },
                (before, after) ->
                        seen.addAll(List.of(before.controllerId(), after.controllerId())));
        applying.join();

        // then
        assertThat(seen).containsExactly(1, 1, 2);
    }
}
