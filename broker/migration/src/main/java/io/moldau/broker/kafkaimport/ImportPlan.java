package io.moldau.broker.kafkaimport;

import io.moldau.broker.config.ClientProtection;
import io.moldau.broker.kafkaimport.KafkaPartition.SourceFile;
import io.moldau.log.directory.LogDirectoryWriter.Checkpoints;
import io.moldau.log.segment.SegmentNames;
import io.moldau.metadata.ImportEntry;
import io.moldau.metadata.ImportOffer;
import io.moldau.metadata.NodeEndpoint;
import io.moldau.metadata.TopicImage;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.record.internal.RecordBatch;

/// What the import of one node takes from Kafka's directories. [ImportPlanner] creates it.
///
/// @param parts this node's copy of each part of the cluster's state; see [ImportOffer]
/// @param initialNodes see [PendingImport#initialNodes]
/// @param endpoints the listeners that the node had registered in Kafka
public record ImportPlan(
        KafkaNode node,
        long readAtMs,
        Set<Integer> initialNodes,
        ImportOffer offer,
        Map<String, List<ImportEntry>> parts,
        List<Replica> replicas,
        List<NodeEndpoint> endpoints,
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
        private final boolean mayBeCompacted;

        Replica(
                KafkaPartition source,
                Uuid topicId,
                List<SourceFile> files,
                boolean mayBeCompacted) {
            this.source = source;
            this.topicId = topicId;
            this.files = files;
            this.mayBeCompacted = mayBeCompacted;
        }

        public String topic() {
            return source.partition().topic();
        }

        public long sizeBytes() {
            return files.stream().mapToLong(SourceFile::sizeBytes).sum();
        }

        public TopicPartition partition() {
            return source.partition();
        }

        public boolean mayBeCompacted() {
            return mayBeCompacted;
        }

        /// Returns false for a directory that Kafka had deleted or moved.
        public boolean belongsTo(TopicImage topic, int nodeId) {
            int index = partition().partition();
            return topic.id().equals(topicId)
                    && topic.hasPartition(index)
                    && topic.partitions().get(index).replicas().contains(nodeId);
        }

        public long startOffset() {
            long firstBase = source.baseOffsets().stream().findFirst().orElse(0L);
            return Math.max(
                    firstBase, source.directory().logStarts().getOrDefault(partition(), 0L));
        }

        public long highWatermark() {
            return source.directory().highWatermarks().getOrDefault(partition(), 0L);
        }

        /// Reads the imported batches, which `visitor` must not keep.
        ///
        /// @throws ImportException if one is corrupt
        public void forEachBatch(Consumer<RecordBatch> visitor) throws IOException {
            for (var file : files) {
                if (file.path().toString().endsWith(SegmentNames.LOG)) {
                    var invalid = KafkaLogFiles.scan(file.path(), visitor);
                    if (invalid != null
                            && invalid.position() < file.sizeBytes()
                            && !invalid.isUnwritten()) {
                        throw invalid.toException();
                    }
                }
            }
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
            return source.checkpoints(mayBeCompacted);
        }
    }

    /// Kafka's metadata does not show whether a listener required client certificates.
    ClientProtection protection() {
        return ClientProtection.ofEndpoints(
                endpoints, false, !entries(ImportEntry.Acl.class).isEmpty());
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
