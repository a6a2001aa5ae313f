package io.moldau.chaos.clients;

import java.util.Map;
import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Produced;
import org.apache.kafka.streams.state.KeyValueStore;
import org.apache.kafka.streams.state.Stores;

/// A Kafka Streams application that counts the records of each key with exactly-once semantics and
/// emits every count.
final class CountingStreamsApp {
    private CountingStreamsApp() {}

    /// @param arguments the bootstrap address, the input topic, the output topic and the state
    ///   directory
    public static void main(String[] arguments) {
        var settings = new Properties();
        settings.putAll(
                Map.of(
                        "application.id", "counting-" + arguments[1],
                        "bootstrap.servers", arguments[0],
                        "state.dir", arguments[3],
                        "processing.guarantee", "exactly_once_v2",
                        "commit.interval.ms", "100",
                        "num.stream.threads", "2",
                        "replication.factor", "3",
                        "statestore.cache.max.bytes", "0"));
        settings.put("cache.max.bytes.buffering", "0"); // The setting's name before 3.4.
        settings.put("consumer.auto.offset.reset", "earliest");
        settings.put("consumer.session.timeout.ms", "10000");

        var builder = new StreamsBuilder();
        Materialized<String, Long, KeyValueStore<Bytes, byte[]>> counts =
                Materialized.as(Stores.inMemoryKeyValueStore("counts"));
        builder.stream(arguments[1], Consumed.with(Serdes.String(), Serdes.String()))
                .groupByKey()
                .count(counts.withKeySerde(Serdes.String()).withValueSerde(Serdes.Long()))
                .toStream()
                .mapValues(count -> Long.toString(count))
                .to(arguments[2], Produced.with(Serdes.String(), Serdes.String()));

        var streams = new KafkaStreams(builder.build(), settings);
        streams.setUncaughtExceptionHandler(failure -> {
            System.out.println("replacing a thread after " + failure);
            return StreamThreadExceptionResponse.REPLACE_THREAD;
        });
        Runtime.getRuntime().addShutdownHook(new Thread(streams::close));
        streams.start();
    }
}
