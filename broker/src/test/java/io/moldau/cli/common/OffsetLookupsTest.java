package io.moldau.cli.common;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.junit.jupiter.api.Test;

class OffsetLookupsTest {
    private static final OffsetAndMetadata AT_3 = new OffsetAndMetadata(3);

    @Test
    void lagExcludesDeletedRecords() {
        assertThat(OffsetLookups.lag(AT_3, 0L, 10L)).isEqualTo(7);
        assertThat(OffsetLookups.lag(AT_3, 8L, 10L)).isEqualTo(2);
        assertThat(OffsetLookups.lag(AT_3, 10L, 10L)).isZero();
    }

    @Test
    void lagIsNullIfAnOffsetIsUnknown() {
        assertThat(OffsetLookups.lag(null, 0L, 10L)).isNull();
        assertThat(OffsetLookups.lag(AT_3, null, null)).isNull();
    }
}
