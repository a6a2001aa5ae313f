package io.moldau.cli.admin;

import io.moldau.cli.common.OffsetLookups;
import io.moldau.cli.endpoint.DiagnosticsCommand;
import io.moldau.cli.text.Table;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "history",
        description = {
            "Show a group's offset history: its offsets at most once a minute, and when the last"
                    + " member left. Older entries are further apart.",
            "reset-offsets --to restores an entry. The history of a deleted group is retained."
        })
final class GroupHistoryCommand extends DiagnosticsCommand {
    @Parameters(paramLabel = "GROUP", description = "group id")
    private String group;

    @Option(names = "--partitions", description = "print a row for each partition")
    private boolean perPartition;

    @Override
    protected void run(Admin admin) throws Exception {
        var history = GroupOffsetHistory.of(diagnostics(admin), group);
        var emptyMessage = "There is no offset history for group %s.".formatted(group);
        print(
                perPartition
                        ? partitions(history)
                        : topics(history, OffsetLookups.committed(admin, group)),
                emptyMessage);
    }

    private static Table partitions(GroupOffsetHistory history) {
        var table = new Table("resetTarget", "topic", "partition", "offset");
        for (var entry : history.entries().entrySet()) {
            var target = GroupOffsetHistory.resetTarget(entry.getKey());
            entry.getValue()
                    .forEach((partition, offset) ->
                            table.row(target, partition.topic(), partition.partition(), offset));
        }
        return table;
    }

    /// Shows how far the group has advanced since each entry, which helps to choose one.
    private static Table topics(
            GroupOffsetHistory history, Map<TopicPartition, OffsetAndMetadata> current) {
        var table = new Table("resetTarget", "topic", "partitions", "consumedSince");
        history.entries()
                .forEach((atMs, offsets) -> {
                    var counts = new TreeMap<String, Integer>();
                    var consumedSince = new HashMap<String, Long>();
                    offsets.forEach((partition, offset) -> {
                        counts.merge(partition.topic(), 1, Integer::sum);
                        if (current.containsKey(partition)) {
                            long consumed = current.get(partition).offset() - offset;
                            consumedSince.merge(partition.topic(), consumed, Long::sum);
                        }
                    });
                    var target = GroupOffsetHistory.resetTarget(atMs);
                    counts.forEach((topic, count) ->
                            table.row(target, topic, count, consumedSince.get(topic)));
                });
        return table;
    }
}
