package io.moldau.broker.trash;

import io.moldau.broker.disk.DataDir;
import io.moldau.broker.disk.DiskSpaceLevel;
import io.moldau.broker.storage.LogManager;
import io.moldau.env.Clock;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.MetadataCommand.PurgeTopic;
import io.moldau.metadata.MetadataStore;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.Role;
import io.moldau.metadata.TrashedTopic;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Purges topics from the trash when they expire or a disk runs out of space.
///
/// A node never deletes its replica before the quorum has purged the topic, because a restored
/// topic must be complete.
public final class TrashPurger {
    private static final Logger LOGGER = LoggerFactory.getLogger(TrashPurger.class);

    private final Supplier<Optional<Role.Controller>> controllerRole;
    private final MetadataStore metadata;
    private final LogManager logManager;
    private final Clock clock;
    private final Set<Uuid> inFlight = ConcurrentHashMap.newKeySet();

    public TrashPurger(
            Supplier<Optional<Role.Controller>> controllerRole,
            MetadataStore metadata,
            LogManager logManager,
            Clock clock) {
        this.controllerRole = controllerRole;
        this.metadata = metadata;
        this.logManager = logManager;
        this.clock = clock;
    }

    /// Runs one check of a directory. May block on its disk.
    public void check(DataDir directory) {
        logManager.deletePurgedLogs(directory);
        var controller = controllerRole.get();
        var image = metadata.image();
        if (image.trash().all().isEmpty()) {
            return;
        }
        if (controller.isPresent()) {
            long nowMs = clock.wallMs();
            image.trash().all().stream()
                    .filter(topic -> topic.expiresAtMs() <= nowMs)
                    .forEach(topic ->
                            purge(controller.get(), topic, "topic.trash.retention.ms has passed"));
        }
        if (needsSpace(directory)) {
            for (var topic : firstToPurge(logManager.trash().topicsIn(directory), image)) {
                purge(Role.NONE, topic, "the disk of %s is nearly full".formatted(directory));
            }
        }
    }

    /// Purging a topic with remote segments loses more records than it frees space, so those topics
    /// come last and one at a time, in the order of their remote sizes.
    static List<TrashedTopic> firstToPurge(Collection<Uuid> topicIds, ClusterImage image) {
        var topics =
                topicIds.stream()
                        .map(image.trash()::get)
                        .filter(Objects::nonNull)
                        .sorted(
                                Comparator.comparingLong(
                                        topic -> image.tieredLogs().sizeBytes(topic.id())))
                        .toList();
        var local =
                topics.stream()
                        .filter(topic -> image.tieredLogs().sizeBytes(topic.id()) == 0)
                        .toList();
        return local.isEmpty() ? topics.stream().limit(1).toList() : local;
    }

    /// Uses the resume threshold, which is reached before produce requests are rejected.
    private static boolean needsSpace(DataDir directory) {
        return directory.isOnline()
                && (directory.diskSpaceLevel() != DiskSpaceLevel.ENOUGH
                        || directory.freeBytes() < directory.thresholds().resume());
    }

    private void purge(Role role, TrashedTopic topic, String reason) {
        if (!inFlight.add(topic.id())) {
            return;
        }
        var _ =
                metadata.submit(role, new PurgeTopic(topic.id()))
                        .whenComplete((outcome, _) -> {
                            inFlight.remove(topic.id());
                            if (outcome instanceof Outcome.Accepted) {
                                LOGGER.atInfo()
                                        .addKeyValue("topic", topic.name())
                                        .addKeyValue("topicId", topic.id())
                                        .addKeyValue("reason", reason)
                                        .log("purged topic from the trash");
                            }
                        });
    }
}
