package io.moldau.metadata.codec;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.moldau.env.InvariantError;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.CommitOffsets;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.PartitionCommit;
import io.moldau.metadata.QuotaKey;
import io.moldau.metadata.TopicCommits;
import io.moldau.metadata.machine.MetadataMachine;
import io.moldau.metadata.machine.MetadataState;
import io.moldau.proto.kafkaimport.Chunk;
import io.moldau.proto.kafkaimport.ImportStep;
import io.moldau.proto.metadata.AlterPartition;
import io.moldau.proto.metadata.Command;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.apache.kafka.common.Uuid;

/// Draws commands from their protobuf schema, so a new command or field needs no generator of its
/// own. All names have the same hash code, and so have all topic IDs.
///
/// A field mostly takes a value that a field of its name or message type has in the current state,
/// so that the commands refer to existing resources and their epochs.
final class RandomCommands {
    static final List<String> NAMES = List.of("AaAa", "AaBB", "BBAa", "BBBB");
    static final List<Uuid> IDS = List.of(new Uuid(4, 7), new Uuid(7, 4), new Uuid(5, 6));

    /// The kinds of commands.
    static final List<FieldDescriptor> KINDS =
            Command.getDescriptor().getOneofs().getFirst().getFields();

    private static final int ATTEMPTS_MAX = 40;
    private static final int DEPTH_MAX = 6;

    private final Random random;

    /// For each record of the state, its values by [#keyOf].
    private final List<Map<String, List<Object>>> records = new ArrayList<>();

    /// The records from which the current command takes its values, so that these belong together.
    private List<Map<String, List<Object>>> sources = List.of();

    RandomCommands(Random random) {
        this.random = random;
    }

    /// Returns a command of this kind that the state accepts, if some attempts find one.
    Optional<MetadataCommand> draw(FieldDescriptor kind, MetadataState state) throws IOException {
        readRecords(state);
        for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
            sources = List.of(oneOf(records), oneOf(records), oneOf(records), oneOf(records));
            var command = Command.newBuilder();
            command.setField(kind, value(command, kind, 0));
            if (command.hasAlterPartition()) {
                addNodeEpochs(command.getAlterPartitionBuilder(), state.image());
            }
            var accepted = ifAccepted(command.build(), state.image());
            if (accepted.isPresent()) {
                return accepted;
            }
        }
        return Optional.empty();
    }

    private static void addNodeEpochs(AlterPartition.Builder change, ClusterImage image) {
        change.clearNodeEpochs();
        for (int id : change.getIsrList()) {
            var node = image.node(id);
            change.addNodeEpochs(node == null ? 0 : node.nodeEpoch());
        }
    }

    /// No node submits a malformed command, so its exception is not a fault.
    private static Optional<MetadataCommand> ifAccepted(Command encoded, ClusterImage image) {
        try {
            var command = CommandCodec.decode(encoded);
            var decided =
                    command instanceof CommitOffsets commit
                            ? new MetadataCommand.CommitBlock(commit.toBlock())
                            : command;
            var decision = MetadataMachine.decide(decided, image);
            return decision.outcome() instanceof Outcome.Rejected
                            || repeatsTopicId(decision.image())
                            || (encoded.hasLoadRestoredMetadata()
                                    && reassignsOtherNodes(decision.image()))
                    ? Optional.empty()
                    : Optional.of(command);
        } catch (RuntimeException malformed) {
            return Optional.empty();
        } catch (InvariantError contradiction) {
            if (encoded.hasLoadRestoredMetadata()) { // The entries of one backup agree with each
                // other.
                return Optional.empty();
            }
            throw contradiction;
        }
    }

    /// A backup stores a real image, in which a reassignment names only replicas.
    private static boolean reassignsOtherNodes(ClusterImage image) {
        return image.topics().stream()
                .flatMap(topic -> topic.partitions().stream())
                .anyMatch(partition ->
                        !partition.replicas().containsAll(partition.addingReplicas())
                                || !partition.replicas().containsAll(partition.removingReplicas()));
    }

    /// The ID of a new topic is random, so no node submits that of another topic.
    private static boolean repeatsTopicId(ClusterImage image) {
        var ids = new HashSet<Object>();
        return !image.topics().stream()
                .allMatch(topic -> ids.add(topic.id()) && !image.trash().contains(topic.id()));
    }

    private void readRecords(MetadataState state) throws IOException {
        records.clear();
        try (var offsets = state.offsetTable().capture()) {
            SnapshotCodec.forEachRecord(
                    state.image(),
                    offsets,
                    record -> {
                        records.add(new HashMap<>());
                        collect(record.build(), records.getLast());
                    });
        }
    }

    private static void collect(Message message, Map<String, List<Object>> values) {
        message.getAllFields()
                .forEach((field, content) -> {
                    for (var value : field.isRepeated() ? (List<?>) content : List.of(content)) {
                        values.computeIfAbsent(keyOf(field), _ -> new ArrayList<>()).add(value);
                        if (value instanceof Message nested) {
                            collect(nested, values);
                        }
                    }
                });
    }

    private static String keyOf(FieldDescriptor field) {
        return switch (field.getJavaType()) {
            case MESSAGE -> field.getMessageType().getFullName();
            case ENUM -> field.getEnumType().getFullName();
            default -> field.getName() + " " + field.getJavaType();
        };
    }

    private Message fill(Message.Builder message, int depth) {
        Descriptor type = message.getDescriptorForType();
        if (type.findFieldByName("high") != null) {
            var id = oneOf(IDS);
            return message.setField(type.getFields().get(0), id.getMostSignificantBits())
                    .setField(type.getFields().get(1), id.getLeastSignificantBits())
                    .build();
        }
        // Repeated fields of one message are often columns of one table.
        int rows = depth == DEPTH_MAX ? 0 : random.nextInt(3);
        for (var field : type.getFields()) {
            if (field.getName().equals("assignment_epochs")) {
                continue; // It needs a value for each partition of another field.
            }
            if (field.isRepeated()) {
                for (int left = random.nextInt(4) == 0 ? 0 : rows; left > 0; left--) {
                    message.addRepeatedField(field, value(message, field, depth));
                }
            } else if (field.getRealContainingOneof() == null
                    && random.nextInt(field.hasPresence() ? 4 : 8) > 0) {
                message.setField(field, value(message, field, depth));
            }
        }
        for (var choice : type.getRealOneofs()) {
            var field = oneOf(choice.getFields());
            message.setField(field, value(message, field, depth));
        }
        return message.build();
    }

    private Object value(Message.Builder parent, FieldDescriptor field, int depth) {
        for (var source : sources) {
            var existing = source.get(keyOf(field));
            if (existing != null && random.nextInt(4) > 0) {
                return oneOf(existing);
            }
        }
        return switch (field.getJavaType()) {
            case MESSAGE -> fill(parent.newBuilderForField(field), depth + 1);
            case ENUM -> oneOf(field.getEnumType().getValues());
            case BOOLEAN -> random.nextBoolean();
            case INT -> number(field);
            case LONG -> (long) number(field);
            case FLOAT -> (float) number(field);
            case DOUBLE -> (double) number(field);
            case STRING -> text(field);
            case BYTE_STRING -> bytes(field);
        };
    }

    private int number(FieldDescriptor field) {
        return switch (field.getName()) {
            case "coordinator_epoch" -> -1;
            case "iterations" -> 4_096;
            case "resource_type", "pattern_type", "operation", "permission" ->
                    2 + random.nextInt(3);
            default -> random.nextInt(4);
        };
    }

    private String text(FieldDescriptor field) {
        if (field.getFullName().endsWith(".Quota.key")) {
            return oneOf(List.of(QuotaKey.values())).toString();
        }
        if (field.getName().equals("topic_id")) {
            return oneOf(IDS).toString();
        }
        return (field.getName().equals("principal") ? "User:" : "") + oneOf(NAMES);
    }

    /// Some fields contain an encoded value.
    private ByteString bytes(FieldDescriptor field) {
        return switch (field.getName()) {
            case "commit_block", "offsets", "blocks" ->
                    ByteString.copyFrom(offsets().toBlock().bytes());
            case "kafka_import" -> fill(ImportStep.newBuilder(), 0).toByteString();
            case "entries" -> fill(Chunk.newBuilder(), 0).toByteString();
            default -> ByteString.copyFromUtf8(oneOf(NAMES));
        };
    }

    CommitOffsets offsets() {
        int topic = random.nextInt(IDS.size());
        var row = new PartitionCommit(random.nextInt(2), random.nextInt(100), -1, "");
        var commits = new TopicCommits(IDS.get(topic), NAMES.get(topic), List.of(row));
        // The last name stays free for a share group.
        return new CommitOffsets(oneOf(NAMES.subList(0, 3)), 1, -1, List.of(commits), -1);
    }

    private <T> T oneOf(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }
}
