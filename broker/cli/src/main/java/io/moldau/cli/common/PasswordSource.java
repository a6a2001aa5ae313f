package io.moldau.cli.common;

import io.moldau.broker.text.ControlCharacters;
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
public record PasswordSource(@Nullable Path file, String variable, String fileOption) {

    /// Reads a new password. The prompt asks for it twice.
    public String readNew(String user, Map<String, String> environment) {
        var password = readInitial(user, environment);
        if (password.indexOf('\ufffd') >= 0) {
            throw CliException.usage(
                    "The password for %s has bytes that are not valid text, so no client could send it. %s."
                            .formatted(
                                    user,
                                    file == null
                                            ? "Use a UTF-8 locale, such as LC_ALL=C.UTF-8"
                                            : "Save %s as UTF-8".formatted(file)));
        }
        return password;
    }

    /// Like [#readNew], but accepts any text, because the user may exist with this password.
    public String readInitial(String user, Map<String, String> environment) {
        return configured(environment)
                .orElseGet(() -> {
                    var first = prompt("Password for %s: ".formatted(user), user);
                    if (!first.equals(prompt("Confirm password: ", user))) {
                        throw CliException.usage("The passwords do not match.");
                    }
                    return first;
                });
    }

    /// Reads an existing password. The prompt asks for it once.
    String readExisting(String user, Map<String, String> environment) {
        return configured(environment)
                .orElseGet(() -> prompt("Password for %s: ".formatted(user), user));
    }

    private Optional<String> configured(Map<String, String> environment) {
        if (file != null) {
            return Optional.of(requireNonEmpty(fromFile(file), "The file %s".formatted(file)));
        }
        return Optional.ofNullable(environment.get(variable))
                .map(password -> requireNonEmpty(password, variable));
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

    private static String requireNonEmpty(@Nullable String password, String source) {
        if (password == null || password.isEmpty()) {
            throw CliException.usage("%s contains no password.".formatted(source));
        }
        return password;
    }

    @SuppressWarnings("SystemConsoleNull") // Since JDK 25 it can be null again.
    private String prompt(String text, String user) {
        var label = ControlCharacters.replace(text);
        var console = System.console();
        if (console != null && console.isTerminal()) {
            var entered = console.readPassword("%s", label);
            return requireEntered(entered == null ? null : String.valueOf(entered));
        }
        if (!ControllingTerminal.isInteractive()) {
            throw missing(user);
        }
        try {
            return requireEntered(ControllingTerminal.readHidden(label));
        } catch (IOException _) {
            throw missing(user);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw missing(user);
        }
    }

    private static String requireEntered(@Nullable String password) {
        if (password == null || password.isEmpty()) {
            throw CliException.usage("No password was entered.");
        }
        return password;
    }

    private CliException missing(String user) {
        return CliException.usage(
                "No password for %s: specify a file with %s, or set %s."
                        .formatted(user, fileOption, variable));
    }
}
