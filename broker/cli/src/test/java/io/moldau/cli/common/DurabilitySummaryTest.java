package io.moldau.cli.common;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class DurabilitySummaryTest {
    @Test
    void describesTheFlushSettings() {
        assertThat(DurabilitySummary.of(true, 1, Long.MAX_VALUE))
                .isEqualTo("acknowledged after a flush to disk");
        assertThat(DurabilitySummary.of(false, 500, Long.MAX_VALUE))
                .isEqualTo("acknowledged after a flush to disk, with acks=all");
        assertThat(DurabilitySummary.of(true, Long.MAX_VALUE, Long.MAX_VALUE))
                .isEqualTo("acknowledged when in the page cache");
        assertThat(DurabilitySummary.of(true, 500, 1_000))
                .isEqualTo(
                        "acknowledged when in the page cache, flushed every 500 records, flushed"
                                + " within 1000 ms");
    }
}
