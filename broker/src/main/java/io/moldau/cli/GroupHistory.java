package io.moldau.cli;

import io.moldau.cli.text.Table;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "history",
        description = {
            "Show a group's offset history: an entry per minute for the last hour, an entry every few hours for the last week, and the offsets when the last member left.",
            "reset-offsets --to restores an entry. The history of a deleted group is retained."
        })
final class GroupHistory extends AdminCommand {
    @Parameters(paramLabel = "GROUP", description = "group id")
    private String group;

    @Option(names = "--partitions", description = "print a row for each partition")
    private boolean eachPartition;

    @Override
    protected void run(Admin admin) throws Exception {
        var past = OffsetsPast.of(admin, group);
        var nothing = "There is no offset history for group %s.".formatted(group);
        print(eachPartition ? partitions(past) : topics(past, present(admin)), nothing);
    }

    private static Table partitions(OffsetsPast past) {
        var table = new Table("place", "topic", "partition", "offset");
        past.places()
                .forEach((atMs, offsets) ->
                        offsets.forEach((partition, offset) ->
                                table.row(
                                        OffsetsPast.name(atMs),
                                        partition.topic(),
                                        partition.partition(),
                                        offset)));
        return table;
    }

    private Map<TopicPartition, Long> present(Admin admin) throws Exception {
        var present = new HashMap<TopicPartition, Long>();
        admin.listConsumerGroupOffsets(group)
                .partitionsToOffsetAndMetadata()
                .get()
                .forEach((partition, committed) -> {
                    if (committed != null) {
                        present.put(partition, committed.offset());
                    }
                });
        return present;
    }

    /// Shows how far the group has advanced since each entry, which helps to choose one.
    private static Table topics(OffsetsPast past, Map<TopicPartition, Long> present) {
        var table = new Table("place", "topic", "partitions", "readSince");
        past.places()
                .forEach((atMs, offsets) -> {
                    var counts = new TreeMap<String, Integer>();
                    var since = new HashMap<String, Long>();
                    offsets.forEach((partition, offset) -> {
                        counts.merge(partition.topic(), 1, Integer::sum);
                        if (present.containsKey(partition)) {
                            since.merge(
                                    partition.topic(), present.get(partition) - offset, Long::sum);
                        }
                    });
                    counts.forEach((topic, count) ->
                            table.row(OffsetsPast.name(atMs), topic, count, since.get(topic)));
                });
        return table;
    }
}
