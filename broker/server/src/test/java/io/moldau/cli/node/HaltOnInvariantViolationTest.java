package io.moldau.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.shard.Shards;
import io.moldau.env.Clock;
import io.moldau.env.Invariant;
import io.moldau.env.InvariantError;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class HaltOnInvariantViolationTest {
    private Consumer<InvariantError> previousHandler;

    @BeforeEach
    void saveHandler() {
        previousHandler = Invariant.setViolationHandler(_ -> {});
    }

    @AfterEach
    void restoreHandler() {
        Invariant.setViolationHandler(previousHandler);
    }

    @Test
    void haltsWithAMessageOnAViolationInAShardThread() throws Exception {
        // given
        var err = new ByteArrayOutputStream();
        var status = new CompletableFuture<Integer>();
        new HaltOnInvariantViolation(
                        new PrintStream(err, true, StandardCharsets.UTF_8), status::complete)
                .install();

        // when
        try (var shards = Shards.start(1, "mistaken", Clock.system())) {
            shards.of(0).execute(() -> Invariant.check(false, "epoch fell from %s to %s", 5, 3));

            // then
            assertThat(status.get(10, TimeUnit.SECONDS)).isEqualTo(8);
        }
        assertThat(err.toString(StandardCharsets.UTF_8))
                .isEqualTo(
                        "moldau: Halted after an invariant violation: epoch fell from 5 to 3."
                                + " Restart the node, and please report this bug.\n");
    }
}
