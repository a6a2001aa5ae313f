package io.moldau.cli.common;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.admin.model.OffsetTarget;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OffsetArgumentsTest {
    @Test
    void parsesEveryFormOfPosition() {
        assertThat(OffsetArguments.parse("beginning")).isEqualTo(new OffsetTarget.Earliest());
        assertThat(OffsetArguments.parse("latest")).isEqualTo(new OffsetTarget.Latest());
        assertThat(OffsetArguments.parse("42")).isEqualTo(new OffsetTarget.At(42));
        assertThat(OffsetArguments.parse("-3")).isEqualTo(new OffsetTarget.Shift(-3));
        assertThat(OffsetArguments.parse("+3")).isEqualTo(new OffsetTarget.Shift(3));
        assertThat(OffsetArguments.parse("@1767225600000"))
                .isEqualTo(new OffsetTarget.Since(1767225600000L));
        assertThat(OffsetArguments.parse("@2026-01-01T00:00:00Z"))
                .isEqualTo(new OffsetTarget.Since(1767225600000L));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "soon", "1.5", "@tomorrow", "--3", "99999999999999999999"})
    void rejectsAnInvalidPosition(String text) {
        assertThatThrownBy(() -> OffsetArguments.parse(text))
                .isInstanceOf(CliException.class)
                .hasMessageMatching(".* is not a valid (position|time); .*");
    }
}
