package io.moldau.chaos.store;

import io.moldau.broker.objectstore.StoreConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;

class FileStoreContractTest extends ObjectStoreContract {
    @TempDir Path root;

    @Override
    Map<String, String> settings(String prefix) throws IOException {
        return Map.of(
                StoreConfig.URL, Files.createDirectories(root.resolve(prefix)).toUri().toString());
    }
}
