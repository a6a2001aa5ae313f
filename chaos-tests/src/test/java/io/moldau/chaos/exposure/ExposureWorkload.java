package io.moldau.chaos.exposure;

import io.moldau.cli.CommandResult;
import io.moldau.testing.TestClients;
import org.apache.kafka.clients.producer.ProducerRecord;

/// Gives the node at the default address records, an aborted and a committed transaction, an offset
/// and a backup. It is a program, because the node is in another network namespace than the test.
final class ExposureWorkload {
    private ExposureWorkload() {}

    public static void main(String[] arguments) throws Exception {
        var clients = TestClients.of("localhost:9092");
        clients.createTopic("orders", 1);
        try (var producer = clients.with("transactional.id", "shop").producer()) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("orders", "tea")).get();
            producer.abortTransaction();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("orders", "milk")).get();
            producer.commitTransaction();
        }
        clients.commit("shop", "orders", 1);
        CommandResult.of("backup create -b localhost:9092").assertSuccess();
    }
}
