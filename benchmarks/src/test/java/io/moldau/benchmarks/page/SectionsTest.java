package io.moldau.benchmarks.page;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class SectionsTest {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theBenchmarksAcceptTheArgumentsOfEverySection(boolean smoke) {
        var invocations =
                new Sections(smoke, 1)
                        .all().stream().flatMap(section -> section.invocations().stream()).toList();

        assertThat(invocations)
                .filteredOn(invocation -> invocation.program() != Invocation.Program.LARGE_STATE)
                .isNotEmpty()
                .allSatisfy(invocation -> assertThat(unmatchedArguments(invocation)).isEmpty());
    }

    private static List<String> unmatchedArguments(Invocation invocation)
            throws ClassNotFoundException {
        return new CommandLine(Class.forName(invocation.program().mainClass()))
                .setCaseInsensitiveEnumValuesAllowed(true)
                .parseArgs(invocation.arguments().toArray(String[]::new))
                .unmatched();
    }
}
