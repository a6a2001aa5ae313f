package io.moldau.cli.admin;

import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.text.Table;
import io.moldau.metadata.TopicTrash;
import java.util.List;
import java.util.Map;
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

    @Option(names = "--dry-run", description = "check the request without restoring the topic")
    private boolean dryRun;

    @Override
    protected void run(Admin admin) throws Exception {
        var configs = Map.of(TopicTrash.UNDELETE_CONFIG, topicId == null ? "true" : topicId);
        var topic = new NewTopic(name, Optional.empty(), Optional.empty()).configs(configs);
        var result =
                admin.createTopics(List.of(topic), new CreateTopicsOptions().validateOnly(dryRun));
        var id = result.topicId(name).get();
        printStatus("%s %s (id %s).".formatted(dryRun ? "Would restore" : "Restored", name, id));
        if (asJson()) {
            var table = new Table("topic", "topicId", "restored");
            table.row(name, id.toString(), !dryRun);
            print(table, "");
        }
    }
}
