package io.moldau.chaos.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.load.DeliveryEvent.Found;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/// Checks the records of a run whose history does not fit into the heap. Each round has its own
/// producers, and only a checksum of its records is kept after it has been checked.
public final class DeliveryInRounds {
    private final String bootstrap;
    private final String topic;
    private final int partitions;
    private final Map<String, Long> endOffsets = new HashMap<>();
    private final Map<String, Long> checksums = new HashMap<>();

    public DeliveryInRounds(String bootstrap, String topic, int partitions) {
        this.bootstrap = bootstrap;
        this.topic = topic;
        this.partitions = partitions;
    }

    /// Checks the records after those of the previous round. The producers must be closed.
    public void verifyRound(IdempotentProducers producers) {
        assertThat(producers.failures()).isEmpty();
        var history = new ArrayList<>(producers.history());
        read(
                Map.copyOf(endOffsets),
                record -> {
                    history.add(record);
                    endOffsets.put(record.partition(), record.offset() + 1);
                    add(checksums, record);
                });
        assertThat(DeliveryChecker.check(history)).isEmpty();
    }

    /// Checks that the topic still has exactly the records that the rounds have checked.
    public void verifyAllRounds() {
        var current = new HashMap<String, Long>();
        read(Map.of(), record -> add(current, record));
        assertThat(current).as("checksums of the partitions' records").isEqualTo(checksums);
    }

    private void read(Map<String, Long> startOffsets, Consumer<Found> found) {
        ProducedRecordReader.read(bootstrap, topic, partitions, Map.of(), startOffsets, found);
    }

    private static void add(Map<String, Long> checksums, Found record) {
        checksums.merge(
                record.partition(),
                (long) record.hashCode(),
                (sum, hash) -> sum * 1_000_003 + hash);
    }
}
