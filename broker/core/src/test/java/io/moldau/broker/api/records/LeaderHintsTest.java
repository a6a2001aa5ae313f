package io.moldau.broker.api.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.api.FakeConnection;
import io.moldau.broker.api.NodeAddresses;
import io.moldau.broker.group.InMemoryMetadataStore;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;

class LeaderHintsTest {
    private final InMemoryMetadataStore store = new InMemoryMetadataStore();

    /// A response cannot be serialized with fields that its version does not support.
    @Test
    void endpointsAreWrittenOnlyAtVersionsThatSupportThem() {
        assertThat(endpoints(ApiKeys.FETCH, 12)).isEmpty();
        assertThat(endpoints(ApiKeys.FETCH, 15)).isEmpty();
        assertThat(endpoints(ApiKeys.FETCH, 16)).containsExactly("1 broker:9092");
        assertThat(endpoints(ApiKeys.PRODUCE, 9)).isEmpty();
        assertThat(endpoints(ApiKeys.PRODUCE, 10)).containsExactly("1 broker:9092");
    }

    private List<String> endpoints(ApiKeys key, int version) {
        var context = FakeConnection.context(key, version);
        var hints = new LeaderHints(store::image, NodeAddresses.advertised(1), context);
        var endpoints = new ArrayList<String>();
        hints.add(1);
        hints.writeTo((id, host, port, _) -> endpoints.add(id + " " + host + ":" + port));
        return endpoints;
    }
}
