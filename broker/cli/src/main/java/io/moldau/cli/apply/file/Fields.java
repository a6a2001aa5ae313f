package io.moldau.cli.apply.file;

import io.moldau.broker.setting.SettingUnits;
import io.moldau.broker.text.EditDistance;
import io.moldau.cli.common.CliException;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Reads the fields of one entry by their types. A field that is null counts as absent.
@NullMarked
record Fields(Location location, Map<String, Value.Field> byName) {
    /// YAML 1.1 reads such a number as octal, and YAML 1.2 as decimal.
    private static final Pattern LEADING_ZERO = Pattern.compile("[+-]?0[0-9]+");

    /// @param entry what the value is, such as `A topic`
    /// @param names all fields that it may have
    static Fields of(Value value, String entry, List<String> names) {
        if (!(value instanceof Value.Mapping mapping)) {
            throw value.location()
                    .invalid(
                            "%s must have fields, as in '%s: …'."
                                    .formatted(entry, names.getFirst()));
        }
        for (var field : mapping.fields().values()) {
            if (!names.contains(field.name())) {
                var advice =
                        EditDistance.correction(field.name(), names.stream())
                                .map("Did you mean '%s'?"::formatted)
                                .orElse("%s has: %s.".formatted(entry, String.join(", ", names)));
                throw field.location()
                        .invalid("There is no field '%s'. %s".formatted(field.name(), advice));
            }
        }
        return new Fields(mapping.location(), mapping.fields());
    }

    @Nullable Value get(String name) {
        var field = byName.get(name);
        return field == null || field.value() instanceof Value.Null ? null : field.value();
    }

    boolean has(String name) {
        return get(name) != null;
    }

    Location locationOf(String name) {
        var field = byName.get(name);
        return field == null ? location : field.location();
    }

    boolean isBlank(String name) {
        var field = byName.get(name);
        return field != null && field.value() instanceof Value.Null value && value.isBlank();
    }

    /// A blank is rejected, because the default may give more access, as for `deny` and `host`.
    @Nullable String text(String name) {
        if (isBlank(name)) {
            throw missing(name);
        }
        var value = get(name);
        return value == null ? null : textOf(value, name);
    }

    String requiredText(String name) {
        var text = text(name);
        if (text == null) {
            throw missing(name);
        }
        return text;
    }

    private CliException missing(String name) {
        return locationOf(name).invalid("The entry needs a value for '%s'.".formatted(name));
    }

    static String textOf(Value value, String name) {
        if (value instanceof Value.Scalar scalar) {
            return scalar.text();
        }
        throw value.location()
                .invalid(
                        value instanceof Value.Null
                                ? "'%s' has no value. Remove it, or write one after ': ', with the space; put one with a comma or # in quotes."
                                        .formatted(name)
                                : "'%s' must be one value, not a list or fields.".formatted(name));
    }

    @Nullable Integer integer(String name) {
        var text = text(name);
        if (text == null) {
            return null;
        }
        if (!text.matches("-?[0-9]{1,9}")) {
            throw locationOf(name)
                    .invalid("'%s' must be a whole number of at most nine digits.".formatted(name));
        }
        return Integer.valueOf(withoutLeadingZero(Objects.requireNonNull(get(name)), name));
    }

    boolean flag(String name) {
        var text = text(name);
        if (text != null && !text.matches("(?i)true|false")) {
            throw locationOf(name).invalid("'%s' must be true or false.".formatted(name));
        }
        return Boolean.parseBoolean(text);
    }

    List<Value> list(String name) {
        return switch (get(name)) {
            case null -> List.of();
            case Value.Sequence sequence -> sequence.items();
            default ->
                    throw locationOf(name)
                            .invalid(
                                    "'%s' must be a list. Start each item with '- ', or put them in [ ]."
                                            .formatted(name));
        };
    }

    /// Reads a list of texts, or a single one.
    List<Value.Scalar> texts(String name) {
        var items = get(name) instanceof Value.Scalar one ? List.<Value>of(one) : list(name);
        return items.stream()
                .map(item -> new Value.Scalar(item.location(), textOf(item, name), true))
                .toList();
    }

    /// Reads fields whose names are free.
    Collection<Value.Field> mapping(String name) {
        return switch (get(name)) {
            case null -> List.of();
            case Value.Mapping mapping -> mapping.fields().values();
            default ->
                    throw locationOf(name)
                            .invalid(
                                    "'%s' must have fields of the form 'NAME: VALUE'."
                                            .formatted(name));
        };
    }

    /// Reads settings, with plain numbers instead of units.
    Map<String, String> settings(String name) {
        var settings = new LinkedHashMap<String, String>();
        for (var field : mapping(name)) {
            var written = Map.of(field.name(), settingOf(field));
            settings.putAll(field.location().parsing(() -> SettingUnits.toPlain(written)));
        }
        return settings;
    }

    static String settingOf(Value.Field field) {
        return field.value() instanceof Value.Sequence list
                ? list.items().stream()
                        .map(item -> textOf(item, field.name()))
                        .collect(Collectors.joining(","))
                : withoutLeadingZero(field.value(), field.name());
    }

    private static String withoutLeadingZero(Value value, String name) {
        if (value instanceof Value.Scalar(var location, var text, var isQuoted)
                && !isQuoted
                && LEADING_ZERO.matcher(text).matches()) {
            throw location.invalid(
                    "%s for '%s' could be octal or decimal. Remove the leading zero."
                            .formatted(text, name));
        }
        return textOf(value, name);
    }
}
