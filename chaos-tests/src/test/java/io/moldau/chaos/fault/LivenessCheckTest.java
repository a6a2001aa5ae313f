package io.moldau.chaos.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.fault.LivenessCheck.Verdict;
import io.moldau.chaos.timeline.Outage;
import io.moldau.chaos.timeline.Outage.Service;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A partition and a group are unavailable from second 1. Nodes 1 and 2 share a rack.
class LivenessCheckTest {
    private static final long SECOND = 1_000_000_000L;

    private long nowNanos;
    private final LivenessCheck check =
            new LivenessCheck(this::outages, id -> id <= 2 ? "a" : "b", Duration.ofSeconds(20));

    private List<Outage> outages() {
        return List.of(
                new Outage(Service.WRITES, "probe-3", SECOND, nowNanos),
                new Outage(Service.COMMITS, "chaos-probe-1", SECOND, nowNanos));
    }

    private Verdict verdictAt(long second) {
        nowNanos = second * SECOND;
        return check.evaluate(10 * SECOND);
    }

    @BeforeEach
    void startAFault() {
        check.enable();
        check.onChange(List.of(1), 0);
    }

    @Test
    void waitsUntilTheDeadline() {
        assertThat(verdictAt(21)).isEqualTo(new Verdict.Waiting());
    }

    @Test
    void namesWhatIsUnavailableAfterTheDeadline() {
        assertThat(verdictAt(22))
                .isEqualTo(
                        new Verdict.Violated(
                                "writes or offset commits did not resume within 20 s: partition"
                                        + " probe-3 (21 s), group chaos-probe-1 (21 s)"));
    }

    @Test
    void anotherFaultInTheSameRackRestartsTheDeadline() {
        check.onChange(List.of(2), 5 * SECOND);

        assertThat(verdictAt(25)).isEqualTo(new Verdict.Waiting());
        assertThat(verdictAt(26)).isInstanceOf(Verdict.Violated.class);
    }

    @Test
    void demandsNothingForTheRestOfAnEpisodeThatAffectsTwoRacks() {
        check.onChange(List.of(3), 0);
        assertThat(verdictAt(60)).isEqualTo(new Verdict.Satisfied());

        check.onEpisodeStarted();
        assertThat(verdictAt(60)).isInstanceOf(Verdict.Violated.class);
    }

    @Test
    void doesNotWaitForAnOutageThatStartedAfterThePlannedEnd() {
        nowNanos = 2 * SECOND;

        assertThat(check.evaluate(SECOND - 1)).isEqualTo(new Verdict.Satisfied());
    }
}
