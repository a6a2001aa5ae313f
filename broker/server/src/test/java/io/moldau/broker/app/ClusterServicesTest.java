package io.moldau.broker.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.SettingSources;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ClusterServicesTest {
    @Test
    void theControllerGetsTheReplicationFactorsOfBothInternalTopics() {
        var factors =
                Map.of(
                        "offsets.topic.replication.factor", "2",
                        "transaction.state.log.replication.factor", "5");

        var settings =
                ClusterServices.controllerSettings(BrokerConfig.load(SettingSources.of(factors)));

        assertThat(settings.offsetsReplicationFactor()).isEqualTo(2);
        assertThat(settings.transactionsReplicationFactor()).isEqualTo(5);
    }
}
