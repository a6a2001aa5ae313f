package io.moldau.broker.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.re2j.PatternSyntaxException;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClientRegexTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "((a{1000}){1000}){1000}",
                "(a{1,1000}){1000,}",
                "(a{1000})\\Q\\E{1000}",
                "(a{1000})(?i){1000}",
                "(a{1000}[(]\\(){1000}",
                "(a{1000}[][:alpha:](]){1000}"
            })
    void nestedRepetitionsAreRejected(String regex) {
        assertThatThrownBy(() -> ClientRegex.compile(regex))
                .isInstanceOf(PatternSyntaxException.class)
                .hasMessageContaining("too large");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}",
                "\\w{8}(-\\w{4}){3}-\\w{12}",
                "(.){1,249}",
                "([0-9a-f]){1,63}-([0-9a-f]){1,63}-([0-9a-f-]){1,63}"
            })
    void ordinaryRepetitionsAreAccepted(String regex) {
        assertThat(ClientRegex.compile(regex).matches(new UUID(1, 2).toString())).isTrue();
    }

    @Test
    void aLongListOfNamesIsAccepted() {
        assertThat(ClientRegex.compile("orders|".repeat(1000) + "last").matches("last")).isTrue();
    }
}
