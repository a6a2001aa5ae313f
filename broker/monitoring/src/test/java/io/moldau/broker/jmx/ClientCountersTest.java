package io.moldau.broker.jmx;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;

class ClientCountersTest {
    @Test
    void rawSaslTokenCountsAsVersionZero() {
        var counters = new ClientCounters(List.of("SASL"));

        counters.onStarted("SASL", ApiKeys.SASL_AUTHENTICATE, (short) -1, 10);

        assertThat(counters.of(ApiKeys.SASL_AUTHENTICATE).versions).containsOnlyKeys((short) 0);
    }
}
