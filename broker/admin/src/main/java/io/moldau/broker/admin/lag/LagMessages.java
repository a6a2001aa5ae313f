package io.moldau.broker.admin.lag;

import io.moldau.broker.admin.lag.PartitionFacts.Transaction;
import io.moldau.broker.admin.model.GroupModel.RebalanceCause;
import io.moldau.broker.admin.model.LagModel.LagFinding;
import io.moldau.broker.admin.operation.ClusterRequests;
import io.moldau.broker.lag.LagHistory;
import io.moldau.broker.text.NameLists;
import io.moldau.broker.text.SuggestedCommands;
import io.moldau.env.UnitFormat;
import io.moldau.metadata.RebalanceLog;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Describes a [LagCause] with its evidence and the operator's next step.
@NullMarked
record LagMessages(RecentRebalances rebalances, Function<PartitionFacts, TopicLoad> loads) {
    private static final String WINDOW = UnitFormat.duration(LagHistory.WINDOW_MS);

    /// A waiting consumer fetches twice a second by default.
    private static final long FETCH_INTERVAL_MS_MAX = 10_000;

    private record Text(String message, String advice) {}

    /// @param affected those with the most lag first
    LagFinding finding(LagCause cause, List<PartitionFacts> affected) {
        var text =
                switch (cause) {
                    case PARTITION_OFFLINE ->
                            new Text(
                                    "No leader reports the lag of %s.".formatted(names(affected)),
                                    "Run 'moldau cluster health'.");
                    case REBALANCES -> rebalances(affected);
                    case NO_MEMBER -> noMember(affected);
                    case OPEN_TRANSACTION -> transaction(affected);
                    case QUOTA -> quota(affected);
                    case STUCK_MEMBER -> stuck(affected);
                    case HOT_PARTITION -> hot(affected.getFirst());
                    case SLOW_MEMBER -> slow(affected);
                    case CATCHING_UP -> new Text(pace(affected), "");
                    case UNKNOWN ->
                            new Text(
                                    "%s A verdict needs %s without a rebalance, a reset or a change of the leader."
                                            .formatted(unread(affected), WINDOW),
                                    "Look again in a minute.");
                    case NONE ->
                            new Text(
                                    affected.isEmpty()
                                            ? "The group has no offsets and no assigned partitions in the topics that you may describe."
                                            : "The lag is %s, all from the last %s."
                                                    .formatted(
                                                            records(
                                                                    lagOf(
                                                                            affected.stream()
                                                                                    .filter(each ->
                                                                                            each
                                                                                                            .offset()
                                                                                                    != null)
                                                                                    .toList())),
                                                            WINDOW),
                                    "");
                };
        return new LagFinding(
                cause.id(),
                cause.isProblem(),
                cause.title,
                affected.size(),
                text.message(),
                text.advice());
    }

    private Text rebalances(List<PartitionFacts> affected) {
        long periodMs =
                rebalances.membersStopPolling()
                        ? RecentRebalances.POLL_PERIOD_MS
                        : RecentRebalances.PERIOD_MS;
        var recent = rebalances.within(periodMs);
        if (!rebalances.areRepeating()) {
            return new Text(
                    "All members are waiting for a rebalance. " + unread(affected),
                    "If it does not end, find the member that does not poll; the others wait for it for up to max.poll.interval.ms.");
        }
        var causes =
                recent.reversed().stream()
                        .flatMap(each -> each.causes().stream())
                        .filter(each -> !each.type().equals("rejoin_requested"))
                        .toList();
        var clients =
                causes.stream()
                        .map(RebalanceCause::client)
                        .filter(each -> !each.isEmpty())
                        .distinct()
                        .toList();
        var advice =
                causes.stream()
                        .map(RebalanceCause::advice)
                        .filter(each -> !each.isEmpty())
                        .findFirst();
        return new Text(
                "The group has rebalanced %s%s times in the last %s, most recently %s ago. %s"
                        .formatted(
                                recent.size() == RebalanceLog.ENTRIES_PER_GROUP_MAX
                                        ? "at least "
                                        : "",
                                recent.size(),
                                UnitFormat.duration(periodMs),
                                seconds(rebalances.sinceLastMs()),
                                unread(affected)),
                (clients.isEmpty()
                                ? "See the list of rebalances."
                                : "Find out why these clients leave or rejoin: %s."
                                        .formatted(NameLists.abbreviate(clients)))
                        + advice.map(" "::concat).orElse(""));
    }

    private Text noMember(List<PartitionFacts> affected) {
        long lastCommitMs =
                affected.stream()
                        .map(PartitionFacts::offset)
                        .filter(Objects::nonNull)
                        .mapToLong(offset -> Objects.requireNonNullElse(offset.committedAtMs(), 0L))
                        .max()
                        .orElse(0);
        return new Text(
                "No member is assigned to %s, with a lag of %s.%s"
                        .formatted(
                                names(affected),
                                records(lagOf(affected)),
                                lastCommitMs == 0
                                        ? ""
                                        : " The last commit was %s ago."
                                                .formatted(
                                                        seconds(
                                                                rebalances.nowMs()
                                                                        - lastCommitMs))),
                rebalances.membersStopPolling()
                        ? "Members have left because they stopped polling: reduce max.poll.records or increase max.poll.interval.ms."
                        : "Start the consumers and check their subscriptions. If the group no longer reads a topic, delete its offsets for it.");
    }

    private static Text transaction(List<PartitionFacts> affected) {
        var transaction =
                affected.stream()
                        .map(PartitionFacts::transaction)
                        .filter(Objects::nonNull)
                        .max(Comparator.comparingLong(Transaction::ageMs));
        var blocked =
                "A read_committed consumer cannot read past it in %s.".formatted(names(affected));
        if (transaction.isEmpty()) {
            return new Text(
                    "A transaction that no coordinator knows is still open. " + blocked,
                    "Run 'moldau topics explain %s', which names its producer."
                            .formatted(affected.getFirst().name().topic()));
        }
        var id = transaction.get().id();
        return new Text(
                "%s has been open for %s, and times out after %s. %s"
                        .formatted(
                                id == null ? "A transaction" : "The transaction of " + id,
                                seconds(transaction.get().ageMs()),
                                seconds(transaction.get().timeoutMs()),
                                blocked),
                "Make its producer commit. If that producer will not return, run 'moldau transactions abort %s'. An abort or a timeout discards the records, which a job such as Flink's may not write again."
                        .formatted(SuggestedCommands.operand(id, "ID")));
    }

    private static Text quota(List<PartitionFacts> affected) {
        var worst = affected.getFirst();
        long pauseMs = Objects.requireNonNull(worst.fetcher()).throttleTimeMs();
        return new Text(
                "%s is paused for %s after a fetch, because it exceeds a quota. %s"
                        .formatted(owner(worst), UnitFormat.duration(pauseMs), pace(affected)),
                "Raise consumer_byte_rate or request_percentage of its user or client id; 'moldau quotas explain' shows which quota applies.");
    }

    private static Text stuck(List<PartitionFacts> affected) {
        var worst = affected.getFirst();
        var own = affected.stream().filter(each -> each.ownerId().equals(worst.ownerId())).toList();
        long others = affected.stream().map(PartitionFacts::ownerId).distinct().count() - 1;
        var fetcher = worst.fetcher();
        boolean fetches = fetcher != null && fetcher.idleMs() < FETCH_INTERVAL_MS_MAX;
        var commits =
                own.stream().allMatch(each -> each.offset() == null)
                        ? "has never committed an offset for %s, with %s"
                                .formatted(names(own), records(lagOf(own)))
                        : "has not advanced the offset of %s for at least %s, with a lag of %s"
                                .formatted(names(own), WINDOW, records(lagOf(own)));
        var fetching =
                fetcher == null
                        ? "No open connection with its host and client id has fetched the topic."
                        : fetches
                                ? "It still fetches, so it does not process or commit the records."
                                : "Its last fetch was %s ago.".formatted(seconds(fetcher.idleMs()));
        var advice =
                fetches
                        ? "Check that the application commits, and that it is not blocked by a record or has paused the partition."
                        : "Check on that host whether the application is blocked, has paused the partition, or takes that long for one poll.";
        return new Text(
                "%s %s. %s%s"
                        .formatted(
                                owner(worst),
                                commits,
                                fetching,
                                others == 0
                                        ? ""
                                        : " The same holds for %s more of the members."
                                                .formatted(others)),
                advice);
    }

    private Text hot(PartitionFacts worst) {
        var load = loads.apply(worst);
        return new Text(
                "%s gets %s %% of the records of its topic's %s partitions. %s"
                        .formatted(
                                worst.name(),
                                Math.round(100 * load.fraction(worst)),
                                load.partitions(),
                                pace(List.of(worst))),
                "Spread the producers' keys more evenly, or make that consumer faster. More members do not help, because one reads the partition.");
    }

    private static Text slow(List<PartitionFacts> affected) {
        long owners = affected.stream().map(PartitionFacts::ownerId).distinct().count();
        var worst = affected.getFirst();
        boolean isShared = worst.offset() != null && worst.offset().share() != null;
        return new Text(
                (owners == 1 && !isShared
                                ? owner(worst) + " commits, but too slowly. "
                                : "The members commit, but too slowly. ")
                        + pace(affected),
                isShared
                                || affected.stream()
                                        .anyMatch(each ->
                                                each.owner() == null || each.sharesItsOwner())
                        ? "Make the processing faster, or add members%s."
                                .formatted(isShared ? "" : ", up to one per partition")
                        : "Make the processing faster. Each lagging partition already has a member of its own, so more members need more partitions.");
    }

    private static String pace(List<PartitionFacts> affected) {
        if (affected.stream().anyMatch(each -> each.writtenPerSecond() == null)) {
            return unread(affected);
        }
        double written = sum(affected, PartitionFacts::writtenPerSecond);
        double read = sum(affected, PartitionFacts::readPerSecond);
        var outlook =
                read > written
                        ? ", and will take about %s to clear"
                                .formatted(
                                        seconds((long) (1000 * lagOf(affected) / (read - written))))
                        : read < written ? ", and is growing" : ", and is not falling";
        return "In %s, %s records are written and %s read per second. The lag is %s%s."
                .formatted(
                        names(affected),
                        rate(written),
                        rate(read),
                        records(lagOf(affected)),
                        outlook);
    }

    private static double sum(
            List<PartitionFacts> affected, Function<PartitionFacts, @Nullable Double> rate) {
        return affected.stream()
                .mapToDouble(each -> Objects.requireNonNullElse(rate.apply(each), 0.0))
                .sum();
    }

    private static String unread(List<PartitionFacts> affected) {
        if (affected.isEmpty()) {
            return "It has committed no offset.";
        }
        return "The lag of %s is %s%s."
                .formatted(
                        names(affected),
                        affected.stream().anyMatch(each -> each.offset() == null) ? "at most " : "",
                        records(lagOf(affected)));
    }

    static long lagOf(List<PartitionFacts> affected) {
        return affected.stream().mapToLong(PartitionFacts::lag).sum();
    }

    private static String owner(PartitionFacts partition) {
        var owner = partition.owner();
        return owner == null
                ? "A consumer outside the group"
                : "Client %s on %s".formatted(owner.clientId(), PartitionFacts.hostOf(owner));
    }

    private static String names(List<PartitionFacts> affected) {
        return NameLists.abbreviate(
                affected.stream()
                        .map(PartitionFacts::name)
                        .sorted(ClusterRequests.BY_NAME)
                        .map(TopicPartition::toString)
                        .toList());
    }

    private static String records(long count) {
        return String.format(Locale.ROOT, "%,d %s", count, count == 1 ? "record" : "records");
    }

    private static String rate(double perSecond) {
        return String.format(
                Locale.ROOT, perSecond > 0 && perSecond < 10 ? "%.1f" : "%,.0f", perSecond);
    }

    private static String seconds(long ms) {
        return UnitFormat.duration(Math.max(1, ms / 1000) * 1000);
    }
}
