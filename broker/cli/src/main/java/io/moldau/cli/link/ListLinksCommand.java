package io.moldau.cli.link;

import io.moldau.broker.link.report.LinkProgress;
import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.text.Table;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine.Command;

@Command(name = "list", description = "List the links with their state and lag.")
final class ListLinksCommand extends AdminCommand {
    @Override
    protected void run(Admin admin) throws Exception {
        try (var cluster = new LinkClient(client())) {
            var response = cluster.describe("", true);
            var table = new Table("link", "source", "state", "topics", "lagRecords", "lagSeconds");
            for (var link : response.getLinksList()) {
                var topics =
                        response.getTopicsList().stream()
                                .filter(topic -> topic.getLink().equals(link.getName()))
                                .toList();
                var summary = new LinkProgress(link, topics, response.getNowMs());
                table.row(
                        link.getName(),
                        link.getSettings().getBootstrapServers(),
                        summary.condition().displayName(),
                        topics.size(),
                        summary.lagRecords(),
                        summary.lagSeconds());
            }
            print(table, "There are no links.");
        }
    }
}
