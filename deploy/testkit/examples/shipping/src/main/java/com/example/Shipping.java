package com.example;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Writes a shipment for each order. */
public final class Shipping implements AutoCloseable {
    private final KafkaConsumer<String, String> consumer;
    private final KafkaProducer<String, String> producer;

    public Shipping(Map<String, Object> connection) {
        producer = new KafkaProducer<>(connection, new StringSerializer(), new StringSerializer());

        var settings = new HashMap<>(connection);
        settings.put("group.id", "shipping");
        settings.put("auto.offset.reset", "earliest");
        settings.put("enable.auto.commit", false);
        var text = new StringDeserializer();
        consumer = new KafkaConsumer<>(settings, text, text);
        consumer.subscribe(List.of("orders"));
    }

    /** Ships the orders that arrive within a second, and returns their number. */
    public int shipNext() throws InterruptedException, ExecutionException {
        var orders = consumer.poll(Duration.ofSeconds(1));
        for (var order : orders) {
            producer.send(new ProducerRecord<>("shipments", "shipped " + order.value())).get();
        }
        if (!orders.isEmpty()) {
            consumer.commitSync();
        }
        return orders.count();
    }

    @Override
    public void close() {
        consumer.close();
        producer.close();
    }

    public static void main(String[] arguments) throws Exception {
        try (var shipping = new Shipping(Map.of("bootstrap.servers", arguments[0]))) {
            System.out.println("Waiting for orders.");
            while (true) {
                shipping.shipNext();
            }
        }
    }
}
