package io.moldau.cli.apply.file;

import io.moldau.broker.setting.InvalidSettingException;
import io.moldau.cli.common.CliException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/// A line of a file.
@NullMarked
public record Location(Path file, int line) {
    /// Returns the error for an invalid file.
    public CliException invalid(String cause) {
        return CliException.usage(this + ": " + cause);
    }

    void reject(Optional<String> problem) {
        if (problem.isPresent()) {
            throw invalid(problem.get());
        }
    }

    /// Adds this location to the error of a function that the commands also use.
    <T> T parsing(Supplier<T> parser) {
        try {
            return parser.get();
        } catch (CliException | InvalidSettingException rejected) {
            throw invalid(String.valueOf(rejected.getMessage()));
        }
    }

    /// Resolves a path that the file contains.
    Path resolve(String path) {
        try {
            return file.resolveSibling(path);
        } catch (InvalidPathException _) {
            throw invalid("'%s' is not a valid path.".formatted(path));
        }
    }

    @Override
    public String toString() {
        return "%s, line %s".formatted(file, line);
    }
}
