package io.moldau.cli.link;

import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.common.CliException;
import io.moldau.proto.link.LinkRequest;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine.Parameters;

/// A command for one link.
abstract class NamedLinkCommand extends AdminCommand {
    @Parameters(index = "0", paramLabel = "NAME", description = "name of the link")
    private String name;

    @Override
    protected final void run(Admin admin) throws Exception {
        if (name.isEmpty()) {
            throw CliException.usage("The name of a link must not be empty.");
        }
        try (var cluster = new LinkClient(client())) {
            run(cluster);
        }
    }

    abstract void run(LinkClient cluster) throws Exception;

    final String name() {
        return name;
    }

    final LinkRequest.Builder request() {
        return LinkRequest.newBuilder().setLink(name);
    }

    /// @param topics the topics that the command affected
    final void printResult(String message, Collection<String> topics, List<String> notices) {
        if (asJson()) {
            printJson(resultOf(topics, notices));
        } else {
            session().out().println(message);
            notices.forEach(notice -> session().out().println("- " + notice));
        }
    }

    final Map<String, Object> resultOf(Collection<String> topics, List<String> notices) {
        var result = new LinkedHashMap<String, Object>();
        result.put("link", name);
        result.put("topics", new TreeSet<>(topics));
        result.put("notices", notices);
        return result;
    }
}
