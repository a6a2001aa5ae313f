package io.moldau.broker.objectstore.s3;

import java.io.IOException;

/// No access key could be obtained. The message names the cause and the remedy.
public final class CredentialsException extends IOException {
    private static final long serialVersionUID = 1;

    private final boolean isTemporary;

    CredentialsException(String message, boolean isTemporary) {
        super(message);
        this.isTemporary = isTemporary;
    }

    public boolean isTemporary() {
        return isTemporary;
    }
}
