package io.moldau.cli.remote;

import io.moldau.broker.objectstore.ObjectStore;
import io.moldau.broker.tiering.format.ObjectDamage;
import io.moldau.cli.common.ExitStatus;
import io.moldau.cli.common.ProgressLine;
import io.moldau.cli.text.Table;
import io.moldau.env.UnitFormat;
import io.moldau.metadata.tier.TieredLogs;
import java.io.IOException;
import java.util.ArrayList;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "list",
        description =
                "List the clusters, topics and partitions in a store, with their offsets and sizes.")
final class ListRemoteCommand extends StoreCommand {
    @Parameters(
            paramLabel = "TOPIC",
            arity = "0..1",
            description = "topic name or ID (default: all topics)")
    private @Nullable String topic;

    @Override
    protected int run(ObjectStore store) throws IOException {
        var table =
                new Table(
                        "cluster",
                        "topic",
                        "topicId",
                        "generation",
                        "partition",
                        "startOffset",
                        "endOffset",
                        "segments",
                        asJson() ? "sizeBytes" : "size");
        var logs = logs(store, topic);
        var progress = new ProgressLine(session());
        var errors = new ArrayList<String>();
        var missingEnds = new ArrayList<String>();
        boolean hasLostEnd = false;
        for (int i = 0; i < logs.size(); i++) {
            var stored = logs.get(i);
            if (!asJson()) {
                progress.show("Reading partition %s of %s".formatted(i + 1, logs.size()));
            }
            try {
                var log = stored.discover(store);
                long bytes = TieredLogs.sizeBytes(log);
                table.row(
                        stored.clusterId(),
                        stored.topic(),
                        log.getTopicId(),
                        log.getGeneration(),
                        log.getPartition(),
                        log.getStartOffset(),
                        log.getEndOffset(),
                        TieredLogs.segmentCount(log),
                        asJson() ? (Object) bytes : UnitFormat.size(bytes));
                hasLostEnd |=
                        MissingEnds.report(
                                store,
                                stored,
                                log.getStartOffset(),
                                log.getEndOffset(),
                                missingEnds::add);
                for (var range : stored.unlisted(store, log)) {
                    errors.add(
                            "moldau: %s is damaged: no object has the offsets %s."
                                    .formatted(stored.directoryName(), range));
                }
            } catch (IOException e) {
                if (!ObjectDamage.isCauseOf(e)) {
                    throw e;
                }
                errors.add(
                        "moldau: %s is damaged and not listed: %s."
                                .formatted(stored.directoryName(), e.getMessage()));
            }
        }
        progress.clear();
        print(
                table,
                "The store has no readable partitions. The URL must include the prefix of the brokers' remote.storage.url.");
        if (!errors.isEmpty()) {
            errors.add("moldau: 'moldau remote download --skip-damaged' saves the intact records.");
        }
        missingEnds.forEach(session().err()::println);
        errors.forEach(session().err()::println);
        return errors.isEmpty() && !hasLostEnd ? ExitStatus.OK : ExitStatus.FAILURE;
    }
}
