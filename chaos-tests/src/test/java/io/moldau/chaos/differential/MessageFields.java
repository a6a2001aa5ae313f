package io.moldau.chaos.differential;

import io.moldau.log.batch.BatchLayout;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.types.Struct;
import org.apache.kafka.common.protocol.types.TaggedFields;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.utils.Utils;

/// Flattens a request or response into paths and values, for example
/// `topics[a].partitions[0].error_code` = `NONE`.
///
/// Array elements are keyed by their identifying fields, not by their position, because Kafka often
/// returns them in hash map order. Ids and timestamps are replaced by symbolic values that are
/// equal on both clusters.
final class MessageFields {
    /// The fields that identify an array element.
    private static final Set<String> IDENTITY =
            Set.of(
                    "api_key",
                    "batch_index",
                    "broker_id",
                    "entity",
                    "entity_type",
                    "group",
                    "group_id",
                    "group_instance_id",
                    "index",
                    "key",
                    "log_dir",
                    "mechanism",
                    "member_id",
                    "name",
                    "node_id",
                    "partition",
                    "partition_id",
                    "partition_index",
                    "pattern_type",
                    "principal_name",
                    "producer_id",
                    "replica_id",
                    "resource_name",
                    "resource_type",
                    "source",
                    "status_code",
                    "subtopology_id",
                    "token_id",
                    "topic",
                    "topic_id",
                    "topic_name",
                    "transactional_id",
                    "user");

    /// The fields that identify an ACL together with its resource.
    private static final Set<String> ACL_IDENTITY =
            Set.of("principal", "host", "operation", "permission_type");

    /// Lists whose order has no meaning.
    private static final Set<String> UNORDERED =
            Set.of(
                    "isr_nodes",
                    "offline_replicas",
                    "eligible_leader_replicas",
                    "last_known_elr",
                    "partitions",
                    "subscribed_topic_names");

    /// Longer element keys are abbreviated.
    private static final int NAME_CHARS_MAX = 60;

    static final String THROTTLED = "(throttled)";

    private final Map<String, String> values = new LinkedHashMap<>();
    private final SequenceNames names;
    private final SequenceTimestamps times;

    private MessageFields(SequenceNames names, SequenceTimestamps times) {
        this.names = names;
        this.times = times;
    }

    static Map<String, String> of(Struct message, SequenceNames names, SequenceTimestamps times) {
        var fields = new MessageFields(names, times);
        fields.addStruct("", message);
        return fields.values;
    }

    private void addStruct(String path, Struct struct) {
        for (var field : struct.schema().fields()) {
            if (field.def.type instanceof TaggedFields tagged) {
                ((Map<?, ?>) struct.get(field))
                        .forEach((tag, value) ->
                                addValue(path, tagged.fields().get(tag).name, value));
            } else if (field.def.name.equals("producer_id") && hasError(struct)) {
                // A placeholder, which may equal the id of a producer.
                values.put(path + field.def.name, struct.get(field).toString());
            } else {
                addValue(path, field.def.name, struct.get(field));
            }
        }
    }

    private static boolean hasError(Struct struct) {
        return struct.hasField("error_code") && struct.getShort("error_code") != 0;
    }

    private void addValue(String path, String name, Object value) {
        var fieldPath = path + name;
        switch (value) {
            case Object[] ranges when name.equals("acquired_records") ->
                    addAcquired(fieldPath, ranges);
            case Struct nested -> addStruct(fieldPath + ".", nested);
            case Object[] array when array.length > 0 && array[0] instanceof Struct ->
                    addElements(fieldPath, array);
            case MemoryRecords records -> addRecords(fieldPath, records);
            case null, default -> values.put(fieldPath, formatScalar(name, value));
        }
    }

    /// Lists each offset with its delivery count. The division into ranges is compared only for the
    /// first delivery of a partition, because later it depends on Kafka's cache. The first offset
    /// is also a field of its own, to which no intended difference applies.
    private void addAcquired(String path, Object[] ranges) {
        var offsets =
                Arrays.stream(ranges)
                        .map(Struct.class::cast)
                        .flatMap(range ->
                                LongStream.rangeClosed(
                                                range.getLong("first_offset"),
                                                range.getLong("last_offset"))
                                        .mapToObj(offset ->
                                                offset + ":" + range.get("delivery_count")))
                        .toList();
        values.put(path, offsets.toString());
        values.put(path + "(first)", offsets.isEmpty() ? "none" : offsets.getFirst());
        if (offsets.contains("0:1")) {
            values.put(
                    path + "(ends)",
                    Arrays.stream(ranges)
                            .map(range -> ((Struct) range).getLong("last_offset"))
                            .toList()
                            .toString());
        }
    }

    private void addElements(String path, Object[] array) {
        var seen = new TreeMap<String, Integer>();
        for (var element : array) {
            var struct = (Struct) element;
            if (belongsToOtherSequence(struct)) {
                continue;
            }
            var key = identity(struct);
            int count = seen.merge(key, 1, Integer::sum);
            addStruct("%s[%s%s].".formatted(path, key, count > 1 ? "#" + count : ""), struct);
        }
        if (seen.isEmpty()) {
            values.put(path, "[]");
        }
    }

    private boolean belongsToOtherSequence(Struct element) {
        return Arrays.stream(element.schema().fields())
                .map(element::get)
                .anyMatch(value ->
                        value instanceof String text && names.belongsToOtherSequence(text));
    }

    private String identity(Struct element) {
        boolean isAcl = element.hasField("principal");
        var parts =
                Arrays.stream(element.schema().fields())
                        .filter(field ->
                                IDENTITY.contains(field.def.name)
                                        || (isAcl && ACL_IDENTITY.contains(field.def.name)))
                        .filter(field -> element.get(field) != null)
                        .collect(
                                Collectors.toMap(
                                        field -> field.def.name,
                                        field -> formatScalar(field.def.name, element.get(field)),
                                        (a, _) -> a,
                                        LinkedHashMap::new));
        if (parts.size() > 1 && parts.containsKey("name")) {
            parts.remove("topic_id");
        }
        if (parts.containsKey("transactional_id")) {
            parts.remove("producer_id");
        }
        var all = String.join("/", parts.values());
        return all.length() <= NAME_CHARS_MAX
                ? all
                : all.substring(0, NAME_CHARS_MAX) + "… " + all.length();
    }

    private String formatScalar(String name, Object value) {
        return switch (value) {
            case null -> "null";
            case Uuid id -> names.ofTopic(id);
            case Short code when name.endsWith("error_code") -> Errors.forCode(code).name();
            case String text -> formatString(name, text);
            case Integer timeMs when name.equals("throttle_time_ms") ->
                    timeMs == 0 ? "0" : THROTTLED;
            case Struct entity when name.equals("entity") ->
                    entity.get("entity_type")
                            + "="
                            + formatScalar("entity_name", entity.get("entity_name"));
            case ByteBuffer hmac when name.equals("hmac") ->
                    names.ofToken(HexFormat.of().formatHex(Utils.toArray(hmac.duplicate())));
            case Long id when name.equals("producer_id") -> names.ofProducer(id);
            case Long time when name.contains("timestamp") || name.contains("time_ms") ->
                    times.format(time);
            case Long bytes when name.equals("total_bytes") || name.equals("usable_bytes") ->
                    bytes < 0 ? Long.toString(bytes) : "(some bytes)";
            case Integer id when name.equals("session_id") -> id == 0 ? "0" : "some id";
            case Integer id when name.equals("controller_id") && names.isNode(id) -> "(a node)";
            case Integer port when name.equals("port") -> names.ofPort(port);
            case ByteBuffer bytes -> HexFormat.of().formatHex(Utils.toArray(bytes.duplicate()));
            case Object[] array when UNORDERED.contains(name) || name.equals("entity") ->
                    Arrays.stream(array)
                            .map(each -> formatScalar(name, each))
                            .sorted()
                            .toList()
                            .toString();
            case Object[] array ->
                    Arrays.stream(array).map(each -> formatScalar(name, each)).toList().toString();
            default -> value.toString();
        };
    }

    private String formatString(String name, String text) {
        return switch (name) {
            case "error_message",
                    "acknowledge_error_message",
                    "status_detail",
                    "batch_index_error_message" ->
                    text.isEmpty() ? "" : "(a sentence)";
            case "member_id", "leader" -> names.ofMember(text);
            case "token_id" -> names.ofToken(text);
            case "cluster_id" -> "(the cluster's id)";
            case "log_dir" -> "(the data directory)";
            default -> names.withoutPrefix(text);
        };
    }

    private void addRecords(String path, MemoryRecords records) {
        int count = 0;
        int bytes = 0;
        for (var batch : records.batches()) {
            values.put("%s[%s]".formatted(path, count++), formatBatch(batch));
            bytes += batch.sizeInBytes();
        }
        if (count == 0 || bytes < records.sizeInBytes()) {
            values.put(path, "%s bytes of a batch".formatted(records.sizeInBytes() - bytes));
        }
    }

    private String formatBatch(MutableRecordBatch batch) {
        return "offsets %s to %s, epoch %s, %s, %s, %s, producer %s epoch %s sequence %s%s%s: %s"
                .formatted(
                        batch.baseOffset(),
                        batch.lastOffset(),
                        batch.partitionLeaderEpoch(),
                        batch.compressionType(),
                        batch.timestampType(),
                        times.format(batch.maxTimestamp()),
                        names.ofProducer(batch.producerId()),
                        batch.producerEpoch(),
                        batch.baseSequence(),
                        batch.isControlBatch()
                                ? ", control"
                                : batch.isTransactional() ? ", transactional" : "",
                        batch.isValid() ? "" : ", corrupt",
                        formatRecords(batch));
    }

    private String formatRecords(MutableRecordBatch batch) {
        if (batch.magic() != BatchLayout.MAGIC) {
            return "magic " + batch.magic();
        }
        var text = new StringBuilder();
        try {
            for (Record each : batch) {
                text.append(each.offset())
                        .append(' ')
                        .append(
                                batch.isControlBatch()
                                        ? ControlRecordType.parse(each.key())
                                        : Utils.utf8(
                                                each.hasKey()
                                                        ? each.key()
                                                        : ByteBuffer.allocate(0)))
                        .append('=')
                        .append(each.hasValue() ? each.valueSize() : "null")
                        .append('@')
                        .append(times.format(each.timestamp()))
                        .append("; ");
            }
        } catch (RuntimeException unreadable) {
            text.append("cannot be read");
        }
        return text.toString();
    }
}
