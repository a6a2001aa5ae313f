package io.moldau.broker.text;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SuggestedCommandsTest {
    @ParameterizedTest
    @ValueSource(strings = {"a;b", "$(a)", "a b", "a'b", "a\n", "--execute", ""})
    void aNameThatIsNotOneOperandIsReplaced(String name) {
        assertThat(SuggestedCommands.operand(name, "ID")).isEqualTo("ID");
    }

    @Test
    void anOrdinaryNameStays() {
        assertThat(SuggestedCommands.operand("billing-1.a_b", "ID")).isEqualTo("billing-1.a_b");
    }
}
