package io.moldau.cli.link;

import io.moldau.broker.admin.model.PairSummary;
import io.moldau.broker.link.report.LinkProgress;
import io.moldau.broker.link.report.PairStatus;
import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.text.Table;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine.Command;

@Command(name = "list", description = "List the links with their state and lag.")
final class ListLinksCommand extends AdminCommand {
    @Override
    protected void run(Admin admin) throws Exception {
        try (var cluster = new LinkClient(client())) {
            var response = cluster.describe("", true);
            var links = new ArrayList<LinkProgress>();
            for (var link : response.getLinksList()) {
                var topics =
                        response.getTopicsList().stream()
                                .filter(topic -> topic.getLink().equals(link.getName()))
                                .toList();
                links.add(new LinkProgress(link, topics, response.getNowMs()));
            }
            print(tableOf(links), "There are no links.");
        }
    }

    private Table tableOf(List<LinkProgress> links) {
        var table =
                Table.of(links)
                        .column("link", each -> each.link().getName())
                        .column("source", each -> each.link().getSettings().getBootstrapServers())
                        .column("state", each -> each.condition().displayName())
                        .column("topics", each -> each.hasLag() ? each.topics().size() : null)
                        .column("lagRecords", LinkProgress::lagRecords)
                        .column("lagSeconds", LinkProgress::lagSeconds);
        if (asJson() || links.stream().anyMatch(each -> each.lagAgeSeconds() != null)) {
            table = table.column("lagAgeSeconds", LinkProgress::lagAgeSeconds);
        }
        // The link of a pair is the only one.
        if (links.size() == 1 && links.getFirst().link().hasPair()) {
            var pair = PairSummary.of(new PairStatus(links.getFirst()), "");
            table =
                    table.column("role", _ -> pair.role())
                            .column("peerRole", _ -> pair.peerRole())
                            .column("epoch", _ -> pair.epoch())
                            .column("copyAgeSeconds", _ -> pair.copyAgeSeconds());
        }
        return table.build();
    }
}
