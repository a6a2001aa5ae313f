package io.moldau.cli.common;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BulkProducerTest {
    @ParameterizedTest
    @CsvSource({
        "none, acks, 1, true",
        "none, acks, 0, false",
        "none, buffer.memory, 100000, false",
        "zstd, acks, -1, true",
        "zstd, acks, 1, false",
        "zstd, enable.idempotence, FALSE, false",
        "zstd, retries, 0, false"
    })
    void enlargesBatchesOnlyIfThatKeepsTheOrderAndTheUsersLimits(
            String codec, String name, String value, boolean expected) {
        assertThat(BulkProducer.mayEnlargeBatches(Map.of("compression.type", codec, name, value)))
                .isEqualTo(expected);
    }
}
