package io.moldau.chaos.console;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.util.Map;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs `actions.js`: lost responses, replaced topics, headers, settings that delete records, and
/// the registration of schemas.
@Tag(Tier.FULL)
class ConsoleActionsIT {
    @Test
    void aDialogDoesWhatItShowedOnceToTheObjectThatItShowed() throws Exception {
        var script = BrowserScript.named("actions.js");
        try (var cluster =
                AcceptanceSupport.startCluster(
                        "console-actions", 1, ConsoleWorkload.SETTINGS.toArray(String[]::new))) {
            var clients =
                    TestClients.of(cluster.bootstrap())
                            .with(
                                    Map.of(
                                            "security.protocol",
                                            "SASL_PLAINTEXT",
                                            "sasl.mechanism",
                                            "PLAIN",
                                            "sasl.jaas.config",
                                            "org.apache.kafka.common.security.plain.PlainLoginModule required username=admin password=\"%s\";"
                                                    .formatted(ConsoleWorkload.PASSWORD)));
            clients.createTopic("jobs", 1);
            try (var producer = clients.producer()) {
                for (int i = 0; i < 5; i++) {
                    producer.send(new ProducerRecord<>("jobs", "job " + i)).get();
                }
            }
            clients.commit("workers", "jobs", 0);

            script.run(cluster.adminUri(1), _ -> {});
        }
    }
}
