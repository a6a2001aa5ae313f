package io.moldau.chaos.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.objectstore.ObjectContent;
import io.moldau.broker.objectstore.ObjectPage;
import io.moldau.broker.objectstore.ObjectStore;
import io.moldau.broker.objectstore.ObjectStores;
import io.moldau.broker.objectstore.StoreConfig;
import io.moldau.broker.objectstore.StoreException;
import io.moldau.broker.objectstore.StoreException.Kind;
import io.moldau.broker.objectstore.StoreProbe;
import io.moldau.broker.objectstore.StoreStats;
import io.moldau.broker.objectstore.StoreStats.Operation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// What every [ObjectStore] must do. Each test has a prefix of its own.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(120)
abstract class ObjectStoreContract {
    StoreStats stats;
    ObjectStore store;
    String prefix;

    abstract Map<String, String> settings(String prefix) throws IOException;

    @BeforeEach
    void openStore() throws IOException {
        prefix = "contract/" + UUID.randomUUID();
        stats = new StoreStats();
        store = ObjectStores.open(StoreConfig.of(settings(prefix), Map.of()), stats);
    }

    @AfterEach
    void closeStore() {
        store.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 65_536, 65_537, 5_000_003})
    void objectIsReadAsItWasWritten(int size) throws IOException {
        byte[] bytes = bytes(size);

        store.put("a/b", ObjectContent.of(bytes));

        assertThat(read("a/b", 0, size)).isEqualTo(bytes);
        assertThat(store.list("", "", 10).objects())
                .singleElement()
                .satisfies(object -> {
                    assertThat(object.sizeBytes()).isEqualTo(size);
                    assertThat(Instant.ofEpochMilli(object.modifiedMs()))
                            .isBetween(
                                    Instant.now().minusSeconds(600),
                                    Instant.now().plusSeconds(600));
                });
        assertThat(stats.bytes(Operation.PUT)).isEqualTo(size);
        assertThat(stats.bytes(Operation.GET)).isEqualTo(size);
    }

    @Test
    void readFillsOnlyTheRemainingPartOfTheBuffer() throws IOException {
        store.put("a", ObjectContent.of(new byte[] {1, 2, 3, 4, 5}));
        var target = ByteBuffer.allocateDirect(5).position(1).limit(3);

        store.read("a", 3, target);

        assertThat(target.position()).isEqualTo(3);
        assertThat(target.clear()).isEqualTo(ByteBuffer.wrap(new byte[] {0, 4, 5, 0, 0}));
    }

    @ParameterizedTest
    @CsvSource({"0,11", "9,2", "10,1", "50,1"})
    void rangeBeyondTheEndFails(int position, int length) throws IOException {
        store.put("a", ObjectContent.of(bytes(10)));
        var target = ByteBuffer.allocate(length);

        assertFails(() -> store.read("a", position, target), Kind.OUT_OF_RANGE, "ends before");

        assertThat(target.position()).isZero();
    }

    @Test
    void deletedObjectIsNotFoundAndCanBeDeletedAgain() throws IOException {
        store.put("a/b/c", ObjectContent.of(bytes(1)));

        store.delete("a/b/c");
        store.delete("a/b/c");

        assertFails(() -> read("a/b/c", 0, 1), Kind.NOT_FOUND, "does not exist");
        assertThat(store.list("", "", 1)).isEqualTo(new ObjectPage(List.of(), false));
        assertThat(stats.requests(Operation.GET)).isEqualTo(1);
        assertThat(stats.errors(Operation.GET)).isEqualTo(1);
    }

    @Test
    void severalObjectsAreDeletedTogetherEvenIfOneIsMissing() throws IOException {
        for (var key : List.of("a/b", "c &<d>", "e")) {
            store.put(key, ObjectContent.of(bytes(1)));
        }

        store.deleteAll(List.of("a/b", "missing", "c &<d>"));

        assertThat(keys("", "", 10)).containsExactly("e");
        assertThat(stats.errors(Operation.DELETE)).isZero();
    }

    @Test
    void secondWriteReplacesTheObject() throws IOException {
        store.put("a", ObjectContent.of(bytes(20)));

        store.put("a", ObjectContent.of(bytes(10)));

        assertThat(read("a", 0, 10)).isEqualTo(bytes(10));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 5_000})
    void pagesHaveEveryKeyInAscendingOrder(int limit) throws IOException {
        var keys = new ArrayList<>(keysThatContinueADirectory());
        keys.addAll(List.of("t/0/a", "t/0/b", "t/1", "t0", "u/a"));
        for (var key : keys.reversed()) {
            store.put(key, ObjectContent.of(bytes(1)));
        }

        assertThat(keys("", "", limit)).isEqualTo(keys);
        assertThat(keys("t/", "", limit)).containsExactly("t/0/a", "t/0/b", "t/1");
        assertThat(keys("t/0/b", "", limit)).containsExactly("t/0/b");
        assertThat(keys("t", "t/0/aa", limit)).containsExactly("t/0/b", "t/1", "t0");
        assertThat(keys("v/", "", limit)).isEmpty();
    }

    List<String> keysThatContinueADirectory() {
        return List.of("t-1/a", "t.x");
    }

    @Test
    void listingOfAClusterContinuesAfterEveryKeyAndEveryPartition() throws IOException {
        var keys = new TreeSet<String>();
        for (var log : List.of("-A/1/0", "-A/1/1", "-A/1/10", "-A/1/2", "-A/12/0", "_b/3/0")) {
            keys.add("c/topics/" + log + "/0-9.segment");
            keys.add("c/topics/" + log + "/9-10.segment");
        }
        for (var key : keys) {
            store.put(key, ObjectContent.of(bytes(1)));
        }

        for (var key : keys) {
            for (var after : List.of(key, key.replaceFirst("[^/]*$", "~"))) {
                assertThat(keys("c/topics/", after, 1_000))
                        .as(after)
                        .containsExactlyElementsOf(keys.tailSet(after, false));
            }
        }
    }

    @Test
    void directoriesAreFoundEvenIfOneNameBeginsWithAnother() throws IOException {
        for (var key : List.of("prod/a/b", "prod/c", "prod-2/a", "prod=2e=/a", "file")) {
            store.put(key, ObjectContent.of(bytes(1)));
        }

        assertThat(store.directories()).containsExactly("prod", "prod-2", "prod=2e=");
    }

    @Test
    void listingOmitsALongerPrefixOfTheUrl() throws IOException {
        try (var other =
                ObjectStores.open(StoreConfig.of(settings(prefix + "2"), Map.of()), stats)) {
            other.put("a", ObjectContent.of(bytes(1)));
        }

        assertThat(keys("", "", 10)).isEmpty();
    }

    @Test
    void keyMayHaveCharactersThatNeedEscaping() throws IOException {
        var key = "-a_Z/b c+d=e&f%2F~*$(<'>)";

        store.put(key, ObjectContent.of(bytes(3)));

        assertThat(read(key, 0, 3)).isEqualTo(bytes(3));
        assertThat(keys("-a_Z/b c+", "", 10)).containsExactly(key);
    }

    @Test
    void failureOfTheContentIsPassedOnAndStoresNothing() throws IOException {
        var failure = new NoSuchFileException("segment");
        var content =
                new ObjectContent() {
                    @Override
                    public long sizeBytes() {
                        return 1_000_000;
                    }

                    @Override
                    public void read(long position, ByteBuffer target) throws IOException {
                        if (position > 500_000) {
                            throw failure;
                        }
                        target.put(new byte[target.remaining()]);
                    }
                };

        assertThatThrownBy(() -> store.put("a", content)).isSameAs(failure);

        assertThat(keys("", "", 10)).isEmpty();
    }

    @Test
    void threadsShareTheStore() throws Exception {
        Callable<Void> probes =
                () -> {
                    for (int i = 0; i < 5; i++) {
                        StoreProbe.run(store, "shared/directory/");
                    }
                    return null;
                };

        try (var threads = Executors.newFixedThreadPool(4)) {
            for (Future<Void> result : threads.invokeAll(Collections.nCopies(4, probes))) {
                result.get();
            }
        }

        assertThat(keys("", "", 10)).isEmpty();
    }

    static void assertFails(ThrowingCallable call, Kind kind, String text) {
        assertThatThrownBy(call)
                .hasMessageContaining(text)
                .hasMessageNotContaining(S3Server.SECRET_KEY)
                .isInstanceOfSatisfying(
                        StoreException.class, e -> assertThat(e.kind()).isEqualTo(kind));
    }

    static byte[] bytes(int size) {
        byte[] bytes = new byte[size];
        new Random(size).nextBytes(bytes);
        return bytes;
    }

    byte[] read(String key, long position, int length) throws IOException {
        byte[] bytes = new byte[length];
        store.read(key, position, ByteBuffer.wrap(bytes));
        return bytes;
    }

    List<String> keys(String keyPrefix, String afterKey, int limit) throws IOException {
        var keys = new ArrayList<String>();
        ObjectPage page;
        do {
            page = store.list(keyPrefix, keys.isEmpty() ? afterKey : keys.getLast(), limit);
            assertThat(page.objects()).hasSizeLessThanOrEqualTo(limit);
            page.objects().forEach(object -> keys.add(object.key()));
        } while (page.more());
        return keys;
    }
}
