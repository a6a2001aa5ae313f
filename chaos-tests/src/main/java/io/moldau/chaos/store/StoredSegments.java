package io.moldau.chaos.store;

import io.moldau.broker.objectstore.ObjectPage;
import java.io.IOException;

/// The segment objects in a bucket, including those of uploads that were never committed.
public record StoredSegments(long objects, long bytes) {
    private static final int PAGE_OBJECTS = 1_000;

    public static StoredSegments in(S3Server server, String prefix) throws IOException {
        long objects = 0;
        long bytes = 0;
        try (var store = server.open(prefix)) {
            var afterKey = "";
            ObjectPage page;
            do {
                page = store.list("", afterKey, PAGE_OBJECTS);
                for (var object : page.objects()) {
                    afterKey = object.key();
                    if (afterKey.endsWith(".segment")) {
                        objects++;
                        bytes += object.sizeBytes();
                    }
                }
            } while (page.more());
        }
        return new StoredSegments(objects, bytes);
    }
}
