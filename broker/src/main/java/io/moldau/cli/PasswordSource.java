package io.moldau.cli;

import io.moldau.env.TextFile;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Reads a password from a file, the environment or a prompt. It is never taken from the command
/// line, which every user of the machine can read.
///
/// @param file a file whose first line is the password
/// @param variable the name of the environment variable
/// @param fileOption the option that specifies the file, for error messages
record PasswordSource(@Nullable Path file, String variable, String fileOption) {

    /// Reads a new password. The prompt asks for it twice.
    String read(String user, Map<String, String> environment) {
        return given(environment)
                .orElseGet(() -> {
                    var first = prompted("Password for %s: ".formatted(user), user);
                    if (!first.equals(prompted("Confirm password: ", user))) {
                        throw CliException.usage("The passwords do not match.");
                    }
                    return first;
                });
    }

    /// Reads an existing password. The prompt asks for it once.
    String readKnown(String user, Map<String, String> environment) {
        return given(environment)
                .orElseGet(() -> prompted("Password for %s: ".formatted(user), user));
    }

    private Optional<String> given(Map<String, String> environment) {
        if (file != null) {
            return Optional.of(present(fromFile(file), "The file %s".formatted(file)));
        }
        return Optional.ofNullable(environment.get(variable))
                .map(password -> present(password, variable));
    }

    private static String fromFile(Path file) {
        try (var lines = TextFile.lines(file)) {
            return lines.readLine();
        } catch (NoSuchFileException missing) {
            throw CliException.usage("There is no file %s.".formatted(file));
        } catch (IOException unreadable) {
            throw CliException.usage("Cannot read %s.".formatted(unreadable.getMessage()));
        }
    }

    private static String present(@Nullable String password, String where) {
        if (password == null || password.isEmpty()) {
            throw CliException.usage("%s contains no password.".formatted(where));
        }
        return password;
    }

    @SuppressWarnings("SystemConsoleNull") // Since JDK 25 it can be null again.
    private String prompted(String question, String user) {
        var console = System.console();
        if (console == null || !console.isTerminal()) {
            throw CliException.usage(
                    "No password for %s: specify a file with %s, or set %s."
                            .formatted(user, fileOption, variable));
        }
        var typed = console.readPassword("%s", question);
        if (typed == null || typed.length == 0) {
            throw CliException.usage("No password was entered.");
        }
        return String.valueOf(typed);
    }
}
