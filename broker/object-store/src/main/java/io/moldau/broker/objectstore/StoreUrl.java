package io.moldau.broker.objectstore;

import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;

/// The value of `remote.storage.url`.
public sealed interface StoreUrl {
    record Directory(Path root) implements StoreUrl {
        @Override
        public String toString() {
            return "file://" + root;
        }
    }

    /// @param prefix empty, or ends with `/`
    record Bucket(String name, String prefix) implements StoreUrl {
        @Override
        public String toString() {
            return "s3://" + name + "/" + prefix;
        }
    }

    /// @throws IllegalArgumentException with the cause, and without the text, which may contain a
    ///   secret
    static StoreUrl parse(String text) {
        if (text.contains("?") || text.contains("#")) {
            throw invalid("must not contain ? or #; options are settings under remote.storage.s3");
        }
        if (text.startsWith("s3://")) {
            return bucket(text.substring("s3://".length()));
        }
        if (text.startsWith("file:")) {
            return directory(text);
        }
        throw invalid(
                "must be s3://BUCKET/PREFIX or file:///DIRECTORY"
                        + (text.startsWith("http")
                                ? "; the address of a server belongs in remote.storage.s3.endpoint"
                                : ""));
    }

    private static Bucket bucket(String location) {
        if (location.contains("@")) {
            throw invalid(
                    "must not contain @; set remote.storage.s3.access.key.id and remote.storage.s3.secret.access.key to log in");
        }
        var parts = location.split("/", 2);
        if (parts[0].contains(":")) {
            throw invalid(
                    "must name a bucket; the address of a server belongs in remote.storage.s3.endpoint");
        }
        if (!parts[0].matches("[a-z0-9][a-z0-9._-]{1,61}[a-z0-9]")) {
            throw invalid(
                    "must name a bucket: 3 to 63 lower-case letters, digits, dots and hyphens");
        }
        var prefix = parts.length == 1 ? "" : parts[1].replaceFirst("/$", "");
        if (!prefix.isEmpty() && !ObjectKeys.isValid(prefix)) {
            throw invalid(
                    "must have a prefix of ASCII characters, in which no part is empty or starts with a dot");
        }
        return new Bucket(parts[0], prefix.isEmpty() ? "" : prefix + "/");
    }

    private static Directory directory(String text) {
        try {
            return new Directory(Path.of(new URI(text.replace(" ", "%20"))).normalize());
        } catch (URISyntaxException | IllegalArgumentException notAPath) {
            throw invalid(
                    "must have an absolute path after file://, as in file:///mnt/shared/moldau");
        }
    }

    private static IllegalArgumentException invalid(String rule) {
        return new IllegalArgumentException("remote.storage.url " + rule);
    }
}
