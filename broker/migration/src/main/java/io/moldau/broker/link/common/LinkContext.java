package io.moldau.broker.link.common;

import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.pair.WriteGate;
import io.moldau.env.Clock;
import io.moldau.log.LogConfig;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.ChangeLink;
import io.moldau.metadata.MetadataStore;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.Role;
import io.moldau.metadata.link.Pairs;
import io.moldau.metadata.machine.MetadataMachine;
import io.moldau.proto.link.FailTopic;
import io.moldau.proto.link.Link;
import io.moldau.proto.link.LinkChange;
import io.moldau.proto.link.LinkedTopic;
import io.moldau.proto.link.PairChange;
import io.moldau.proto.link.PairState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The services of the node that one link uses. Thread-safe.
///
/// @param name the name of the link
/// @param submitter submits a command within the cluster's limits; its future never fails
public record LinkContext(
        String name,
        int nodeId,
        MetadataStore store,
        BiFunction<Role, MetadataCommand, CompletableFuture<Outcome>> submitter,
        Supplier<BrokerConfig> settings,
        Clock clock,
        WriteGate gate) {

    private static final Logger LOGGER = LoggerFactory.getLogger(LinkContext.class);

    /// Returns a context that submits every command in `role`.
    public LinkContext as(Role role) {
        return new LinkContext(
                name,
                nodeId,
                store,
                (_, command) -> submitter.apply(role, command),
                settings,
                clock,
                gate);
    }

    public ClusterImage image() {
        return store.image();
    }

    /// Returns null if the link does not exist.
    public @Nullable Link link() {
        return image().links().link(name);
    }

    public List<LinkedTopic> topics() {
        return image().links().topicsOf(name);
    }

    public List<String> topicNames(Predicate<LinkedTopic> condition) {
        return topics().stream().filter(condition).map(LinkedTopic::getName).toList();
    }

    /// Returns the partitions that the topics have in this cluster.
    public List<TopicPartition> partitionsOf(Collection<LinkedTopic> topics) {
        var partitions = new ArrayList<TopicPartition>();
        for (var linked : topics) {
            var topic = image().topic(linked.getName());
            for (int i = 0; topic != null && i < topic.partitions().size(); i++) {
                partitions.add(new TopicPartition(topic.name(), i));
            }
        }
        return partitions;
    }

    /// Returns the configuration of a topic in this cluster.
    public LogConfig topicConfig(String topic) {
        return settings.get()
                .topic(image().configs(new ConfigResource(ConfigResource.Type.TOPIC, topic)));
    }

    /// Returns the monotonic time.
    public long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(clock.monotonicNanos());
    }

    public CompletableFuture<Outcome> submit(MetadataCommand command) {
        return submitter.apply(Role.NONE, command);
    }

    public CompletableFuture<Outcome> submit(LinkChange.Builder change) {
        return submit(new ChangeLink(change.setLink(name).build()));
    }

    /// Submits a command and waits until it is applied.
    public void apply(LinkChange.Builder change) throws LinkException {
        await(submit(change));
    }

    /// Changes the pair, unless its epoch is no longer that of `current`, and waits like [#apply].
    public void apply(Link current, PairChange.Builder change) throws LinkException {
        change.setEpoch(current.getPair().getOwn().getEpoch()).setTimeMs(clock.wallMs());
        apply(LinkChange.newBuilder().setPair(change));
    }

    /// Stops this node's writes if the peer's state ends the role. It needs no quorum.
    public void onPeerState(PairState peer) {
        var current = link();
        if (current != null && current.hasPair()) {
            gate.onPeerState(current.getPair(), peer);
        }
    }

    /// Stores what the other cluster of the pair has said of itself, which may change the role.
    public void observe(PairState peer) throws LinkException {
        var current = requireLink();
        if (Pairs.isNewerThanKnown(current.getPair(), peer)) {
            apply(current, PairChange.newBuilder().setObserve(peer));
        }
    }

    /// Like [#apply], but changes nothing.
    public void validate(LinkChange.Builder change) throws LinkException {
        var command = new ChangeLink(change.setLink(name).build());
        var outcome = MetadataMachine.decide(command, image()).outcome();
        if ((outcome instanceof Outcome.Rejected ? outcome : store.newLimitCheck().add(command))
                instanceof Outcome.Rejected(_, var message)) {
            throw new LinkException(message);
        }
    }

    /// @throws LinkException if the command is rejected or its outcome is unknown
    public static void await(CompletableFuture<Outcome> submitted) throws LinkException {
        if (submitted.join() instanceof Outcome.Rejected(_, var message)) {
            throw new LinkException(message);
        }
    }

    /// Waits until [#image()] has every change that any node has acknowledged.
    public void awaitCurrentImage() throws LinkException {
        try {
            store.barrier().join();
        } catch (CompletionException _) {
            throw LinkException.retriable("the metadata quorum is unavailable");
        }
    }

    /// Stops the copying of a topic until the operator resumes the link.
    public void fail(LinkedTopic topic, String reason) {
        var failure =
                FailTopic.newBuilder()
                        .setTopicId(topic.getTopicId())
                        .setState(topic.getState())
                        .setFailure(reason);
        if (submit(LinkChange.newBuilder().setFailTopic(failure)).join()
                instanceof Outcome.Accepted) {
            LOGGER.atError()
                    .addKeyValue("link", name)
                    .addKeyValue("topic", topic.getName())
                    .addKeyValue("reason", reason)
                    .log("linked topic failed");
        }
    }

    /// Like [#link], for a request that needs the link.
    public Link requireLink() throws LinkException {
        var current = link();
        if (current == null) {
            throw new LinkException(
                    "There is no link %s; 'moldau link list' shows the links.".formatted(name()));
        }
        return current;
    }
}
