package io.moldau.chaos.check;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.jspecify.annotations.Nullable;

/// Records what the members of a share group receive and acknowledge, and checks it at the end of a
/// run. Thread-safe.
///
/// A client can return a record from its buffer long after the broker has sent it, so the order of
/// deliveries is taken from their delivery counts.
public final class ShareDeliveryLedger {
    private final int deliveryLimit;
    private final Map<Position, History> histories = new HashMap<>();
    private long bufferedDeliveries;

    public record Position(String topic, int partition, long offset) {
        @Override
        public String toString() {
            return "%s-%s@%s".formatted(topic, partition, offset);
        }
    }

    private static final class History {
        int deliveries;
        int highestCount;

        /// The accepts that were sent and have not definitely failed.
        int accepts;

        /// The highest delivery count for which an accept or reject was sent.
        int finishingCount;

        /// The value of `finishingCount` at the first confirmation.
        int confirmedCount = Integer.MAX_VALUE;

        int deadLetters;
        boolean isRejected;

        String describe() {
            return "%s deliveries up to count %s, %s, %s dead letters"
                    .formatted(
                            deliveries,
                            highestCount,
                            confirmedCount == Integer.MAX_VALUE
                                    ? "not confirmed"
                                    : "confirmed at count " + confirmedCount,
                            deadLetters);
        }
    }

    public ShareDeliveryLedger(int deliveryLimit) {
        this.deliveryLimit = deliveryLimit;
    }

    private History history(Position position) {
        return histories.computeIfAbsent(position, _ -> new History());
    }

    /// Called before the member sends its acknowledgement.
    ///
    /// @param type null if the member does not acknowledge the record
    public synchronized void onDelivered(
            Position position, int deliveryCount, @Nullable AcknowledgeType type) {
        var history = history(position);
        history.deliveries++;
        history.highestCount = Math.max(history.highestCount, deliveryCount);
        history.accepts += type == AcknowledgeType.ACCEPT ? 1 : 0;
        history.isRejected |= type == AcknowledgeType.REJECT;
        if (type == AcknowledgeType.ACCEPT || type == AcknowledgeType.REJECT) {
            history.finishingCount = Math.max(history.finishingCount, deliveryCount);
        }
    }

    /// Called when the broker has confirmed an accept or reject.
    public synchronized void onConfirmed(Position position) {
        var history = history(position);
        history.confirmedCount = Math.min(history.confirmedCount, history.finishingCount);
    }

    /// Called for a delivery that was already in a member's buffer when the broker confirmed that
    /// member's acknowledgement of an earlier delivery.
    ///
    /// An acknowledgement names no delivery, and the client sends it only after its fetch in
    /// flight. If that fetch acquires the record again, the acknowledgement finishes the later
    /// delivery.
    public synchronized void onBufferedBeforeConfirmation(Position position, int deliveryCount) {
        var history = history(position);
        history.confirmedCount = Math.max(history.confirmedCount, deliveryCount);
        bufferedDeliveries++;
    }

    /// Called when the broker has responded that an accept had no effect.
    public synchronized void onAcceptFailed(Position position) {
        history(position).accepts--;
    }

    public synchronized void onDeadLetter(Position position) {
        history(position).deadLetters++;
    }

    /// @param records all committed records of the subscribed topics
    /// @return one message for each kind of violation
    public synchronized List<String> check(Set<Position> records) {
        var problems = new ArrayList<String>();
        report(
                problems,
                "were neither accepted nor written to the dead-letter topic",
                records,
                history -> history.accepts == 0 && history.deadLetters == 0);
        // The broker also confirms the late acknowledgement of a record that has reached the limit.
        report(
                problems,
                "were delivered after a confirmed acknowledgement",
                records,
                history ->
                        history.highestCount > history.confirmedCount
                                && (history.deadLetters == 0 || history.isRejected));
        report(
                problems,
                "were delivered more than %s times".formatted(deliveryLimit),
                records,
                history -> Math.max(history.deliveries, history.highestCount) > deliveryLimit);
        report(
                problems,
                "were delivered, but are not committed records",
                histories.keySet().stream()
                        .filter(position -> !records.contains(position))
                        .toList(),
                _ -> true);
        return problems;
    }

    private void report(
            List<String> problems,
            String violation,
            Collection<Position> records,
            Predicate<History> isViolated) {
        var found =
                records.stream().filter(position -> isViolated.test(history(position))).toList();
        if (!found.isEmpty()) {
            problems.add(
                    "share group: %s records %s, such as %s (%s)"
                            .formatted(
                                    found.size(),
                                    violation,
                                    found.getFirst(),
                                    history(found.getFirst()).describe()));
        }
    }

    public synchronized String summary() {
        var all = histories.values();
        return "share group: %s records, %s deliveries, %s accepted, %s in the dead-letter topic, %s of them more than once, %s deliveries buffered before a confirmation"
                .formatted(
                        all.size(),
                        all.stream().mapToLong(history -> history.deliveries).sum(),
                        all.stream()
                                .filter(history -> history.deadLetters == 0 && history.accepts > 0)
                                .count(),
                        all.stream().filter(history -> history.deadLetters > 0).count(),
                        all.stream().filter(history -> history.deadLetters > 1).count(),
                        bufferedDeliveries);
    }
}
