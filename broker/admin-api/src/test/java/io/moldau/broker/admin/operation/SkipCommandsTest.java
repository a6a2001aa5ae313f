package io.moldau.broker.admin.operation;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class SkipCommandsTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 2);

    @Test
    void aGroupIdIsOneWordWithoutControlCharacters() {
        assertThat(SkipCommands.skip("a b;'c'", ORDERS, 7, 7))
                .startsWith("moldau groups skip 'a b;'\\''c'\\''' --topic");
        assertThat(SkipCommands.skip("a\r'ö", ORDERS, 7, 7))
                .startsWith("moldau groups skip $'a\\x0d\\x27\\xc3\\xb6' --topic");
    }

    @Test
    void aNameIsNotMistakenForAnOption() {
        assertThat(SkipCommands.skip("-g", new TopicPartition("-t", 0), 7, 9))
                .isEqualTo("moldau groups skip --topic=-t:0 --offset 7-9 --execute -- -g");
    }
}
