package io.moldau.cli.backup;

import io.moldau.broker.backup.format.BackupCheck;
import io.moldau.broker.backup.format.StoredBackup;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.ExitStatus;
import io.moldau.cli.common.FormattedCommand;
import io.moldau.cli.common.ProgressLine;
import io.moldau.cli.text.Words;
import java.io.IOException;
import java.util.ArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "verify",
        description = {
            "Read every byte of a backup, and name each object that is missing or damaged. The exit status is 1 if there is one.",
            "It reads the store itself, so it needs --from and --key-file, or --config, and no cluster."
        })
final class VerifyBackupCommand extends FormattedCommand {
    @Parameters(paramLabel = "ID", arity = "0..1", description = "the backup (default: the latest)")
    private @Nullable String id;

    @Mixin private StoreOptions store;

    @Override
    protected int run() {
        return store.read((objects, keys) -> verify(store.open(objects, keys, id)));
    }

    private int verify(StoredBackup backup) throws IOException {
        var manifest = backup.manifest();
        long totalBytes = manifest.getSizeBytes() + manifest.getTieredBytes();
        var progress = new ProgressLine(asJson() ? session().withoutTerminal() : session());
        var doneBytes = new AtomicLong();
        var problems = new ArrayList<String>();
        try (var sources = store.sourcesOf(backup)) {
            var check = new BackupCheck(backup, sources::at);
            for (var topic : backup.topics()) {
                var found =
                        check.findDamage(
                                topic,
                                bytes ->
                                        progress.show(
                                                "Verifying "
                                                        + BackupText.bar(
                                                                doneBytes.addAndGet(bytes),
                                                                totalBytes)));
                // A restore also rejects an object that has more bytes than were read.
                found = found.isEmpty() ? check.findMissing(topic) : found;
                progress.clear();
                found.forEach(this::printStatus);
                problems.addAll(found);
            }
        } finally {
            progress.clear();
        }
        if (asJson()) {
            var fields = BackupText.fields(manifest);
            if (!problems.isEmpty()) {
                fields.put("state", BackupText.state(manifest, true));
            }
            fields.put("problems", problems);
            printJson(fields);
        }
        if (!problems.isEmpty()) {
            throw CliException.failure(
                    "The backup %s has %s. The rest can be restored with --skip-topic or --skip-range."
                            .formatted(
                                    backup.id(),
                                    Words.count(problems.size(), "gap")
                                            + " or "
                                            + (problems.size() == 1
                                                    ? "damaged object"
                                                    : "damaged objects")));
        }
        printStatus(
                "The backup %s is intact: %s.".formatted(backup.id(), BackupText.extent(manifest)));
        return ExitStatus.OK;
    }
}
