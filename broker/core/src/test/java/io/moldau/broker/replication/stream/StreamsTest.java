package io.moldau.broker.replication.stream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.moldau.broker.shard.Shard;
import io.moldau.broker.shard.Shards;
import io.moldau.env.Clock;
import io.moldau.env.HostPort;
import io.moldau.log.AppendMode;
import io.moldau.log.LogConfig;
import io.moldau.log.PartitionLog;
import io.moldau.log.directory.LogDirectory;
import io.moldau.peer.PeerChannels;
import io.moldau.peer.PeerServer;
import io.moldau.proto.replication.Open;
import io.moldau.proto.replication.Update;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests both ends of the stream over a real connection, with stub partitions that only read and
/// record events.
class StreamsTest {
    private static final int LEADER = 1;
    private static final int FOLLOWER = 2;
    private static final int BATCH_BYTES = 100_000;
    private static final int WINDOW_BYTES = 500_000;

    @TempDir Path root;
    private final Shards leaders = Shards.start(1, "leader", Clock.system());
    private final Shards followers = Shards.start(1, "follower", Clock.system());
    private final PeerServer server =
            PeerServer.open(
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), Optional.empty());
    private final PeerChannels channels = PeerChannels.open(Optional.empty());
    private final StubLeader leaderPartition = new StubLeader();
    private final StubFollower followerPartition = new StubFollower();
    private LogDirectory directory;
    private ReplicationSender sender;
    private ReplicationReceiver receiver;

    @BeforeEach
    void open() {
        directory = LogDirectory.open(root, Clock.system(), 16);
        leaderPartition.log =
                directory.openLog(
                        new TopicPartition("t", 0), Uuid.randomUuid(), LogConfig.defaults());
        sender =
                new ReplicationSender(
                        LEADER, "cluster", (_, _) -> leaderPartition, WINDOW_BYTES, Long.MAX_VALUE);
        new PlainTransport(server, channels, leaders).serve(sender);
        receiver =
                new ReplicationReceiver(
                        FOLLOWER,
                        "cluster",
                        () -> 7,
                        _ -> new HostPort("127.0.0.1", server.address().getPort()),
                        new PlainTransport(server, channels, followers));
    }

    @AfterEach
    void close() {
        followerPartition.gate.countDown();
        receiver.close();
        channels.close();
        server.close();
        leaders.close();
        followers.close();
        directory.close();
    }

    private void follow() {
        followers.all().getFirst().execute(() -> receiver.follow(LEADER, followerPartition));
    }

    private void append(int batches) {
        leaders.all()
                .getFirst()
                .execute(() -> {
                    for (int i = 0; i < batches; i++) {
                        leaderPartition.append();
                    }
                });
    }

    @Test
    void pushesEverythingThatIsAppended() {
        // given
        append(3);
        follow();
        eventually(() -> assertThat(followerPartition.bytes.get()).isGreaterThan(3 * BATCH_BYTES));

        // when
        append(20);

        // then
        eventually(() -> assertThat(followerPartition.bytes.get()).isGreaterThan(23 * BATCH_BYTES));
        eventually(() -> assertThat(leaderPartition.acknowledged).isEqualTo(23));
    }

    @Test
    void boundsTheBytesInFlightToAStalledFollower() throws Exception {
        // given
        followerPartition.stuck = true;
        follow();
        assertThat(followerPartition.reached.await(20, TimeUnit.SECONDS)).isTrue();

        // when
        append(200);
        long read = awaitStable(leaderPartition.bytesRead);

        // then
        assertThat(read).isLessThanOrEqualTo(2L * WINDOW_BYTES);
    }

    @Test
    void resumesWhenAStalledFollowerContinues() throws Exception {
        // given
        followerPartition.stuck = true;
        follow();
        assertThat(followerPartition.reached.await(20, TimeUnit.SECONDS)).isTrue();
        append(50);
        var _ = awaitStable(leaderPartition.bytesRead);

        // when
        followerPartition.gate.countDown();

        // then
        eventually(() -> assertThat(followerPartition.bytes.get()).isGreaterThan(50 * BATCH_BYTES));
    }

    @Test
    void notifiesThePartitionOfAFailedUpdate() {
        // given
        followerPartition.failsOnce = true;
        append(3);

        // when
        follow();

        // then
        eventually(() -> assertThat(followerPartition.bytes.get()).isGreaterThan(3 * BATCH_BYTES));
        assertThat(followerPartition.failedUpdates.get()).isEqualTo(1);
    }

    /// A follower that reports invalid records closes its handle immediately afterwards.
    @Test
    void reportsInvalidRecordsBeforeTheHandleIsClosed() {
        // given
        follow();
        eventually(() -> assertThat(followerPartition.last).isNotNull());
        int handle = followerPartition.lastHandle;

        // when
        followers
                .all()
                .getFirst()
                .execute(() -> {
                    followerPartition.last.reportInvalidRecords(handle, 7);
                    followerPartition.last.close(handle);
                });

        // then
        eventually(() -> assertThat(leaderPartition.lost.get()).isEqualTo(1));
        assertThat(leaderPartition.reportedOffsets).containsExactly(7L);
    }

    @Test
    void notifiesBothEndsOfADisconnectAndReconnects() {
        // given
        follow();
        eventually(() -> assertThat(leaderPartition.opened.get()).isEqualTo(1));

        // when
        sender.close();

        // then
        eventually(() -> assertThat(followerPartition.sessions).hasSize(2));
        assertThat(followerPartition.sessions).doesNotHaveDuplicates();
        assertThat(followerPartition.disconnections.get()).isEqualTo(1);
        eventually(() -> assertThat(leaderPartition.lost.get()).isEqualTo(1));
    }

    /// Waits until the counter stops changing and returns its value.
    private static long awaitStable(AtomicInteger counter) {
        var last = new AtomicInteger(-1);
        await().atMost(Duration.ofSeconds(20))
                .pollInterval(Duration.ofMillis(200))
                .until(() -> last.getAndSet(counter.get()) == counter.get());
        return counter.get();
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().atMost(Duration.ofSeconds(20))
                .pollInterval(Duration.ofMillis(10))
                .untilAsserted(assertion);
    }

    private final class StubLeader implements LeaderPartition {
        private final List<FollowerCursor> cursors = new ArrayList<>();
        private final AtomicInteger bytesRead = new AtomicInteger();
        private final AtomicInteger opened = new AtomicInteger();
        private final AtomicInteger lost = new AtomicInteger();
        private final List<Long> reportedOffsets = new CopyOnWriteArrayList<>();
        private PartitionLog log;
        private volatile long acknowledged;

        void append() {
            var record = new SimpleRecord(new byte[BATCH_BYTES]);
            var batch = MemoryRecords.withRecords(Compression.NONE, record).buffer();
            log.append(batch, AppendMode.CLIENT, 0, Clock.system().wallMs());
            cursors.forEach(FollowerCursor::scheduleSend);
        }

        @Override
        public Shard shard() {
            return leaders.all().getFirst();
        }

        @Override
        public void onOpened(
                FollowerCursor follower, int leaderEpoch, long fetchOffset, int lastFetchedEpoch) {
            cursors.add(follower);
            opened.incrementAndGet();
            follower.accept(fetchOffset, ByteString.EMPTY);
        }

        @Override
        public void onAcknowledged(FollowerCursor follower, long logEndOffset) {
            acknowledged = logEndOffset;
        }

        @Override
        public void onInvalidRecordsReported(FollowerCursor follower, long offset) {
            reportedOffsets.add(offset);
        }

        @Override
        public void onDisconnected(FollowerCursor follower) {
            cursors.remove(follower);
            lost.incrementAndGet();
        }

        @Override
        public void fill(FollowerCursor follower, FrameBuilder frame) {
            long end = log.logEndOffset();
            var update = follower.nextUpdate(0, 0, 0, end);
            if (follower.nextOffset() >= end) {
                frame.add(update);
                return;
            }
            var batches = log.readWhole(follower.nextOffset(), Math.max(1, frame.remainingBytes()));
            bytesRead.addAndGet(batches.sizeBytes());
            try (var read = ReadRecords.of(batches, _ -> {})) {
                frame.add(update, read);
            }
            follower.sentUpTo(batches.nextOffset());
            if (batches.nextOffset() < end) {
                follower.scheduleSend();
            }
        }
    }

    private final class StubFollower implements FollowerPartition {
        private final List<Long> sessions = new CopyOnWriteArrayList<>();
        private final AtomicInteger bytes = new AtomicInteger();
        private final AtomicInteger disconnections = new AtomicInteger();
        private final CountDownLatch reached = new CountDownLatch(1);
        private final CountDownLatch gate = new CountDownLatch(1);
        private final AtomicInteger failedUpdates = new AtomicInteger();
        private volatile boolean stuck;
        private volatile boolean failsOnce;
        private volatile LeaderStream last;
        private volatile int lastHandle;
        private long next;

        @Override
        public Shard shard() {
            return followers.all().getFirst();
        }

        @Override
        public void onConnected(LeaderStream stream) {
            sessions.add(stream.session());
            openOn(stream);
        }

        private void openOn(LeaderStream stream) {
            lastHandle =
                    stream.open(
                            this,
                            Open.newBuilder()
                                    .setTopicId(LeaderStream.idOf(Uuid.randomUuid()))
                                    .setFetchOffset(next));
            last = stream;
            stream.acknowledge(lastHandle, next, 0);
        }

        @Override
        public void onDisconnected(LeaderStream stream) {
            disconnections.incrementAndGet();
        }

        @Override
        public void onUpdate(LeaderStream stream, int handle, Update update, ByteBuffer records) {
            if (!stream.equals(last)) {
                return;
            }
            reached.countDown();
            if (records.hasRemaining() && failsOnce) {
                failsOnce = false;
                throw new IllegalStateException("planted");
            }
            if (stuck) {
                CompletableFuture.runAsync(this::awaitGate).join();
            }
            bytes.addAndGet(records.remaining());
            if (records.hasRemaining()) {
                next += count(records);
                stream.acknowledge(handle, next, 0);
            }
        }

        @Override
        public void onUpdateFailed(LeaderStream stream, int handle, RuntimeException cause) {
            failedUpdates.incrementAndGet();
            stream.close(handle);
            openOn(stream);
        }

        private int count(ByteBuffer records) {
            int count = 0;
            for (var _ : MemoryRecords.readableRecords(records).batches()) {
                count++;
            }
            return count;
        }

        private void awaitGate() {
            try {
                gate.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
