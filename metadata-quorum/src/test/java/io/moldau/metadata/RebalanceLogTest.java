package io.moldau.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.proto.metadata.StoredRebalance;
import java.util.List;
import org.junit.jupiter.api.Test;

class RebalanceLogTest {
    private static StoredRebalance at(long atMs) {
        return StoredRebalance.newBuilder().setAtMs(atMs).addMoved("x".repeat(1_000)).build();
    }

    @Test
    void keepsTheLatestHundredOfAGroup() {
        var log = RebalanceLog.EMPTY;
        for (int i = 1; i <= 105; i++) {
            log = log.plus("billing", at(i));
        }

        assertThat(log.of("billing")).hasSize(100).first().isEqualTo(at(6));
    }

    @Test
    void evictsTheGroupThatRebalancedLeastRecently() {
        var log = RebalanceLog.EMPTY.plus("active", at(1)).plus("quiet", at(2));
        for (int i = 0; i < 4_000; i++) {
            log = log.plus("other-" + i, at(10 + i)).plus("active", at(10 + i));
        }

        assertThat(log.heapBytes())
                .isBetween(RebalanceLog.HEAP_BYTES_MAX - 2_000, RebalanceLog.HEAP_BYTES_MAX);
        assertThat(log.of("quiet")).isEmpty();
        assertThat(log.of("active")).hasSize(100);
        assertThat(log.of("other-3999")).hasSize(1);
    }

    @Test
    void aRemovedGroupLeavesNothing() {
        var log = RebalanceLog.EMPTY.plus("billing", at(2)).plus("billing", at(1));

        assertThat(log.with("billing", List.of())).isEqualTo(RebalanceLog.EMPTY);
    }
}
