package io.moldau.cli.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.broker.admin.json.JsonReader;
import io.moldau.broker.admin.json.JsonType;
import io.moldau.broker.admin.model.SchemaModel.TopicSubjects;
import io.moldau.broker.admin.route.ApiRoutes;
import io.moldau.broker.client.StandbyAccess;
import io.moldau.broker.records.registry.CachingRegistryClient;
import io.moldau.broker.records.registry.RegistryUnavailableException;
import io.moldau.broker.records.value.CodecException;
import io.moldau.cli.common.CliErrors;
import io.moldau.cli.common.ClientOptions;
import io.moldau.cli.common.EnvelopeClient;
import io.moldau.proto.admin.PageRequest;
import io.moldau.proto.admin.PageResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URLEncoder;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Asks one broker which subjects a topic has in the cluster's own registry. Any node knows that,
/// so a topic without a subject depends neither on the registry nor on the other nodes. Not
/// thread-safe.
@NullMarked
final class SubjectProbe {
    private static final TopicSubjects NONE = TopicSubjects.none();

    /// A consumer can run for long, and the topic can get an association in that time.
    private static final long REFRESH_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final ClientOptions client;
    private final Properties properties;
    private final String topic;
    private final CachingRegistryClient registry;

    /// Empty if the broker has not decided the request.
    private @Nullable CompletableFuture<Optional<TopicSubjects>> response;

    private @Nullable CompletableFuture<Optional<TopicSubjects>> refresh;
    private long requestedNanos;
    private volatile boolean acceptsWrites;

    SubjectProbe(
            ClientOptions client,
            Properties properties,
            String topic,
            CachingRegistryClient registry) {
        this.client = client;
        this.properties = properties;
        this.topic = topic;
        this.registry = registry;
    }

    /// Sends the request in the background, unless it has been sent.
    CompletableFuture<Optional<TopicSubjects>> start() {
        if (response == null) {
            response = requestInBackground();
        }
        return response;
    }

    private CompletableFuture<Optional<TopicSubjects>> requestInBackground() {
        requestedNanos = System.nanoTime();
        return CompletableFuture.supplyAsync(
                this::request,
                task -> Thread.ofPlatform().daemon().name("subject-probe").start(task));
    }

    /// Returns true if a broker has responded, and has not said that it is a pair's standby. Any
    /// thread may call this.
    boolean acceptsWrites() {
        return acceptsWrites;
    }

    /// Returns empty if only the registry can tell.
    ///
    /// @throws RegistryUnavailableException if no broker responds
    Optional<TopicSubjects> subjects() {
        return await().or(() -> registry.exists() ? Optional.empty() : Optional.of(NONE));
    }

    /// Like [#subjects], and follows changes without waiting for them.
    Optional<TopicSubjects> recentSubjects() {
        if (refresh != null && refresh.isDone()) {
            if (!refresh.isCompletedExceptionally() && refresh.join().isPresent()) {
                response = refresh;
            }
            refresh = null;
        }
        if (response != null
                && refresh == null
                && System.nanoTime() - requestedNanos > REFRESH_NANOS) {
            refresh = requestInBackground();
        }
        return subjects();
    }

    /// Returns the topic's settings for schema validation; none if the broker does not tell them.
    Map<String, String> validation() {
        return await().map(TopicSubjects::validation).orElse(Map.of());
    }

    private Optional<TopicSubjects> await() {
        try {
            return start().join();
        } catch (CompletionException _) {
            // Kafka's client outlasts a failover, and explains a rejected login.
            try (var admin = client.admin()) {
                var _ = admin.describeCluster().clusterId().get();
            } catch (ExecutionException | InterruptedException failure) {
                throw CliErrors.toCliException(failure);
            }
            response = null;
            try {
                return start().join();
            } catch (CompletionException failure) {
                // Without the topic's context, an id could name another schema.
                throw new RegistryUnavailableException(
                        CodecException.of(
                                        "No broker has returned the subjects of topic " + topic,
                                        Objects.requireNonNull(failure.getCause()))
                                .getMessage(),
                        false);
            }
        }
    }

    private Optional<TopicSubjects> request() {
        try (var envelopes = new EnvelopeClient(properties)) {
            var broker = envelopes.cluster().anyBroker();
            acceptsWrites =
                    StandbyAccess.refusalIn(envelopes.cluster().versionsOf(broker)).isEmpty();
            if (!envelopes.isMoldau(broker)) {
                return Optional.of(NONE);
            }
            // Initializing ApiRoutes for its TOPIC_SUBJECTS would take longer than the request.
            var target =
                    ApiRoutes.PREFIX + "/topics/" + URLEncoder.encode(topic, UTF_8) + "/subjects";
            var request = PageRequest.newBuilder().setMethod("GET").setTarget(target).build();
            var page = envelopes.send(broker, request, PageResponse.parser());
            if (page.getStatus() == 429 || page.getStatus() >= 500) {
                throw new IOException("the request failed with status " + page.getStatus());
            }
            return page.getStatus() == 200
                    ? Optional.of(
                            (TopicSubjects)
                                    JsonReader.readResponse(
                                            JsonType.of(TopicSubjects.class),
                                            page.getBody().toByteArray()))
                    : Optional.empty();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
