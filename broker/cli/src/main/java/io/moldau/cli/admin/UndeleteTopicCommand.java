package io.moldau.cli.admin;

import io.moldau.broker.admin.model.TrashModel.ExpiredRecords;
import io.moldau.broker.admin.model.TrashModel.RestoreTopicRequest;
import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.text.Table;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "undelete",
        description =
                "Restore a deleted topic with its records, settings and committed offsets. Requires"
                        + " that topic.trash.retention.ms was set when it was deleted.")
final class UndeleteTopicCommand extends AdminCommand {
    @Parameters(paramLabel = "TOPIC", description = "topic name")
    private String name;

    @Option(
            names = "--id",
            paramLabel = "ID",
            description = "topic id; required if the trash has several topics of that name")
    private @Nullable String topicId;

    @Option(
            names = "--expired",
            paramLabel = "keep|delete",
            description =
                    "if retention may delete records that have aged in the trash: set retention.ms=-1 on the topic, or accept the deletion (default: restore nothing)")
    private @Nullable ExpiredRecords expired;

    @Option(names = "--dry-run", description = "check the request without restoring the topic")
    private boolean dryRun;

    @Override
    protected void run(Admin admin) throws Exception {
        var configs = new RestoreTopicRequest(name, topicId, expired).configs();
        var topic = new NewTopic(name, Optional.empty(), Optional.empty()).configs(configs);
        var result =
                admin.createTopics(List.of(topic), new CreateTopicsOptions().validateOnly(dryRun));
        var id = result.topicId(name).get();
        printStatus("%s %s (id %s).".formatted(dryRun ? "Would restore" : "Restored", name, id));
        if (expired == ExpiredRecords.KEEP && !dryRun) {
            printStatus(
                    "It has no time limit until you set one with 'moldau configs set topic %s retention.ms=VALUE'."
                            .formatted(name));
        }
        if (asJson()) {
            var table = new Table("topic", "topicId", "restored");
            table.row(name, id.toString(), !dryRun);
            print(table, "");
        }
    }
}
