package io.moldau.quorum.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.Images;
import io.moldau.quorum.controller.ControllerEvent.FormerControllerSilent;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class FormerControllerFencerTest extends ControllerFixture {
    private static final long TIMEOUT_MS = SETTINGS.sessionTimeoutMs();

    @BeforeEach
    void elect() {
        elected(Images.cluster(3));
    }

    @Test
    void theTimeBeforeTheElectionCountsTowardsTheSessionTimeout() {
        step(new FormerControllerSilent(2, TIMEOUT_MS - 1));
        assertThat(isFenced(2)).isFalse();

        step(new FormerControllerSilent(2, TIMEOUT_MS));

        assertThat(isFenced(2)).isTrue();
        assertThat(isFenced(3)).isFalse();
    }

    @Test
    void aFormerControllerWithASessionIsNotFenced() {
        open(2);

        step(new FormerControllerSilent(2, TIMEOUT_MS));

        assertThat(isFenced(2)).isFalse();
    }
}
