package io.moldau.env;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class FreeSpaceTest {
    private final FreeSpace twoDisks = new FreeSpace("node 1", List.of(60L, 40L));

    @Test
    void partitionsMayFillAllDisks() {
        assertThat(twoDisks.shortage(List.of(60L, 30L, 10L))).isEmpty();
    }

    @Test
    void namesTheTotalThatDoesNotFit() {
        assertThat(twoDisks.shortage(List.of(60L, 41L)))
                .hasValue("node 1 has 100 B free, but 101 B is needed");
    }

    @Test
    void aPartitionMustFitOnOneDisk() {
        assertThat(twoDisks.shortage(61))
                .hasValue(
                        "node 1 has at most 60 B free on one disk, but 61 B is needed for one partition");
    }

    @Test
    void aDiskBelowItsMinimumTakesNothingFromTheOthers() {
        assertThat(new FreeSpace("node 1", List.of(60L, -50L)).shortage(60)).isEmpty();
        assertThat(new FreeSpace("node 1", -50).shortage(0)).isEmpty();
    }
}
