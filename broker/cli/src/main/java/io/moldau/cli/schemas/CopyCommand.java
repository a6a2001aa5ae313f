package io.moldau.cli.schemas;

import io.moldau.broker.records.registry.RegistryConfig;
import io.moldau.broker.records.registry.RegistryHttp;
import io.moldau.broker.records.registry.RegistryTransport;
import io.moldau.broker.records.registry.SchemaLookupException;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.ExitStatus;
import io.moldau.cli.common.ProgressLine;
import io.moldau.cli.common.SignalNotice;
import io.moldau.cli.endpoint.ListenerRegistry;
import io.moldau.cli.text.Words;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Copies schemas between the cluster and another registry.
@NullMarked
abstract class CopyCommand extends RegistryCommand {
    private static final int PRINTED_PROBLEMS_MAX = 20;
    private static final String INCOMPLETE =
            "The copy is incomplete. Repeat the command; until then, subjects of the target may stay in the mode IMPORT and accept no new schema.";

    @Option(
            names = "--exclude",
            paramLabel = "REGEX",
            description = "leave out the subjects that match")
    private @Nullable Pattern excluded;

    @Option(
            names = "--dry-run",
            description = "only report the problems, and count what would be copied")
    private boolean isDryRun;

    final RegistryHttp other(String url) {
        var settings = new HashMap<String, String>();
        settings().forEach((name, value) -> settings.put(name.toString(), value.toString()));
        settings.put(RegistryConfig.URL, url);
        return new RegistryHttp(
                RegistryConfig.of(settings)
                        .orElseThrow(() -> CliException.usage("The URL is empty.")));
    }

    final RegistryContent read(RegistryTransport registry) {
        return new RegistryReader(new RegistryClient(registry), new ProgressLine(session())).read();
    }

    private boolean isExcluded(String subject) {
        return excluded != null && excluded.matcher(subject).matches();
    }

    /// @param origin the cluster's registry, if that is the source
    final int copy(
            RegistryContent source,
            RegistryTransport target,
            @Nullable RegistryClient origin,
            boolean reusesDeletedIds) {
        source.removeUnresolvable();
        source.removeSubjects(this::isExcluded);
        if (source.versions().isEmpty()) {
            throw CliException.failure(
                    "The source has no schemas that this user may read, so nothing was copied.");
        }
        var copy = check(source, target, reusesDeletedIds);
        boolean copies = copy.isPossible() && !isDryRun;
        if (copies) {
            try (var _ = new SignalNotice(session(), INCOMPLETE)) {
                copy.copy(origin);
                copy.verify();
            } catch (SchemaLookupException | CliException failure) {
                throw withOutcome(failure, INCOMPLETE);
            }
        }
        var problems = copy.problems();
        int missing = copy.missing().size();
        if (asJson()) {
            printJson(
                    new TreeMap<>(
                            Map.of(
                                    "subjects",
                                    source.subjects().size(),
                                    "versions",
                                    source.versions().size(),
                                    "missingBefore",
                                    missing,
                                    "copied",
                                    copies,
                                    "problems",
                                    problems,
                                    "notices",
                                    copy.notices())));
        } else {
            printLines(problems.stream().limit(PRINTED_PROBLEMS_MAX).toList());
            printLines(copy.notices().stream().limit(PRINTED_PROBLEMS_MAX).toList());
            var total =
                    "%s of %s"
                            .formatted(
                                    Words.count(source.versions().size(), "version"),
                                    Words.count(source.subjects().size(), "subject"));
            printLines(
                    List.of(summary(total, missing, problems.size(), copies, copy.isPossible())));
        }
        return problems.isEmpty() ? ExitStatus.OK : ExitStatus.FAILURE;
    }

    private RegistryCopy check(
            RegistryContent source, RegistryTransport target, boolean reusesDeletedIds) {
        try {
            var copy =
                    new RegistryCopy(
                            source,
                            new RegistryClient(target),
                            reusesDeletedIds,
                            new ProgressLine(session()));
            copy.checkConflicts();
            return copy;
        } catch (SchemaLookupException | CliException failure) {
            throw withOutcome(failure, "Nothing was copied.");
        }
    }

    private static CliException withOutcome(RuntimeException failure, String outcome) {
        var reason = String.valueOf(failure.getMessage());
        return CliException.failure(reason + (reason.endsWith(".") ? " " : ". ") + outcome);
    }

    private static String summary(
            String total, int missing, int problems, boolean hasCopied, boolean isPossible) {
        if (problems > 0) {
            return "%s among %s%s. %s"
                    .formatted(
                            Words.count(problems, "problem"),
                            total,
                            problems > PRINTED_PROBLEMS_MAX ? "; --format json lists all" : "",
                            hasCopied
                                    ? "The rest was copied. Repeat the command when they are solved."
                                    : "Nothing was changed."
                                            + (isPossible
                                                    ? " Without --dry-run, the rest would be copied."
                                                    : ""));
        }
        return hasCopied
                ? "The target has the %s that this user may read in the source, with the same ids. New: %s."
                        .formatted(total, missing)
                : "There is no conflict among %s. The target lacks %s.".formatted(total, missing);
    }

    @Command(
            name = "import",
            description =
                    "Copy all schemas from another registry or from its topic, with the same ids, and check the result.")
    static final class Import extends CopyCommand {
        @Option(
                names = "--from",
                paramLabel = "URL",
                description =
                        "the other registry; its login and TLS are the client settings schema.registry.*")
        private @Nullable String url;

        @Option(
                names = "--from-topic",
                paramLabel = "TOPIC",
                description =
                        "a topic of this cluster such as _schemas, after an import or through a link")
        private @Nullable String topic;

        @Option(
                names = "--reuse-deleted-ids",
                description =
                        "also import the ids of other schemas that were permanently deleted here; records with those ids are then misread")
        private boolean reusesDeletedIds;

        @Override
        int run(ListenerRegistry registry) {
            if (topic != null && url == null) {
                return copy(SchemasTopic.read(settings(), topic), registry, null, reusesDeletedIds);
            }
            if (topic != null || url == null) {
                throw CliException.usage("Set either --from or --from-topic.");
            }
            try (var source = other(url)) {
                return copy(read(source), registry, null, reusesDeletedIds);
            }
        }
    }

    @Command(
            name = "export",
            description =
                    "Copy all schemas to another registry that has the mode IMPORT, with the same ids, and check the result.")
    static final class Export extends CopyCommand {
        @Option(
                names = "--to",
                paramLabel = "URL",
                required = true,
                description =
                        "the other registry; its login and TLS are the client settings schema.registry.*")
        private String url = "";

        @Override
        int run(ListenerRegistry registry) {
            try (var target = other(url)) {
                return copy(read(registry), target, new RegistryClient(registry), false);
            }
        }
    }
}
