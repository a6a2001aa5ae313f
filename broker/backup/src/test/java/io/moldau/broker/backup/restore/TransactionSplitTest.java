package io.moldau.broker.backup.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.backup.restore.TransactionSplit.Marker;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

class TransactionSplitTest {
    private static final long START_MS = 1_000_000;
    private static final int TRANSACTIONS = 30;

    enum Producer {
        /// Its markers may be delayed past those of its next transactions.
        WITH_AN_EPOCH_FOR_EACH,
        WITH_ONE_EPOCH,
        WITH_ONE_EPOCH_AND_EVENT_TIMES
    }

    @Property(tries = 500)
    void eachTransactionIsCommittedEverywhereOrNowhere(
            @ForAll Producer producer, @ForAll long seed) {
        var random = new Random(seed);
        boolean hasEpochs = producer == Producer.WITH_AN_EPOCH_FOR_EACH;
        long untilMs = START_MS + 100L * random.nextInt(TRANSACTIONS) + 50 + random.nextInt(10);
        long[] lastMs = new long[4];
        var transactions = new ArrayList<List<Marker>>();
        for (int i = 0; i < TRANSACTIONS; i++) {
            long beganMs = START_MS + 100L * i;
            long recordsMs = producer == Producer.WITH_ONE_EPOCH_AND_EVENT_TIMES ? i : beganMs;
            var markers = new ArrayList<Marker>();
            for (int partition = 0; partition < lastMs.length; partition++) {
                if (random.nextInt(3) > 0) {
                    long timeMs = beganMs + 50 + random.nextInt(hasEpochs ? 500 : 10);
                    lastMs[partition] = Math.max(lastMs[partition], timeMs);
                    markers.add(
                            new Marker(
                                    partition,
                                    7,
                                    (short) (hasEpochs ? i : 0),
                                    i,
                                    lastMs[partition],
                                    recordsMs,
                                    hasEpochs,
                                    lastMs[partition] <= untilMs));
                }
            }
            transactions.add(markers);
        }

        var torn = TransactionSplit.torn(transactions.stream().flatMap(List::stream).toList());

        for (var markers : transactions) {
            var outcomes =
                    markers.stream()
                            .map(each -> each.isRestored() && !torn.contains(each))
                            .toList();
            assertThat(outcomes.stream().distinct()).as("%s", markers).hasSizeLessThan(2);
            if (producer != Producer.WITH_ONE_EPOCH_AND_EVENT_TIMES
                    && markers.stream().allMatch(Marker::isRestored)) {
                assertThat(outcomes).as("%s", markers).doesNotContain(false);
            }
        }
    }
}
