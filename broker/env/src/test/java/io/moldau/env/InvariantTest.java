package io.moldau.env;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class InvariantTest {
    private final List<String> reported = new ArrayList<>();
    private final Locale locale = Locale.getDefault();
    private Consumer<InvariantError> previousHandler;

    @BeforeEach
    void installHandler() {
        previousHandler =
                Invariant.setViolationHandler(violation -> reported.add(violation.getMessage()));
    }

    @AfterEach
    void restore() {
        Invariant.setViolationHandler(previousHandler);
        Locale.setDefault(locale);
    }

    @Test
    void formatsTheMessageIndependentlyOfTheLocale() {
        // given
        Locale.setDefault(Locale.forLanguageTag("ar-EG"));

        // when / then
        assertThatThrownBy(() -> Invariant.check(false, "epoch decreased from %s to %s", 5, 3))
                .isInstanceOf(InvariantError.class)
                .hasMessage("epoch decreased from 5 to 3");
    }

    @Test
    void callsTheHandlerEvenIfTheErrorIsSwallowed() {
        // when
        var swallowed =
                CompletableFuture.runAsync(
                        () -> Invariant.check(false, "log of %s has no end", "t-0"), Runnable::run);

        // then
        assertThat(swallowed).isCompletedExceptionally();
        assertThat(reported).containsExactly("log of t-0 has no end");
    }

    @Test
    void doesNotCallTheHandlerIfTheConditionHolds() {
        // when
        Invariant.check(true, "offset %s beyond %s, epoch %s", 1, 2, 3);

        // then
        assertThat(reported).isEmpty();
    }
}
