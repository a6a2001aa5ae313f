package io.moldau.chaos.differential;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class FindingsTest {
    private final List<String> told = new ArrayList<>();
    private final Findings findings = new Findings(told::add);

    /// Regression test: a difference was counted during its replay but never printed.
    @Test
    void aDifferenceThatDoesNotComeAgainIsToldAndNotCounted() {
        var counted = new ArrayList<Integer>();

        findings.add("kind", "steps", () -> !counted.add(findings.count()), () -> "few");

        assertThat(counted).containsExactly(0);
        assertThat(findings.count()).isZero();
        assertThat(findings.fleeting()).containsEntry("kind", 1);
        assertThat(told).containsExactly("seen: steps");
    }

    @Test
    void aDifferenceIsToldThoughNobodyCanLookAtItMoreClosely() {
        assertThatIllegalStateException()
                .isThrownBy(() ->
                        findings.add(
                                "kind",
                                "steps",
                                () -> {
                                    throw new IllegalStateException("the node is down");
                                },
                                () -> "few"));

        assertThat(told).containsExactly("seen: steps");
    }

    @Test
    void oneOfEachKindIsLookedAt() {
        findings.add("kind", "steps", () -> true, () -> "few");
        findings.add("kind", "others", () -> true, () -> "fewer");

        assertThat(findings.all()).containsExactly("few");
        assertThat(told).containsExactly("seen: steps", "found: few");
    }
}
