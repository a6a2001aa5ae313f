package io.moldau.chaos.workload;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.MockConsumer;
import org.apache.kafka.common.errors.TimeoutException;
import org.junit.jupiter.api.Test;

class LogEndOffsetCheckTest {
    private final KeySpace keys = new KeySpace(List.of(new LoadTopic("chaos-0", 2)));
    private final GroupProgress group = new GroupProgress(keys);
    private final MockConsumer<byte[], byte[]> consumer = new MockConsumer<>("earliest");

    @Test
    void succeedsIfEveryLogHasItsAcknowledgedRecords() {
        // given
        keys.onAcknowledged(0, 7);
        logsEndAt(8, 3);

        // then
        assertThat(LogEndOffsetCheck.await(consumer, keys, Duration.ZERO)).isTrue();
        assertThat(keys.readableEnd(0)).isEqualTo(8);
    }

    @Test
    void consumersDoNotWaitForLostRecords() {
        // given
        keys.onAcknowledged(0, 7);
        keys.onAcknowledged(1, 2);
        logsEndAt(5, 3);

        // when
        boolean complete = LogEndOffsetCheck.await(consumer, keys, Duration.ZERO);
        group.onCommitted(0, 5);
        group.onCommitted(1, 3);

        // then
        assertThat(complete).isFalse();
        assertThat(keys.readableEnd(0)).isEqualTo(5);
        assertThat(group.lag()).isZero();
    }

    @Test
    void timeoutDoesNotMarkRecordsAsLost() {
        // given
        keys.onAcknowledged(0, 7);
        consumer.setOffsetsException(new TimeoutException("no response"));

        // then
        assertThat(LogEndOffsetCheck.await(consumer, keys, Duration.ZERO)).isFalse();
        assertThat(keys.readableEnd(0)).isEqualTo(8);
    }

    private void logsEndAt(long first, long second) {
        consumer.updateEndOffsets(Map.of(keys.partition(0), first, keys.partition(1), second));
    }
}
