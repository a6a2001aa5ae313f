package io.moldau.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.opentest4j.TestAbortedException;

class PrerequisitesTest {
    @Test
    void aMissingClientFailsTheTestInCi() {
        assertThatThrownBy(() -> Prerequisites.missing("kcat is not installed", true, null))
                .isInstanceOf(AssertionError.class)
                .hasMessageStartingWith("kcat is not installed");
    }

    @Test
    void elsewhereTheTestIsSkippedAndListed(@TempDir Path directory) {
        var list = directory.resolve("skipped.txt");

        assertThatThrownBy(() ->
                        Prerequisites.missing("kcat is not installed", false, list.toString()))
                .isInstanceOf(TestAbortedException.class);

        assertThat(list).hasContent("PrerequisitesTest: kcat is not installed");
    }
}
