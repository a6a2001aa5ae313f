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

/// Factory methods for the checks in [RequestNeeds].
final class Checks {
    private static final Check<?, ?> NOTHING = (_, request, next) -> next.apply(request);

    private Checks() {}

    /// Resolves the resource that a part of a request or response refers to. Returns null if the
    /// part needs no authorization.
    @FunctionalInterface
    interface Named<I> {
        @Nullable Resource of(Call<?, ?> call, I part);
    }

    static <I> Named<I> topic(Function<I, String> name) {
        return (_, part) -> Resource.topic(name.apply(part));
    }

    /// Resolves a topic that newer request versions identify by id. An id that is unknown now may
    /// be known by the time the handler runs, so it is allowed only for clients that may perform
    /// the operation on every topic.
    static <I> Named<I> topic(Function<I, String> name, Function<I, Uuid> id) {
        return (call, part) -> {
            var known = call.topic(name.apply(part), id.apply(part));
            return known == null ? Resource.NAMELESS_TOPIC : known;
        };
    }

    static <I> Named<I> group(Function<I, String> id) {
        return (_, part) -> Resource.group(id.apply(part));
    }

    /// Resolves an optional transactional id. A null id needs no authorization.
    static <I> Named<I> transactionalId(Function<I, @Nullable String> id) {
        return (_, part) -> {
            var given = id.apply(part);
            return given == null ? null : Resource.transactionalId(given);
        };
    }

    static <I> Named<I> cluster() {
        return (_, _) -> Resource.CLUSTER;
    }

    /// Resolves a config resource. Topic and group configs are authorized on the topic or group,
    /// and all other configs on the cluster.
    static <I> Named<I> configured(Function<I, Byte> type, Function<I, String> name) {
        return (_, part) ->
                switch (ConfigResource.Type.forId(type.apply(part))) {
                    case TOPIC -> Resource.topic(name.apply(part));
                    case GROUP -> Resource.group(name.apply(part));
                    case BROKER, BROKER_LOGGER, CLIENT_METRICS -> Resource.CLUSTER;
                    case UNKNOWN -> null; // The handler rejects it.
                };
    }

    /// Skips the authorization of a resource if the client is allowed `onCluster` on the cluster.
    static <I> Named<I> unless(AclOperation onCluster, Named<I> named) {
        return (call, part) ->
                call.might(onCluster, Resource.CLUSTER) ? null : named.of(call, part);
    }

    /// Returns a check that allows every request.
    @SuppressWarnings("unchecked") // The check passes on a request of any class.
    static <Q extends ApiMessage, S extends ApiMessage> Check<Q, S> nothing() {
        return (Check<Q, S>) NOTHING;
    }

    static boolean isNothing(Check<?, ?> check) {
        return check.equals(NOTHING);
    }

    /// Returns a check that applies the given checks in order.
    @SafeVarargs
    static <Q extends ApiMessage, S extends ApiMessage> Check<Q, S> all(
            Check<Q, S> first, Check<Q, S>... others) {
        var all = first;
        for (var other : others) {
            all = all.and(other);
        }
        return all;
    }

    /// Requires the operation for the request as a whole.
    static <Q extends ApiMessage, S extends ApiMessage> Check<Q, S> needs(
            AclOperation operation, Named<Q> named) {
        return needs(operation, named, Call::refusal);
    }

    /// @param refusal builds the response if the operation is denied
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

    /// Requires the operation for each part of the request separately. The handler receives only
    /// the allowed parts, and an error for each denied part is added to its response.
    ///
    /// @param asked returns the parts of a request
    /// @param answered returns the corresponding parts of a response
    static <Q extends ApiMessage, S extends ApiMessage, I, A> Check<Q, S> each(
            AclOperation operation,
            Function<Q, ? extends Collection<I>> asked,
            Named<I> named,
            Function<S, ? extends Collection<A>> answered) {
        return each(operation, asked, named, answered, Call::refusal);
    }

    /// @param refusal builds the response from which the errors for the denied parts are taken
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

    /// Builds the response to a request that is denied as a whole.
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

    /// Removes the elements before adding them, because an element of a generated keyed collection
    /// can belong to only one collection.
    private static <A> void move(Collection<A> from, Collection<A> into) {
        var all = new ArrayList<A>(from.size());
        from.removeIf(all::add);
        into.addAll(all);
    }

    /// Removes the parts of the response for which the client is not authorized.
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

    /// Returns a deep copy whose collections are mutable, even if those of the original are not.
    @SuppressWarnings("unchecked") // duplicate() returns an instance of the same class.
    static <M extends ApiMessage> M copy(M message) {
        return (M) message.duplicate();
    }
}
