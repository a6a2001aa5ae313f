package io.moldau.chaos.link;

import java.util.Map;
import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Produced;
import org.apache.kafka.streams.state.Stores;

/// A Kafka Streams application that counts the records of each key in `in` with exactly-once
/// semantics and writes every count to `out`.
///
/// The store is in memory, so every start restores it from the changelog topic. The repartition
/// topic adds transactional input and deletions of records.
public final class RegroupingStreamsApp {
    private RegroupingStreamsApp() {}

    /// @param arguments the bootstrap address and the state directory
    public static void main(String[] arguments) {
        var streams = create(arguments[0], arguments[1]);
        Runtime.getRuntime().addShutdownHook(new Thread(streams::close));
        streams.start();
    }

    static KafkaStreams create(String bootstrap, String stateDirectory) {
        var settings = new Properties();
        settings.putAll(
                Map.of(
                        "application.id", "counting",
                        "bootstrap.servers", bootstrap,
                        "state.dir", stateDirectory,
                        "processing.guarantee", "exactly_once_v2",
                        "commit.interval.ms", "200",
                        "repartition.purge.interval.ms",
                                System.getProperty("purge.interval.ms", "2000"),
                        "statestore.cache.max.bytes", "0",
                        "consumer.session.timeout.ms", "3000",
                        "consumer.heartbeat.interval.ms", "500"));
        var builder = new StreamsBuilder();
        builder.stream("in", Consumed.with(Serdes.String(), Serdes.String()))
                .groupBy((key, _) -> "of " + key, Grouped.with(Serdes.String(), Serdes.String()))
                .count(Materialized.as(Stores.inMemoryKeyValueStore("counts")))
                .toStream()
                .mapValues(count -> Long.toString(count))
                .to("out", Produced.with(Serdes.String(), Serdes.String()));
        var streams = new KafkaStreams(builder.build(), settings);
        streams.setUncaughtExceptionHandler(_ -> StreamThreadExceptionResponse.REPLACE_THREAD);
        return streams;
    }
}
