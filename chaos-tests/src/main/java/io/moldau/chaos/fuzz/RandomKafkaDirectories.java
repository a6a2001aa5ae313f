package io.moldau.chaos.fuzz;

import io.moldau.chaos.fuzz.KafkaDirectoryInput.Entry;
import io.moldau.chaos.fuzz.KafkaDirectoryInput.File;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.metadata.AccessControlEntryRecord;
import org.apache.kafka.common.metadata.ClearElrRecord;
import org.apache.kafka.common.metadata.ClientQuotaRecord;
import org.apache.kafka.common.metadata.ConfigRecord;
import org.apache.kafka.common.metadata.DelegationTokenRecord;
import org.apache.kafka.common.metadata.FeatureLevelRecord;
import org.apache.kafka.common.metadata.PartitionChangeRecord;
import org.apache.kafka.common.metadata.PartitionRecord;
import org.apache.kafka.common.metadata.ProducerIdsRecord;
import org.apache.kafka.common.metadata.RegisterBrokerRecord;
import org.apache.kafka.common.metadata.TopicRecord;
import org.apache.kafka.common.metadata.UserScramCredentialRecord;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.protocol.types.Schema;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupMetadataKey;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupMetadataValue;
import org.apache.kafka.coordinator.group.generated.GroupMetadataKey;
import org.apache.kafka.coordinator.group.generated.GroupMetadataValue;
import org.apache.kafka.coordinator.group.generated.OffsetCommitKey;
import org.apache.kafka.coordinator.group.generated.OffsetCommitValue;
import org.apache.kafka.coordinator.transaction.generated.TransactionLogKey;
import org.apache.kafka.coordinator.transaction.generated.TransactionLogValue;

/// Generates the valid directory of a Kafka node, with a few random records in its metadata log and
/// in its coordinators' logs.
final class RandomKafkaDirectories {
    private static final ByteBuffer NONE = ByteBuffer.allocate(0);
    private static final List<String> TOPICS =
            List.of("fuzz", "__consumer_offsets", "__transaction_state");

    private record MetadataType(ApiMessage record, List<Schema> schemas) {}

    private record CoordinatorType(File log, int type, Schema key, List<Schema> values) {}

    private static final List<MetadataType> METADATA_TYPES =
            List.of(
                    new MetadataType(new TopicRecord(), List.of(TopicRecord.SCHEMAS)),
                    new MetadataType(new PartitionRecord(), List.of(PartitionRecord.SCHEMAS)),
                    new MetadataType(
                            new PartitionChangeRecord(), List.of(PartitionChangeRecord.SCHEMAS)),
                    new MetadataType(new ClearElrRecord(), List.of(ClearElrRecord.SCHEMAS)),
                    new MetadataType(new ConfigRecord(), List.of(ConfigRecord.SCHEMAS)),
                    new MetadataType(new ProducerIdsRecord(), List.of(ProducerIdsRecord.SCHEMAS)),
                    new MetadataType(
                            new RegisterBrokerRecord(), List.of(RegisterBrokerRecord.SCHEMAS)),
                    new MetadataType(new ClientQuotaRecord(), List.of(ClientQuotaRecord.SCHEMAS)),
                    new MetadataType(
                            new DelegationTokenRecord(), List.of(DelegationTokenRecord.SCHEMAS)),
                    new MetadataType(
                            new AccessControlEntryRecord(),
                            List.of(AccessControlEntryRecord.SCHEMAS)),
                    new MetadataType(
                            new UserScramCredentialRecord(),
                            List.of(UserScramCredentialRecord.SCHEMAS)));

    private static final List<CoordinatorType> COORDINATOR_TYPES =
            List.of(
                    new CoordinatorType(
                            File.OFFSETS_LOG,
                            1,
                            OffsetCommitKey.SCHEMA_0,
                            List.of(OffsetCommitValue.SCHEMAS)),
                    new CoordinatorType(
                            File.OFFSETS_LOG,
                            2,
                            GroupMetadataKey.SCHEMA_0,
                            List.of(GroupMetadataValue.SCHEMAS)),
                    new CoordinatorType(
                            File.OFFSETS_LOG,
                            3,
                            ConsumerGroupMetadataKey.SCHEMA_0,
                            List.of(ConsumerGroupMetadataValue.SCHEMAS)),
                    new CoordinatorType(
                            File.TRANSACTIONS_LOG,
                            0,
                            TransactionLogKey.SCHEMA_0,
                            List.of(TransactionLogValue.SCHEMAS)));

    private final Random random;
    private final RandomMessages messages;
    private final List<Entry> entries = new ArrayList<>();

    private RandomKafkaDirectories(Random random) {
        this.random = random;
        this.messages = new RandomMessages(random);
    }

    static KafkaDirectoryInput next(Random random) {
        var directory = new RandomKafkaDirectories(random);
        directory.addTextFiles();
        directory.addTopics();
        for (int i = random.nextInt(4); i >= 0; i--) {
            directory.addRandomRecord();
        }
        return new KafkaDirectoryInput(directory.entries);
    }

    private void addTextFiles() {
        text(File.IDENTITY, "version=1\nnode.id=1\ncluster.id=%s\n".formatted(idOf("cluster")));
        text(File.QUORUM_STATE, "{\"currentVoters\":[{\"voterId\":1}]}");
        text(File.RECOVERY_POINTS, "0\n1\nfuzz 0 1\n");
        text(File.LOG_STARTS, "0\n1\nfuzz 0 0\n");
        text(File.HIGH_WATERMARKS, "0\n1\nfuzz 0 1\n");
        text(File.TOPIC_ID, "version: 0\ntopic_id: " + idOf("fuzz"));
        text(File.LEADER_EPOCHS, "0\n1\n1 0\n");
        if (random.nextBoolean()) {
            text(File.CLEAN_SHUTDOWN, "");
        }
    }

    private void text(File file, String content) {
        entries.add(new Entry(file, false, NONE, ByteBuffer.wrap(Utils.utf8(content))));
    }

    private static Uuid idOf(String name) {
        return new Uuid(1, name.hashCode());
    }

    private void addTopics() {
        metadata(new FeatureLevelRecord().setName("metadata.version").setFeatureLevel((short) 7));
        for (var name : TOPICS) {
            metadata(new TopicRecord().setName(name).setTopicId(idOf(name)));
            metadata(
                    new PartitionRecord()
                            .setTopicId(idOf(name))
                            .setPartitionId(0)
                            .setReplicas(List.of(1))
                            .setIsr(List.of(1))
                            .setLeader(1)
                            .setLeaderEpoch(1));
        }
        metadata(
                new PartitionChangeRecord()
                        .setTopicId(idOf("fuzz"))
                        .setPartitionId(0)
                        .setLeader(1));
        entries.add(new Entry(File.TOPIC_LOG, true, NONE, ByteBuffer.allocate(1)));
        text(File.OFFSETS_LOG, "");
        text(File.TRANSACTIONS_LOG, "");
    }

    private void metadata(ApiMessage record) {
        metadata(record.apiKey(), 0, MessageUtil.toByteBufferAccessor(record, (short) 0).buffer());
    }

    private void metadata(int type, int version, ByteBuffer body) {
        var value = prefixed(body, 1, type, version);
        entries.add(new Entry(File.METADATA_LOG, true, NONE, value));
    }

    private void addRandomRecord() {
        if (random.nextBoolean()) {
            var type = METADATA_TYPES.get(random.nextInt(METADATA_TYPES.size()));
            int version = random.nextInt(type.schemas().size());
            metadata(type.record().apiKey(), version, messages.next(type.schemas().get(version)));
            return;
        }
        var type = COORDINATOR_TYPES.get(random.nextInt(COORDINATOR_TYPES.size()));
        int version = random.nextInt(type.values().size());
        var key = prefixed(messages.next(type.key()), 0, type.type());
        var value = prefixed(messages.next(type.values().get(version)), 0, version);
        entries.add(new Entry(type.log(), true, key, random.nextInt(8) == 0 ? NONE : value));
    }

    private static ByteBuffer prefixed(ByteBuffer body, int... prefix) {
        var bytes = ByteBuffer.allocate(prefix.length + body.remaining());
        for (int value : prefix) {
            bytes.put((byte) value);
        }
        return bytes.put(body).flip();
    }
}
