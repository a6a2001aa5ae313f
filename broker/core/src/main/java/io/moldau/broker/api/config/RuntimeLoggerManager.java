package io.moldau.broker.api.config;

import io.moldau.broker.api.ItemResult;
import io.moldau.broker.config.ConfigAlteration;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.config.LogLevelConfig;
import org.apache.kafka.common.protocol.Errors;

/// Changes the levels of this process's loggers (KIP-412). The changes do not survive a restart.
record RuntimeLoggerManager(LogLevels levels) {
    private static final String ROOT = "root";

    /// Validates all steps before it applies any.
    ItemResult change(List<ConfigAlteration.Operation> steps, boolean validateOnly) {
        var loggers = new TreeSet<>(levels.levels().keySet());
        for (var step : steps) {
            var rejection = validate(step, loggers);
            if (rejection.isPresent()) {
                return rejection.get();
            }
        }
        if (!validateOnly) {
            for (var step : steps) {
                levels.set(
                        step.name(),
                        step.op() == OpType.SET ? Optional.of(step.value()) : Optional.empty());
            }
        }
        return ItemResult.OK;
    }

    private static Optional<ItemResult> validate(
            ConfigAlteration.Operation step, NavigableSet<String> loggers) {
        if (!exists(step.name(), loggers)) {
            return reject(Errors.INVALID_CONFIG, "Unknown logger " + step.name() + ".");
        }
        return switch (step.op()) {
            case SET ->
                    step.value() != null && LogLevelConfig.VALID_LOG_LEVELS.contains(step.value())
                            ? Optional.empty()
                            : reject(
                                    Errors.INVALID_CONFIG,
                                    "Cannot set the level of %s to %s; the valid levels are %s."
                                            .formatted(
                                                    step.name(),
                                                    step.value(),
                                                    LogLevelConfig.VALID_LOG_LEVELS));
            case DELETE ->
                    step.name().equals(ROOT)
                            ? reject(
                                    Errors.INVALID_REQUEST,
                                    "The level of the root logger cannot be deleted.")
                            : Optional.empty();
            case APPEND, SUBTRACT ->
                    reject(
                            Errors.INVALID_REQUEST,
                            "The operation " + step.op() + " is not supported for log levels.");
        };
    }

    /// A package prefix counts as a logger; it selects all loggers below it.
    private static boolean exists(String name, NavigableSet<String> loggers) {
        var prefix = name + ".";
        var next = loggers.ceiling(prefix);
        return loggers.contains(name) || (next != null && next.startsWith(prefix));
    }

    private static Optional<ItemResult> reject(Errors error, String message) {
        return Optional.of(new ItemResult(error, message));
    }
}
