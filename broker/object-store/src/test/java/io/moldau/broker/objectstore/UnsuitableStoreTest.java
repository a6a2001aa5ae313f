package io.moldau.broker.objectstore;

import static io.moldau.broker.objectstore.S3StoreTest.assertFails;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.objectstore.FlawedServer.Flaw;
import io.moldau.broker.objectstore.StoreException.Kind;
import io.moldau.broker.objectstore.StoreStats.Operation;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/// A server that differs from S3 is either refused, or gives the right results.
@Timeout(60)
class UnsuitableStoreTest {
    private final StoreStats stats = new StoreStats();
    private FlawedServer server;
    private ObjectStore store;

    @AfterEach
    void stop() {
        store.close();
        server.close();
    }

    @ParameterizedTest
    @CsvSource({
        "LISTS_IN_ORDER_OF_WRITES, ascending order",
        "LISTS_IN_REVERSE, ascending order",
        "IGNORES_START_AFTER, ignores start-after",
        "IGNORES_PREFIX, another prefix",
        "LISTS_WRONG_SIZES, other sizes",
        "IGNORES_RANGE, not the requested range",
        "IGNORES_DELETES, still lists the deleted objects"
    })
    void probeRefuses(Flaw flaw, String cause) throws IOException {
        start(flaw, 1);

        assertFails(() -> StoreProbe.run(store, "probes/"), Kind.MISCONFIGURED, cause);

        assertThat(server.objects).hasSize(flaw == Flaw.IGNORES_DELETES ? 6 : 1);
    }

    @ParameterizedTest
    @EnumSource(names = {"LISTS_IN_ORDER_OF_WRITES", "LISTS_IN_REVERSE"})
    void listingOfOneKeyDetectsAnotherOrder(Flaw flaw) throws IOException {
        start(flaw, 3);

        assertFails(() -> store.list("", "", 1), Kind.MISCONFIGURED, "ascending order");
    }

    @ParameterizedTest
    @EnumSource(names = {"SORTS_ONLY_EACH_PAGE", "IGNORES_START_AFTER"})
    void listingOfSeveralPagesFailsInsteadOfSkippingKeys(Flaw flaw) throws IOException {
        start(flaw, 1_001);

        assertFails(() -> store.forEach("", _ -> {}), Kind.MISCONFIGURED, "ascending order");
    }

    @ParameterizedTest
    @EnumSource(names = {"NONE", "NEVER_TRUNCATED", "IGNORES_MAX_KEYS", "LACKS_BATCHES"})
    void harmlessDifferenceGivesTheRightResults(Flaw flaw) throws IOException {
        var keys = start(flaw, 1_002);
        var listed = new ArrayList<String>();

        StoreProbe.run(store, "");
        store.forEach("", object -> listed.add(object.key()));

        assertThat(listed).isEqualTo(keys);
        assertThat(store.list("", "", 2).objects()).hasSize(2);
    }

    @ParameterizedTest
    @CsvSource({"NONE, 1004, 3", "LACKS_BATCHES, 4, 5"})
    void objectsAreDeletedInBatchesIfTheServerCan(Flaw flaw, int count, int requests)
            throws IOException {
        var keys = start(flaw, count);

        store.deleteAll(keys.subList(0, 2));
        store.deleteAll(keys.subList(2, count));

        assertThat(server.objects).isEmpty();
        assertThat(stats.requests(Operation.DELETE)).isEqualTo(requests);
    }

    /// Returns the keys in ascending order. They are written in the reverse order.
    private List<String> start(Flaw flaw, int count) throws IOException {
        server = new FlawedServer(flaw);
        store = server.open(stats);
        var keys = IntStream.range(0, count).mapToObj(i -> "k" + (10_000 + i)).toList();
        keys.reversed().forEach(key -> server.objects.put(key, new byte[1]));
        return keys;
    }
}
