package io.moldau.log.segment;

import java.io.IOException;
import java.io.Serial;
import java.io.UncheckedIOException;

/// Thrown if a read detects corruption. The log's owner takes the log out of service, and the
/// records that [#damage()] identifies must be replicated again from another replica.
public final class DamagedLogException extends UncheckedIOException {
    @Serial private static final long serialVersionUID = 1;

    private final transient LogDamage damage;

    public DamagedLogException(LogDamage damage) {
        super(new IOException(damage.toString()));
        this.damage = damage;
    }

    public LogDamage damage() {
        return damage;
    }
}
