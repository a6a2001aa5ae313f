package io.moldau.chaos.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class RestoreChecksTest {
    @Test
    void selectsBackupsAtEvenDistancesUpToTheLast() {
        assertThat(RestoreChecks.spread(List.of(1, 2, 3, 4, 5, 6, 7), 3)).containsExactly(3, 5, 7);
    }

    @Test
    void selectsAllBackupsIfThereAreFew() {
        assertThat(RestoreChecks.spread(List.of(1, 2), 10)).containsExactly(1, 2);
    }
}
