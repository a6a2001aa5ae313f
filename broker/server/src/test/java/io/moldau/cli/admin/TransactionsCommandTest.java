package io.moldau.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.cli.CliFixture;
import io.moldau.cli.common.CliSession;
import io.moldau.cli.common.ExitStatus;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `moldau transactions` and `moldau consume` with a transactional producer.
class TransactionsCommandTest {
    @TempDir static Path directory;
    private static CliFixture node;

    @BeforeAll
    static void start() {
        node = new CliFixture(directory);
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @Test
    void consumeSkipsAbortedRecords() throws Exception {
        // given
        node.run("topics create orders -p 1");
        try (var producer = producer("shop")) {
            producer.initTransactions();
            send(producer, "orders", "kept");
            producer.commitTransaction();
            send(producer, "orders", "rolled back");
            producer.abortTransaction();
        }

        // when
        var committed = node.run("consume orders -e");
        var all = node.run("consume orders -e -X isolation.level=read_uncommitted");

        // then
        assertThat(committed).containsExactly("kept");
        assertThat(all).containsExactly("kept", "rolled back");
    }

    @Test
    void anOpenTransactionIsListedAndCanBeAborted() throws Exception {
        // given
        node.run("topics create bills -p 1");
        try (var producer = producer("billing")) {
            producer.initTransactions();
            send(producer, "bills", "never paid");

            // when
            var open = node.run("transactions list --open --format json");
            var described = node.run("transactions describe billing");
            node.run("transactions abort billing");

            // then
            assertThat(open)
                    .singleElement()
                    .asString()
                    .contains("\"transactionalId\":\"billing\",\"state\":\"Ongoing\"");
            assertThat(described).last().asString().contains("Ongoing").contains("bills");
            assertThat(node.run("transactions list --open --format json")).containsExactly("[]");
            assertThatThrownBy(producer::commitTransaction).isInstanceOf(KafkaException.class);
            assertThat(node.run("consume bills -e")).isEmpty();
        }
    }

    @Test
    void abortRejectsAnUnknownTransactionalId() {
        // given
        var err = new ByteArrayOutputStream();

        // when
        int status =
                node.status(
                        new CliSession(
                                InputStream.nullInputStream(),
                                CliFixture.printingTo(err),
                                CliFixture.printingTo(err),
                                false),
                        "transactions abort biling");

        // then
        assertThat(status).isEqualTo(ExitStatus.FAILURE);
        assertThat(err.toString(StandardCharsets.UTF_8))
                .contains("No producer has the transactional id biling.");
    }

    private static KafkaProducer<String, String> producer(String transactionalId) {
        return new KafkaProducer<>(
                Map.of("bootstrap.servers", node.address(), "transactional.id", transactionalId),
                new StringSerializer(),
                new StringSerializer());
    }

    private static void send(KafkaProducer<String, String> producer, String topic, String value)
            throws Exception {
        producer.beginTransaction();
        producer.send(new ProducerRecord<>(topic, value)).get();
    }
}
