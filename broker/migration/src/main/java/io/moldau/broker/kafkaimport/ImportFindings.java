package io.moldau.broker.kafkaimport;

import java.util.ArrayList;
import java.util.List;

/// What an import leaves out, and what prevents it. All are collected, so that one run lists them.
public final class ImportFindings {
    /// @param subject what the finding is about, such as `topic orders`
    /// @param reason the cause and, if there is one, the remedy
    public record Finding(String subject, String reason) {}

    private final List<Finding> omissions = new ArrayList<>();
    private final List<Finding> errors = new ArrayList<>();

    void omit(String subject, String reason) {
        omissions.add(new Finding(subject, reason));
    }

    void reject(String subject, String reason) {
        errors.add(new Finding(subject, reason));
    }

    /// Returns what is not imported.
    public List<Finding> omissions() {
        return List.copyOf(omissions);
    }

    /// Returns what prevents the import.
    public List<Finding> errors() {
        return List.copyOf(errors);
    }
}
