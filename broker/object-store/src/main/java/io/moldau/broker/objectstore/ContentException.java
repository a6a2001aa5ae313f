package io.moldau.broker.objectstore;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;

/// Carries a failure of an [ObjectContent] past the code that classifies and retries the failures
/// of the store.
final class ContentException extends UncheckedIOException {
    private static final long serialVersionUID = 1;

    private ContentException(IOException cause) {
        super(cause);
    }

    static void read(ObjectContent content, long position, ByteBuffer target) {
        try {
            content.read(position, target);
        } catch (IOException e) {
            throw new ContentException(e);
        }
    }
}
