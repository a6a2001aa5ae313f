package io.moldau.broker.registry.format.avro;

import static io.moldau.broker.records.value.CodecException.quote;

import io.moldau.broker.registry.format.Deadline;
import io.moldau.broker.registry.format.Incompatibility;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.avro.Schema;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Applies "Schema Resolution" of Avro's specification. The library's `SchemaCompatibility` has the
/// same verdicts, but cannot be stopped, and needs memory for each pair of branches of two unions.
@NullMarked
final class AvroCheck {
    /// The types as which a reader may also read a type.
    private static final Map<Schema.Type, Set<Schema.Type>> PROMOTIONS =
            Map.of(
                    Schema.Type.INT,
                            Set.of(Schema.Type.LONG, Schema.Type.FLOAT, Schema.Type.DOUBLE),
                    Schema.Type.LONG, Set.of(Schema.Type.FLOAT, Schema.Type.DOUBLE),
                    Schema.Type.FLOAT, Set.of(Schema.Type.DOUBLE),
                    Schema.Type.STRING, Set.of(Schema.Type.BYTES),
                    Schema.Type.BYTES, Set.of(Schema.Type.STRING));

    private static final Set<Schema.Type> CONTAINERS =
            Set.of(Schema.Type.ARRAY, Schema.Type.MAP, Schema.Type.UNION);
    private static final int ENTRY_BYTES = 150;

    private record Pair(Schema reader, Schema writer, String location) {}

    private final Deadline deadline;
    private final Deque<Pair> pending = new ArrayDeque<>();
    private final IdentityHashMap<Schema, Set<Schema>> visited = new IdentityHashMap<>();
    private final IdentityHashMap<Schema, Map<String, Integer>> indexes = new IdentityHashMap<>();
    private final List<Incompatibility> problems = new ArrayList<>();

    AvroCheck(Deadline deadline) {
        this.deadline = deadline;
    }

    static boolean isNamed(Schema schema) {
        return schema.getType() == Schema.Type.RECORD
                || schema.getType() == Schema.Type.ENUM
                || schema.getType() == Schema.Type.FIXED;
    }

    List<Incompatibility> run(Schema reader, Schema writer) {
        pending.add(new Pair(reader, writer, isNamed(reader) ? reader.getName() : "the value"));
        while (!pending.isEmpty() && problems.size() < Incompatibility.REPORTED_MAX) {
            var pair = pending.remove();
            for (var branch : branches(pair.writer())) {
                var selected = select(pair.reader(), branch);
                if (selected == null) {
                    report(pair.location(), mismatch(pair.reader(), branch));
                } else if (!isNamed(branch) || isFirstVisit(selected, branch)) {
                    compare(selected, branch, pair.location());
                }
            }
        }
        return problems;
    }

    private static List<Schema> branches(Schema schema) {
        return schema.isUnion() ? schema.getTypes() : List.of(schema);
    }

    /// Returns the reader's branch for a writer's type, or null.
    private @Nullable Schema select(Schema reader, Schema writer) {
        deadline.step();
        if (!reader.isUnion()
                && reader.getType() == writer.getType()
                && (!isNamed(reader) || reader.getName().equals(writer.getName()))) {
            return reader;
        }
        var index = reader.isUnion() ? reader.getIndexNamed(writer.getFullName()) : null;
        if (index != null && reader.getTypes().get(index).getType() == writer.getType()) {
            return reader.getTypes().get(index);
        }
        var known = indexes.computeIfAbsent(reader, this::indexOf);
        var type = writer.getType();
        return (isNamed(writer)
                        ? Stream.of(
                                type + " " + writer.getName(), type + "=" + writer.getFullName())
                        : Stream.concat(
                                        Stream.of(type),
                                        PROMOTIONS.getOrDefault(type, Set.of()).stream())
                                .map(Schema.Type::name))
                .map(known::get)
                .filter(Objects::nonNull)
                .min(Comparator.naturalOrder())
                .map(branches(reader)::get)
                .orElse(null);
    }

    /// Returns the position of the first branch for each type, name and alias.
    private Map<String, Integer> indexOf(Schema reader) {
        var index = new HashMap<String, Integer>();
        var branches = branches(reader);
        for (int i = 0; i < branches.size(); i++) {
            var branch = branches.get(i);
            var type = branch.getType();
            var keys =
                    isNamed(branch)
                            ? Stream.concat(
                                    Stream.of(type + " " + branch.getName()),
                                    branch.getAliases().stream().map(alias -> type + "=" + alias))
                            : Stream.of(type.name());
            int position = i;
            keys.forEach(key -> {
                remember(key.length());
                index.putIfAbsent(key, position);
            });
        }
        return index;
    }

    private void remember(int chars) {
        deadline.step();
        deadline.hold(ENTRY_BYTES + 2L * chars);
    }

    private void add(Schema reader, Schema writer, String location) {
        if (reader.getType() != writer.getType()
                || isNamed(reader)
                || CONTAINERS.contains(reader.getType())) {
            remember(location.length());
            pending.add(new Pair(reader, writer, location));
        }
    }

    private boolean isFirstVisit(Schema reader, Schema writer) {
        // The hash codes of names can be made to collide; those of identities cannot.
        var writers =
                visited.computeIfAbsent(
                        reader,
                        _ -> {
                            remember(0);
                            return Collections.newSetFromMap(new IdentityHashMap<>(2));
                        });
        if (!writers.add(writer)) {
            return false;
        }
        remember(0);
        return true;
    }

    private static String mismatch(Schema reader, Schema writer) {
        if (reader.isUnion()) {
            return "The writer may write %s, which the reader's union lacks."
                    .formatted(describe(writer));
        }
        return reader.getType() == writer.getType()
                ? "The reader names the type %s, and the writer %s. Keep the name, or add the writer's to the aliases."
                        .formatted(reader.getFullName(), writer.getFullName())
                : "The writer may write %s, which the reader cannot read as %s."
                        .formatted(describe(writer), describe(reader));
    }

    private static String describe(Schema schema) {
        return schema.getType().getName() + (isNamed(schema) ? " " + schema.getFullName() : "");
    }

    private void compare(Schema reader, Schema writer, String location) {
        switch (reader.getType()) {
            case ARRAY ->
                    add(
                            reader.getElementType(),
                            writer.getElementType(),
                            Incompatibility.within(location, "[]"));
            case MAP ->
                    add(
                            reader.getValueType(),
                            writer.getValueType(),
                            Incompatibility.within(location, "{}"));
            case RECORD ->
                    reader.getFields()
                            .forEach(field ->
                                    compare(
                                            field,
                                            writer,
                                            Incompatibility.within(location, "." + field.name())));
            case FIXED -> {
                if (reader.getFixedSize() != writer.getFixedSize()) {
                    report(
                            location,
                            "The reader has %s bytes, and the writer %s. A fixed type must keep its size."
                                    .formatted(reader.getFixedSize(), writer.getFixedSize()));
                }
            }
            case ENUM -> {
                deadline.step(writer.getEnumSymbols().size());
                var missing =
                        writer.getEnumSymbols().stream()
                                .filter(symbol -> !reader.hasEnumSymbol(symbol))
                                .toList();
                if (!missing.isEmpty() && reader.getEnumDefault() == null) {
                    report(
                            location,
                            "The reader's enum lacks the writer's symbols %s, and has no default."
                                    .formatted(quote(String.join(", ", missing))));
                }
            }
            default -> {}
        }
    }

    private void compare(Schema.Field field, Schema writer, String location) {
        deadline.step(1 + field.aliases().size());
        var written =
                Stream.concat(Stream.of(field.name()), field.aliases().stream())
                        .distinct()
                        .map(writer::getField)
                        .filter(Objects::nonNull)
                        .toList();
        if (written.size() > 1) {
            report(
                    location,
                    "The name and the aliases of the reader's field match several fields of the writer.");
        } else if (written.size() == 1) {
            add(field.schema(), written.getFirst().schema(), location);
        } else if (!field.hasDefaultValue()) {
            report(
                    location,
                    "The writer lacks this field, and the reader has no default for it. A field that only the reader has needs a default (READER_FIELD_MISSING_DEFAULT_VALUE).");
        } else if (!AvroRules.hasUsableDefault(field, deadline)) {
            report(
                    location,
                    "The writer lacks this field, and the reader's default for it is not a value of its type.");
        }
    }

    private void report(String location, String rule) {
        if (problems.size() < Incompatibility.REPORTED_MAX) {
            problems.add(new Incompatibility(location, rule));
        }
    }
}
