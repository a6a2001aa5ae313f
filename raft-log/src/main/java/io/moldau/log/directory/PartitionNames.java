package io.moldau.log.directory;

import io.moldau.log.layout.PartitionDirectoryName;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.TopicPartition;

/// Assigns the names of the partition directories in one log directory. Does no I/O. Thread-safe.
///
/// A partition has Kafka's name. If the file system ignores case and that name would lead to the
/// directory of another topic, it has a [numbered][PartitionDirectoryName#numbered] one.
final class PartitionNames {
    private final boolean ignoresCase;
    private final Map<TopicPartition, String> names = new ConcurrentHashMap<>();

    /// The values of `names`, in lower case.
    private final Set<String> taken = new HashSet<>();

    PartitionNames(boolean ignoresCase) {
        this.ignoresCase = ignoresCase;
    }

    /// Returns true if the two partitions compete for one name.
    boolean collide(TopicPartition first, TopicPartition second) {
        return first.partition() == second.partition()
                && (ignoresCase
                        ? first.topic().equalsIgnoreCase(second.topic())
                        : first.topic().equals(second.topic()));
    }

    /// Returns the name of the partition's directory. If the partition has none, the result never
    /// leads to that of another.
    String of(TopicPartition partition) {
        if (!ignoresCase) {
            return PartitionDirectoryName.of(partition);
        }
        var name = names.get(partition);
        return name != null ? name : PartitionDirectoryName.numbered(partition, 0);
    }

    /// Reserves a name for the partition, unless it has one, and returns it.
    String reserve(TopicPartition partition) {
        if (ignoresCase) {
            synchronized (this) {
                if (!names.containsKey(partition)) {
                    onFound(partition, firstFree(partition));
                }
            }
        }
        return of(partition);
    }

    private String firstFree(TopicPartition partition) {
        var name = PartitionDirectoryName.of(partition);
        for (int number = 1; taken.contains(fold(name)); number++) {
            name = PartitionDirectoryName.numbered(partition, number);
        }
        return name;
    }

    /// Records the name of an existing directory.
    synchronized void onFound(TopicPartition partition, String name) {
        if (ignoresCase) {
            names.put(partition, name);
            taken.add(fold(name));
        }
    }

    /// Frees the name, after the partition's directory was renamed.
    synchronized void release(TopicPartition partition) {
        var name = names.remove(partition);
        if (name != null) {
            taken.remove(fold(name));
        }
    }

    private static String fold(String name) {
        return name.toLowerCase(Locale.ROOT);
    }
}
