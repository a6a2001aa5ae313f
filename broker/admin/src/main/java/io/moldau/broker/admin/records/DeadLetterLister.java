package io.moldau.broker.admin.records;

import io.moldau.broker.admin.cluster.ApiCall;
import io.moldau.broker.admin.cluster.LogOffsets;
import io.moldau.broker.admin.model.DeadLetterModel.DeadLetterEntry;
import io.moldau.broker.admin.model.DeadLetterModel.DeadLetterList;
import io.moldau.broker.admin.model.DeadLetterModel.DeadLettersRequest;
import io.moldau.broker.admin.operation.ManagedCluster;
import io.moldau.broker.admin.redrive.OffsetSpan;
import io.moldau.broker.admin.route.ApiException;
import io.moldau.broker.deadletter.DeadLetter;
import io.moldau.env.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

/// Lists the dead letters of a share group, in the order in which a redrive sends them.
public record DeadLetterLister(Clock clock, ReadLimiter limiter) {
    private static final int PAGE_LETTERS = 50;

    /// The topic can hold any number of other groups' dead letters.
    private static final long SCAN_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);

    private static final Pattern CURSOR = Pattern.compile("(\\d{1,9}):(\\d{1,18})");

    public DeadLetterList list(ApiCall call, DeadLettersRequest request) {
        var topic = StoredProgress.deadLetterTopic(call, request.group());
        if (topic == null) {
            return new DeadLetterList(null, false, 0, List.of(), null, null, null);
        }
        var progress = new StoredProgress(call, request.group());
        progress.authorize(AclOperation.DESCRIBE, ApiKeys.OFFSET_FETCH, topic);
        if (call.image().topic(topic) == null) {
            return new DeadLetterList(topic, false, 0, List.of(), null, null, null);
        }
        var cursor = CURSOR.matcher(Objects.requireNonNullElse(request.cursor(), "0:0"));
        if (!cursor.matches()) {
            throw ApiException.invalid("'cursor' is not a cursor of this route.");
        }
        int firstPartition = Integer.parseInt(cursor.group(1));
        var partitions = call.partitions(topic);
        var starts = LogOffsets.starts(call, partitions);
        var ends = LogOffsets.ends(call, partitions);
        long pending = 0;
        var endOffsets = new StringJoiner(",");
        var spans = new ArrayList<OffsetSpan>();
        for (var partition : partitions) {
            var all = new OffsetSpan(partition, starts.get(partition), ends.get(partition));
            var fresh = all.startingAt(progress.next(partition));
            pending += fresh.size();
            endOffsets.add(Long.toString(ends.get(partition)));
            if (partition.partition() >= firstPartition) {
                long from =
                        partition.partition() == firstPartition
                                ? Long.parseLong(cursor.group(2))
                                : 0;
                spans.add((request.all() ? all : fresh).startingAt(from));
            }
        }
        var letters = new ArrayList<DeadLetterEntry>();
        var next =
                limiter.run(
                        call,
                        () ->
                                scan(
                                        new CallerCluster(call, clock),
                                        request.group(),
                                        spans,
                                        letter -> letters.add(progress.describe(letter))));
        return new DeadLetterList(
                topic,
                true,
                pending,
                letters,
                next,
                call.topic(topic).id().toString(),
                endOffsets.toString());
    }

    /// Passes on one page of dead letters, and returns the cursor of the next.
    private static @Nullable String scan(
            ManagedCluster cluster,
            String group,
            List<OffsetSpan> spans,
            Consumer<DeadLetter> page) {
        long startNanos = System.nanoTime();
        int count = 0;
        for (var span : spans) {
            long offset = span.from();
            while (offset < span.to()) {
                if (System.nanoTime() - startNanos > SCAN_NANOS_MAX) {
                    return span.partition().partition() + ":" + offset;
                }
                var range = span.read(cluster, offset);
                for (var letter : range.deadLetters(group)) {
                    if (count++ == PAGE_LETTERS) {
                        return span.partition().partition() + ":" + letter.copy().offset();
                    }
                    page.accept(letter);
                }
                offset = range.nextOffset();
            }
        }
        return null;
    }
}
