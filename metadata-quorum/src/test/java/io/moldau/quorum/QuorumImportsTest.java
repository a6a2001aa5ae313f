package io.moldau.quorum;

import io.moldau.testing.ImportRules;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class QuorumImportsTest {
    @Test
    void classesFollowTheImportRules() throws IOException {
        ImportRules.check("metadata-quorum");
    }
}
