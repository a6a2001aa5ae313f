package io.moldau.cli.apply.file;

import io.moldau.cli.common.CliException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.ReaderException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;
import org.snakeyaml.engine.v2.schema.FailsafeSchema;

/// Parses the documents of a YAML file, and expands their aliases and merge keys.
@NullMarked
final class YamlDocuments {
    /// A few nested aliases can expand to billions of values.
    private static final int VALUES_MAX = 2_000_000;

    private static final int DEPTH_MAX = 50;
    private static final Set<String> NULLS = Set.of("", "~", "null", "Null", "NULL");

    private final Path file;
    private int valueCount;

    private YamlDocuments(Path file) {
        this.file = file;
    }

    static List<Value> parse(Path file, String text) {
        var settings =
                LoadSettings.builder()
                        .setSchema(new FailsafeSchema())
                        .setAllowNonScalarKeys(true) // Rejected below, with the line.
                        .setCodePointLimit(Integer.MAX_VALUE)
                        .setMaxAliasesForCollections(VALUES_MAX)
                        .build();
        var parser = new YamlDocuments(file);
        var documents = new ArrayList<Value>();
        try {
            for (var node : new Compose(settings).composeAllFromString(text)) {
                documents.add(parser.convert(node, 0));
            }
        } catch (MarkedYamlEngineException malformed) {
            throw parser.describe(malformed, text);
        } catch (ReaderException control) {
            int line =
                    (int)
                            text.substring(0, text.indexOf(control.getCodePoint()) + 1)
                                    .lines()
                                    .count();
            throw new Location(file, line)
                    .invalid(
                            String.format(
                                    Locale.ROOT,
                                    "YAML does not allow the character U+%04X. Remove it.",
                                    control.getCodePoint()));
        } catch (YamlEngineException unsupported) {
            throw CliException.usage("%s: %s".formatted(file, unsupported.getMessage()));
        } catch (StackOverflowError _) {
            throw CliException.usage("%s: The values are nested too deeply.".formatted(file));
        }
        return documents;
    }

    /// The library's own message quotes the line, which may have a secret.
    private CliException describe(MarkedYamlEngineException malformed, String text) {
        var location = locationOf(malformed.getProblemMark().or(malformed::getContextMark));
        var line = text.lines().skip(location.line() - 1).findFirst().orElse("");
        var context = Objects.requireNonNullElse(malformed.getContext(), "");
        if (line.matches("[ -]*\t.*")) {
            return location.invalid("The line is indented with a tab. YAML needs spaces.");
        }
        if (line.matches("(<{7}|={7}|>{7}).*")
                || text.lines().anyMatch(each -> each.startsWith("<<<<<<< "))) {
            return location.invalid("The file has a merge conflict. Resolve it.");
        }
        if (context.contains("alias") || malformed.getProblem().contains("undefined alias")) {
            return location.invalid(
                    "A value that starts with * is an alias, but no anchor of the document has its name. Put a pattern in quotes, as in '*'.");
        }
        int start =
                malformed.getContextMark().map(mark -> mark.getLine() + 1).orElse(location.line());
        return location.invalid(
                "The text is not YAML: %s%s. Check the indentation, brackets and quotes."
                        .formatted(
                                malformed.getProblem(),
                                start == location.line()
                                        ? ""
                                        : ", %s from line %s".formatted(context, start)));
    }

    private Location locationOf(Optional<Mark> mark) {
        return new Location(file, mark.map(Mark::getLine).orElse(0) + 1);
    }

    private Value convert(Node node, int depth) {
        var location = locationOf(node.getStartMark());
        if (++valueCount > VALUES_MAX || depth > DEPTH_MAX) {
            throw location.invalid(
                    "With its aliases expanded, the file has more than %s values or %s levels. Split it."
                            .formatted(VALUES_MAX, DEPTH_MAX));
        }
        if (!node.getTag().getValue().startsWith(Tag.PREFIX) || node.getTag().equals(Tag.BINARY)) {
            throw location.invalid(
                    "The tag %s is not supported. Put a value that starts with ! in quotes."
                            .formatted(node.getTag()));
        }
        if (node instanceof MappingNode mapping) {
            return convertMapping(mapping, location, depth);
        }
        if (node instanceof SequenceNode sequence) {
            return new Value.Sequence(
                    location,
                    sequence.getValue().stream().map(item -> convert(item, depth + 1)).toList());
        }
        var scalar = (ScalarNode) node;
        return scalar.isPlain() && NULLS.contains(scalar.getValue())
                ? new Value.Null(location, scalar.getValue().isEmpty())
                : new Value.Scalar(location, scalar.getValue(), !scalar.isPlain());
    }

    private Value convertMapping(MappingNode mapping, Location location, int depth) {
        var fields = new LinkedHashMap<String, Value.Field>();
        for (var entry : mapping.getValue()) {
            var keyLocation = locationOf(entry.getKeyNode().getStartMark());
            if (!(entry.getKeyNode() instanceof ScalarNode key)) {
                throw keyLocation.invalid(
                        "The name of a field must be text. If the file is a template, render it first.");
            }
            new Value.Field(keyLocation, key.getValue(), convert(entry.getValueNode(), depth + 1))
                    .addTo(fields);
        }
        var merged = fields.remove("<<");
        if (merged != null) {
            var sources =
                    merged.value() instanceof Value.Sequence several
                            ? several.items()
                            : List.of(merged.value());
            for (var source : sources) {
                if (!(source instanceof Value.Mapping defaults)) {
                    throw merged.location().invalid("'<<' needs the alias of a mapping.");
                }
                defaults.fields().forEach(fields::putIfAbsent);
            }
        }
        return new Value.Mapping(location, fields);
    }
}
