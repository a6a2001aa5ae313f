package io.moldau.metadata;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.jspecify.annotations.Nullable;
import org.pcollections.PCollection;
import org.pcollections.PMap;

/// Estimates the heap that a command or a part of the image retains, with compressed references. It
/// follows records and collections, so new state is included without a change here. An object with
/// several references is counted for each.
public final class HeapSize {
    /// An entry of a persistent map or set: a tree node, a bucket and a pair.
    public static final int ENTRY_BYTES = 88;

    private static final int OBJECT_BYTES = 32;
    private static final int COLLECTION_BYTES = 48;
    private static final int HEADER_BYTES = 12;
    private static final int BOX_BYTES = 16;

    /// The heap of a parsed protobuf message for each of its serialized bytes.
    private static final int MESSAGE_FACTOR = 4;

    private record Layout(long bytes, List<Method> references) {}

    private static final ClassValue<Layout> LAYOUTS =
            new ClassValue<>() {
                @Override
                protected Layout computeValue(Class<?> type) {
                    var components = type.getRecordComponents();
                    var references =
                            Arrays.stream(components)
                                    .filter(component -> !component.getType().isPrimitive())
                                    .map(RecordComponent::getAccessor)
                                    .toList();
                    references.forEach(accessor -> accessor.setAccessible(true));
                    long fieldBytes =
                            Arrays.stream(components)
                                    .mapToLong(field -> field.getType() == long.class ? 8 : 4)
                                    .sum();
                    return new Layout(aligned(HEADER_BYTES + fieldBytes), references);
                }
            };

    private HeapSize() {}

    /// Takes time in proportion to the result.
    public static long of(@Nullable Object value) {
        return switch (value) {
            case null -> 0;
            case String text -> ofString(text);
            case ConsumerGroupImage group -> ofRecord(group, null) + group.topicNamesBytes();
            case TopicNames _ -> 0; // Counted once for each group.
            case Record record -> ofRecord(record, null);
            case Integer number -> number == number.byteValue() ? 0 : BOX_BYTES;
            case Enum<?> _ -> 0;
            case Map<?, ?> map -> ofMap(map);
            case Collection<?> elements -> ofCollection(elements);
            case ByteString bytes -> bytes.isEmpty() ? 0 : COLLECTION_BYTES + bytes.size();
            case MessageLite message ->
                    COLLECTION_BYTES + (long) MESSAGE_FACTOR * message.getSerializedSize();
            case OffsetBlock block ->
                    2 * OBJECT_BYTES + block.bytes().length + ofString(block.group());
            case ConfigResource resource -> OBJECT_BYTES + ofString(resource.name());
            case KafkaPrincipal principal ->
                    OBJECT_BYTES
                            + ofString(principal.getPrincipalType())
                            + ofString(principal.getName());
            case AclBinding acl -> ofPattern(acl.pattern()) + ofEntry(acl.entry());
            case Acls acls -> ofAcls(acls);
            case TransactionsImage transactions -> ofTransactions(transactions);
            default -> OBJECT_BYTES;
        };
    }

    /// Includes the set that the coordinator keeps.
    public static long ofTopicNames(List<String> names) {
        return ofCollection(names) + 8L * names.size();
    }

    public static long ofString(@Nullable String text) {
        if (text == null || text.isEmpty()) {
            return 0;
        }
        int chars = 0;
        for (int i = 0; i < text.length(); i++) {
            chars |= text.charAt(i);
        }
        return aligned(40 + (chars > 0xff ? 2L : 1L) * text.length());
    }

    /// @param key a component that the enclosing map has counted
    @SuppressWarnings("ReferenceEquality")
    private static long ofRecord(Record record, @Nullable Object key) {
        var layout = LAYOUTS.get(record.getClass());
        long bytes = layout.bytes();
        try {
            for (var accessor : layout.references()) {
                var component = accessor.invoke(record);
                bytes += component == key ? 0 : of(component);
            }
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("cannot read " + record.getClass(), e);
        }
        return bytes;
    }

    private static long ofMap(Map<?, ?> map) {
        if (map.isEmpty()) {
            return 0;
        }
        long bytes =
                COLLECTION_BYTES
                        + (long) map.size() * (map instanceof PMap ? ENTRY_BYTES : OBJECT_BYTES);
        for (var entry : map.entrySet()) {
            var value = entry.getValue();
            bytes += of(entry.getKey());
            bytes +=
                    value instanceof Record record && !(value instanceof ConsumerGroupImage)
                            ? ofRecord(record, entry.getKey())
                            : of(value);
        }
        return bytes;
    }

    private static long ofCollection(Collection<?> elements) {
        if (elements.isEmpty()) {
            return 0;
        }
        long bytes =
                OBJECT_BYTES
                        + (long) elements.size()
                                * (elements instanceof PCollection ? ENTRY_BYTES : 8);
        for (var element : elements) {
            bytes += of(element);
        }
        return bytes;
    }

    private static long ofPattern(ResourcePattern pattern) {
        return ENTRY_BYTES + OBJECT_BYTES + COLLECTION_BYTES + ofString(pattern.name());
    }

    private static long ofEntry(AccessControlEntry entry) {
        return ENTRY_BYTES
                + COLLECTION_BYTES
                + ofString(entry.principal())
                + ofString(entry.host());
    }

    private static long ofAcls(Acls acls) {
        long[] bytes = {0};
        var last = new ResourcePattern[1];
        acls.forEach(acl -> {
            bytes[0] += acl.pattern().equals(last[0]) ? ofEntry(acl.entry()) : of(acl);
            last[0] = acl.pattern();
        });
        return bytes[0];
    }

    private static long ofTransactions(TransactionsImage transactions) {
        long bytes = transactions.outcomes().heapBytes();
        for (var transaction : transactions.all()) {
            bytes += 2 * ENTRY_BYTES + BOX_BYTES + of(transaction); // By ID and by producer.
        }
        for (var decided : transactions.decided()) {
            bytes += ENTRY_BYTES + of(decided);
        }
        return bytes;
    }

    private static long aligned(long bytes) {
        return (bytes + 7) & ~7L;
    }
}
