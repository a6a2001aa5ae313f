package io.moldau.broker.security;

import java.util.List;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.jspecify.annotations.NullMarked;

/// The names of the built-in SASL mechanisms, other than those of [ScramMechanism].
@NullMarked
final class MechanismNames {
    static final String PLAIN = "PLAIN";
    static final String OAUTHBEARER = "OAUTHBEARER";
    static final String GSSAPI = "GSSAPI";

    private MechanismNames() {}

    static boolean isBuiltIn(String name) {
        return ScramMechanism.isScram(name) || List.of(PLAIN, OAUTHBEARER, GSSAPI).contains(name);
    }
}
