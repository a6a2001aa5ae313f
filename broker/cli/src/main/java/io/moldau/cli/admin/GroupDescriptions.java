package io.moldau.cli.admin;

import io.moldau.cli.common.Lookups;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.ShareGroupDescription;
import org.apache.kafka.clients.admin.StreamsGroupDescription;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Describes several groups of unknown types. The first lookup of each type covers all groups. Not
/// thread-safe.
@NullMarked
final class GroupDescriptions {
    private final Admin admin;
    private final Set<String> ids;
    private @Nullable Map<String, KafkaFuture<ShareGroupDescription>> share;
    private @Nullable Map<String, KafkaFuture<StreamsGroupDescription>> streams;
    private @Nullable Map<String, KafkaFuture<ConsumerGroupDescription>> consumer;

    GroupDescriptions(Admin admin, Collection<String> ids) {
        this.admin = admin;
        this.ids = Set.copyOf(ids);
    }

    Optional<ShareGroupDescription> share(String id)
            throws ExecutionException, InterruptedException {
        if (share == null) {
            share = admin.describeShareGroups(ids).describedGroups();
        }
        return find(share, id);
    }

    Optional<StreamsGroupDescription> streams(String id)
            throws ExecutionException, InterruptedException {
        if (streams == null) {
            streams = admin.describeStreamsGroups(ids).describedGroups();
        }
        return find(streams, id);
    }

    ConsumerGroupDescription consumer(String id) throws ExecutionException, InterruptedException {
        if (consumer == null) {
            consumer = admin.describeConsumerGroups(ids).describedGroups();
        }
        return Objects.requireNonNull(consumer.get(id)).get();
    }

    /// Returns empty if the group is not of this type, or the cluster does not support the type.
    static <T> Optional<T> find(Map<String, KafkaFuture<T>> described, String id)
            throws ExecutionException, InterruptedException {
        return Lookups.find(
                Objects.requireNonNull(described.get(id)),
                GroupIdNotFoundException.class,
                UnsupportedVersionException.class);
    }
}
