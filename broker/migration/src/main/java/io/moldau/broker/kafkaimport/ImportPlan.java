package io.moldau.broker.kafkaimport;

import io.moldau.broker.kafkaimport.KafkaPartition.SourceFile;
import io.moldau.log.LogDirectoryWriter.Checkpoints;
import io.moldau.metadata.ImportEntry;
import io.moldau.metadata.ImportOffer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;

/// What the import of one node takes from Kafka's directories. [ImportPlanner] creates it.
///
/// @param parts this node's copy of each part of the cluster's state; see [ImportOffer]
/// @param initialNodes see [PendingImport#initialNodes]
public record ImportPlan(
        KafkaNode node,
        long readAtMs,
        Set<Integer> initialNodes,
        ImportOffer offer,
        Map<String, List<ImportEntry>> parts,
        List<Replica> replicas,
        ImportFindings findings) {

    /// @param absentNodes nodes that are lost, and that the first start must not wait for
    /// @param ignoredSettings the names of dynamic configs to leave out
    public record Options(Set<Integer> absentNodes, Set<String> ignoredSettings) {
        public static final Options DEFAULT = new Options(Set.of(), Set.of());
    }

    /// The log of one partition.
    public static final class Replica {
        private final KafkaPartition source;
        private final Uuid topicId;
        private final List<SourceFile> files;
        private final Checkpoints checkpoints;

        Replica(
                KafkaPartition source,
                Uuid topicId,
                List<SourceFile> files,
                Checkpoints checkpoints) {
            this.source = source;
            this.topicId = topicId;
            this.files = files;
            this.checkpoints = checkpoints;
        }

        public String topic() {
            return source.partition().topic();
        }

        public long sizeBytes() {
            return files.stream().mapToLong(SourceFile::sizeBytes).sum();
        }

        KafkaPartition source() {
            return source;
        }

        Uuid topicId() {
            return topicId;
        }

        List<SourceFile> files() {
            return files;
        }

        Checkpoints checkpoints() {
            return checkpoints;
        }
    }

    /// Returns the entries of one type, from all parts.
    public <T extends ImportEntry> List<T> entries(Class<T> type) {
        return parts.values().stream()
                .flatMap(List::stream)
                .filter(type::isInstance)
                .map(type::cast)
                .toList();
    }
}
