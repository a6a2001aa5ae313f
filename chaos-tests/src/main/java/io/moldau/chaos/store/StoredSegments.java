package io.moldau.chaos.store;

import java.io.IOException;
import java.util.LongSummaryStatistics;

/// The segment objects in a bucket, including those of uploads that were never committed.
public record StoredSegments(long objects, long bytes) {

    public static StoredSegments in(S3Server server, String prefix) throws IOException {
        var sizes = new LongSummaryStatistics();
        try (var store = server.open(prefix)) {
            store.forEach(
                    "",
                    object -> {
                        if (object.key().endsWith(".segment")) {
                            sizes.accept(object.sizeBytes());
                        }
                    });
        }
        return new StoredSegments(sizes.getCount(), sizes.getSum());
    }
}
