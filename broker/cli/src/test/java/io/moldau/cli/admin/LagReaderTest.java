package io.moldau.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LagReaderTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final Map<TopicPartition, OffsetAndMetadata> AT_3 =
            Map.of(ORDERS, new OffsetAndMetadata(3));

    @ParameterizedTest
    @CsvSource({"0, 10, 7,", "8, 10, 2,", "10, 10, 0, 0", "0, 2, 0, 0"})
    void lagExcludesDeletedRecords(long start, long end, long records, Long seconds) {
        var lags = new LagReader("g", AT_3, Map.of(ORDERS, start), Map.of(ORDERS, end));

        assertThat(lags.records(ORDERS)).isEqualTo(records);
        assertThat(lags.seconds(ORDERS)).isEqualTo(seconds);
    }

    @Test
    void lagIsNullIfAnOffsetIsUnknown() {
        var bounds = Map.of(ORDERS, 10L);

        assertThat(new LagReader("g", Map.of(), bounds, bounds).records(ORDERS)).isNull();
        assertThat(new LagReader("g", AT_3, Map.of(), Map.of()).records(ORDERS)).isNull();
    }
}
