package io.moldau.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.grpc.Status;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class UnaryCallsTest {
    @Test
    void aCallDuringShutdownFailsAsUnavailable() {
        var executor = Executors.newSingleThreadExecutor();
        executor.close();
        Supplier<CompletableFuture<String>> handler =
                () -> CompletableFuture.supplyAsync(() -> "load", executor);

        var response =
                UnaryCalls.<String>call(observer -> UnaryCalls.serve("a", "a", observer, handler));

        assertThat(Status.fromThrowable(catchThrowable(response::join)).getCode())
                .isEqualTo(Status.Code.UNAVAILABLE);
    }
}
