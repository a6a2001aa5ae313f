package io.moldau.quorum.progress;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.quorum.progress.RaftCallGate.BlockedException;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/// The gate is not reentrant, so a nested call stands for a call on another thread.
class RaftCallGateTest {
    private final RaftCallGate gate = new RaftCallGate();

    @Test
    void allCallsAreRejectedDuringAWriteAndAcceptedAfterIt() throws IOException {
        gate.callExclusively(() -> {
            assertThatThrownBy(() -> gate.callWithoutWaiting(() -> 1))
                    .isInstanceOf(BlockedException.class);
            assertThatThrownBy(() -> gate.call(() -> 1)).isInstanceOf(BlockedException.class);
            return assertThatThrownBy(() -> gate.callExclusively(() -> 1))
                    .isInstanceOf(BlockedException.class);
        });

        assertThat(gate.call(() -> gate.callWithoutWaiting(() -> 1))).isEqualTo(1);
    }

    @Test
    void callsThatDoNotReturnAreLimited() {
        assertThatThrownBy(this::callForever).isInstanceOf(BlockedException.class);
    }

    private int callForever() throws IOException {
        return gate.call(this::callForever);
    }
}
