package io.moldau.cli;

import io.moldau.broker.app.InProcessNodes;
import org.apache.kafka.clients.producer.ProducerRecord;

/// Produces records for the tests of lag and of its metrics.
public final class AgedRecords {
    private AgedRecords() {}

    /// Produces ten records to partition 0, with timestamps `ageMs` in the past.
    public static void produce(
            InProcessNodes nodes, String topic, long ageMs, boolean inTransaction) {
        var clients =
                inTransaction ? nodes.clients().with("transactional.id", topic) : nodes.clients();
        try (var producer = clients.producer()) {
            if (inTransaction) {
                producer.initTransactions();
                producer.beginTransaction();
            }
            long timestampMs = System.currentTimeMillis() - ageMs;
            for (int i = 0; i < 10; i++) {
                var _ = producer.send(new ProducerRecord<>(topic, 0, timestampMs, "k", "v"));
            }
            if (inTransaction) {
                producer.commitTransaction();
            }
        }
    }
}
