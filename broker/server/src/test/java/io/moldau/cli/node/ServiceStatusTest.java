package io.moldau.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.env.ManualClock;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ServiceStatusTest {
    private final List<String> messages = new ArrayList<>();
    private final ManualClock clock = new ManualClock();
    private final ServiceStatus status = new ServiceStatus(messages::add, clock);

    private void waitFor(String reason, long durationMs) {
        status.onWaiting(reason);
        clock.advance(durationMs);
        status.onWaiting(reason);
    }

    @Test
    void shortWaitsDoNotCompleteTheStart() {
        waitFor("node 2", 9_000);
        waitFor("", 60_000);
        waitFor("node 3", 9_000);

        assertThat(messages).isEmpty();
    }

    @Test
    void aLongWaitCompletesTheStartAndEachChangeIsReportedOnce() {
        waitFor("node 2", 10_000);
        waitFor("node 2", 10_000);
        status.onWaiting("");
        status.onServing();
        waitFor("node 3", 10_000);

        assertThat(messages)
                .containsExactly(
                        "READY=1\nSTATUS=Waiting for other nodes: node 2",
                        "READY=1\nSTATUS=Starting",
                        "READY=1\nSTATUS=Serving");
    }
}
