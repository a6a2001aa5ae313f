package io.moldau.env;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Objects;

/// The version and the commit of this executable.
public final class BuildInfo {
    /// The read-only config entries in which a node reports its build.
    public static final String VERSION_ENTRY = "build.version";

    public static final String COMMIT_ENTRY = "build.commit";

    private BuildInfo() {}

    /// Returns the version in the jar's manifest, or `development` outside the executable.
    public static String version() {
        return Objects.requireNonNullElse(
                BuildInfo.class.getPackage().getImplementationVersion(), "development");
    }

    /// Returns the abbreviated commit, with the suffix `-dirty` if the sources had uncommitted
    /// changes. Returns `unknown` if they were not a Git checkout.
    public static String commit() {
        try (var in = BuildInfo.class.getResourceAsStream("commit.txt")) {
            return in == null ? "unknown" : new String(in.readAllBytes(), US_ASCII);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
