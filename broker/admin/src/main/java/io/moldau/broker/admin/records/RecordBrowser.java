package io.moldau.broker.admin.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.broker.admin.cluster.ApiCall;
import io.moldau.broker.admin.cluster.NodeQueries;
import io.moldau.broker.admin.json.JsonType;
import io.moldau.broker.admin.model.RecordModel.ExportFormat;
import io.moldau.broker.admin.model.RecordModel.ExportRequest;
import io.moldau.broker.admin.model.RecordModel.ReadRecordsRequest;
import io.moldau.broker.admin.model.RecordModel.RecordPage;
import io.moldau.broker.admin.model.RecordModel.RecordQuery;
import io.moldau.broker.admin.model.RecordModel.StopReason;
import io.moldau.broker.admin.model.StrayModel.StrayRecordPage;
import io.moldau.broker.admin.model.StrayModel.StrayRecordsRequest;
import io.moldau.broker.admin.route.ApiException;
import io.moldau.broker.admin.route.Download;
import io.moldau.broker.records.file.RecordCsv;
import io.moldau.broker.records.filter.RecordSelector;
import io.moldau.env.Clock;
import io.moldau.metadata.TopicImage;
import java.net.URLEncoder;
import java.time.Instant;
import java.util.HashMap;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.protocol.Errors;

/// Serves the reads and exports of records. Thread-safe.
public final class RecordBrowser {
    /// The response header with the cursor that continues an incomplete export.
    public static final String CURSOR_HEADER = "X-Moldau-Cursor";

    private static final int LIMIT_MAX = 10_000;
    private static final int WAIT_MS_MAX = 10_000;
    private static final long POLL_INTERVAL_MS = 200;

    /// A read that waits for records has no permit.
    private final ReadLimiter limiter;

    private final RecordCodecs codecs;
    private final Clock clock;

    public RecordBrowser(ReadLimiter limiter, RecordCodecs codecs, Clock clock) {
        this.limiter = limiter;
        this.codecs = codecs;
        this.clock = clock;
    }

    public RecordPage read(ApiCall call, ReadRecordsRequest request) {
        var query = request.query();
        int limit = ApiException.inRange(query.limit(), "limit", 50, 1, LIMIT_MAX);
        int truncateBytes =
                ApiException.inRange(
                        request.truncateBytes(), "truncateBytes", 16 << 10, 0, Integer.MAX_VALUE);
        int waitMs = ApiException.inRange(request.waitMs(), "waitMs", 0, 0, WAIT_MS_MAX);
        var topic = call.topic(request.topic());
        var selector = selector(query);
        var selection =
                new RecordSelection(
                        topic.name(),
                        selector,
                        codecs.decoders(
                                call,
                                topic.name(),
                                query.keyFormat(),
                                query.valueFormat(),
                                !selector.selectsAll()),
                        false);
        try {
            var read = awaitRecords(call, topic, query, selection, waitMs);
            var result =
                    limiter.run(
                            call,
                            () ->
                                    read.run(
                                            limit,
                                            truncateBytes,
                                            RecordRenderer.model(truncateBytes)));
            return new RecordPage(
                    result.records(),
                    result.stoppedBy(),
                    result.cursor(),
                    result.tailCursor(),
                    result.scannedRecords(),
                    result.scannedBytes(),
                    result.notices(),
                    result.unmatched());
        } catch (InterruptedException _) {
            throw ReadLimiter.interrupted();
        }
    }

    private RecordSelector selector(RecordQuery query) {
        return new RecordSelector(
                query.search(),
                query.searchIn(),
                query.filter(),
                query.undecodable(),
                Instant.ofEpochMilli(clock.wallMs()));
    }

    private static RecordRead awaitRecords(
            ApiCall call,
            TopicImage topic,
            RecordQuery query,
            RecordSelection selection,
            int waitMs)
            throws InterruptedException {
        long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(waitMs);
        var read = new RecordRead(call, topic, query, selection, null);
        while (read.isAtTail() && System.nanoTime() - deadlineNanos < 0) {
            Thread.sleep(POLL_INTERVAL_MS);
            var next =
                    new RecordRead(call, topic, query.continuedAt(read.cursor()), selection, null);
            if (mayBeRevoked(call)) {
                break; // The page is empty, and the client's next request is authenticated again.
            }
            read = next;
        }
        return read;
    }

    @SuppressWarnings("ReferenceEquality") // Images share the parts that did not change.
    private static boolean mayBeRevoked(ApiCall call) {
        var current = call.cluster().image();
        return current.users() != call.image().users() || current.tokens() != call.image().tokens();
    }

    /// Reads the records that a replica has kept or saved. Saved ones outlast their topic.
    public StrayRecordPage readStray(ApiCall call, StrayRecordsRequest request) {
        var audit = new RecordAudit(call, "ExportRecords", request.topic());
        return audit.record(() -> {
            SavedRecordsAccess.authorizeRead(call, request);
            var page =
                    limiter.run(
                                    call,
                                    () ->
                                            call.query(
                                                    request.node(),
                                                    NodeQueries.STRAY_RECORDS,
                                                    request))
                            .page();
            if (page == null) {
                throw ApiException.of(
                        Errors.RESOURCE_NOT_FOUND,
                        "Node %s has no such stray of topic %s: it may have expired or been deleted."
                                .formatted(request.node(), request.topic()));
            }
            audit.with("stray", request.name())
                    .with("node", request.node())
                    .with("records", page.lines().size());
            return page;
        });
    }

    /// An incomplete export has [#CURSOR_HEADER], and `-partial` in its file name.
    public Download export(ApiCall call, ExportRequest request) {
        var audit = new RecordAudit(call, "ExportRecords", request.topic());
        return audit.record(() -> export(call, request, audit));
    }

    private Download export(ApiCall call, ExportRequest request, RecordAudit audit) {
        int limit = ApiException.inRange(request.query().limit(), "limit", LIMIT_MAX, 1, LIMIT_MAX);
        var format = Objects.requireNonNullElse(request.format(), ExportFormat.JSONL);
        var topic = call.topic(request.topic());
        var selection =
                new RecordSelection(
                        topic.name(),
                        selector(request.query()),
                        codecs.decoders(
                                call,
                                topic.name(),
                                request.query().keyFormat(),
                                request.query().valueFormat(),
                                true),
                        request.committedOnly());
        var read = new RecordRead(call, topic, request.query(), selection, request.until());
        var page =
                limiter.run(
                        call,
                        () -> read.run(limit, Integer.MAX_VALUE, RecordRenderer.lines(format)));
        if (!page.notices().isEmpty()) {
            // A file has no place for a notice, and must not look complete.
            throw ApiException.of(
                    Errors.REPLICA_NOT_AVAILABLE,
                    "The records cannot be exported. " + page.notices().getFirst());
        }
        boolean isPartial =
                page.unmatched().undecided() > 0
                        || (page.stoppedBy() != StopReason.END
                                && (page.stoppedBy() != StopReason.LIMIT
                                        || request.query().limit() == null));
        audit.with("format", JsonType.nameOf(format))
                .with("partition", request.query().partition())
                .with("records", page.records().size())
                .with("filtered", !selection.selector().selectsAll())
                .with("committedOnly", request.committedOnly() ? true : null);
        var headers = new HashMap<String, String>();
        // The name of a topic contains no character that needs quoting.
        headers.put(
                "Content-Disposition",
                "attachment; filename=\"%s%s.%s\""
                        .formatted(
                                request.topic(),
                                isPartial ? "-partial" : "",
                                format == ExportFormat.CSV ? "csv" : "jsonl"));
        headers.put(
                "X-Moldau-Until", Objects.requireNonNullElse(request.until(), page.tailCursor()));
        headers.put("X-Moldau-Records", Integer.toString(page.records().size()));
        headers.put("X-Moldau-Remaining-Offsets", Long.toString(page.remainingOffsets()));
        if (page.unmatched().undecided() > 0) {
            headers.put("X-Moldau-Undecided-Records", Long.toString(page.unmatched().undecided()));
            headers.put(
                    "X-Moldau-Undecided-Reason",
                    URLEncoder.encode(page.unmatched().undecidedReason(), UTF_8)
                            .replace("+", "%20"));
        }
        if (page.stoppedBy() != StopReason.END) {
            headers.put(CURSOR_HEADER, page.cursor());
        }
        var lines = String.join("", page.records());
        return format == ExportFormat.CSV
                ? new Download("text/csv; charset=utf-8", RecordCsv.HEADER + lines, headers)
                : new Download("application/jsonl", lines, headers);
    }
}
