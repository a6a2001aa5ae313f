package io.moldau.broker.registry.subject;

import org.jspecify.annotations.NullMarked;

/// The error codes of Confluent's API. The first three digits are the HTTP status.
@NullMarked
public enum RegistryError {
    SUBJECT_NOT_FOUND(40401),
    VERSION_NOT_FOUND(40402),
    SCHEMA_NOT_FOUND(40403),
    SUBJECT_SOFT_DELETED(40404),
    SUBJECT_NOT_SOFT_DELETED(40405),
    VERSION_SOFT_DELETED(40406),
    VERSION_NOT_SOFT_DELETED(40407),
    NO_SUBJECT_CONFIG(40408),
    NO_SUBJECT_MODE(40409),
    ASSOCIATION_NOT_FOUND(40410),
    INCOMPATIBLE_SCHEMA(40901),
    TOO_MANY_ASSOCIATIONS(40902),
    ASSOCIATION_EXISTS(40903),
    SUBJECT_ASSOCIATED(40904),
    SUBJECT_STRONGLY_ASSOCIATED(40905),
    NO_VERSION_TO_ASSOCIATE(40907),
    ASSOCIATION_FROZEN(40908),
    INVALID_SCHEMA(42201),
    INVALID_VERSION(42202),
    INVALID_COMPATIBILITY(42203),
    INVALID_MODE(42204),
    NOT_PERMITTED(42205),
    REFERENCE_EXISTS(42206),
    INVALID_SUBJECT(42208),
    SCHEMA_TOO_LARGE(42209),
    INVALID_RULE_SET(42210),
    CONTEXT_NOT_EMPTY(42211),
    INVALID_ASSOCIATION(42212),
    BUSY(42901),
    TIMED_OUT(50002);

    private final int code;

    RegistryError(int code) {
        this.code = code;
    }

    public boolean matches(RegistryException rejection) {
        return rejection.code() == code;
    }

    public RegistryException with(String message) {
        return new RegistryException(code, message);
    }

    /// Rejects a feature of Confluent's registry by its name.
    public static RegistryException unsupported(String what) {
        return NOT_PERMITTED.with("Moldau's schema registry does not support %s.".formatted(what));
    }
}
