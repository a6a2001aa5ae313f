package io.moldau.log;

import io.moldau.testing.ImportRules;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class LogImportsTest {
    @Test
    void classesFollowTheImportRules() throws IOException {
        ImportRules.check("raft-log");
    }
}
