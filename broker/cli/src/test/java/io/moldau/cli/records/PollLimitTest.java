package io.moldau.cli.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import org.apache.kafka.common.errors.SerializationException;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.junit.jupiter.api.Test;

class PollLimitTest {
    @Test
    void endsAPollOfTombstonesWithLargeKeys() {
        var limit = new PollLimit();
        var keys = limit.deserializer();
        var key = ByteBuffer.allocate(17 << 20);
        keys.deserialize("t", new RecordHeaders(), key);
        var second = new RecordHeaders();
        keys.deserialize("t", second, key);

        assertThat(limit.deserializer().deserialize("t", second, ByteBuffer.allocate(1)))
                .hasSize(1);
        assertThatThrownBy(() -> keys.deserialize("t", new RecordHeaders(), key))
                .isInstanceOf(SerializationException.class);
        limit.reset();
        assertThat(keys.deserialize("t", new RecordHeaders(), key).length).isEqualTo(17 << 20);
    }
}
