package io.moldau.broker.api.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.api.RecordPayload;
import io.moldau.broker.api.TestConnection;
import io.moldau.broker.partition.ReplicaManagerFixture;
import io.moldau.broker.partition.append.AppendOptions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.lifecycle.AfterContainer;
import net.jqwik.api.lifecycle.BeforeContainer;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.utils.Utils;

/// For any fetch limits, a response contains readable batches and no partition starves.
class FetchLimitsPropertyTest {
    private static final int VERSION = 12;
    private static final int BROKER_BYTES_MAX = 1 << 20; // As in FetchHandlers.

    private static Path directory;
    private static ReplicaManagerFixture fixture;
    private static FetchHandler handler;
    private static int topics;

    @BeforeContainer
    static void open() throws IOException {
        directory = Files.createTempDirectory("fetch-limits");
        fixture = new ReplicaManagerFixture(directory);
        handler = FetchHandlers.over(fixture);
    }

    @AfterContainer
    static void close() throws IOException {
        fixture.close();
        Utils.delete(directory.toFile());
    }

    private record Limits(int responseBytes, int partitionBytes) {}

    private record Batch(long lastOffset, int bytes) {}

    /// One partition and the consumer's position in it.
    private static final class PartitionCursor {
        final int index;
        final List<Batch> batches = new ArrayList<>();
        long offset;
        int emptyResponses; // Consecutive, while records remain.

        PartitionCursor(int index) {
            this.index = index;
        }

        List<Batch> remainingBatches() {
            return batches.stream().filter(batch -> batch.lastOffset() >= offset).toList();
        }

        /// Returns the number of bytes that the response should contain for this partition.
        int expectedBytes(Limits limits, int bytesLeft, boolean isFirst) {
            if (remainingBatches().isEmpty()) {
                return 0;
            }
            int first = remainingBatches().getFirst().bytes();
            int all = remainingBatches().stream().mapToInt(Batch::bytes).sum();
            int limitBytes = Math.min(limits.partitionBytes(), bytesLeft);
            if (first > limitBytes) {
                return isFirst ? first : 0;
            }
            return Math.min(all, limitBytes);
        }
    }

    @Property(tries = 150)
    void everyPartitionMakesProgressUnderAnyLimits(
            @ForAll long seed,
            @ForAll @IntRange(min = 1, max = 6) int partitions,
            @ForAll boolean inSession) {
        // given
        var random = new Random(seed);
        var limits = new Limits(random.nextInt(6_000), random.nextInt(4_000));
        var topic = "t" + topics++;
        fixture.createTopic(topic, partitions);
        var cursors =
                new ArrayList<>(
                        IntStream.range(0, partitions).mapToObj(PartitionCursor::new).toList());
        cursors.forEach(cursor -> fill(topic, cursor, random));

        // when
        int sessionId = 0;
        for (int epoch = 0;
                cursors.stream().anyMatch(candidate -> !candidate.remainingBatches().isEmpty());
                epoch++) {
            var request = request(topic, cursors, limits);
            request.setSessionId(sessionId).setSessionEpoch(inSession ? epoch : -1);
            var response = fetch(request);
            sessionId = response.sessionId();

            // then
            verifyAndConsume(response, cursors, limits);
        }
        // Closes the session.
        fetch(new FetchRequestData().setSessionId(sessionId).setSessionEpoch(-1));
    }

    /// Checks the response partition by partition, in request order, and advances the positions.
    /// Partitions that returned records move to the end of the order, as in clients and fetch
    /// sessions.
    private static void verifyAndConsume(
            FetchResponseData response, List<PartitionCursor> cursors, Limits limits) {
        int bytesLeft = limits.responseBytes();
        boolean isFirst = true;
        for (var cursor : List.copyOf(cursors)) {
            var records = recordsOf(response, cursor.index);
            int expected = cursor.expectedBytes(limits, bytesLeft, isFirst);
            assertThat(records.sizeInBytes()).as("partition %s", cursor.index).isEqualTo(expected);
            if (expected > 0) {
                bytesLeft = Math.max(0, bytesLeft - expected);
                isFirst = false;
                consume(cursor, records);
                cursors.remove(cursor);
                cursors.add(cursor);
            } else if (!cursor.remainingBatches().isEmpty()) {
                cursor.emptyResponses++;
                assertThat(cursor.emptyResponses).isLessThan(cursors.size());
            }
        }
    }

    /// Consumes only complete batches, as clients do.
    private static void consume(PartitionCursor cursor, MemoryRecords records) {
        long before = cursor.offset;
        for (var batch : records.batches()) {
            cursor.offset = batch.nextOffset();
        }
        assertThat(cursor.offset)
                .as("offset after at least one complete batch")
                .isGreaterThan(before);
        cursor.emptyResponses = 0;
    }

    private static MemoryRecords recordsOf(FetchResponseData response, int partition) {
        var bytes = ByteBuffer.allocate(BROKER_BYTES_MAX);
        for (var topic : response.responses()) {
            for (var data : topic.partitions()) {
                if (data.partitionIndex() == partition
                        && data.records() instanceof RecordPayload payload) {
                    payload.readFully(bytes.limit(payload.sizeInBytes()));
                    payload.release();
                }
            }
        }
        return MemoryRecords.readableRecords(bytes.flip());
    }

    private static void fill(String topic, PartitionCursor cursor, Random random) {
        long next = 0;
        for (int i = random.nextInt(8); i > 0; i--) {
            var values = new String[1 + random.nextInt(3)];
            for (int j = 0; j < values.length; j++) {
                values[j] = "v".repeat(random.nextInt(1_500));
            }
            var batch = ReplicaManagerFixture.batch(values);
            next += values.length;
            cursor.batches.add(new Batch(next - 1, batch.remaining()));
            append(topic, cursor.index, batch);
        }
        cursor.offset = next == 0 ? 0 : random.nextLong(next); // Possibly inside a batch.
    }

    private static void append(String topic, int index, ByteBuffer batch) {
        var partition = fixture.partition(topic, index);
        var done = new CompletableFuture<Void>();
        partition
                .shard()
                .execute(() ->
                        partition.append(
                                batch,
                                new AppendOptions(true, 10_000, false),
                                _ -> done.complete(null)));
        done.orTimeout(10, TimeUnit.SECONDS).join();
    }

    private static FetchRequestData request(
            String topic, List<PartitionCursor> cursors, Limits limits) {
        var fetchTopic = new FetchTopic().setTopic(topic);
        for (var cursor : cursors) {
            fetchTopic
                    .partitions()
                    .add(
                            new FetchPartition()
                                    .setPartition(cursor.index)
                                    .setFetchOffset(cursor.offset)
                                    .setPartitionMaxBytes(limits.partitionBytes()));
        }
        var request = new FetchRequestData().setMaxWaitMs(0).setMaxBytes(limits.responseBytes());
        request.topics().add(fetchTopic);
        return request;
    }

    private static FetchResponseData fetch(FetchRequestData request) {
        var context = new TestConnection().context(ApiKeys.FETCH, VERSION);
        return handler.handle(context, request).orTimeout(10, TimeUnit.SECONDS).join();
    }
}
