package io.moldau.cli.common;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.app.TestNodes;
import io.moldau.cli.CommandResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DeniedProducerIdTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final String GUEST_LOGIN =
            "org.apache.kafka.common.security.scram.ScramLoginModule required username=guest password=\""
                    + TestNodes.PASSWORD
                    + "\";";

    @TempDir Path directory;

    @Test
    void aDenialThatTheProducerThrowsNamesTheMissingOperation() throws Exception {
        var password = Files.writeString(directory.resolve("password"), TestNodes.PASSWORD);
        try (var nodes = TestNodes.withApi(directory, 1, TestNodes.SECURED)) {
            nodes.clients().createTopic("orders", 1);
            CommandResult.of(
                            "acls allow --principal guest --operation Describe --topic orders --user root --user-password-file %s -b %s"
                                    .formatted(password, nodes.bootstrap()))
                    .assertSuccess();
            // With a fixed batch size, a send changes no field, so a callback can send too.
            var guest =
                    nodes.clients().with("sasl.jaas.config", GUEST_LOGIN).with("batch.size", 1024);

            try (var producer = new BulkProducer(guest.settings(), "orders")) {
                assertThat(reportOfSendDuringDenial(producer)).contains("Write on the topic");
            }
        }
    }

    /// The producer throws the denial until it has failed its earlier records, so also in the
    /// callback of one. That runs on the producer's thread, so no other callback can add a result.
    private static String reportOfSendDuringDenial(BulkProducer producer) {
        var record = new ProducerRecord<byte[], byte[]>("orders", new byte[1]);
        var report = new CompletableFuture<String>();
        Callback sendAgain =
                (_, _) -> {
                    if (!report.isDone()) {
                        var results = new ProduceResults();
                        results.send(producer, record, 1);
                        report.complete(results.report(_ -> {}));
                    }
                };
        // The earlier record can meet a denial too.
        await().atMost(TIMEOUT)
                .pollInSameThread()
                .ignoreException(KafkaException.class)
                .until(() -> {
                    producer.send(record, sendAgain);
                    return true;
                });
        await().atMost(TIMEOUT).until(report::isDone);
        return report.join();
    }
}
