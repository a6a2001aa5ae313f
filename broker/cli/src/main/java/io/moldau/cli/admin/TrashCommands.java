package io.moldau.cli.admin;

import io.moldau.broker.admin.model.TrashModel.DeletedTopic;
import io.moldau.broker.admin.model.TrashModel.DeletedTopicRequest;
import io.moldau.cli.endpoint.DiagnosticsCommand;
import io.moldau.cli.text.Table;
import java.time.Instant;
import org.apache.kafka.clients.admin.Admin;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The commands that list and purge deleted topics. Kafka's protocol has no requests for them, so
/// they use the admin API.
final class TrashCommands {
    private TrashCommands() {}

    @Command(
            name = "trash",
            description = "List the deleted topics that can be restored, newest first.")
    static final class ListTrash extends DiagnosticsCommand {
        @Override
        protected void run(Admin admin) throws Exception {
            var table =
                    Table.of(diagnostics(admin).trash())
                            .column("topic", DeletedTopic::name)
                            .column("topicId", DeletedTopic::id)
                            .column("partitions", DeletedTopic::partitions)
                            .column(
                                    asJson() ? "deletedAtMs" : "deleted",
                                    topic -> time(topic.deletedAtMs()))
                            .column(
                                    asJson() ? "expiresAtMs" : "expires",
                                    topic -> time(topic.expiresAtMs()))
                            .build();
            print(
                    table,
                    "The trash is empty. Deleted topics stay there for topic.trash.retention.ms.");
        }

        private Object time(long ms) {
            return asJson() ? (Object) ms : Instant.ofEpochSecond(ms / 1_000).toString();
        }
    }

    @Command(name = "purge", description = "Remove a topic from the trash and delete its records.")
    static final class PurgeTopic extends DiagnosticsCommand {
        @Parameters(paramLabel = "TOPIC", description = "topic name")
        private String name;

        @Option(
                names = "--id",
                paramLabel = "ID",
                description = "topic id; required if the trash has several topics of that name")
        private @Nullable String topicId;

        @Override
        protected void run(Admin admin) throws Exception {
            diagnostics(admin).purge(new DeletedTopicRequest(name, topicId));
            printStatus("Purged " + name + ".");
        }
    }
}
