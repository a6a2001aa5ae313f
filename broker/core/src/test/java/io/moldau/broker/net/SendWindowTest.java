package io.moldau.broker.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class SendWindowTest {
    private static final long SHORT_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final long LONG_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final SendWindow window = new SendWindow(new EmbeddedChannel());

    @Test
    void onlyAClientThatHasReadFastGetsTheLargeWindow() {
        assertThat(window.bytes()).isEqualTo(SendWindow.INITIAL_BYTES);

        window.onWaited(SHORT_NANOS, false);

        assertThat(window.bytes()).isEqualTo(SendWindow.FAST_BYTES);
    }

    @Test
    void aClientThatSlowsDownLosesIt() {
        window.onWaited(SHORT_NANOS, false);

        window.onWaited(LONG_NANOS, false);

        assertThat(window.bytes()).isEqualTo(SendWindow.INITIAL_BYTES);
    }

    @Test
    void aFastClientLosesItWhileMemoryIsScarce() {
        window.onWaited(SHORT_NANOS, false);

        window.onWaited(SHORT_NANOS, true);

        assertThat(window.bytes()).isEqualTo(SendWindow.INITIAL_BYTES);
    }
}
