package io.moldau.cli.schemas;

import io.moldau.broker.admin.model.PageQuery;
import io.moldau.broker.admin.model.SchemaModel.SchemaVersion;
import io.moldau.broker.admin.model.SchemaModel.SubjectRequest;
import io.moldau.broker.admin.route.ApiRoutes;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.CommandGroup;
import io.moldau.cli.common.ExitStatus;
import io.moldau.cli.endpoint.ListenerRegistry;
import io.moldau.cli.records.ValidateCommand;
import io.moldau.cli.text.Table;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

@Command(
        name = "schemas",
        description =
                "List, compare, check, register, import and export the schemas of the cluster's schema registry.",
        subcommands = {
            SchemasCommand.ListSubjects.class,
            SchemasCommand.Show.class,
            SchemasCommand.Diff.class,
            SchemaFileCommand.Check.class,
            SchemaFileCommand.Register.class,
            SchemasCommand.SetCompatibility.class,
            SchemasCommand.Delete.class,
            ValidateCommand.class,
            CopyCommand.Import.class,
            CopyCommand.Export.class
        })
@NullMarked
public final class SchemasCommand extends CommandGroup {
    /// Converts `latest` to null.
    static final class Version implements ITypeConverter<@Nullable Integer> {
        @Override
        public @Nullable Integer convert(String text) {
            if (!text.matches("latest|[0-9]{1,9}")) {
                throw new TypeConversionException("a version is a number or latest");
            }
            return text.equals("latest") ? null : Integer.valueOf(text);
        }
    }

    @Command(name = "list", description = "List the subjects, or the versions of one.")
    static final class ListSubjects extends RegistryCommand {
        @Parameters(
                arity = "0..1",
                paramLabel = "SUBJECT",
                description = "list the versions of this subject")
        private @Nullable String subject;

        @Override
        int run(ListenerRegistry registry) {
            if (subject != null) {
                var table = new Table("version", "id", "deleted", "registered");
                registry.call(ApiRoutes.SUBJECT, new SubjectRequest(subject, null, null))
                        .versions()
                        .forEach(each ->
                                table.row(
                                        each.version(),
                                        each.id(),
                                        each.deleted(),
                                        Instant.ofEpochSecond(each.registeredAtMs() / 1_000)
                                                .toString()));
                print(table, "");
                return ExitStatus.OK;
            }
            var table =
                    new Table(
                            "subject", "type", "versions", "latest", "id", "compatibility", "mode");
            for (int listed = 0, total = 1; listed < total; ) {
                var page =
                        registry.call(
                                ApiRoutes.SUBJECTS,
                                new PageQuery(null, null, false, listed, PageQuery.LIMIT_MAX));
                page.items()
                        .forEach(each ->
                                table.row(
                                        each.subject(),
                                        each.type(),
                                        each.versions(),
                                        each.latestVersion(),
                                        each.latestId(),
                                        each.compatibility(),
                                        each.mode()));
                listed += page.items().size();
                total = page.items().isEmpty() ? 0 : page.total();
            }
            print(
                    table,
                    "There are no subjects yet. 'moldau schemas register' or a serializer adds one.");
            return ExitStatus.OK;
        }
    }

    @Command(name = "show", description = "Print the schema of a version, or of an id.")
    static final class Show extends RegistryCommand {
        @Parameters(
                arity = "0..1",
                index = "0",
                paramLabel = "SUBJECT",
                description = "such as orders-value")
        private @Nullable String subject;

        @Parameters(
                arity = "0..1",
                index = "1",
                paramLabel = "VERSION",
                converter = Version.class,
                description = "a number or latest (default)")
        private @Nullable Integer version;

        @Option(
                names = "--id",
                paramLabel = "ID",
                description = "the id that a record names, instead of a subject")
        private @Nullable Integer id;

        @Option(
                names = "--context",
                paramLabel = "CONTEXT",
                description = "the context of the id (default: the default context)")
        private String context = "";

        @Override
        int run(ListenerRegistry registry) {
            var detail = registry.call(ApiRoutes.SUBJECT, selected(registry));
            if (asJson()) {
                var fields = new LinkedHashMap<String, Object>();
                fields.put("subject", detail.summary().subject());
                fields.put("version", detail.version());
                fields.put("id", detail.id());
                fields.put("guid", detail.guid());
                fields.put("type", detail.type());
                fields.put(
                        "references",
                        detail.references().stream()
                                .map(each ->
                                        new TreeMap<>(
                                                Map.of(
                                                        "name",
                                                        each.name(),
                                                        "subject",
                                                        each.subject(),
                                                        "version",
                                                        each.version())))
                                .toList());
                fields.put(
                        "contract",
                        detail.contract().stream()
                                .map(each ->
                                        new TreeMap<>(
                                                Map.of(
                                                        "kind",
                                                        each.kind(),
                                                        "name",
                                                        each.name(),
                                                        "value",
                                                        each.value())))
                                .toList());
                fields.put("schema", detail.schema());
                printJson(fields);
                return ExitStatus.OK;
            }
            printNotice(
                    Table.printable(
                            "%s version %s: %s, id %s"
                                    .formatted(
                                            detail.summary().subject(),
                                            detail.version(),
                                            detail.type(),
                                            detail.id())));
            detail.references()
                    .forEach(each ->
                            printNotice(
                                    Table.printable(
                                            "--reference %s=%s:%s"
                                                    .formatted(
                                                            each.name(),
                                                            each.subject(),
                                                            each.version()))));
            for (var each : detail.contract()) {
                printNotice(
                        Table.printable(
                                "%s %s: %s".formatted(each.kind(), each.name(), each.value())));
            }
            printLines(detail.schema().lines().toList());
            return ExitStatus.OK;
        }

        private SubjectRequest selected(ListenerRegistry registry) {
            if ((id == null) == (subject == null)) {
                throw CliException.usage("Name either a subject or --id.");
            }
            if (subject != null && !context.isEmpty()) {
                throw CliException.usage(
                        "--context is for --id. Name a subject as :.CONTEXT:SUBJECT.");
            }
            if (subject != null) {
                return new SubjectRequest(subject, version, null);
            }
            var uses =
                    (List<?>)
                            new RegistryClient(registry)
                                    .send(
                                            "GET",
                                            "schemas/ids/%s/versions?deleted=true&subject=%s"
                                                    .formatted(
                                                            id,
                                                            RegistryClient.segment(
                                                                    ":."
                                                                            + context.replaceAll(
                                                                                    "^:?\\.?|:$",
                                                                                    "")
                                                                            + ":")),
                                            null);
            if (uses.isEmpty()) {
                throw CliException.failure(
                        "Schema %s is in no subject whose topic you may describe.".formatted(id));
            }
            var first = (Map<?, ?>) uses.getFirst();
            return new SubjectRequest(
                    String.valueOf(first.get("subject")),
                    RegistryClient.number(first.get("version")),
                    null);
        }
    }

    @Command(
            name = "diff",
            description =
                    "Show what differs between two versions, and whether each can read the other's data.")
    static final class Diff extends RegistryCommand {
        @Parameters(index = "0", paramLabel = "SUBJECT", description = "such as orders-value")
        private String subject = "";

        @Parameters(
                arity = "0..1",
                index = "1",
                paramLabel = "OLD",
                description = "default: the version before the latest")
        private @Nullable Integer old;

        @Parameters(
                arity = "0..1",
                index = "2",
                paramLabel = "NEW",
                converter = Version.class,
                description = "a number or latest (default)")
        private @Nullable Integer version;

        @Override
        int run(ListenerRegistry registry) {
            var detail =
                    registry.call(
                            ApiRoutes.SUBJECT,
                            new SubjectRequest(
                                    subject, version, old != null ? old : previous(registry)));
            var difference = Objects.requireNonNull(detail.difference());
            if (asJson()) {
                printJson(
                        new TreeMap<>(
                                Map.of(
                                        "old",
                                        difference.against(),
                                        "new",
                                        detail.version(),
                                        "lines",
                                        difference.lines(),
                                        "backward",
                                        difference.backward(),
                                        "forward",
                                        difference.forward())));
                return ExitStatus.OK;
            }
            printLines(
                    List.of(
                            "--- %s version %s".formatted(subject, difference.against()),
                            "+++ %s version %s".formatted(subject, detail.version())));
            printLines(difference.lines());
            printVerdict(detail.version(), difference.against(), difference.backward());
            printVerdict(difference.against(), detail.version(), difference.forward());
            return ExitStatus.OK;
        }

        private int previous(ListenerRegistry registry) {
            var latest = registry.call(ApiRoutes.SUBJECT, new SubjectRequest(subject, null, null));
            return latest.versions().stream()
                    .filter(each -> !each.deleted() && each.version() < latest.version())
                    .mapToInt(SchemaVersion::version)
                    .max()
                    .orElseThrow(() ->
                            CliException.failure(
                                    "%s has only one version."
                                            .formatted(Table.printable(subject))));
        }

        private void printVerdict(int reader, int writer, List<String> problems) {
            printLines(
                    List.of(
                            (problems.isEmpty()
                                            ? "Version %s can read the data of version %s."
                                            : "Version %s cannot read all data of version %s:")
                                    .formatted(reader, writer)));
            printLines(problems.stream().map(each -> "  " + each).toList());
        }
    }

    @Command(
            name = "compatibility",
            description = "Show or set the compatibility level of a subject, or the global one.")
    static final class SetCompatibility extends RegistryCommand {
        @Parameters(
                arity = "0..1",
                paramLabel = "SUBJECT",
                description = "or a context as :.NAME: (default: the level of the default context)")
        private @Nullable String subject;

        @Option(
                names = "--set",
                paramLabel = "LEVEL",
                description = "NONE, or BACKWARD, FORWARD or FULL, each also with _TRANSITIVE")
        private @Nullable String level;

        @Override
        int run(ListenerRegistry registry) {
            var client = new RegistryClient(registry);
            var path = subject == null ? "config" : "config/" + RegistryClient.segment(subject);
            if (level != null) {
                var _ = client.send("PUT", path, Map.of("compatibility", level));
            }
            var config = (Map<?, ?>) client.send("GET", path + "?defaultToGlobal=true", null);
            if (subject != null
                    && !subject.matches(":\\.[^:]*:?")
                    && client.find(
                                    "subjects/%s/versions?limit=1"
                                            .formatted(RegistryClient.segment(subject)))
                            .isEmpty()) {
                printNotice(
                        Table.printable("The subject %s has no versions yet.".formatted(subject)));
            }
            print(
                    new Table("subject", "compatibility")
                            .row(subject, config.get("compatibilityLevel")),
                    "");
            return ExitStatus.OK;
        }
    }

    @Command(
            name = "delete",
            description = "Soft delete a subject or a version. Its records can still be decoded.")
    static final class Delete extends RegistryCommand {
        @Parameters(index = "0", paramLabel = "SUBJECT", description = "such as orders-value")
        private String subject = "";

        @Parameters(
                arity = "0..1",
                index = "1",
                paramLabel = "VERSION",
                description = "default: all")
        private @Nullable Integer version;

        @Option(
                names = "--permanent",
                description =
                        "remove what is soft deleted already; a record with such a schema can no longer be decoded")
        private boolean isPermanent;

        @Override
        int run(ListenerRegistry registry) {
            var path =
                    "subjects/%s%s?permanent=%s"
                            .formatted(
                                    RegistryClient.segment(subject),
                                    version == null ? "" : "/versions/" + version,
                                    isPermanent);
            var deleted = new RegistryClient(registry).send("DELETE", path, null);
            var table = new Table("subject", "version", "deleted");
            (deleted instanceof List<?> all ? all : List.of(deleted))
                    .forEach(each ->
                            table.row(subject, each, isPermanent ? "permanently" : "softly"));
            print(table, "");
            return ExitStatus.OK;
        }
    }
}
