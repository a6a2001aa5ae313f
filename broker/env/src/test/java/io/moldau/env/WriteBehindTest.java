package io.moldau.env;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class WriteBehindTest {
    @Test
    void rejectsStepsOnlyWhileTooManyWaitForTheDisk() {
        var writeBehind = new WriteBehind();
        var hung = new CompletableFuture<Void>();
        var recovered = new CompletableFuture<Void>();
        var continued = new CompletableFuture<Void>();
        writeBehind.offer(() -> {
            hung.complete(null);
            recovered.join();
        });
        hung.join();
        for (int i = 0; i < WriteBehind.QUEUED_STEPS_MAX; i++) {
            assertThat(writeBehind.offer(() -> continued.complete(null))).isTrue();
        }
        assertThat(writeBehind.offer(() -> {})).isFalse();

        recovered.complete(null);
        continued.join();

        assertThat(writeBehind.offer(() -> {})).isTrue();
    }
}
