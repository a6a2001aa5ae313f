package io.moldau.chaos.sim.group;

import com.google.protobuf.ByteString;
import io.moldau.broker.group.Caller;
import io.moldau.broker.group.GroupAnswer;
import io.moldau.broker.group.GroupAnswer.Alive;
import io.moldau.broker.group.GroupAnswer.Joined;
import io.moldau.broker.group.GroupAnswer.Left;
import io.moldau.broker.group.GroupAnswer.Synced;
import io.moldau.broker.group.GroupEvent;
import io.moldau.broker.group.GroupEvent.Leaver;
import io.moldau.chaos.sim.group.SimCoordinator.Term;
import io.moldau.chaos.sim.world.Violation;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.common.protocol.Errors;

/// Sends the `JoinGroup`, `SyncGroup`, `Heartbeat` and `LeaveGroup` requests of a classic protocol
/// member.
final class Requests {
    static final String PROTOCOL = "range";
    private static final String PROTOCOL_TYPE = "consumer";
    private static final long TIMEOUT_MS = Contact.TIMEOUT_MS;

    private final SimGroup<?> group;
    private final SimProcess member;
    private int ids;

    Requests(SimGroup<?> group, SimProcess member) {
        this.group = group;
        this.member = member;
    }

    Violation unexpected(Errors error) {
        return group.unexpected(member.process(), error);
    }

    void join(List<GroupEvent.Protocol> protocols, Consumer<Joined> answered) {
        var id = member.process() + "-" + ++ids;
        var memberId = member.memberId();
        ask(
                new Asking<>(
                        Joined.class, memberId, -1, group.pace().rebalanceTimeoutMs() + TIMEOUT_MS),
                caller ->
                        group.cluster()
                                .rules()
                                .join(
                                        new GroupEvent.Join(
                                                caller,
                                                memberId,
                                                id,
                                                member.instance(),
                                                "client",
                                                "/127.0.0.1",
                                                group.pace().sessionTimeoutMs(),
                                                group.pace().rebalanceTimeoutMs(),
                                                PROTOCOL_TYPE,
                                                protocols,
                                                true,
                                                true,
                                                "")),
                error -> refusedJoin(error, memberId),
                answered);
    }

    private static Joined refusedJoin(Errors error, String memberId) {
        return new Joined(
                error, memberId, -1, Optional.empty(), Optional.empty(), "", false, List.of());
    }

    void sync(Map<String, ByteString> assignments, Consumer<Synced> answered) {
        int generation = member.generation();
        var memberId = member.memberId();
        ask(
                new Asking<>(
                        Synced.class,
                        memberId,
                        generation,
                        group.pace().rebalanceTimeoutMs() + TIMEOUT_MS),
                caller ->
                        new GroupEvent.Sync(
                                caller,
                                memberId,
                                member.instance(),
                                generation,
                                Optional.of(PROTOCOL_TYPE),
                                Optional.of(PROTOCOL),
                                assignments),
                error -> new Synced(error, Optional.empty(), Optional.empty(), ByteString.EMPTY),
                answered);
    }

    void beat(Consumer<Errors> answered) {
        int generation = member.generation();
        var memberId = member.memberId();
        ask(
                new Asking<>(Alive.class, memberId, generation, TIMEOUT_MS),
                caller -> new GroupEvent.Heartbeat(caller, memberId, member.instance(), generation),
                Alive::new,
                alive -> answered.accept(alive.error()));
    }

    /// Sends a leave request and ignores the response.
    void leave() {
        var leaver = new Leaver(member.memberId(), member.instance(), "");
        ask(
                new Asking<>(Left.class, member.memberId(), -1, TIMEOUT_MS),
                caller -> new GroupEvent.Leave(caller, List.of(leaver)),
                _ -> new Left(List.of()),
                _ -> {});
    }

    private <A extends GroupAnswer> void ask(
            Asking<A> asking,
            Function<Caller, GroupEvent> event,
            Function<Errors, A> refusal,
            Consumer<A> answered) {
        var over = member.contact.line();
        if (over == null) {
            return;
        }
        var pending = member.contact.expect(over, asking.timeoutMs());
        over.request(() -> {
            var coordinator = group.coordinator(over.node());
            BiConsumer<A, Term> answer =
                    (given, term) -> {
                        group.onAnswer(coordinator, term, member, asking, given);
                        member.contact.tell(over, pending, () -> answered.accept(given));
                    };
            group.onRequest(coordinator, asking.type());
            coordinator.<A>ask(
                    group.name(),
                    asked -> asked.ask(group.name(), asking.type(), event),
                    answer,
                    failure -> answer.accept(refusal.apply(error(failure)), null));
        });
    }

    static Errors error(Throwable failure) {
        return Errors.forException(
                failure instanceof CompletionException ? failure.getCause() : failure);
    }
}
