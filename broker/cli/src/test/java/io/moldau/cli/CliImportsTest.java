package io.moldau.cli;

import io.moldau.testing.ImportRules;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class CliImportsTest {
    @Test
    void classesFollowTheImportRules() throws IOException {
        ImportRules.check("broker/cli");
    }
}
