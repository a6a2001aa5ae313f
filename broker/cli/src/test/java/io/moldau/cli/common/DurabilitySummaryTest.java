package io.moldau.cli.common;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class DurabilitySummaryTest {
    @Test
    void describesTheFlushSettings() {
        assertThat(DurabilitySummary.of(1, Long.MAX_VALUE))
                .isEqualTo("acknowledged after a flush to disk");
        assertThat(DurabilitySummary.of(Long.MAX_VALUE, Long.MAX_VALUE))
                .isEqualTo("acknowledged when in the page cache");
        assertThat(DurabilitySummary.of(500, 1_000))
                .isEqualTo(
                        "acknowledged when in the page cache, flushed every 500 records, flushed"
                                + " within 1000 ms");
    }
}
