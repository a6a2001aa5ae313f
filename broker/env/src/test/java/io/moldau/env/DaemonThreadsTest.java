package io.moldau.env;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class DaemonThreadsTest {
    @Test
    void aResizedPoolRunsAsManyTasksAsItsNewSize() throws InterruptedException {
        var started = new Semaphore(0);
        var mayEnd = new Semaphore(0);
        var pool = DaemonThreads.pool("resized", 1, 60);
        for (int i = 0; i < 6; i++) {
            pool.execute(() -> {
                started.release();
                mayEnd.acquireUninterruptibly();
            });
        }

        DaemonThreads.resize(pool, 3);
        assertThat(started.tryAcquire(3, 1, TimeUnit.MINUTES)).isTrue();
        assertThat(pool.getQueue()).hasSize(3);

        DaemonThreads.resize(pool, 1);
        mayEnd.release(3);
        assertThat(started.tryAcquire(1, TimeUnit.MINUTES)).isTrue();
        assertThat(pool.getQueue()).hasSize(2);

        mayEnd.release(3);
        pool.close();
    }
}
