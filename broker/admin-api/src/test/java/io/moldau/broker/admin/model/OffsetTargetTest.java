package io.moldau.broker.admin.model;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OffsetTargetTest {
    @ParameterizedTest
    @CsvSource({
        "5, 2, 7",
        "5, -9, 2",
        ", -3, 7",
        "-1, -3, 7",
        "5, 9223372036854775807, 10",
        "5, -9223372036854775808, 2"
    })
    void aShiftStaysWithinTheLog(Long current, long delta, long expected) {
        assertThat(new OffsetTarget.Shift(delta).resolve(2, 10, current, null)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"4, 4", "-1, 10", ", 10"})
    void aTimeWithoutALaterRecordIsTheEnd(Long found, long expected) {
        assertThat(new OffsetTarget.Since(1).resolve(2, 10, 3L, found)).isEqualTo(expected);
    }

    @Test
    void aStartBeyondTheEndIsTheResult() {
        assertThat(new OffsetTarget.Latest().resolve(12, 10, null, null)).isEqualTo(12);
    }
}
