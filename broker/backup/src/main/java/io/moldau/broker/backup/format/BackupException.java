package io.moldau.broker.backup.format;

import io.moldau.broker.tiering.format.ObjectDamage;
import io.moldau.env.FailureCauses;
import java.io.IOException;

/// A failure that no retry mends, such as a damaged object or a wrong key. The message names the
/// cause and the remedy.
public final class BackupException extends IOException {
    private static final long serialVersionUID = 1;
    static final String REMEDY = "Put it back from a copy of the bucket, or use another backup.";

    private static final String UPLOAD_AGAIN =
            " If the cluster still has its records, the background verification uploads it again; 'moldau backup create --full' does not depend on it.";

    public BackupException(String message) {
        super(message);
    }

    public static BackupException missing(String key) {
        return damaged(key, "is missing");
    }

    public static BackupException corrupt(String key) {
        return damaged(key, "does not match its checksum");
    }

    static BackupException damaged(String key, String problem) {
        return new BackupException(
                "The object %s %s. %s%s"
                        .formatted(
                                key,
                                problem,
                                REMEDY,
                                key.endsWith(".records") ? UPLOAD_AGAIN : ""));
    }

    /// Returns true for this exception, and for a damaged object of tiered storage.
    public static boolean isPermanent(Throwable failure) {
        return failure instanceof BackupException
                || (failure instanceof IOException io && ObjectDamage.isCauseOf(io));
    }

    /// Returns the sentences that tell an operator about any failure of a backup or a restore.
    public static String describe(Throwable failure) {
        var cause = FailureCauses.unwrap(failure);
        var text =
                cause instanceof IOException && cause.getMessage() != null
                        ? cause.getMessage()
                        : FailureCauses.describe(cause);
        return text.endsWith(".") ? text : text + ".";
    }
}
