package io.moldau.chaos.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.run.AcceptanceSupport;
import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.api.Test;

class DifferencesPageTest {
    /// With `-Dmoldau.docs.write=true` the page is regenerated.
    @Test
    void pageMatchesTheIntendedDifferences() throws IOException {
        // given
        var page = AcceptanceSupport.checkout().resolve("docs/reference/differences.md");
        if (Boolean.getBoolean("moldau.docs.write")) {
            Files.writeString(page, DifferencesPage.text());
        }

        // when
        var written = Files.readString(page);

        // then
        assertThat(written).isEqualTo(DifferencesPage.text());
    }
}
