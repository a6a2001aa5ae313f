package io.moldau.broker.registry.api;

import io.moldau.broker.metrics.MetricRows;
import io.moldau.broker.metrics.MetricSink;
import io.moldau.broker.metrics.MetricSource;
import io.moldau.broker.metrics.SeriesLimit;
import io.moldau.broker.registry.subject.SchemaStore;
import io.moldau.metadata.schema.SchemasImage;
import io.moldau.proto.registry.SchemaType;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/// The metrics of the schema registry. None names a subject.
@NullMarked
final class RegistryMetrics extends MetricSource {
    private static final List<SchemaType> TYPES =
            List.of(SchemaType.AVRO, SchemaType.JSON, SchemaType.PROTOBUF);

    private final RequestStats requests;
    private final SchemaStore store;
    private final Supplier<SchemasImage> image;
    private final Map<SchemaType, Long> schemas = new EnumMap<>(SchemaType.class);
    private long countedRevision = -1;
    private long subjects;
    private long liveVersions;
    private long deletedVersions;

    RegistryMetrics(RequestStats requests, SchemaStore store, Supplier<SchemasImage> image) {
        this.requests = requests;
        this.store = store;
        this.image = image;
    }

    @Override
    protected void collect(MetricSink sink, SeriesLimit seriesLimit, long nowNanos) {
        sink.histograms(
                "moldau_registry_request_seconds",
                "Seconds in which the schema registry handled a request, without the transfers; its count is the number of requests",
                "request",
                requests.times());
        sink.counters(
                "moldau_registry_errors",
                "Requests to the schema registry that failed, by the error code of the response",
                MetricRows.of(
                        requests.failures(),
                        each ->
                                List.of(
                                        "code",
                                        Integer.toString(each.getKey().code()),
                                        "request",
                                        each.getKey().route())),
                each -> (double) each.getValue());
        sink.gauge(
                "moldau_registry_waiting_requests",
                "Requests that wait for their turn to parse or check a schema",
                store.waiters());
        count(image.get());
        sink.gauges(
                "moldau_registry_schemas",
                "Schemas in the registry, in all contexts",
                MetricRows.of(TYPES, type -> List.of("type", type.name())),
                type -> (double) schemas.getOrDefault(type, 0L));
        sink.gauge(
                "moldau_registry_subjects",
                "Subjects that have a version which is not deleted",
                subjects);
        sink.gauges(
                "moldau_registry_versions",
                "Versions of all subjects; deleted ones count until their permanent deletion",
                MetricRows.of(List.of("deleted", "live"), state -> List.of("state", state)),
                state -> (double) (state.equals("live") ? liveVersions : deletedVersions));
    }

    private void count(SchemasImage registry) {
        if (registry.revision() == countedRevision) {
            return;
        }
        countedRevision = registry.revision();
        schemas.clear();
        registry.schemas().values().forEach(schema -> schemas.merge(schema.type(), 1L, Long::sum));
        subjects = 0;
        liveVersions = 0;
        deletedVersions = 0;
        for (var subject : registry.subjects().values()) {
            int live = subject.versions(false).size();
            subjects += live > 0 ? 1 : 0;
            liveVersions += live;
            deletedVersions += subject.versions().size() - live;
        }
    }
}
