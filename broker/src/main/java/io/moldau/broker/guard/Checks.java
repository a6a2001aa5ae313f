package io.moldau.broker.guard;

import io.moldau.broker.access.Resource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// The words in which [RequestNeeds] is written.
final class Checks {
    private static final Check<?, ?> NOTHING = (_, request, next) -> next.apply(request);

    private Checks() {}

    /// Finds the resource that a part of a request is about; null where nothing is needed for it.
    @FunctionalInterface
    interface Named<I> {
        @Nullable Resource of(Call<?, ?> call, I part);
    }

    static <I> Named<I> topic(Function<I, String> name) {
        return (_, part) -> Resource.topic(name.apply(part));
    }

    /// A topic that newer versions give by its id. An id that is not known here may be by the time
    /// the handler looks: it is left to those who may do the same to every topic.
    static <I> Named<I> topic(Function<I, String> name, Function<I, Uuid> id) {
        return (call, part) -> {
            var known = call.topic(name.apply(part), id.apply(part));
            return known == null ? Resource.NAMELESS_TOPIC : known;
        };
    }

    static <I> Named<I> group(Function<I, String> id) {
        return (_, part) -> Resource.group(id.apply(part));
    }

    /// One that a request need not have.
    static <I> Named<I> transactionalId(Function<I, @Nullable String> id) {
        return (_, part) -> {
            var given = id.apply(part);
            return given == null ? null : Resource.transactionalId(given);
        };
    }

    static <I> Named<I> cluster() {
        return (_, _) -> Resource.CLUSTER;
    }

    /// Whatever has settings: topics and groups are asked for themselves, all else is the
    /// cluster's.
    static <I> Named<I> configured(Function<I, Byte> type, Function<I, String> name) {
        return (_, part) ->
                switch (ConfigResource.Type.forId(type.apply(part))) {
                    case TOPIC -> Resource.topic(name.apply(part));
                    case GROUP -> Resource.group(name.apply(part));
                    case BROKER, BROKER_LOGGER, CLIENT_METRICS -> Resource.CLUSTER;
                    case UNKNOWN -> null; // The handler refuses it.
                };
    }

    /// Nothing more is needed where the client may do something to the whole cluster.
    static <I> Named<I> unless(AclOperation onCluster, Named<I> named) {
        return (call, part) ->
                call.might(onCluster, Resource.CLUSTER) ? null : named.of(call, part);
    }

    /// Anybody may ask.
    @SuppressWarnings("unchecked") // It passes on a request of any class.
    static <Q extends ApiMessage, S extends ApiMessage> Check<Q, S> nothing() {
        return (Check<Q, S>) NOTHING;
    }

    static boolean isNothing(Check<?, ?> check) {
        return check.equals(NOTHING);
    }

    /// All have to hold, in their order.
    @SafeVarargs
    static <Q extends ApiMessage, S extends ApiMessage> Check<Q, S> all(
            Check<Q, S> first, Check<Q, S>... others) {
        var all = first;
        for (var other : others) {
            all = all.and(other);
        }
        return all;
    }

    /// All of the request needs it.
    static <Q extends ApiMessage, S extends ApiMessage> Check<Q, S> needs(
            AclOperation operation, Named<Q> named) {
        return needs(operation, named, Call::refusal);
    }

    /// @param refusal makes the answer
    static <Q extends ApiMessage, S extends ApiMessage> Check<Q, S> needs(
            AclOperation operation, Named<Q> named, Refusal<Q, S> refusal) {
        return (call, request, next) -> {
            var resource = named.of(call, request);
            return resource == null || call.may(operation, resource)
                    ? next.apply(request)
                    : CompletableFuture.completedFuture(
                            refusal.of(call, request, resource.error()));
        };
    }

    /// Each part needs it for itself. The handler is given what is allowed, and the answer has an
    /// error for each of the others.
    ///
    /// @param asked the parts of a request
    /// @param answered the answers to them
    static <Q extends ApiMessage, S extends ApiMessage, I, A> Check<Q, S> each(
            AclOperation operation,
            Function<Q, ? extends Collection<I>> asked,
            Named<I> named,
            Function<S, ? extends Collection<A>> answered) {
        return each(operation, asked, named, answered, Call::refusal);
    }

    /// @param refusal makes the answer of which the errors are taken
    static <Q extends ApiMessage, S extends ApiMessage, I, A> Check<Q, S> each(
            AclOperation operation,
            Function<Q, ? extends Collection<I>> asked,
            Named<I> named,
            Function<S, ? extends Collection<A>> answered,
            Refusal<Q, S> refusal) {
        return (call, request, next) -> {
            var denied = denied(call, operation, asked.apply(request), named);
            if (denied.isEmpty()) {
                return next.apply(request);
            }
            var rest = copy(request);
            asked.apply(rest).removeIf(part -> denied.contains(named.of(call, part)));
            return next.apply(rest)
                    .thenApply(answer -> {
                        var whole = copy(answer);
                        for (var error : errors(denied)) {
                            var refused = copy(request);
                            asked.apply(refused)
                                    .removeIf(
                                            part -> !isDenied(named.of(call, part), denied, error));
                            move(
                                    answered.apply(copy(refusal.of(call, refused, error))),
                                    answered.apply(whole));
                        }
                        return whole;
                    });
        };
    }

    /// The answer to a request of which nothing is allowed.
    @FunctionalInterface
    interface Refusal<Q extends ApiMessage, S extends ApiMessage> {
        S of(Call<Q, S> call, Q request, Errors error);
    }

    private static <I> Set<Resource> denied(
            Call<?, ?> call, AclOperation operation, Collection<I> parts, Named<I> named) {
        call.permissions().prepare(operation, parts, part -> named.of(call, part), true);
        Set<Resource> denied = Set.of();
        for (var part : parts) {
            var resource = named.of(call, part);
            if (resource != null && !call.may(operation, resource)) {
                denied = denied.isEmpty() ? new HashSet<>() : denied;
                denied.add(resource);
            }
        }
        return denied;
    }

    private static Set<Errors> errors(Set<Resource> denied) {
        var errors = EnumSet.noneOf(Errors.class);
        denied.forEach(resource -> errors.add(resource.error()));
        return errors;
    }

    private static boolean isDenied(
            @Nullable Resource resource, Set<Resource> denied, Errors error) {
        return resource != null && resource.error() == error && denied.contains(resource);
    }

    /// Messages know to which collection they belong.
    private static <A> void move(Collection<A> from, Collection<A> into) {
        var all = new ArrayList<A>(from.size());
        from.removeIf(all::add);
        into.addAll(all);
    }

    /// The answer is left without what the client may not know of.
    static <Q extends ApiMessage, S extends ApiMessage, A> Check<Q, S> shows(
            AclOperation operation, Function<S, ? extends Collection<A>> answered, Named<A> named) {
        return (call, request, next) ->
                next.apply(request)
                        .thenApply(answer -> {
                            call.permissions()
                                    .prepare(
                                            operation,
                                            answered.apply(answer),
                                            part -> named.of(call, part),
                                            false);
                            if (answered.apply(answer).stream()
                                    .allMatch(part -> isShown(call, operation, named, part))) {
                                return answer;
                            }
                            var shown = copy(answer);
                            answered.apply(shown)
                                    .removeIf(part -> !isShown(call, operation, named, part));
                            return shown;
                        });
    }

    private static <A> boolean isShown(
            Call<?, ?> call, AclOperation operation, Named<A> named, A part) {
        var resource = named.of(call, part);
        return resource == null || call.might(operation, resource);
    }

    /// All of its collections can be changed, whoever made the original.
    @SuppressWarnings("unchecked") // A message is copied into one of its own class.
    static <M extends ApiMessage> M copy(M message) {
        return (M) message.duplicate();
    }
}
