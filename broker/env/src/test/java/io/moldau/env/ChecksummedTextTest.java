package io.moldau.env;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ChecksummedTextTest {
    /// The check value of CRC-32C.
    private static final String STORED = "e3069283\n123456789";

    @Test
    void theChecksumPrecedesTheText() {
        assertThat(ChecksummedText.encode("123456789")).isEqualTo(UTF_8.encode(STORED));
        assertThat(ChecksummedText.decode(UTF_8.encode(STORED))).contains("123456789");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "123456789", "e3069283\n12345678", "e3069284\n123456789"})
    void rejectsAMissingOrWrongChecksum(String content) {
        assertThat(ChecksummedText.decode(UTF_8.encode(content))).isEmpty();
    }
}
