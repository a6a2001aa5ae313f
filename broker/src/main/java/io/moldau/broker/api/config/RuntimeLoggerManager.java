package io.moldau.broker.api.config;

import io.moldau.broker.api.ItemResult;
import io.moldau.broker.config.ConfigAlteration;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.config.LogLevelConfig;
import org.apache.kafka.common.protocol.Errors;

/// Changes the levels of this process's loggers (KIP-412). The changes do not survive a restart.
final class RuntimeLoggerManager {
    private static final String ROOT = "root";

    private final LogLevels levels;

    RuntimeLoggerManager(LogLevels levels) {
        this.levels = levels;
    }

    /// Validates all steps before it applies any.
    ItemResult change(List<ConfigAlteration.Operation> steps, boolean validateOnly) {
        for (var step : steps) {
            var rejection = validate(step);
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

    private Optional<ItemResult> validate(ConfigAlteration.Operation step) {
        if (!exists(step.name())) {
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
    private boolean exists(String name) {
        return levels.levels().keySet().stream()
                .anyMatch(logger -> logger.equals(name) || logger.startsWith(name + "."));
    }

    private static Optional<ItemResult> reject(Errors error, String message) {
        return Optional.of(new ItemResult(error, message));
    }
}
