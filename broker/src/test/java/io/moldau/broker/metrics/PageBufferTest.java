package io.moldau.broker.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

class PageBufferTest {
    private static String written(double value) {
        var page = new PageBuffer(1);
        page.add(value);
        return new String(page.bytes(), 0, page.length(), StandardCharsets.UTF_8);
    }

    @Property
    void everyNumberCanBeReadAgain(@ForAll double value, @ForAll long whole) {
        assertThat(Double.parseDouble(written(value)) == value).isTrue(); // 0 equals -0.
        assertThat(Double.parseDouble(written((double) whole))).isEqualTo((double) whole);
    }

    @Test
    void wholeNumbersHaveAllTheirDigits() {
        assertThat(written(0)).isEqualTo("0.0");
        assertThat(written(-7)).isEqualTo("-7.0");
        assertThat(written(1_234_567_890_123.0)).isEqualTo("1234567890123.0");
        assertThat(written(Double.POSITIVE_INFINITY)).isEqualTo("+Inf");
    }
}
