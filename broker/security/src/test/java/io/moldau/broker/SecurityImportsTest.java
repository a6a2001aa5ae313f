package io.moldau.broker;

import io.moldau.testing.ImportRules;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class SecurityImportsTest {
    @Test
    void classesFollowTheImportRules() throws IOException {
        ImportRules.check("broker/security");
    }
}
