package io.moldau.cli.common;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class PollerTest {
    @Test
    void withoutATimeoutTheFirstAttemptIsTheLast() {
        assertThat(new Poller(Duration.ZERO, 0).isLastAttempt()).isTrue();
    }

    @Test
    void anAttemptThatOutlastsTheTimeoutIsFollowedByAnother() throws InterruptedException {
        var poller = new Poller(Duration.ofMillis(1), Duration.ofNanos(1));
        assertThat(poller.isLastAttempt()).isFalse();

        poller.awaitNext();

        assertThat(poller.isLastAttempt()).isTrue();
    }

    @Test
    void theIntervalOfAFollowerGrowsWithTheWait() {
        var poller = Poller.following(Duration.ofMillis(500));

        assertThat(poller.intervalAfter(Duration.ZERO)).hasMillis(20);
        assertThat(poller.intervalAfter(Duration.ofSeconds(1))).hasMillis(100);
        assertThat(poller.intervalAfter(Duration.ofHours(1))).hasMillis(500);
        assertThat(poller.isLastAttempt()).isFalse();
    }

    @Test
    void theLongestTimeoutDoesNotOverflow() throws InterruptedException {
        var poller = new Poller(Duration.ZERO, Double.MAX_VALUE);

        poller.awaitNext();

        assertThat(poller.isLastAttempt()).isFalse();
    }
}
