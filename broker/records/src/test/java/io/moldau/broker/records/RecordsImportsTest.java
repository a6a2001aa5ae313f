package io.moldau.broker.records;

import io.moldau.testing.ImportRules;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class RecordsImportsTest {
    @Test
    void classesFollowTheImportRules() throws IOException {
        ImportRules.check("broker/records");
    }
}
