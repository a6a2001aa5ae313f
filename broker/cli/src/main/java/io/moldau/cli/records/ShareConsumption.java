package io.moldau.cli.records;

import io.moldau.cli.common.ByteClients;
import io.moldau.cli.common.CliSession;
import io.moldau.cli.common.ClientOptions;
import io.moldau.cli.common.ExitStatus;
import io.moldau.cli.common.LeaderNotices;
import io.moldau.cli.common.Lookups;
import io.moldau.cli.common.OfflinePartitions;
import io.moldau.cli.common.OffsetLookups;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.SharePartitionOffsetInfo;
import org.apache.kafka.clients.consumer.ShareConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupIdNotFoundException;

/// `moldau consume --share`.
///
/// A record that is acquired and not delivered uses up one of its deliveries, and the group drops
/// it after the last. So that repeated runs cannot do that, a run first checks that it can print
/// the [next records][NextShareRecords] and that its output can take them, and never acquires more
/// at once than it has printed. An output that fails later can still [drop
/// one][DroppedShareRecords].
final class ShareConsumption {
    private static final Duration POLL_TIMEOUT = Duration.ofMillis(500);

    /// The records per poll. Each size applies once that many have been printed, so a run that
    /// releases the rest of a poll leaves fewer records than the next such run prints. A consumer
    /// cannot change its size, so each needs a new one.
    private static final NavigableSet<Long> POLL_SIZES = new TreeSet<>(List.of(1L, 20L, 500L));

    private final ClientOptions client;
    private final String group;
    private final List<String> topics;
    private final CliSession session;
    private final RecordPrinter printer;
    private final RecordOutput out;
    private final LeaderNotices notices;
    private final ConsumerShutdown shutdown = new ConsumerShutdown();
    private OfflinePartitions offline = new OfflinePartitions();

    ShareConsumption(
            ClientOptions client,
            String group,
            List<String> topics,
            CliSession session,
            RecordPrinter printer) {
        this.client = client;
        this.group = group;
        this.topics = topics;
        this.session = session;
        this.printer = printer;
        out = new RecordOutput(session);
        notices = new LeaderNotices(session, LeaderNotices.OTHERS_ARE_READ);
    }

    /// @param exitAtEnd whether to return once the group has no lag in the topics
    /// @return the exit status
    int run(long count, boolean exitAtEnd) throws Exception {
        try (var admin = client.admin();
                shutdown) {
            var partitions = OffsetLookups.selectPartitions(admin, topics);
            findOffline(admin, partitions);
            if (printer.canStop()) {
                NextShareRecords.read(
                        client, offsets(admin, offline.without(partitions)), printer::check);
            }
            shutdown.watch(() -> {});
            printer.printHeader(out);
            var dropped = new DroppedShareRecords(admin, group, session, shutdown);
            boolean hasEnded = false;
            while (!hasEnded && continues(count)) {
                long size = Objects.requireNonNullElse(POLL_SIZES.floor(printer.printed()), 1L);
                long until =
                        Math.min(count, Objects.requireNonNullElse(POLL_SIZES.higher(size), count));
                try (var consumer = join(Math.min(size, count - printer.printed()))) {
                    var delivery =
                            new ShareDelivery(consumer, printer, out, shutdown, session, dropped);
                    shutdown.reportRepeats(session.err(), delivery::unacceptedRecords);
                    while (!hasEnded && continues(until)) {
                        hasEnded =
                                !delivery.deliver(consumer.poll(POLL_TIMEOUT), count)
                                        && hasEnded(admin, partitions, exitAtEnd);
                    }
                }
            }
            out.flush();
            int status = printer.finish();
            return dropped.isEmpty() ? status : ExitStatus.FAILURE;
        }
    }

    private boolean continues(long count) {
        return printer.printed() < count && !shutdown.isRequested() && out.canTakeMore();
    }

    private ShareConsumer<byte[], byte[]> join(long recordsPerPoll) {
        var properties =
                client.properties(
                        Map.of(
                                "group.id",
                                group,
                                "share.acquire.mode",
                                "record_limit",
                                "max.poll.records",
                                Long.toString(recordsPerPoll)));
        properties.put("share.acknowledgement.mode", "explicit");
        var consumer = ByteClients.shareConsumer(properties);
        consumer.subscribe(topics);
        return consumer;
    }

    /// Called after an empty poll.
    private boolean hasEnded(Admin admin, Collection<TopicPartition> partitions, boolean exitAtEnd)
            throws Exception {
        if (notices.isDue()) {
            findOffline(admin, partitions);
        }
        if (!exitAtEnd || !hasNoLag(admin, offline.without(partitions))) {
            return false;
        }
        if (!offline.isEmpty()) {
            throw ConsumedPartitions.incomplete(offline.partitions());
        }
        return true;
    }

    private void findOffline(Admin admin, Collection<TopicPartition> partitions) throws Exception {
        offline = new OfflinePartitions();
        offline.check(admin, partitions);
        notices.report(offline);
    }

    private boolean hasNoLag(Admin admin, Collection<TopicPartition> partitions) throws Exception {
        var offsets = offsets(admin, partitions);
        return partitions.stream()
                .map(offsets::get)
                .allMatch(info -> info != null && info.lag().orElse(1L) == 0);
    }

    /// A partition for which the group has no offset is missing, or has null.
    private Map<TopicPartition, SharePartitionOffsetInfo> offsets(
            Admin admin, Collection<TopicPartition> partitions) throws Exception {
        if (partitions.isEmpty()) {
            return Map.of();
        }
        var specs = Map.of(group, new ListShareGroupOffsetsSpec().topicPartitions(partitions));
        return Lookups.find(
                        admin.listShareGroupOffsets(specs).partitionsToOffsetInfo(group),
                        GroupIdNotFoundException.class)
                .orElse(Map.of());
    }
}
