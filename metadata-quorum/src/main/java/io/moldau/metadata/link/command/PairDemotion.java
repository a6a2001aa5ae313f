package io.moldau.metadata.link.command;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.ConsumerGroupImage;
import io.moldau.metadata.GroupImage;
import io.moldau.metadata.ImageEdit;
import io.moldau.metadata.MetadataCommand.EndTransaction;
import io.moldau.metadata.TransactionImage;
import io.moldau.metadata.decision.TransactionDecisions;
import io.moldau.metadata.share.ShareGroupImage;
import io.moldau.metadata.streams.StreamsGroupHeader;
import io.moldau.metadata.streams.StreamsGroupImage;
import io.moldau.proto.link.AbortedTransactions;
import java.util.Comparator;
import java.util.List;
import org.apache.kafka.common.internals.Topic;
import org.jspecify.annotations.NullMarked;
import org.pcollections.HashTreePMap;

/// Ends the transactions and groups of a cluster that gives up the primary's role or becomes a
/// standby. It is part of the command that stops the writes, so no client's command can come in
/// between.
@NullMarked
final class PairDemotion {
    private static final int NAMED_TRANSACTIONS_MAX = 5;

    private PairDemotion() {}

    static ClusterImage endTransactionsAndGroups(ClusterImage image, long nowMs) {
        return endGroups(abortTransactions(image, nowMs), nowMs);
    }

    /// Aborts like a timeout: the new epoch keeps a producer from continuing its transaction.
    static ClusterImage abortTransactions(ClusterImage image, long nowMs) {
        var result = image;
        for (var open : openTransactions(image)) {
            var abort =
                    new EndTransaction(open.transactionalId(), open.producer(), false, true, nowMs);
            result = TransactionDecisions.end(abort, result).image();
        }
        return result;
    }

    /// Describes what [#abortTransactions] aborts.
    static AbortedTransactions describeOpen(ClusterImage image) {
        var open = openTransactions(image);
        var aborted = AbortedTransactions.newBuilder().setCount(open.size());
        open.stream()
                .limit(NAMED_TRANSACTIONS_MAX)
                .forEach(each -> aborted.addTransactionalIds(each.transactionalId()));
        return aborted.build();
    }

    /// Sorted, because an abort may allocate a producer ID.
    private static List<TransactionImage> openTransactions(ClusterImage image) {
        return image.transactions().active().stream()
                .sorted(Comparator.comparing(TransactionImage::transactionalId))
                .toList();
    }

    /// Removes all members. The new epochs make the coordinators discard their state, and reject
    /// their commands that are in flight.
    private static ClusterImage endGroups(ClusterImage image, long nowMs) {
        var edit = new ImageEdit(image);
        var parts = image.parts();
        parts.groups().values().stream()
                .filter(group -> !group.members().isEmpty())
                .forEach(group -> edit.put(emptied(group, nowMs)));
        parts.consumerGroups().values().stream()
                .filter(group -> !group.members().isEmpty())
                .forEach(group -> edit.put(emptied(group, nowMs)));
        parts.streamsGroups().values().stream()
                .filter(group -> !group.members().isEmpty())
                .forEach(group -> edit.put(emptied(group, nowMs)));
        parts.shareGroups().groups().values().stream()
                .filter(group -> !group.members().isEmpty())
                .forEach(group -> edit.shareGroups(edit.shareGroups().with(emptied(group))));
        for (var name :
                List.of(Topic.GROUP_METADATA_TOPIC_NAME, Topic.TRANSACTION_STATE_TOPIC_NAME)) {
            var topic = image.topic(name);
            if (topic != null) {
                LinkedTopicDecisions.startEpoch(topic, edit);
            }
        }
        return edit.build();
    }

    private static GroupImage emptied(GroupImage group, long nowMs) {
        return new GroupImage(
                group.groupId(),
                group.generation() + 1,
                group.protocolType(),
                null,
                null,
                nowMs,
                List.of());
    }

    private static ConsumerGroupImage emptied(ConsumerGroupImage group, long nowMs) {
        return new ConsumerGroupImage(
                group.groupId(), group.epoch() + 1, nowMs, HashTreePMap.empty());
    }

    private static StreamsGroupImage emptied(StreamsGroupImage group, long nowMs) {
        int epoch = group.header().epoch() + 1;
        return new StreamsGroupImage(
                group.groupId(),
                new StreamsGroupHeader(epoch, epoch, nowMs, group.header().inputsHash(), ""),
                group.topology(),
                group.description(),
                HashTreePMap.empty());
    }

    private static ShareGroupImage emptied(ShareGroupImage group) {
        return new ShareGroupImage(
                group.groupId(), group.epoch() + 1, HashTreePMap.empty(), group.topics());
    }
}
