package io.moldau.broker.link.cut;

import com.google.protobuf.MessageLite;
import io.moldau.proto.link.CutPart;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.NullMarked;

/// Collects the changes of a cut in parts that each fit in a command.
@NullMarked
final class CutParts {
    private static final int PART_BYTES = 256 * 1024;

    private final List<CutPart> full = new ArrayList<>();
    private CutPart.Builder last = CutPart.newBuilder();
    private int lastBytes;

    <T extends MessageLite> void add(T change, BiConsumer<CutPart.Builder, T> adder) {
        adder.accept(partFor(change.getSerializedSize()), change);
    }

    void deleteGroup(String group) {
        partFor(group.length()).addDeletedGroups(group);
    }

    private CutPart.Builder partFor(int bytes) {
        if (lastBytes > 0 && lastBytes + bytes > PART_BYTES) {
            full.add(last.build());
            last = CutPart.newBuilder();
            lastBytes = 0;
        }
        lastBytes += bytes + 1;
        return last;
    }

    boolean isEmpty() {
        return lastBytes == 0;
    }

    /// Returns at least one part.
    List<CutPart> toList() {
        var parts = new ArrayList<>(full);
        parts.add(last.build());
        return parts;
    }
}
