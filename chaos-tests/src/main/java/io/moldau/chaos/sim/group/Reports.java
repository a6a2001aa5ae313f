package io.moldau.chaos.sim.group;

import io.moldau.broker.group.consumer.Answer;
import io.moldau.broker.group.consumer.Heartbeat;
import io.moldau.chaos.sim.group.SimCoordinator.Term;
import io.moldau.metadata.PartitionId;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Sends the `ConsumerGroupHeartbeat` requests (KIP-848) of one member. Like Kafka's clients, it
/// sends all fields in the first request and after an error, and otherwise only the fields that
/// have changed.
final class Reports {
    private final SimGroup<?> group;
    private final SimProcess member;

    /// The owned partitions that were last sent, or null if the next request must contain all
    /// fields.
    private @Nullable Set<PartitionId> told;

    Reports(SimGroup<?> group, SimProcess member) {
        this.group = group;
        this.member = member;
    }

    void tellAllAgain() {
        told = null;
    }

    void beat(Set<PartitionId> owned, Consumer<Answer> answered) {
        var now = Set.copyOf(owned);
        boolean tellsAll = told == null;
        boolean tellsOwned = tellsAll || !now.equals(told);
        told = now;
        send(
                new Heartbeat(
                        member.memberId(),
                        member.generation(),
                        member.instance(),
                        Optional.empty(),
                        tellsAll ? group.pace().rebalanceTimeoutMs() : -1,
                        tellsAll ? Optional.of(Shares.TOPICS) : Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        tellsOwned ? Optional.of(now) : Optional.empty(),
                        "client",
                        "/127.0.0.1"),
                answered);
    }

    /// @param epoch the member epoch that indicates a permanent or a temporary leave
    void leave(int epoch) {
        send(
                new Heartbeat(
                        member.memberId(),
                        epoch,
                        member.instance(),
                        Optional.empty(),
                        -1,
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        "client",
                        "/127.0.0.1"),
                _ -> {});
    }

    private void send(Heartbeat beat, Consumer<Answer> answered) {
        var over = member.contact.line();
        if (over == null) {
            return;
        }
        var pending = member.contact.expect(over, Contact.TIMEOUT_MS);
        over.request(() -> {
            var coordinator = group.coordinator(over.node());
            BiConsumer<Answer, Term> answer =
                    (given, term) -> {
                        if (beat.memberEpoch() > 0) {
                            group.onTold(
                                    coordinator,
                                    term,
                                    beat.memberId(),
                                    beat.memberEpoch(),
                                    given.error());
                        }
                        member.contact.tell(over, pending, () -> answered.accept(given));
                    };
            var heard = group.cluster().rules().report(beat);
            coordinator.<Answer>ask(
                    group.name(),
                    asked -> asked.heartbeat(group.name(), heard),
                    answer,
                    failure -> answer.accept(refused(Requests.error(failure)), null));
        });
    }

    private static Answer refused(Errors error) {
        return new Answer(error, "", "", 0, 0, Optional.empty());
    }
}
