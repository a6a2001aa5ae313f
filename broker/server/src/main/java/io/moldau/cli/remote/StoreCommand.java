package io.moldau.cli.remote;

import io.moldau.broker.app.remote.ObjectStoreSetup;
import io.moldau.broker.objectstore.ObjectStore;
import io.moldau.broker.objectstore.ObjectStores;
import io.moldau.broker.objectstore.StoreConfig;
import io.moldau.broker.objectstore.StoreStats;
import io.moldau.broker.tiering.offline.StoreCatalog;
import io.moldau.broker.tiering.offline.StoredLog;
import io.moldau.cli.backup.StoreSettings;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.FormattedCommand;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// A command that reads the partitions in an object store.
abstract class StoreCommand extends FormattedCommand {
    @Option(
            names = "--url",
            paramLabel = "URL",
            description = "the store, such as s3://BUCKET/PREFIX (remote.storage.url)")
    private @Nullable String url;

    @Mixin private StoreSettings settings;

    @Option(
            names = "--cluster",
            paramLabel = "ID",
            description = "only the objects of this cluster")
    private @Nullable String clusterId;

    protected abstract int run(ObjectStore store) throws IOException;

    @Override
    protected final int run() {
        var config = storeConfig();
        try (var store = ObjectStores.open(config, new StoreStats())) {
            return run(store);
        } catch (IOException e) {
            throw CliException.failure("Cannot read %s: %s.".formatted(config, e.getMessage()));
        }
    }

    private StoreConfig storeConfig() {
        return ObjectStoreSetup.storeConfig(
                        settings.load(url == null ? Map.of() : Map.of(StoreConfig.URL, url)))
                .orElseThrow(() ->
                        CliException.usage(
                                "Name the store with --url, or with --config and a file that sets remote.storage.url."));
    }

    /// @param topic a name or an ID; null for all topics
    final List<StoredLog> logs(ObjectStore store, @Nullable String topic) throws IOException {
        var logs =
                StoreCatalog.list(store, clusterId).stream()
                        .filter(log ->
                                topic == null
                                        || topic.equals(log.topic())
                                        || topic.equals(log.id().getTopicId()))
                        .toList();
        if (topic != null && logs.isEmpty()) {
            throw CliException.failure(
                    "The store has no objects of a topic %s. Run 'moldau remote list' to see its topics."
                            .formatted(topic));
        }
        return logs;
    }
}
