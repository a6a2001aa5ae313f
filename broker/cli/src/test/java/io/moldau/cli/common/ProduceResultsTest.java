package io.moldau.cli.common;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class ProduceResultsTest {
    @Test
    void aDeniedProducerIdNamesTheMissingOperation() {
        var results = new ProduceResults();

        results.forLine(1)
                .onCompletion(
                        null, new KafkaException(Errors.CLUSTER_AUTHORIZATION_FAILED.exception()));

        assertThat(results.report(_ -> {})).contains("Write on the topic", "moldau acls denials");
    }
}
