package io.moldau.cli.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.broker.admin.json.JsonReader;
import io.moldau.broker.admin.json.JsonType;
import io.moldau.broker.admin.model.SchemaModel.TopicSubjects;
import io.moldau.broker.admin.route.ApiRoutes;
import io.moldau.broker.records.registry.CachingRegistryClient;
import io.moldau.cli.common.CliErrors;
import io.moldau.cli.common.ClientOptions;
import io.moldau.cli.common.EnvelopeClient;
import io.moldau.proto.admin.PageRequest;
import io.moldau.proto.admin.PageResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URLEncoder;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Asks one broker whether a topic has subjects in the cluster's own registry. Any node knows that,
/// so a topic without a subject depends neither on the registry nor on the other nodes. Not
/// thread-safe.
@NullMarked
final class SubjectProbe {
    private static final TopicSubjects NONE = new TopicSubjects(false, false, "");

    private final ClientOptions client;
    private final Properties properties;
    private final String topic;
    private final CachingRegistryClient registry;

    /// Empty if the broker has not decided the request.
    private @Nullable CompletableFuture<Optional<TopicSubjects>> response;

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
            response =
                    CompletableFuture.supplyAsync(
                            this::request,
                            task -> Thread.ofPlatform().daemon().name("subject-probe").start(task));
        }
        return response;
    }

    /// Returns empty if only the registry can tell.
    Optional<TopicSubjects> subjects() {
        return await().or(() -> registry.exists() ? Optional.empty() : Optional.of(NONE));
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
            response = start().exceptionally(_ -> Optional.empty());
            return response.join();
        }
    }

    private Optional<TopicSubjects> request() {
        try (var envelopes = new EnvelopeClient(properties)) {
            var broker = envelopes.cluster().anyBroker();
            if (!envelopes.isMoldau(broker)) {
                return Optional.of(NONE);
            }
            // Initializing ApiRoutes for its TOPIC_SUBJECTS would take longer than the request.
            var target =
                    ApiRoutes.PREFIX + "/topics/" + URLEncoder.encode(topic, UTF_8) + "/subjects";
            var request = PageRequest.newBuilder().setMethod("GET").setTarget(target).build();
            var page = envelopes.send(broker, request, PageResponse.parser());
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
