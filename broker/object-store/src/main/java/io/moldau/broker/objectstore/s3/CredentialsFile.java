package io.moldau.broker.objectstore.s3;

import io.moldau.env.FailureCauses;
import io.moldau.env.TextFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Locale;

/// Reads a key from one section of a file in the format of `~/.aws/credentials`.
record CredentialsFile(Path file, String profile) implements CredentialSource {
    @Override
    public Credentials fetch(HttpTransport http) throws CredentialsException {
        var values = new HashMap<String, String>();
        try (var reader = TextFile.lines(file)) {
            boolean inProfile = false;
            for (String line; (line = reader.readLine()) != null; ) {
                var text = line.replaceFirst("(^|\\s)[#;].*", "").strip();
                var parts = text.split("\\s*=\\s*", 2);
                if (text.startsWith("[")) {
                    inProfile =
                            text.replaceAll("^\\[\\s*(profile\\s+)?|\\s*].*", "").equals(profile);
                } else if (inProfile && parts.length == 2) {
                    values.put(parts[0].toLowerCase(Locale.ROOT), parts[1]);
                }
            }
        } catch (IOException e) {
            throw new CredentialsException(
                    "Reading %s failed: %s. Check remote.storage.s3.credentials.file"
                            .formatted(file, FailureCauses.describe(e)),
                    false);
        }
        var credentials =
                new Credentials(
                        values.getOrDefault("aws_access_key_id", ""),
                        values.getOrDefault("aws_secret_access_key", ""),
                        values.getOrDefault("aws_session_token", ""),
                        Credentials.NEVER);
        if (!credentials.isWellFormed()) {
            throw new CredentialsException(
                    "%s has no section [%s] with aws_access_key_id and aws_secret_access_key. Add it, or set remote.storage.s3.credentials.profile"
                            .formatted(file, profile),
                    false);
        }
        return credentials;
    }

    @Override
    public String origin() {
        return "[%s] in %s".formatted(profile, file);
    }
}
