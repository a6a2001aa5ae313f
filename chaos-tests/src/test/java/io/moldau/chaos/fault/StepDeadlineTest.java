package io.moldau.chaos.fault;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StepDeadlineTest {
    private static final int UNKNOWN = -1;

    private long nanos;
    private OptionalInt replicas = OptionalInt.empty();
    private final StepDeadline deadline =
            new StepDeadline(Duration.ofSeconds(90), () -> nanos, () -> replicas);

    @ParameterizedTest
    @CsvSource({"900, 900", "900, 901", "0, 0", "900, -1", "-1, 155"})
    void passesUnlessReplicasAreKnownToHaveLeft(int before, int after) {
        assertThat(hasPassed(90, before)).isFalse();
        assertThat(hasPassed(91, after)).isTrue();
    }

    @Test
    void isRenewedOnlyWhileReplicasLeave() {
        assertThat(hasPassed(0, 900)).isFalse();
        assertThat(hasPassed(91, 155)).isFalse();
        assertThat(hasPassed(181, 155)).isFalse();
        assertThat(hasPassed(182, 155)).isTrue();
    }

    private boolean hasPassed(int second, int count) {
        nanos = Duration.ofSeconds(second).toNanos();
        replicas = count == UNKNOWN ? OptionalInt.empty() : OptionalInt.of(count);
        return deadline.hasPassed();
    }
}
