package io.moldau.chaos.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.clients.ClientProcess.Outcome;
import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.BrokerProcess;
import io.moldau.testing.Prerequisites;
import io.moldau.testing.TestClients;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Tests transactions with every client that supports them, whether it adds partitions explicitly
/// with AddPartitionsToTxn or implicitly with Produce (KIP-890).
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class TransactionMatrixIT {
    private BrokerProcess broker;

    @BeforeAll
    void startBroker() {
        broker = AcceptanceSupport.startBroker("transaction-matrix");
    }

    @AfterAll
    void stopBroker() {
        if (broker != null) {
            broker.close();
        }
    }

    static List<ClientLibrary> clients() {
        var clients = new ArrayList<>(ClientLibrary.all());
        clients.add(1, new ClientLibrary.Java("4.0.0", List.of()));
        // These drivers have no transactions. ExactlyOnceIT covers those of Spring.
        clients.removeAll(
                List.of(
                        new ClientLibrary.Kcat(),
                        ClientLibrary.kafkaPython(),
                        new ClientLibrary.Spring(List.of())));
        return clients.stream().filter(ClientLibrary::isSelected).toList();
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("clients")
    void onlyCommittedRecordsAndOffsetsAreVisible(ClientLibrary client) throws Exception {
        // given
        client.unavailableReason().ifPresent(Prerequisites::missing);
        var topic = "transactions." + client.name().replace(' ', '-');
        var group = "group." + topic;
        TestClients.of(broker.bootstrap()).createTopic(topic, 3);

        // when
        Outcome outcome;
        try (var process = client.start("transactor " + client.name(), broker.bootstrap())) {
            outcome = process.transact(topic, group);
        }

        // then

        assertThat(outcome).isEqualTo(new Outcome.Done());
        assertThat(KeyedTopicVerifier.readCommitted(broker.bootstrap(), topic, 10))
                .extracting(ConsumerRecord::value)
                .extracting(value -> ClientDriver.recordNumber(value))
                .containsExactlyInAnyOrder("0", "1", "2", "3", "4", "5", "6", "7", "8", "9");
        assertThat(committedOffset(group, topic)).isEqualTo(5);
    }

    private long committedOffset(String group, String topic) throws Exception {
        try (var admin = TestClients.of(broker.bootstrap()).admin()) {
            return admin.listConsumerGroupOffsets(group)
                    .partitionsToOffsetAndMetadata()
                    .get()
                    .get(new TopicPartition(topic, 0))
                    .offset();
        }
    }
}
