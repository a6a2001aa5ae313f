package io.moldau.chaos.architecture;

import io.moldau.testing.ImportRules;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class ChaosImportsTest {
    @Test
    void classesFollowTheImportRules() throws IOException {
        ImportRules.check("chaos-tests");
    }
}
