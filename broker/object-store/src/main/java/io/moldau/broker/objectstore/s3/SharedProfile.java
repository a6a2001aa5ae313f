package io.moldau.broker.objectstore.s3;

import io.moldau.env.FailureCauses;
import io.moldau.env.TextFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.profiles.Profile;
import software.amazon.awssdk.profiles.ProfileFile;

/// A profile in files like `~/.aws/credentials` and `~/.aws/config`.
///
/// @param filesName the setting or the variables that name the files
record SharedProfile(
        String name, @Nullable Path credentialsFile, @Nullable Path configFile, String filesName) {
    SharedProfile withName(String other) {
        return new SharedProfile(other, credentialsFile, configFile, filesName);
    }

    /// Reads the files. The properties of the profile's `services` section have names such as
    /// `s3.endpoint_url`. Empty if there is no such profile.
    Map<String, String> properties() throws CredentialsException {
        var files = ProfileFile.aggregator();
        if (credentialsFile != null) {
            files.addFile(read(credentialsFile, ProfileFile.Type.CREDENTIALS));
        }
        var config =
                configFile == null
                        ? ProfileFile.aggregator().build()
                        : read(configFile, ProfileFile.Type.CONFIGURATION);
        var properties =
                new HashMap<>(
                        files.addFile(config)
                                .build()
                                .profile(name)
                                .map(Profile::properties)
                                .orElse(Map.of()));
        config.getSection("services", properties.getOrDefault("services", ""))
                .ifPresent(section -> properties.putAll(section.properties()));
        properties.values().removeIf(String::isBlank);
        return properties;
    }

    private ProfileFile read(Path file, ProfileFile.Type type) throws CredentialsException {
        try (var reader = TextFile.lines(file)) {
            var lines =
                    type == ProfileFile.Type.CREDENTIALS ? strict(reader.lines()) : reader.lines();
            return ProfileFile.builder()
                    .type(type)
                    .content(lines.collect(Collectors.joining("\n", "", "\n")))
                    .build();
        } catch (IOException | UncheckedIOException e) {
            throw unreadable(file, FailureCauses.describe(e));
        } catch (IllegalArgumentException | IllegalStateException malformed) {
            // The SDK's message may quote a line with a secret.
            throw unreadable(file, "it does not have the format of AWS's profile files");
        }
    }

    /// Rewrites what other tools accept in a credentials file, and the SDK does not: indented
    /// lines, names in upper case, stray text and `[profile NAME]`.
    private static Stream<String> strict(Stream<String> lines) {
        return lines.map(line -> line.replaceFirst("(^|\\s)[#;].*", "").strip())
                .dropWhile(line -> !line.startsWith("["))
                .filter(line -> line.startsWith("[") || line.indexOf('=') > 0)
                .map(line -> {
                    if (line.startsWith("[")) {
                        return "[" + line.replaceAll("^\\[\\s*(profile\\s+)?|\\s*].*", "") + "]";
                    }
                    int end = line.indexOf('=');
                    return line.substring(0, end).toLowerCase(Locale.ROOT) + line.substring(end);
                });
    }

    private CredentialsException unreadable(Path file, String cause) {
        return new CredentialsException(
                "Reading %s failed: %s. Check %s".formatted(file, cause, filesName), false);
    }

    String files() {
        var names =
                Stream.of(credentialsFile, configFile)
                        .filter(Objects::nonNull)
                        .map(Path::toString)
                        .toList();
        return names.isEmpty() ? "~/.aws" : String.join(" and ", names);
    }

    @Override
    public String toString() {
        return "[%s] in %s".formatted(name, files());
    }
}
