package io.moldau.broker.admin.rest;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RecordBufferTest {
    @Test
    void aRecordIsCompleteWithItsLastByte() {
        var records = List.of("{\"a\":\"}\"}", "{\"\\\"}\":[{},\"é\\\\\"]}", "{ }");
        var buffer = new RecordBuffer(100);
        var groups = new ArrayList<String>();

        for (byte next : (" " + String.join("\r\n", records) + "\n").getBytes(UTF_8)) {
            buffer.append(new byte[] {next});
            if (buffer.hasRecord()) {
                groups.add(new String(buffer.takeGroup(), UTF_8));
            }
        }

        assertThat(groups).isEqualTo(records);
        assertThat(buffer.size()).isZero();
    }

    @Test
    void noGroupExceedsTheLimit() {
        var buffer = new RecordBuffer(5);

        buffer.append("{}{}{}{    }".getBytes(UTF_8));

        assertThat(buffer.takeGroup()).asString(UTF_8).isEqualTo("{}{}");
        assertThat(buffer.takeGroup()).asString(UTF_8).isEqualTo("{}");
        assertThat(buffer.hasRecord()).isFalse();
    }
}
