package io.moldau.cli.records;

import io.moldau.cli.common.CliException;
import java.io.FileInputStream;
import java.io.FileNotFoundException;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// The file or the standard input of `produce`.
///
/// @param file null for standard input
/// @param start the position of a standard input that is a file; -1 if it is read only once
@NullMarked
record ProduceInput(@Nullable Path file, InputStream standardInput, long start) {
    static ProduceInput of(@Nullable Path file, InputStream standardInput) {
        return new ProduceInput(file, standardInput, file == null ? startOf(standardInput) : -1);
    }

    private static long startOf(InputStream in) {
        try {
            return in instanceof FileInputStream redirected && redirected.getChannel().size() > 0
                    ? redirected.getChannel().position()
                    : -1;
        } catch (IOException _) {
            return -1; // A pipe has no position.
        }
    }

    /// Whether it can be opened a second time, unlike a pipe.
    boolean isRepeatable() {
        return file == null ? start >= 0 : Files.isRegularFile(file);
    }

    InputStream open() throws IOException {
        if (file != null) {
            try {
                return new FileInputStream(file.toFile());
            } catch (FileNotFoundException unreadable) {
                throw CliException.usage("Cannot read %s.".formatted(unreadable.getMessage()));
            }
        }
        if (start < 0) {
            return standardInput;
        }
        ((FileInputStream) standardInput).getChannel().position(start);
        return new FilterInputStream(standardInput) {
            @Override
            public void close() {}
        };
    }
}
