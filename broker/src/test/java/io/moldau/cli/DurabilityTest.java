package io.moldau.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class DurabilityTest {
    @Test
    void saysWhatAnAcknowledgementIsWorth() {
        assertThat(Durability.of(1, Long.MAX_VALUE)).isEqualTo("acknowledged after a flush to disk");
        assertThat(Durability.of(Long.MAX_VALUE, Long.MAX_VALUE))
                .isEqualTo("acknowledged when in the page cache");
        assertThat(Durability.of(500, 1_000))
                .isEqualTo(
                        "acknowledged when in the page cache, flushed every 500 records, flushed within 1000 ms");
    }
}
