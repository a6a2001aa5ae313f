package io.moldau.chaos.harness;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ThreadFailuresTest {
    @Test
    void reportsAThreadThatEndsWithAnException() throws InterruptedException {
        var before = Thread.getDefaultUncaughtExceptionHandler();

        try (var failures = new ThreadFailures()) {
            Thread.ofPlatform().name("client").start(() -> {}).join();
            Thread.ofPlatform()
                    .name("probe")
                    .start(() -> {
                        throw new IllegalStateException("closed", new Error("the cause"));
                    })
                    .join();

            assertThat(failures.takeProblems())
                    .singleElement()
                    .asString()
                    .contains("thread probe failed", "IllegalStateException: closed", "the cause");
            assertThat(failures.takeProblems()).isEmpty();
        }

        assertThat(Thread.getDefaultUncaughtExceptionHandler()).isSameAs(before);
    }
}
