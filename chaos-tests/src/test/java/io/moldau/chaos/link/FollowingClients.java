package io.moldau.chaos.link;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/// A program that runs one client of each kind, with any version of Kafka's library, until its
/// input ends. It prints `KIND VALUE TIME` for each record that is acknowledged or read, with the
/// value `replaced` if a producer has failed for good.
///
/// Its arguments are the bootstrap servers, its name, and kinds or settings.
public record FollowingClients(String name, Map<String, Object> settings) {
    private static final long SEND_INTERVAL_MS = 200;

    public static void main(String[] args) throws IOException {
        var settings = new HashMap<String, Object>(Map.of("bootstrap.servers", args[0]));
        var words = List.of(args).subList(2, args.length);
        words.stream()
                .filter(word -> word.contains("="))
                .forEach(word -> settings.put(word.split("=", 2)[0], word.split("=", 2)[1]));
        var clients = new FollowingClients(args[1], settings);
        words.stream()
                .filter(word -> !word.contains("="))
                .forEach(kind -> Thread.ofPlatform().daemon().start(() -> clients.run(kind)));
        var _ = System.in.read();
    }

    private void run(String kind) {
        if (!kind.equals("idempotent") && !kind.equals("transactional")) {
            consume(kind);
        }
        while (true) {
            try {
                produce(kind);
            } catch (KafkaException | IllegalStateException e) {
                System.err.println(kind + " " + e);
                report(kind, "replaced");
            }
        }
    }

    private void produce(String kind) {
        var all = new HashMap<>(settings);
        all.put("enable.idempotence", "true");
        boolean transacts = kind.equals("transactional");
        if (transacts) {
            all.put("transactional.id", name);
        }
        var producer = new KafkaProducer<>(all, new StringSerializer(), new StringSerializer());
        try {
            if (transacts) {
                producer.initTransactions();
            }
            while (true) {
                send(producer, kind, transacts);
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(SEND_INTERVAL_MS));
            }
        } finally {
            producer.close(Duration.ZERO);
        }
    }

    private void send(KafkaProducer<String, String> producer, String kind, boolean transacts) {
        var value = Long.toString(System.nanoTime());
        try {
            if (transacts) {
                producer.beginTransaction();
            }
            producer.send(new ProducerRecord<>(name + "-" + kind, value)).get();
            if (transacts) {
                producer.commitTransaction();
            }
            report(kind, value);
        } catch (ExecutionException | InterruptedException | KafkaException e) {
            System.err.println(kind + " " + e);
            producer.abortTransaction(); // Fails without transactions.
        }
    }

    private void consume(String kind) {
        var all = new HashMap<>(settings);
        boolean isAssigned = kind.equals("assigned");
        all.put("auto.offset.reset", isAssigned ? "latest" : "earliest");
        if (!isAssigned) {
            all.put("group.id", name + "-" + kind);
            all.put("group.protocol", kind);
        } else {
            all.put("client.id", name); // With the default ID, it could stay with a standby.
        }
        try (var consumer =
                new KafkaConsumer<>(all, new StringDeserializer(), new StringDeserializer())) {
            if (isAssigned) {
                consumer.assign(List.of(new TopicPartition("input", 0)));
                consumer.seekToBeginning(List.of());
            } else {
                consumer.subscribe(List.of("input"));
            }
            while (true) {
                consumer.poll(Duration.ofSeconds(1)).forEach(each -> report(kind, each.value()));
            }
        }
    }

    private static void report(String kind, String value) {
        System.out.println(kind + " " + value + " " + System.currentTimeMillis());
    }
}
