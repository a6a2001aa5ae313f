package io.moldau.cli.link;

import static io.moldau.cli.text.Words.count;

import io.moldau.broker.text.ShellWords;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.CommandGroup;
import io.moldau.proto.link.AlterLink;
import io.moldau.proto.link.CreateRequest;
import io.moldau.proto.link.DeleteRequest;
import io.moldau.proto.link.LinkSettings;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// The `moldau link` command group.
@Command(
        name = "link",
        description =
                "Copy topics from a running Kafka or Moldau cluster with the same offsets, move the clients over, and keep a way back.",
        subcommands = {
            LinkCommand.Create.class,
            ListLinksCommand.class,
            LinkStatusCommand.class,
            LinkCommand.Pause.class,
            LinkCommand.Resume.class,
            VerifyLinkCommand.class,
            SwitchoverCommand.class,
            CutoverCommand.Promote.class,
            CutoverCommand.Reverse.class,
            FailbackCommand.class,
            LinkCommand.Delete.class
        })
public final class LinkCommand extends CommandGroup {
    private static final String THROTTLE =
            "maximum bytes per second that each node copies, such as 50M; 0 for no limit";

    /// The values of `--skip`.
    enum Skipped {
        ACLS,
        QUOTAS,
        OFFSETS
    }

    @Command(
            name = "create",
            description = {
                "Check the access to a source cluster, list what cannot be copied, and start copying.",
                "moldau link create old --from kafka1:9092 --source-config source.properties"
            })
    static final class Create extends NamedLinkCommand {
        @Option(
                names = "--from",
                required = true,
                paramLabel = "HOST:PORT,…",
                description = "bootstrap servers of the source")
        private String from;

        @Option(
                names = "--source-config",
                paramLabel = "FILE",
                description = "properties file with the TLS and SASL settings for the source")
        private Path sourceConfig;

        @Option(
                names = "--topics",
                paramLabel = "REGEX",
                defaultValue = ".*",
                description =
                        "copy the topics whose whole name matches, including later ones (default: all)")
        private String topics;

        @Option(
                names = "--throttle",
                paramLabel = "BYTES",
                defaultValue = "0",
                description = THROTTLE)
        private String throttle;

        @Option(
                names = "--skip",
                split = ",",
                paramLabel = "acls|quotas|offsets",
                description = "do not copy these")
        private Set<Skipped> skipped = EnumSet.noneOf(Skipped.class);

        @Option(
                names = "--allow-weaker-protection",
                description =
                        "copy although more clients could read the topics here than in the source")
        private boolean allowsWeakerProtection;

        @Option(
                names = "--standby",
                description =
                        "make this cluster the standby of a Moldau cluster: it copies everything, rejects all writes, and can take over")
        private boolean isStandby;

        @Option(
                names = "--standby-address",
                paramLabel = "HOST:PORT,…",
                description =
                        "bootstrap servers with which the primary reaches this cluster (default: those of -b)")
        private String standbyAddress;

        @Option(
                names = "--standby-config",
                paramLabel = "FILE",
                description =
                        "TLS and SASL settings with which the primary connects to this cluster (default: those of --source-config)")
        private Path standbyConfig;

        @Option(names = "--dry-run", description = "only check the source")
        private boolean dryRun;

        @Override
        void run(LinkClient cluster) throws Exception {
            var settings =
                    SourceOptions.connection(from, sourceConfig)
                            .setTopics(topics)
                            .setThrottleBytes(SourceOptions.bytes(throttle))
                            .setSkipAcls(skipped.contains(Skipped.ACLS))
                            .setSkipQuotas(skipped.contains(Skipped.QUOTAS))
                            .setSkipOffsets(skipped.contains(Skipped.OFFSETS));
            var create =
                    CreateRequest.newBuilder()
                            .setSettings(settings)
                            .setDryRun(dryRun)
                            .setAllowsWeakerProtection(allowsWeakerProtection);
            if (isStandby) {
                create.setStandby(
                        SourceOptions.connection(
                                standbyAddress != null
                                        ? standbyAddress
                                        : cluster.bootstrapServers(),
                                standbyConfig != null ? standbyConfig : sourceConfig));
            } else if (standbyAddress != null || standbyConfig != null) {
                throw CliException.usage("--standby-address and --standby-config need --standby.");
            }
            var response = cluster.send(request().setCreate(create));
            int partitions =
                    response.getSelectedMap().values().stream().mapToInt(count -> count).sum();
            var size =
                    count(response.getSelectedCount(), "topic")
                            + " with "
                            + count(partitions, "partition");
            printResult(
                    isStandby ? describeStandby(size, cluster) : describeLink(size),
                    response.getSelectedMap().keySet(),
                    response.getNoticesList());
        }

        private String describeLink(String size) {
            return dryRun
                    ? "The link would copy %s.".formatted(size)
                    : "Created the link %s, which copies %s. Follow it with: moldau link status %s"
                            .formatted(name(), size, name());
        }

        private String describeStandby(String size, LinkClient cluster) {
            var copied = size + ", and the offsets, settings, ACLs, quotas, users and schemas";
            return dryRun
                    ? "This cluster can become the standby of %s. It would copy %s."
                            .formatted(from, copied)
                    : "This cluster is now the standby of %s, and accepts no writes. It copies %s. Follow it with: moldau link status %s --wait -b %s"
                            .formatted(
                                    from,
                                    copied,
                                    name(),
                                    ShellWords.quote(cluster.bootstrapServers()));
        }
    }

    @Command(name = "pause", description = "Stop copying, and cancel a promotion in progress.")
    static final class Pause extends NamedLinkCommand {
        @Override
        void run(LinkClient cluster) throws Exception {
            var response = cluster.send(request().setAlter(AlterLink.newBuilder().setPaused(true)));
            printResult(
                    "Paused the link %s.".formatted(name()), Set.of(), response.getNoticesList());
        }
    }

    @Command(
            name = "resume",
            description =
                    "Continue copying and retry the failed topics. The options also change a running link.")
    static final class Resume extends NamedLinkCommand {
        @Option(
                names = "--from",
                paramLabel = "HOST:PORT,…",
                description = "new bootstrap servers of the same source")
        private String from;

        @Option(
                names = "--source-config",
                paramLabel = "FILE",
                description = "new TLS and SASL settings for the source")
        private Path sourceConfig;

        @Option(names = "--throttle", paramLabel = "BYTES", description = THROTTLE)
        private String throttle;

        @Override
        void run(LinkClient cluster) throws Exception {
            LinkSettings.Builder connection = SourceOptions.connection(from, sourceConfig);
            var alter =
                    AlterLink.newBuilder()
                            .setConnection(connection)
                            .setReplaceClientConfig(sourceConfig != null);
            if (throttle != null) {
                alter.setThrottleBytes(SourceOptions.bytes(throttle));
            }
            var response = cluster.send(request().setAlter(alter));
            printResult(
                    "The link %s is running.".formatted(name()),
                    Set.of(),
                    response.getNoticesList());
        }
    }

    @Command(
            name = "delete",
            description = "Delete a link and its credentials. Promoted topics stay.")
    static final class Delete extends NamedLinkCommand {
        @Option(
                names = "--delete-topics",
                description =
                        "also delete, in this cluster, the topics that were not promoted or were returned to the source and, if nothing was promoted, the copied ACLs and quotas")
        private boolean deleteTopics;

        @Override
        void run(LinkClient cluster) throws Exception {
            var delete = DeleteRequest.newBuilder().setDeleteTopics(deleteTopics);
            var response = cluster.send(request().setDelete(delete));
            var topics = response.getSelectedMap().keySet();
            var andTopics = topics.isEmpty() ? "" : " and " + count(topics.size(), "topic");
            printResult(
                    "Deleted the link %s%s.".formatted(name(), andTopics),
                    topics,
                    response.getNoticesList());
        }
    }
}
