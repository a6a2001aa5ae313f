package io.moldau.broker.config;

import io.moldau.broker.config.definition.Setting;
import io.moldau.broker.config.definition.SettingTable;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.common.config.types.Password;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// The typed values of a node's settings, each from the source with the highest precedence.
/// Immutable. Constraints that involve several settings have not been checked.
@NullMarked
public class SettingValues {
    private final Map<String, Object> values;

    SettingValues(ConfigLayers layers) {
        this.values = TypedSettings.valuesIn(layers);
    }

    /// Returns true if any source sets the setting, even to its default.
    public final boolean isSet(Setting setting) {
        return values.containsKey(setting.name());
    }

    /// Returns a setting of any integer type as an `int`.
    public final int getInt(Setting setting) {
        return Math.toIntExact(getLong(setting));
    }

    public final short getShort(Setting setting) {
        return (Short) value(setting);
    }

    /// Returns a setting of any integer type as a `long`.
    public final long getLong(Setting setting) {
        return ((Number) value(setting)).longValue();
    }

    public final double getDouble(Setting setting) {
        return (Double) value(setting);
    }

    public final boolean getBoolean(Setting setting) {
        return (Boolean) value(setting);
    }

    public final String getString(Setting setting) {
        return (String) value(setting);
    }

    /// Returns a list setting, or an empty list if it is not set.
    public final List<String> getList(Setting setting) {
        Object value = valueOrNull(setting);
        if (value == null) {
            return List.of();
        }
        return ((List<?>) value).stream().map(String.class::cast).toList();
    }

    /// Returns a string setting, unless it is not set or empty.
    public final Optional<String> find(Setting setting) {
        return Optional.ofNullable((String) valueOrNull(setting)).filter(text -> !text.isEmpty());
    }

    /// Returns a boolean setting that has no default, unless it is not set.
    public final Optional<Boolean> findBoolean(Setting setting) {
        return Optional.ofNullable((Boolean) valueOrNull(setting));
    }

    /// Returns a password setting, unless it is not set or empty.
    public final Optional<String> findPassword(Setting setting) {
        return Optional.ofNullable((Password) valueOrNull(setting))
                .map(Password::value)
                .filter(text -> !text.isEmpty());
    }

    private Object value(Setting setting) {
        return Objects.requireNonNull(valueOrNull(setting), () -> setting.name() + " is not set");
    }

    private @Nullable Object valueOrNull(Setting setting) {
        String name = setting.name();
        Object value = values.getOrDefault(name, TypedSettings.defaultOf(name));
        if (value == null && SettingTable.broker(name).isEmpty()) {
            throw new IllegalArgumentException("unknown setting " + name);
        }
        return value;
    }
}
