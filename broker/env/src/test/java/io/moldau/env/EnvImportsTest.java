package io.moldau.env;

import io.moldau.testing.ImportRules;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class EnvImportsTest {
    @Test
    void classesFollowTheImportRules() throws IOException {
        ImportRules.check("broker/env");
    }
}
