package com.example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.moldau.testkit.MoldauCluster;
import io.moldau.testkit.junit.MoldauTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class ShippingTest {
    @Test
    @MoldauTest(topics = {"orders", "shipments"})
    void orderIsShipped(MoldauCluster cluster) throws Exception {
        order(cluster, "tea");

        shipOneOrder(cluster);

        assertEquals(List.of("shipped tea"), shipments(cluster));
    }

    @Test
    @MoldauTest(
            topics = {"orders", "shipments"},
            faults = true)
    void lostResponseCausesNoSecondShipment(MoldauCluster cluster) throws Exception {
        order(cluster, "tea");
        var fault = cluster.faults().next(1, "Produce").topic("shipments").dropResponse();

        shipOneOrder(cluster);

        assertEquals(1, fault.applied());
        assertEquals(List.of("shipped tea"), shipments(cluster));
    }

    private static void order(MoldauCluster cluster, String item) throws Exception {
        var text = new StringSerializer();
        try (var producer = new KafkaProducer<>(cluster.clientProperties(), text, text)) {
            producer.send(new ProducerRecord<>("orders", item)).get();
        }
    }

    private static void shipOneOrder(MoldauCluster cluster) throws Exception {
        try (var shipping = new Shipping(cluster.clientProperties())) {
            int shipped = 0;
            while (shipped == 0) {
                shipped = shipping.shipNext();
            }
        }
    }

    private static List<String> shipments(MoldauCluster cluster) {
        var partition = new TopicPartition("shipments", 0);
        var text = new StringDeserializer();
        try (var consumer = new KafkaConsumer<>(cluster.clientProperties(), text, text)) {
            consumer.assign(List.of(partition));
            consumer.seekToBeginning(List.of(partition));
            long end = consumer.endOffsets(List.of(partition)).get(partition);
            var values = new ArrayList<String>();
            while (consumer.position(partition) < end) {
                consumer.poll(Duration.ofMillis(100)).forEach(record -> values.add(record.value()));
            }
            return values;
        }
    }
}
