package io.moldau.broker.registry.subject;

import io.moldau.broker.admin.cluster.NodeResults;
import io.moldau.broker.admin.route.ApiException;
import io.moldau.broker.registry.format.Deadline;
import io.moldau.env.Clock;
import io.moldau.env.MemoryAccount;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataStore;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.decision.FeatureDecisions;
import io.moldau.metadata.schema.Contexts;
import io.moldau.metadata.schema.SchemasImage;
import io.moldau.metadata.schema.command.RegistryDecisions;
import io.moldau.proto.registry.RegistryChange;
import io.moldau.proto.registry.SubjectChange;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.RetriableException;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Reads and changes the registry's state in the metadata quorum, [for one request][#forRequest].
///
/// There is no primary node. Any node checks a change against its image, and the quorum rejects the
/// change if the subject has had another one since.
@NullMarked
public final class SchemaStore {
    private static final Duration CHANGE_TIMEOUT = Duration.ofSeconds(10);

    private static final class StaleException extends RuntimeException {
        private static final long serialVersionUID = 1;

        StaleException() {
            super(null, null, false, false);
        }
    }

    private final MetadataStore store;
    private final Clock clock;
    private final Shared shared;
    private final String client;
    private final boolean acceptsLag;
    private Barrier barrier = Barrier.NOT_TRIED;

    /// What the requests of a node share.
    private record Shared(
            ReadBarrier barrier,
            ParsingQueue lookups,
            ParsingQueue checks,
            SubjectLocks locks,
            MatchCache matches) {}

    private enum Barrier {
        NOT_TRIED,
        PASSED,
        FAILED
    }

    /// @param store enforces the limits on state
    /// @param memory for parsed schemas
    public SchemaStore(MetadataStore store, MemoryAccount memory, Clock clock) {
        this(
                store,
                clock,
                new Shared(
                        new ReadBarrier(store, clock),
                        new ParsingQueue("schema-lookup", memory, clock),
                        new ParsingQueue("schema-check", memory, clock),
                        new SubjectLocks(),
                        new MatchCache(memory.limitBytes() / 4)),
                "",
                false);
    }

    private SchemaStore(
            MetadataStore store, Clock clock, Shared shared, String client, boolean acceptsLag) {
        this.store = store;
        this.clock = clock;
        this.shared = shared;
        this.client = client;
        this.acceptsLag = acceptsLag;
    }

    /// Returns the store of one request, which waits for at most one successful barrier.
    ///
    /// @param acceptsLag whether [#current] succeeds without a majority; see [#mayLag]
    public SchemaStore forRequest(String client, boolean acceptsLag) {
        return new SchemaStore(store, clock, shared, client, acceptsLag);
    }

    /// Returns the state as this node has applied it.
    SchemasImage local() {
        return store.image().schemas();
    }

    /// Returns a state with every change that any node had acknowledged before the request.
    public SchemasImage current() {
        if (!acceptsLag) {
            awaitBarrier();
        } else if (barrier == Barrier.NOT_TRIED) {
            barrier = shared.barrier().await() ? Barrier.PASSED : Barrier.FAILED;
        }
        return local();
    }

    /// Returns true if [#current] has returned a state that may lack changes. It then proves that a
    /// schema was registered, but not that one is absent.
    public boolean mayLag() {
        return barrier == Barrier.FAILED;
    }

    /// Returns the error for a response that needs the whole state.
    public static RegistryException noMajority() {
        return RegistryError.TIMED_OUT.with(
                "This node cannot reach a majority of the metadata quorum. It returns the schemas that it has, but cannot tell whether there are others. Repeat the request; 'moldau cluster health' shows the cause.");
    }

    private void awaitBarrier() {
        if (barrier != Barrier.PASSED) {
            var _ = await(store.barrier());
            barrier = Barrier.PASSED;
        }
    }

    /// Runs work that parses schemas but compares none. It never waits for a check.
    ///
    /// @param work runs on another thread, possibly more than once
    public <T> T parsing(Function<Deadline, T> work) {
        return shared.lookups().run(client, work);
    }

    /// Like [#parsing], for work that validates or compares schemas.
    public <T> T checking(Function<Deadline, T> work) {
        if (mayLag()) {
            throw noMajority();
        }
        return shared.checks().run(client, work);
    }

    MatchCache matches() {
        return shared.matches();
    }

    /// Returns the number of requests on this node that wait to parse or check.
    public int waiters() {
        return shared.lookups().waiters() + shared.checks().waiters();
    }

    /// Runs `attempt`, which may call [#submit], until its state is not stale.
    <T> T changing(String subject, Function<SchemasImage, T> attempt) {
        long endNanos = clock.monotonicNanos() + CHANGE_TIMEOUT.toNanos();
        awaitBarrier();
        do {
            if (!shared.locks().tryLock(subject, endNanos - clock.monotonicNanos())) {
                break;
            }
            try {
                return attempt.apply(local());
            } catch (StaleException _) {
                // This node has now applied the other change.
            } finally {
                shared.locks().unlock(subject);
            }
        } while (clock.monotonicNanos() - endNanos < 0);
        throw RegistryError.BUSY.with(
                "Too many other requests are changing the subject. Try again.");
    }

    /// @param checked the state against which the change was checked
    /// @param request its name in the audit log
    Outcome submit(
            SchemasImage checked,
            SubjectChange.Builder change,
            Access access,
            String request,
            Map<String, ?> details) {
        requireLevel(change);
        var submitted = store.submit(commandOf(basedOn(checked, change)));
        var outcome = submitted.exceptionally(_ -> null).join();
        if (outcome instanceof Outcome.Rejected rejected
                && rejected.error() == RegistryDecisions.STALE) {
            throw new StaleException();
        }
        var logged = new TreeMap<String, Object>(details);
        logged.put("subject", change.getSubject());
        if (outcome instanceof Outcome.SchemaRegistered(var schema)) {
            logged.put("id", schema.id());
        }
        access.onChange(request, change.getSubject(), logged, submitted);
        requireAccepted(await(submitted));
        return outcome;
    }

    /// Throws what [#submit] would throw for one of these changes, after those before it.
    void simulate(List<Function<SchemasImage, SubjectChange.Builder>> changes) {
        var image = store.image();
        for (var change : changes) {
            var registry = image.schemas();
            var based = basedOn(registry, change.apply(registry));
            var fenced = store.checkFence(commandOf(based));
            if (fenced != null) {
                requireAccepted(fenced);
            }
            var decision = RegistryDecisions.decide(based.build(), image);
            requireAccepted(decision.outcome());
            image = decision.image();
        }
    }

    private static RegistryChange.Builder basedOn(
            SchemasImage checked, SubjectChange.Builder change) {
        change.setRevision(checked.subject(change.getSubject()).revision())
                .setGlobalRevision(checked.subject(Contexts.of(change.getSubject())).revision())
                .setRootRevision(checked.subject(Contexts.ROOT).revision());
        return RegistryChange.newBuilder().setSubject(change);
    }

    private static void requireAccepted(Outcome outcome) {
        if (outcome instanceof Outcome.Rejected(var error, var message)) {
            throw (error == RegistryDecisions.REFERENCED
                            ? RegistryError.REFERENCE_EXISTS
                            : error == RegistryDecisions.ASSOCIATED
                                    ? RegistryError.SUBJECT_ASSOCIATED
                                    : error.exception() instanceof RetriableException
                                            ? RegistryError.BUSY
                                            : RegistryError.NOT_PERMITTED)
                    .with(message);
        }
    }

    /// Makes a context assign only higher IDs.
    public void reserveIds(String context, int lastId, Access access) {
        change(
                RegistryChange.newBuilder().setNextId(lastId + 1L).setContext(context),
                access,
                "ReserveSchemaIds",
                context.isEmpty()
                        ? Map.of("maxId", lastId)
                        : Map.of("maxId", lastId, "context", Contexts.name(context)));
    }

    /// Keeps the settings of the context.
    public void deleteContext(String context, Access access) {
        change(
                RegistryChange.newBuilder().setDeleteContext(context),
                access,
                "DeleteSchemaContext",
                Map.of("context", Contexts.name(context)));
    }

    private void change(
            RegistryChange.Builder change, Access access, String request, Map<String, ?> details) {
        access.require(AclOperation.ALTER, SchemasImage.GLOBAL, request);
        requireLevel(change);
        var submitted = store.submit(commandOf(change));
        access.onChange(request, SchemasImage.GLOBAL, details, submitted);
        if (await(submitted) instanceof Outcome.Rejected(var error, var message)) {
            throw (error == RegistryDecisions.NOT_EMPTY
                            ? RegistryError.CONTEXT_NOT_EMPTY
                            : RegistryError.NOT_PERMITTED)
                    .with(message);
        }
    }

    /// Returns the ID of this cluster if `namespace` is that of the other cluster of its pair.
    public String localNamespace(String namespace) {
        var image = store.image();
        var pair = image.links().pairLink();
        return pair != null && pair.getSourceClusterId().equals(namespace)
                ? image.clusterId()
                : namespace;
    }

    int featureLevel() {
        return store.image().featureLevel();
    }

    boolean supports(FeatureLevel level) {
        return store.image().supports(level);
    }

    /// An older node could not parse an edition, which it must do for the subject's next version.
    void requireEditions() {
        if (!supports(FeatureLevel.PROTOBUF_EDITIONS)) {
            awaitBarrier();
            if (!supports(FeatureLevel.PROTOBUF_EDITIONS)) {
                throwIfRejected(FeatureDecisions.levelTooLow("Editions of Protobuf require"));
            }
        }
    }

    void requireLevel(SubjectChange.Builder change) {
        requireLevel(RegistryChange.newBuilder().setSubject(change));
    }

    private void requireLevel(RegistryChange.Builder change) {
        if (!supports(FeatureLevel.SCHEMA_CONTEXTS)) {
            awaitBarrier();
            throwIfRejected(FeatureDecisions.checkSupported(commandOf(change), store.image()));
        }
    }

    /// Throws unless the limits on metadata admit this change `times` times.
    void requireRoom(SubjectChange.Builder change, int times) {
        var command = commandOf(RegistryChange.newBuilder().setSubject(change));
        var check = store.newLimitCheck();
        for (int i = 0; i < times; i++) {
            throwIfRejected(check.add(command));
        }
    }

    private static void throwIfRejected(Outcome.@Nullable Rejected rejection) {
        if (rejection != null) {
            throw RegistryError.NOT_PERMITTED.with(rejection.message());
        }
    }

    private static MetadataCommand commandOf(RegistryChange.Builder change) {
        return new MetadataCommand.ChangeRegistry(change.build());
    }

    long nowMs() {
        return clock.wallMs();
    }

    private static <T> T await(CompletableFuture<T> future) {
        try {
            return NodeResults.await(future);
        } catch (ApiException _) {
            throw RegistryError.TIMED_OUT.with(
                    "The metadata quorum did not respond, so a change may or may not have taken effect. Repeat the request; 'moldau cluster health' shows the cause.");
        }
    }
}
