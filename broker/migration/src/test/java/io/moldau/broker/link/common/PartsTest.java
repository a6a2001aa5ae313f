package io.moldau.broker.link.common;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class PartsTest {
    @Test
    void partEndsWithTheEntryThatFillsIt() {
        assertThat(Parts.bySize(List.of("a", "bb", "large", "c"), String::length, 3))
                .containsExactly(List.of("a", "bb"), List.of("large"), List.of("c"));
    }

    @Test
    void noEntriesNeedNoPart() {
        assertThat(Parts.bySize(List.<String>of(), String::length, 3)).isEmpty();
    }
}
