package io.moldau.broker.objectstore.s3;

import org.jspecify.annotations.Nullable;

/// A role to assume with STS.
record Role(
        String arn,
        String sessionName,
        @Nullable String externalId,
        @Nullable Integer durationSeconds) {
    static final String SESSION_NAME_DEFAULT = "moldau";

    Role(String arn, String sessionName) {
        this(arn, sessionName, null, null);
    }

    @Override
    public String toString() {
        return "the role "
                + arn
                + (sessionName.equals(SESSION_NAME_DEFAULT)
                        ? ""
                        : " with the session name " + sessionName);
    }
}
