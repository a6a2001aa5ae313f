package io.moldau.broker.audit;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// What happened to one resource. It has no error message, because a message may quote a secret.
final class AuditEvent {
    private final Map<String, Object> fields = new LinkedHashMap<>();
    private final Map<String, Object> details = new LinkedHashMap<>();
    private AuditResult result;
    private String entriesName = "";
    private Map<?, ?> entries = Map.of();
    private String claimedUser = "";

    AuditEvent(AuditResult result) {
        this.result = result;
    }

    /// @param name null if the resource has none, or is not known
    static AuditEvent of(String resource, @Nullable Object name, Errors error) {
        return new AuditEvent(AuditResult.of(error))
                .field("error", error == Errors.NONE ? null : error.name())
                .resource(resource, name);
    }

    static AuditEvent of(String resource, @Nullable Object name, short errorCode) {
        return of(resource, name, Errors.forCode(errorCode));
    }

    AuditEvent resource(String resource, @Nullable Object name) {
        return field("resource", resource).field("name", Objects.toString(name, null));
    }

    /// Sets a top-level field, unless the value is null.
    AuditEvent field(String key, @Nullable Object value) {
        if (value != null) {
            fields.put(key, value);
        }
        return this;
    }

    /// Sets a field of `details`, unless the value is null.
    AuditEvent with(String key, @Nullable Object value) {
        if (value != null) {
            details.put(key, value);
        }
        return this;
    }

    /// Sets the one field of `details` that is spread over several lines instead of being
    /// truncated.
    AuditEvent withEntries(String key, Map<?, ?> values) {
        entriesName = key;
        entries = values;
        return this;
    }

    AuditEvent withClaimedUser(String user) {
        claimedUser = user;
        return this;
    }

    AuditEvent validateOnly(boolean isValidateOnly) {
        if (isValidateOnly) {
            result = result == AuditResult.SUCCESS ? AuditResult.VALIDATED : AuditResult.FAILED;
            details.put("validateOnly", true);
        }
        return this;
    }

    AuditResult result() {
        return result;
    }

    Map<String, Object> fields() {
        return fields;
    }

    Map<String, Object> details() {
        return details;
    }

    String entriesName() {
        return entriesName;
    }

    Map<?, ?> entries() {
        return entries;
    }

    String claimedUser() {
        return claimedUser;
    }
}
