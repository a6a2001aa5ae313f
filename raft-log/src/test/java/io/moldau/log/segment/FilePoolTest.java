package io.moldau.log.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.env.Disk;
import io.moldau.env.sim.SimDisk;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class FilePoolTest {
    private static final Path DIRECTORY = Path.of("/segments");

    private final AtomicLong nanos = new AtomicLong();
    private final FilePool pool = new FilePool(8, _ -> {}, nanos::get);
    private final SimDisk delegate = new SimDisk(1);
    private final Disk disk = diskWithOpenListeners();
    private volatile OpenListener beforeOpen = _ -> {};
    private volatile OpenListener afterOpen = _ -> {};

    /// Called on the thread that opens a file.
    private interface OpenListener {
        void on(Path path) throws Exception;
    }

    private Disk diskWithOpenListeners() {
        return (Disk)
                Proxy.newProxyInstance(
                        Disk.class.getClassLoader(),
                        new Class<?>[] {Disk.class},
                        (_, method, arguments) -> {
                            boolean opens = method.getName().equals("open");
                            if (opens) {
                                beforeOpen.on((Path) arguments[0]);
                            }
                            var result = method.invoke(delegate, arguments);
                            if (opens) {
                                afterOpen.on((Path) arguments[0]);
                            }
                            return result;
                        });
    }

    private PooledFile file(long baseOffset) {
        disk.createDirectories(DIRECTORY);
        var file = new PooledFile(disk, pool, DIRECTORY, baseOffset, SegmentNames.LOG, "");
        file.create();
        file.write(ByteBuffer.wrap(new byte[] {7}), 0);
        return file;
    }

    private void advanceTime(Duration time) {
        nanos.addAndGet(time.toNanos());
        pool.closeIdle();
    }

    @Test
    void closesIdleFiles() {
        // given
        var used = file(0);
        var idle = file(1);

        // when
        advanceTime(Duration.ofSeconds(20));
        used.read(ByteBuffer.allocate(1), 0);
        advanceTime(Duration.ofSeconds(20));

        // then
        assertThat(pool.count()).isEqualTo(1);
        assertThat(idle.read(ByteBuffer.allocate(1), 0)).isEqualTo(1);
        assertThat(pool.count()).isEqualTo(2);
    }

    @Test
    void evictedFileStaysReadableWhileInUse() {
        // given
        var file = file(0);
        var open = file.acquire();

        // when
        advanceTime(Duration.ofMinutes(1));

        // then
        assertThat(pool.count()).isZero();
        assertThat(open.read(ByteBuffer.allocate(1), 0)).isEqualTo(1);
        open.release();
        assertThat(open.tryRetain()).isFalse();
    }

    @Test
    void doesNotReturnAReplacedFileThatIsStillInUse() {
        // given
        var file = file(0);
        var old = file.acquire();

        // when
        file.remove();
        file.create();
        file.write(ByteBuffer.wrap(new byte[] {8}), 0);

        // then
        var found = ByteBuffer.allocate(1);
        old.read(found, 0);
        old.release();
        assertThat(found.get(0)).isEqualTo((byte) 7);
    }

    @Test
    void slowOpenDoesNotBlockOtherFiles() {
        // given
        var slow = file(0);
        var others = LongStream.rangeClosed(1, 100).mapToObj(this::file).toList();
        var opening = new CountDownLatch(1);
        var unblock = new CountDownLatch(1);
        beforeOpen =
                path -> {
                    if (path.equals(slow.path())) {
                        opening.countDown();
                        unblock.await();
                    }
                };
        slow.evict();
        var waiting = runInBackground(() -> slow.read(ByteBuffer.allocate(1), 0));

        // when
        var served =
                runInBackground(() -> {
                    assertThat(awaitOpening(opening)).isTrue();
                    return others.stream()
                            .mapToInt(file -> file.read(ByteBuffer.allocate(1), 0))
                            .sum();
                });

        // then
        assertThat(served).succeedsWithin(Duration.ofSeconds(20)).isEqualTo(100);
        unblock.countDown();
        assertThat(waiting).succeedsWithin(Duration.ofSeconds(20)).isEqualTo(1);
    }

    private static CompletableFuture<Integer> runInBackground(Supplier<Integer> work) {
        return CompletableFuture.supplyAsync(
                work, task -> Thread.ofPlatform().daemon(true).start(task));
    }

    private static boolean awaitOpening(CountDownLatch opening) {
        try {
            return opening.await(20, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    /// A flush may open a file while its owner is replacing it.
    @Test
    void reopensAFileThatIsReplacedDuringOpen() {
        // given
        var file = file(0);
        file.evict();
        afterOpen =
                _ -> {
                    afterOpen = _ -> {};
                    file.remove();
                    file.create();
                    file.write(ByteBuffer.wrap(new byte[] {8}), 0);
                };
        var found = ByteBuffer.allocate(1);

        // when
        file.read(found, 0);

        // then
        assertThat(found.get(0)).isEqualTo((byte) 8);
    }
}
