package io.moldau.cli.records;

import io.moldau.cli.common.ClientOptions;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options of the commands that produce records which already have timestamps.
@NullMarked
public final class ImportOptions {
    @Option(
            names = "--new-timestamps",
            description = "use the current time instead of the records' timestamps")
    private boolean hasNewTimestamps;

    @Option(
            names = "--accept-expiry",
            description = "send the records even if the topic's retention deletes them soon")
    private boolean acceptsExpiry;

    boolean isSet() {
        return hasNewTimestamps || acceptsExpiry;
    }

    /// Returns the timestamp to send; null for the current time.
    public @Nullable Long timestampMs(@Nullable Long stored) {
        return hasNewTimestamps ? null : stored;
    }

    public ImportRetention retention(ClientOptions client, String topic) throws Exception {
        return acceptsExpiry ? ImportRetention.unlimited(topic) : ImportRetention.of(client, topic);
    }
}
