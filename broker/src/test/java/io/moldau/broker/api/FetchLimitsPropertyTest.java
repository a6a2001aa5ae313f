package io.moldau.broker.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.partition.PartitionsFixture;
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

    private static Path folder;
    private static PartitionsFixture fixture;
    private static FetchHandler handler;
    private static int topics;

    @BeforeContainer
    static void open() throws IOException {
        folder = Files.createTempDirectory("fetch-limits");
        fixture = new PartitionsFixture(folder);
        handler = FetchHandlers.over(fixture);
    }

    @AfterContainer
    static void close() throws IOException {
        fixture.close();
        Utils.delete(folder.toFile());
    }

    private record Limits(int answerBytes, int partitionBytes) {}

    private record Batch(long lastOffset, int bytes) {}

    /// One partition and the consumer's position in it.
    private static final class Reading {
        final int index;
        final List<Batch> batches = new ArrayList<>();
        long offset;
        int emptyAnswers; // Consecutive, while records remain.

        Reading(int index) {
            this.index = index;
        }

        List<Batch> left() {
            return batches.stream().filter(batch -> batch.lastOffset() >= offset).toList();
        }

        /// Returns the number of bytes that the response should contain for this partition.
        int expectedBytes(Limits limits, int bytesLeft, boolean isFirst) {
            if (left().isEmpty()) {
                return 0;
            }
            int first = left().getFirst().bytes();
            int all = left().stream().mapToInt(Batch::bytes).sum();
            int room = Math.min(limits.partitionBytes(), bytesLeft);
            if (first > room) {
                return isFirst ? first : 0;
            }
            return Math.min(all, room);
        }
    }

    @Property(tries = 150)
    void everyPartitionGoesOnWhateverTheLimits(
            @ForAll long seed,
            @ForAll @IntRange(min = 1, max = 6) int partitions,
            @ForAll boolean inSession) {
        // given
        var random = new Random(seed);
        var limits = new Limits(random.nextInt(6_000), random.nextInt(4_000));
        var topic = "t" + topics++;
        fixture.createTopic(topic, partitions);
        var readings =
                new ArrayList<>(IntStream.range(0, partitions).mapToObj(Reading::new).toList());
        readings.forEach(reading -> fill(topic, reading, random));

        // when
        int sessionId = 0;
        for (int epoch = 0; readings.stream().anyMatch(one -> !one.left().isEmpty()); epoch++) {
            var request = request(topic, readings, limits);
            request.setSessionId(sessionId).setSessionEpoch(inSession ? epoch : -1);
            var answer = fetch(request);
            sessionId = answer.sessionId();

            // then
            takeAll(answer, readings, limits);
        }
        fetch(new FetchRequestData().setSessionId(sessionId).setSessionEpoch(-1)); // Closes the session.
    }

    /// Checks the response partition by partition, in request order, and advances the positions.
    /// Partitions that returned records move to the end of the order, as in clients and fetch
    /// sessions.
    private static void takeAll(FetchResponseData answer, List<Reading> readings, Limits limits) {
        int bytesLeft = limits.answerBytes();
        boolean isFirst = true;
        for (var reading : List.copyOf(readings)) {
            var records = recordsOf(answer, reading.index);
            int expected = reading.expectedBytes(limits, bytesLeft, isFirst);
            assertThat(records.sizeInBytes()).as("partition %s", reading.index).isEqualTo(expected);
            if (expected > 0) {
                bytesLeft = Math.max(0, bytesLeft - expected);
                isFirst = false;
                readOn(reading, records);
                readings.remove(reading);
                readings.add(reading);
            } else if (!reading.left().isEmpty()) {
                reading.emptyAnswers++;
                assertThat(reading.emptyAnswers).isLessThan(readings.size());
            }
        }
    }

    /// Consumes only complete batches, as clients do.
    private static void readOn(Reading reading, MemoryRecords records) {
        long before = reading.offset;
        for (var batch : records.batches()) {
            reading.offset = batch.nextOffset();
        }
        assertThat(reading.offset).as("offset after at least one complete batch").isGreaterThan(before);
        reading.emptyAnswers = 0;
    }

    private static MemoryRecords recordsOf(FetchResponseData answer, int partition) {
        var bytes = ByteBuffer.allocate(BROKER_BYTES_MAX);
        for (var topic : answer.responses()) {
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

    private static void fill(String topic, Reading reading, Random random) {
        long next = 0;
        for (int i = random.nextInt(8); i > 0; i--) {
            var values = new String[1 + random.nextInt(3)];
            for (int j = 0; j < values.length; j++) {
                values[j] = "v".repeat(random.nextInt(1_500));
            }
            var batch = PartitionsFixture.batch(values);
            next += values.length;
            reading.batches.add(new Batch(next - 1, batch.remaining()));
            append(topic, reading.index, batch);
        }
        reading.offset = next == 0 ? 0 : random.nextLong(next); // Possibly inside a batch.
    }

    private static void append(String topic, int index, ByteBuffer batch) {
        var partition = fixture.partition(topic, index);
        var done = new CompletableFuture<Void>();
        partition
                .shard()
                .execute(() -> partition.append(batch, false, 1000, _ -> done.complete(null)));
        done.orTimeout(10, TimeUnit.SECONDS).join();
    }

    private static FetchRequestData request(String topic, List<Reading> readings, Limits limits) {
        var asked = new FetchTopic().setTopic(topic);
        for (var reading : readings) {
            asked.partitions()
                    .add(
                            new FetchPartition()
                                    .setPartition(reading.index)
                                    .setFetchOffset(reading.offset)
                                    .setPartitionMaxBytes(limits.partitionBytes()));
        }
        var request = new FetchRequestData().setMaxWaitMs(0).setMaxBytes(limits.answerBytes());
        request.topics().add(asked);
        return request;
    }

    private static FetchResponseData fetch(FetchRequestData request) {
        var context = new TestConnection().context(ApiKeys.FETCH, VERSION);
        return handler.handle(context, request).orTimeout(10, TimeUnit.SECONDS).join();
    }
}
