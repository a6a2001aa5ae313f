package io.moldau.cli.schemas;

import io.moldau.broker.records.schema.SchemaFiles;
import io.moldau.broker.records.value.CodecException;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.ExitStatus;
import io.moldau.cli.endpoint.ListenerRegistry;
import io.moldau.cli.text.Table;
import io.moldau.env.UnreadableTextException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// A command that sends a schema file to a subject.
@NullMarked
abstract class SchemaFileCommand extends RegistryCommand {
    private static final int FILE_BYTES_MAX = 4 << 20;
    private static final Pattern REFERENCE = Pattern.compile("(.+?)=(.+?)(?::([0-9]{1,9}))?");

    enum Type {
        AVRO,
        PROTOBUF,
        JSON
    }

    @Parameters(index = "0", paramLabel = "SUBJECT", description = "such as orders-value")
    String subject = "";

    @Parameters(index = "1", paramLabel = "FILE", description = "an .avsc, .proto or .json file")
    Path file = Path.of("");

    @Option(
            names = "--type",
            paramLabel = "TYPE",
            description =
                    "avro, protobuf or json (default: by the file's extension; .json is a JSON Schema)")
    private @Nullable Type type;

    @Option(
            names = "--reference",
            paramLabel = "NAME=SUBJECT[:VERSION]",
            description =
                    "the subject of an import, a $ref or an Avro type (default version: the latest)")
    private final List<String> references = new ArrayList<>();

    @Option(
            names = "--normalize",
            description =
                    "take a schema that differs only in the order of its declarations for the same")
    boolean normalizes;

    final Map<String, ?> body() {
        return Map.of(
                "schemaType",
                (type != null ? type : typeOfFile()).name(),
                "schema",
                text(),
                "references",
                references.stream().map(SchemaFileCommand::reference).toList());
    }

    private Type typeOfFile() {
        var name = file.toString().toLowerCase(Locale.ROOT);
        return switch (name.substring(name.lastIndexOf('.') + 1)) {
            case "avsc" -> Type.AVRO;
            case "proto" -> Type.PROTOBUF;
            case "json" -> Type.JSON;
            default ->
                    throw CliException.usage(
                            "Set --type to avro, protobuf or json, as the type of %s."
                                    .formatted(file));
        };
    }

    private String text() {
        try {
            if (Files.size(file) > FILE_BYTES_MAX) {
                throw CliException.failure("%s is too large for a schema.".formatted(file));
            }
            return SchemaFiles.text(file);
        } catch (NoSuchFileException _) {
            throw CliException.usage("There is no file %s.".formatted(file));
        } catch (UnreadableTextException undecodable) {
            throw CliException.usage("Cannot read %s.".formatted(undecodable.getMessage()));
        } catch (IOException unreadable) {
            throw CodecException.of("Cannot read " + file, unreadable);
        }
    }

    private static Map<String, ?> reference(String text) {
        var parts = REFERENCE.matcher(text);
        if (!parts.matches()) {
            throw CliException.usage(
                    "--reference %s is not of the form NAME=SUBJECT or NAME=SUBJECT:VERSION."
                            .formatted(text));
        }
        return Map.of(
                "name",
                parts.group(1),
                "subject",
                parts.group(2),
                "version",
                parts.group(3) == null ? -1 : Integer.parseInt(parts.group(3)));
    }

    @Command(
            name = "check",
            description =
                    "Check whether a subject's compatibility level accepts a schema, and exit with 1 if not. Changes nothing.")
    static final class Check extends SchemaFileCommand {
        @Override
        int run(ListenerRegistry registry) {
            var client = new RegistryClient(registry);
            var name = RegistryClient.segment(subject);
            var path =
                    "compatibility/subjects/%s/versions?normalize=%s".formatted(name, normalizes);
            var result = (Map<?, ?>) client.send("POST", path + "&verbose=true", body());
            var problems =
                    ((List<?>) Objects.requireNonNull(result.get("messages")))
                            .stream().map(String::valueOf).toList();
            if (!problems.isEmpty() && problems.getFirst().startsWith("Invalid schema")) {
                throw CliException.failure(Table.printable(problems.getFirst()));
            }
            var level =
                    String.valueOf(
                            ((Map<?, ?>)
                                            client.send(
                                                    "GET",
                                                    "config/%s?defaultToGlobal=true"
                                                            .formatted(name),
                                                    null))
                                    .get("compatibilityLevel"));
            boolean exists =
                    client.find("subjects/%s/versions?limit=1".formatted(name)).isPresent();
            if (asJson()) {
                printJson(
                        new TreeMap<>(
                                Map.of(
                                        "subject",
                                        subject,
                                        "subjectExists",
                                        exists,
                                        "compatibility",
                                        level,
                                        "compatible",
                                        problems.isEmpty(),
                                        "problems",
                                        problems)));
            } else if (!exists) {
                printLines(
                        List.of(
                                "%s is valid. The subject %s has no versions to compare it with."
                                        .formatted(file, subject)));
            } else {
                printLines(
                        List.of(
                                "%s is %s with %s (%s)."
                                        .formatted(
                                                file,
                                                problems.isEmpty() ? "compatible" : "incompatible",
                                                subject,
                                                level)));
                printLines(problems.stream().map(each -> "  " + each).toList());
            }
            return problems.isEmpty() ? ExitStatus.OK : ExitStatus.FAILURE;
        }
    }

    @Command(
            name = "register",
            description =
                    "Add a schema to a subject, unless the subject has it, and print its version and id.")
    static final class Register extends SchemaFileCommand {
        @Override
        int run(ListenerRegistry registry) {
            var path =
                    "subjects/%s/versions?normalize=%s"
                            .formatted(RegistryClient.segment(subject), normalizes);
            var result = (Map<?, ?>) new RegistryClient(registry).send("POST", path, body());
            print(
                    new Table("subject", "version", "id")
                            .row(subject, result.get("version"), result.get("id")),
                    "");
            return ExitStatus.OK;
        }
    }
}
