package io.moldau.chaos.fuzz;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;

/// The components that the fuzzer can test.
enum FuzzTargetKind {
    BATCHES,
    REQUESTS,
    HANDSHAKES,
    LEADER_FRAMES,
    FOLLOWER_FRAMES,
    ADMIN_API,
    IMPORT,
    SCHEMAS,
    REGISTRY,
    RECORD_TOOLS,
    STORED_OBJECTS,
    STORE_RESPONSES;

    /// Returns the name on the command line, which is also that of the corpus directory.
    String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /// @param directory the directory for the target's data
    FuzzTarget open(Path directory) throws IOException {
        return switch (this) {
            case BATCHES -> new BatchFuzzTarget();
            case REQUESTS -> RequestFuzzTarget.start(directory);
            case HANDSHAKES -> HandshakeFuzzTarget.start(directory);
            case LEADER_FRAMES -> new LeaderFrameFuzzTarget();
            case FOLLOWER_FRAMES -> new FollowerFrameFuzzTarget(directory);
            case ADMIN_API -> new AdminApiFuzzTarget(directory);
            case IMPORT -> new ImportFuzzTarget(directory);
            case SCHEMAS -> new ParserFuzzTarget(SchemaSamples.all());
            case REGISTRY -> new TimeLimit(new RegistryFuzzTarget(1 << 20, Duration.ofSeconds(5)));
            case RECORD_TOOLS -> new ParserFuzzTarget(RecordToolSamples.all());
            case STORED_OBJECTS -> new TimeLimit(new ParserFuzzTarget(StoredObjectSamples.all()));
            case STORE_RESPONSES -> new TimeLimit(new StoreResponseFuzzTarget());
        };
    }
}
