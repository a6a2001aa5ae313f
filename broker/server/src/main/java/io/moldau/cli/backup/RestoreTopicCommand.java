package io.moldau.cli.backup;

import io.moldau.cli.backup.client.BackupClient;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.OffsetArguments;
import io.moldau.cli.common.Poller;
import io.moldau.cli.common.ProgressLine;
import io.moldau.cli.text.Words;
import io.moldau.proto.backup.BackupCall;
import io.moldau.proto.backup.Restore;
import io.moldau.proto.backup.RestoredPartition;
import io.moldau.proto.backup.TopicRestore;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "restore",
        description =
                "Restore one topic into a running cluster, and wait until it exists. It gets a new topic ID. If it keeps its name, its groups get their offsets from the backup.")
final class RestoreTopicCommand extends ClusterBackupCommand {
    @Option(
            names = "--topic",
            paramLabel = "TOPIC",
            required = true,
            description = "the topic in the backup")
    private String topic;

    @Option(
            names = "--as",
            paramLabel = "NAME",
            description = "the name of the restored topic (default: the same)")
    private String newName = "";

    @Option(
            names = "--from",
            paramLabel = "URL",
            description =
                    "the store, which the brokers read with their remote.storage.s3 settings and their key (default: their own)")
    private String url = "";

    @Option(
            names = "--until",
            paramLabel = "TIME",
            description = "only the records up to a time such as 2026-01-31T12:00:00Z or -2h")
    private @Nullable String until;

    @Option(
            names = "--skip-schemas",
            description = "restore the records without the topic's subjects in the schema registry")
    private boolean skipsSchemas;

    @Option(
            names = "--allow-weaker-protection",
            description = "restore although more clients could read the topic than the original")
    private boolean allowsWeakerProtection;

    @Mixin private SourceSelection source;

    @Override
    protected void run(BackupClient client) throws InterruptedException {
        var request =
                TopicRestore.newBuilder()
                        .setTopic(topic)
                        .setNewName(newName)
                        .setUrl(url)
                        .setBackupId(Objects.requireNonNullElse(source.backupId, ""))
                        .setSourceClusterId(Objects.requireNonNullElse(source.clusterId, ""))
                        .setReplicationFactor(source.replicationFactor())
                        .putAllConfigs(source.topicConfigs())
                        .addAllSkippedRanges(
                                source.skippedRanges().stream().map(Object::toString).toList())
                        .setExpired(source.expired())
                        .setSkipsTieredCheck(source.skipsTieredCheck)
                        .setSkipsSchemas(skipsSchemas)
                        .setAllowsWeakerProtection(allowsWeakerProtection)
                        .setDryRun(source.isDryRun);
        if (until != null) {
            request.setUntilMs(
                    Math.max(
                            1,
                            OffsetArguments.timestamp(
                                    until.replaceFirst("^@", ""),
                                    notice -> printNotice(notice.substring(1)))));
        }
        var call = BackupCall.newBuilder().setRestore(request);
        var reply = until == null ? client.send(call) : sendAndWait(call);
        reply.getWarningsList().forEach(warning -> printNotice("Warning: " + warning));
        var restore = reply.getRestore();
        if (restore.getTopics(0).getName().equals(topic)) {
            printNotice(
                    "The consumers of %s must be stopped before the restore. One that is running or paused can keep its old position, and then skips new records."
                            .formatted(topic));
        }
        if (!source.isDryRun) {
            client.discoverBrokers();
            var error =
                    await(
                            "The restore continues. 'moldau backup list' shows its progress, and 'moldau backup cancel' ends it.",
                            progress -> awaitEnd(client, restore, progress));
            if (!error.isEmpty()) {
                throw CliException.failure(
                        "The restore has failed, and has created no topic. " + error);
            }
        }
        print(restore, new PlanReport(reply.getLogsList()), reply.getWarningsList());
    }

    /// Returns the error, which is empty after a success.
    private String awaitEnd(BackupClient client, Restore restore, ProgressLine progress)
            throws InterruptedException {
        var shown = new HashSet<String>();
        var poller = Poller.following(POLL_INTERVAL);
        while (true) {
            var listing = client.listAfter(Long.MAX_VALUE);
            var state = listing.getState();
            if (state.getRestored().getId() == restore.getId()) {
                return state.getRestored().getError();
            }
            if (state.getRestore().getId() != restore.getId()) {
                throw CliException.failure(
                        "The restore has ended, and a later one has replaced its result. 'moldau topics list' shows whether the topic exists.");
            }
            for (var problem : BackupText.problems(state.getRestore())) {
                if (shown.add(problem)) {
                    progress.clear();
                    printNotice(problem);
                }
            }
            progress.show(BackupText.restoreProgress(listing));
            poller.awaitNext();
        }
    }

    private void print(Restore restore, PlanReport plan, List<String> warnings) {
        var restored = restore.getTopics(0);
        int replicas = restored.getPartitions(0).getReplicasCount();
        if (asJson()) {
            var fields = new LinkedHashMap<String, Object>();
            fields.put("topic", restored.getName());
            fields.put("topicId", source.isDryRun ? null : restored.getTopicId());
            fields.put("backup", restore.getSource().getBackupId());
            fields.put("sourceCluster", restore.getSource().getClusterId());
            fields.put("sourceTopicId", restored.getSourceTopicId());
            fields.put("partitions", restored.getPartitionsCount());
            fields.put("replicationFactor", replicas);
            fields.put("configs", new TreeMap<>(restored.getConfigsMap()));
            fields.put("logs", plan.asJson());
            fields.put("warnings", warnings);
            fields.put("changed", !source.isDryRun);
            printJson(fields);
        } else if (source.isDryRun) {
            session().out().print(plan.asText(session()));
            printStatus("Source topic ID: " + restored.getSourceTopicId());
            printStatus(
                    "Settings: "
                            + (restored.getConfigsCount() == 0
                                    ? "the defaults"
                                    : restored.getConfigsMap().entrySet().stream()
                                            .map(Object::toString)
                                            .sorted()
                                            .collect(Collectors.joining(" "))));
        }
        printStatus(
                "%s %s from the backup %s, with %s of %s."
                        .formatted(
                                source.isDryRun ? "Would restore" : "Restored",
                                restored.getName(),
                                restore.getSource().getBackupId(),
                                Words.count(restored.getPartitionsCount(), "partition"),
                                Words.count(replicas, "replica")));
        if (restored.getPartitionsList().stream().anyMatch(RestoredPartition::hasTier)) {
            printStatus(
                    "Keep that backup until 'moldau backup list' no longer shows the copy of the tiered records.");
        }
    }
}
