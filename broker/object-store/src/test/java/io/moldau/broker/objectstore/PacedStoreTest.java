package io.moldau.broker.objectstore;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PacedStoreTest {
    private final List<Integer> writeSteps = new CopyOnWriteArrayList<>();
    private final List<Integer> readSteps = new CopyOnWriteArrayList<>();

    @TempDir Path root;

    private void writeAndRead(int sizeBytes) throws IOException {
        var bytes = new byte[sizeBytes];
        new Random(1).nextBytes(bytes);
        var read = ByteBuffer.allocate(sizeBytes);
        try (var store =
                new PacedStore(
                        new FileStore(root, 60_000, new StoreStats()),
                        writeSteps::add,
                        readSteps::add)) {
            store.put("a", ObjectContent.of(bytes));
            store.read("a", 0, read);
        }
        assertThat(read.array()).isEqualTo(bytes);
    }

    @Test
    void aLargeObjectIsWrittenInStepsAndReadInOne() throws IOException {
        writeAndRead(1 << 20);

        assertThat(writeSteps).hasSize(4);
        assertThat(readSteps).containsExactly(1 << 20);
    }

    @Test
    void aSmallObjectNeverWaits() throws IOException {
        writeAndRead(1_000);

        assertThat(writeSteps).isEmpty();
        assertThat(readSteps).isEmpty();
    }
}
