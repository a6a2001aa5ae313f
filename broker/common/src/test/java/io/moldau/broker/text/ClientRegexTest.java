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

    @ParameterizedTest
    @ValueSource(
            strings = {"(?i)\u1c80", "(?si:[a-\\x{2000}])", "(?i)[--\u2000]", "(?i)\\x{001C88}"})
    void lettersThatTheLibraryCannotFoldAreRejected(String regex) {
        assertThatThrownBy(() -> ClientRegex.compile(regex))
                .hasMessageContaining("cannot ignore the case");
    }

    @Test
    void otherLettersAreFolded() {
        assertThat(
                        ClientRegex.compile("(?i)a-\u4e01[a-z\u4e00-\u9fa5]+")
                                .matches("A-\u4e01B\u4e01"))
                .isTrue();
    }

    @Test
    void unicodeClassesCountWithTheirTables() {
        assertThatThrownBy(() -> ClientRegex.compile("\\pL".repeat(5_000)))
                .hasMessageContaining("too large");
    }

    @Test
    void aBudgetLimitsTheSumOfDifferentExpressions() {
        var budget = new RegexBudget();
        budget.compile("(a{999}){99}1");
        budget.compile("(a{999}){99}2");
        budget.compile("(a{999}){99}1");

        assertThatThrownBy(() -> budget.compile("(a{999}){99}3"))
                .isInstanceOf(RegexBudget.TooLargeException.class);
    }

    @Test
    void aLongListOfNamesIsAccepted() {
        assertThat(ClientRegex.compile("orders|".repeat(1000) + "last").matches("last")).isTrue();
    }
}
