package io.moldau.env;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class HostPortTest {
    @ParameterizedTest
    @CsvSource({
        "node-1,      node-1,      9094",
        "node-1:7,    node-1,      7",
        "10.0.0.1:80, 10.0.0.1,    80",
        "::1,         ::1,         9094",
        "[::1]:5,     ::1,         5",
        "[::1],       ::1,         9094"
    })
    void parsesHostsWithAndWithoutAPort(String text, String host, int port) {
        assertThat(HostPort.parse(text, 9094).requireConnectable())
                .isEqualTo(new HostPort(host, port));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ":7", "a:", "a:x", "a:70000", "[::1", "[::1]7"})
    void rejectsInvalidAddresses(String text) {
        assertThatThrownBy(() -> HostPort.parse(text, 9094).requireConnectable())
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void formatsInTheSyntaxThatItParses() {
        assertThat(new HostPort("::1", 5)).hasToString("[::1]:5");
        assertThat(new HostPort("a", 5)).hasToString("a:5");
    }

    @ParameterizedTest
    @CsvSource({"a:7, a, 7", "[::1]:5, ::1, 5", "::1:5, ::1, 5", ":7, '', 7"})
    void parsesAnAddressThatRequiresAPort(String text, String host, int port) {
        assertThat(HostPort.parse(text)).isEqualTo(new HostPort(host, port));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a", "7", "a:-1", "[::1]"})
    void rejectsAMissingPort(String text) {
        assertThatThrownBy(() -> HostPort.parse(text)).isInstanceOf(IllegalArgumentException.class);
    }
}
