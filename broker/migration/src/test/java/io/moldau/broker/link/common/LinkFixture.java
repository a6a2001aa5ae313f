package io.moldau.broker.link.common;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.SettingSources;
import io.moldau.broker.group.InMemoryMetadataStore;
import io.moldau.broker.link.client.SourceConfig;
import io.moldau.broker.link.source.SourceCluster;
import io.moldau.broker.pair.WriteGate;
import io.moldau.env.ManualClock;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.MetadataCommand.RaiseFeatureLevel;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.Role;
import io.moldau.proto.link.CreateLink;
import io.moldau.proto.link.CreateLinkedTopic;
import io.moldau.proto.link.LinkChange;
import io.moldau.proto.link.LinkSettings;
import io.moldau.proto.link.LinkedTopic;
import io.moldau.proto.link.Progress;
import io.moldau.proto.link.ReportProgress;
import io.moldau.proto.link.TopicNames;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.Uuid;

/// The metadata of a cluster with one link, which tests change with real commands. No node runs,
/// and the source is a port that closes every connection.
public final class LinkFixture implements AutoCloseable {
    public final InMemoryMetadataStore store = new InMemoryMetadataStore();
    public final ManualClock clock = new ManualClock();
    public final Map<String, String> settings = new HashMap<>();
    public final LinkContext link =
            new LinkContext(
                    "old",
                    1,
                    store,
                    store::submit,
                    () -> BrokerConfig.load(SettingSources.of(settings)),
                    clock,
                    new WriteGate(clock));

    private final ServerSocket port;
    private final SourceCluster source;

    public LinkFixture() {
        clock.advance(1_000_000);
        assertThat(store.apply(new RaiseFeatureLevel("", FeatureLevel.MINIMUM)))
                .isInstanceOf(Outcome.Accepted.class);
        try {
            port = new ServerSocket(0, 50, InetAddress.ofLiteral("127.0.0.1"));
            Thread.ofVirtual().start(this::closeConnections);
            var connection =
                    LinkSettings.newBuilder()
                            .setBootstrapServers("127.0.0.1:" + port.getLocalPort())
                            .setTopics(".*")
                            .setSkipOffsets(true)
                            .build();
            change(
                    LinkChange.newBuilder()
                            .setCreate(CreateLink.newBuilder().setSettings(connection)));
            source = new SourceCluster(new SourceConfig(link.name(), connection));
        } catch (IOException | LinkException e) {
            throw new AssertionError(e);
        }
        source.close(); // Its requests now fail at once, instead of after their retries.
    }

    private void closeConnections() {
        try {
            while (true) {
                port.accept().close();
            }
        } catch (IOException _) {
            // The fixture was closed.
        }
    }

    /// Returns a source whose requests all fail.
    public SourceCluster source() {
        return source;
    }

    /// Returns the link as its current controller sees it.
    public LinkContext controller() {
        return link.as(Role.LinkController.of(store.controllerRole().term(), link.link()));
    }

    public void change(LinkChange.Builder change) {
        var submitter = change.hasCreate() ? link : controller();
        assertThat(submitter.submit(change).join()).isInstanceOf(Outcome.Accepted.class);
    }

    /// Creates a copy with one partition.
    public void copy(String name) {
        change(
                LinkChange.newBuilder()
                        .setCreateTopic(
                                CreateLinkedTopic.newBuilder()
                                        .setName(name)
                                        .setTopicId(Uuid.randomUuid().toString())
                                        .setPartitionCount(1)
                                        .setReplicationFactor(1)));
    }

    public LinkedTopic topic(String name) {
        return store.image().links().topic(name);
    }

    /// Reports as the leader of the topic's partition.
    public void report(String name, Progress.Builder progress) {
        var entry =
                ReportProgress.Entry.newBuilder()
                        .setTopicId(topic(name).getTopicId())
                        .setLeaderEpoch(
                                store.image().topic(name).partitions().getFirst().leaderEpoch())
                        .setProgress(progress);
        change(
                LinkChange.newBuilder()
                        .setReportProgress(ReportProgress.newBuilder().addEntries(entry)));
    }

    public static Progress.Builder progress(long copied, long end) {
        return Progress.newBuilder().setKnown(true).setCopiedOffset(copied).setEndOffset(end);
    }

    public void promoteAll() {
        change(LinkChange.newBuilder().setForcePromotion(TopicNames.getDefaultInstance()));
    }

    public void reverse(String name) {
        change(LinkChange.newBuilder().setReverse(TopicNames.newBuilder().addTopics(name)));
    }

    @Override
    public void close() throws IOException {
        port.close();
    }
}
