package io.moldau.env;

import java.io.IOException;

/// Thrown if a text file cannot be decoded or parsed. The message gives the location and the
/// remedy, and does not end with a period.
public final class UnreadableTextException extends IOException {
    private static final long serialVersionUID = 1;

    UnreadableTextException(String message) {
        super(message);
    }
}
