package io.moldau.chaos.differential;

import io.moldau.chaos.sim.world.Luck;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.types.BoundField;
import org.apache.kafka.common.protocol.types.Schema;
import org.apache.kafka.common.protocol.types.Struct;

/// Mutates one field of a request: sets it to null, duplicates an array element, or substitutes an
/// invalid value of its type.
///
/// The same seed changes the same field of both clusters' requests in the same way.
final class Mutation {
    /// Fields that are never mutated, because the request could then block, get no response, or
    /// appear to come from another broker.
    private static final Set<String> KEPT =
            Set.of(
                    "acks",
                    "allow_auto_topic_creation",
                    "key_type",
                    "max_wait_ms",
                    "min_bytes",
                    "timeout_ms",
                    "transaction_timeout_ms",
                    "session_timeout_ms",
                    "rebalance_timeout_ms",
                    "replica_id",
                    "retention_time_ms");

    /// Arrays for which Kafka never responds if they contain a duplicate.
    private static final Set<String> NOT_DOUBLED = Set.of("protocols", "resources");

    private record Place(Struct in, BoundField field) {}

    private final Luck luck;
    private final Names names;
    private final List<Place> places = new ArrayList<>();

    private Mutation(long seed, Names names) {
        this.luck = new Luck(seed, 0);
        this.names = names;
    }

    static ByteBuffer of(ByteBuffer body, Schema schema, long seed, Names names) {
        var mutation = new Mutation(seed, names);
        var request = schema.read(body.duplicate());
        mutation.collect(request);
        if (mutation.places.isEmpty()) {
            return body;
        }
        mutation.change(mutation.places.get(mutation.luck.below(mutation.places.size())));
        var changed = ByteBuffer.allocate(schema.sizeOf(request));
        schema.write(changed, request);
        return changed.flip();
    }

    private void collect(Struct struct) {
        for (var field : struct.schema().fields()) {
            var value = struct.get(field);
            if (value instanceof Struct nested) {
                collect(nested);
            } else if (value instanceof Object[] array) {
                if (array.length > 0 && !NOT_DOUBLED.contains(field.def.name)) {
                    places.add(new Place(struct, field));
                }
                Arrays.stream(array)
                        .filter(Struct.class::isInstance)
                        .forEach(element -> collect((Struct) element));
            } else if (!KEPT.contains(field.def.name) && isScalar(value)) {
                places.add(new Place(struct, field));
            }
        }
    }

    private static boolean isScalar(Object value) {
        return value instanceof Number
                || value instanceof String
                || value instanceof Boolean
                || value instanceof Uuid;
    }

    private void change(Place place) {
        var field = place.field();
        var value = place.in().get(field);
        // A null `topic_partitions` means all partitions, including those of other sequences.
        boolean toNull =
                field.def.type.isNullable()
                        && !field.def.name.equals("topic_partitions")
                        && luck.chance(0.3);
        place.in().set(field, toNull ? null : nonsense(field.def.name, value));
    }

    private Object nonsense(String name, Object value) {
        return switch (value) {
            case Boolean flag -> !flag;
            case Byte _ -> (byte) number();
            case Short _ -> (short) number();
            case Integer _ -> number();
            case Long _ -> (long) number();
            case Uuid _ -> luck.chance(0.5) ? Uuid.ZERO_UUID : new Uuid(1, 1);
            case String _ when name.startsWith("group") || name.contains("transactional_id") ->
                    text(2);
            case String _ -> text(4);
            case Object[] array -> {
                var doubled = Arrays.copyOf(array, array.length + 1);
                doubled[array.length] = array[luck.below(array.length)];
                yield doubled;
            }
            default -> throw new IllegalArgumentException("cannot mutate " + value);
        };
    }

    /// Returns one of the first `choices` strings. The first two may become the name of a created
    /// resource, which then belongs to this sequence.
    private String text(int choices) {
        return List.of("", names.onWire("odd"), "..", "x".repeat(300)).get(luck.below(choices));
    }

    private int number() {
        return List.of(-1, -2, 0, 1, 2, 99, Integer.MAX_VALUE, Integer.MIN_VALUE)
                .get(luck.below(8));
    }
}
