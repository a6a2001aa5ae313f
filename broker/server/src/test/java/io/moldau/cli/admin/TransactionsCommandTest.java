package io.moldau.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.app.InProcessNodes;
import io.moldau.broker.app.TestNodes;
import io.moldau.cli.TestCommands;
import io.moldau.cli.common.CliSession;
import io.moldau.cli.common.ExitStatus;
import io.moldau.testing.TestClients;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `moldau transactions` and `moldau consume` with a transactional producer.
class TransactionsCommandTest {
    @TempDir static Path directory;
    private static InProcessNodes node;

    @BeforeAll
    static void start() {
        node = TestNodes.standalone(directory);
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @Test
    void consumeSkipsAbortedRecords() throws Exception {
        // given
        node.commands().run("topics create orders -p 1");
        try (var producer = producer("shop")) {
            producer.initTransactions();
            send(producer, "orders", "kept");
            producer.commitTransaction();
            send(producer, "orders", "rolled back");
            producer.abortTransaction();
        }

        // when
        var committed = node.commands().run("consume orders -e");
        var all = node.commands().run("consume orders -e -X isolation.level=read_uncommitted");

        // then
        assertThat(committed).containsExactly("kept");
        assertThat(all).containsExactly("kept", "rolled back");
    }

    @Test
    void anOpenTransactionIsListedAndCanBeAborted() throws Exception {
        // given
        node.commands().run("topics create bills -p 1");
        try (var producer = producer("billing")) {
            producer.initTransactions();
            send(producer, "bills", "never paid");

            // when
            var open = node.commands().run("transactions list --open --format json");
            var described = node.commands().run("transactions describe billing");
            node.commands().run("transactions abort billing");

            // then
            assertThat(open)
                    .singleElement()
                    .asString()
                    .contains("\"transactionalId\":\"billing\",\"state\":\"Ongoing\"");
            assertThat(described).last().asString().contains("Ongoing").contains("bills");
            assertThat(node.commands().run("transactions list --open --format json"))
                    .containsExactly("[]");
            assertThatThrownBy(producer::commitTransaction).isInstanceOf(KafkaException.class);
            assertThat(node.commands().run("consume bills -e")).isEmpty();
        }
    }

    @Test
    void abortRejectsAnUnknownTransactionalId() {
        // given
        var err = new ByteArrayOutputStream();

        // when
        int status =
                node.commands()
                        .status(
                                new CliSession(
                                        InputStream.nullInputStream(),
                                        TestCommands.printingTo(err),
                                        TestCommands.printingTo(err),
                                        false),
                                "transactions abort biling");

        // then
        assertThat(status).isEqualTo(ExitStatus.FAILURE);
        assertThat(err.toString(StandardCharsets.UTF_8))
                .contains("No producer has the transactional id biling.");
    }

    private static KafkaProducer<String, String> producer(String transactionalId) {
        return TestClients.of(node.bootstrap())
                .with("transactional.id", transactionalId)
                .producer();
    }

    private static void send(KafkaProducer<String, String> producer, String topic, String value)
            throws Exception {
        producer.beginTransaction();
        producer.send(new ProducerRecord<>(topic, value)).get();
    }
}
