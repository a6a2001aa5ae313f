package io.moldau.broker.admin.records;

import io.moldau.broker.admin.cluster.ApiCall;
import io.moldau.broker.admin.json.JsonType;
import io.moldau.broker.admin.model.RecordModel.ExportFormat;
import io.moldau.broker.admin.model.RecordModel.ExportRequest;
import io.moldau.broker.admin.model.RecordModel.ReadRecordsRequest;
import io.moldau.broker.admin.model.RecordModel.RecordPage;
import io.moldau.broker.admin.model.RecordModel.RecordQuery;
import io.moldau.broker.admin.model.RecordModel.StopReason;
import io.moldau.broker.admin.route.ApiException;
import io.moldau.broker.admin.route.Download;
import io.moldau.metadata.TopicImage;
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

    public RecordBrowser(ReadLimiter limiter) {
        this.limiter = limiter;
    }

    public RecordPage read(ApiCall call, ReadRecordsRequest request) {
        int limit = ApiException.inRange(request.query().limit(), "limit", 50, 1, LIMIT_MAX);
        int truncateBytes =
                ApiException.inRange(
                        request.truncateBytes(), "truncateBytes", 16 << 10, 0, Integer.MAX_VALUE);
        int waitMs = ApiException.inRange(request.waitMs(), "waitMs", 0, 0, WAIT_MS_MAX);
        try {
            var read = awaitRecords(call, call.topic(request.topic()), request.query(), waitMs);
            return limiter.run(() -> read.run(limit, truncateBytes));
        } catch (InterruptedException _) {
            throw ReadLimiter.interrupted();
        }
    }

    private static RecordRead awaitRecords(
            ApiCall call, TopicImage topic, RecordQuery query, int waitMs)
            throws InterruptedException {
        long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(waitMs);
        var read = new RecordRead(call, topic, query);
        while (read.isAtTail() && System.nanoTime() - deadlineNanos < 0) {
            Thread.sleep(POLL_INTERVAL_MS);
            var resumed =
                    new RecordQuery(
                            query.partition(),
                            null,
                            null,
                            null,
                            read.cursor(),
                            query.search(),
                            query.searchIn(),
                            null);
            read = new RecordRead(call, topic, resumed);
        }
        return read;
    }

    /// An incomplete export has [#CURSOR_HEADER], and `-partial` in its file name.
    public Download export(ApiCall call, ExportRequest request) {
        int limit = ApiException.inRange(request.query().limit(), "limit", LIMIT_MAX, 1, LIMIT_MAX);
        var format = Objects.requireNonNullElse(request.format(), ExportFormat.JSONL);
        var read = new RecordRead(call, call.topic(request.topic()), request.query());
        var page = limiter.run(() -> read.run(limit, Integer.MAX_VALUE));
        if (!page.notices().isEmpty()) {
            // A file has no place for a notice, and must not look complete.
            throw ApiException.of(
                    Errors.REPLICA_NOT_AVAILABLE,
                    "The records cannot be exported. " + page.notices().getFirst());
        }
        boolean isPartial =
                page.stoppedBy() != StopReason.END
                        && (page.stoppedBy() != StopReason.LIMIT
                                || request.query().limit() == null);
        var headers = new HashMap<String, String>();
        // The name of a topic contains no character that needs quoting.
        headers.put(
                "Content-Disposition",
                "attachment; filename=\"%s%s.%s\""
                        .formatted(
                                request.topic(),
                                isPartial ? "-partial" : "",
                                JsonType.nameOf(format)));
        if (page.stoppedBy() != StopReason.END) {
            headers.put(CURSOR_HEADER, page.cursor());
        }
        return switch (format) {
            case JSONL ->
                    new Download(
                            "application/jsonl", RecordExport.jsonLines(page.records()), headers);
            case CSV ->
                    new Download(
                            "text/csv; charset=utf-8", RecordExport.csv(page.records()), headers);
        };
    }
}
