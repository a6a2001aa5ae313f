package io.moldau.broker.records.schema;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.NullMarked;

/// Bounds the time and the heap for one `.proto` file and its imports. The libraries that parse and
/// link a file cannot be stopped, so each step is counted before it starts. Not thread-safe.
///
/// Each method throws `IllegalArgumentException` if a limit is exceeded.
@NullMarked
public final class ProtoLimits {
    private static final int DEPTH_MAX = 200;

    /// The linker keeps the full name of each member of a type.
    private static final int NAME_CHARS_MAX = 500;

    /// The parser compares each type with all earlier ones.
    private static final int BLOCKS_MAX = 10_000;

    private static final int IMPORTS_MAX = 1_000;

    /// The linker searches the visible files one by one for each type name.
    private static final long SEARCHES_MAX = 20_000_000;

    private static final long BYTES_MAX = 128 << 20;
    private static final long STEPS_MAX = 50_000_000;

    private static final int FILE_BYTES = 2_000;
    private static final int VISIBLE_FILE_BYTES = 64;
    private static final int SERIALIZED_BYTES = 3;
    private static final int TYPE_BYTES = 800;
    private static final int MEMBER_BYTES = 320;
    private static final int RANGE_BYTES = 48;

    private final LongConsumer memory;
    private final IntConsumer time;
    private long bytes;
    private long keptBytes;
    private long steps;

    public ProtoLimits() {
        this(_ -> {}, _ -> {});
    }

    /// @param memory gets the bytes of heap that are about to be used, or a negative number for
    ///   those that are free again. It may throw.
    /// @param time gets the number of small steps that are about to be done, and may throw
    public ProtoLimits(LongConsumer memory, IntConsumer time) {
        this.memory = memory;
        this.time = time;
    }

    public void hold(long count) {
        memory.accept(count);
        bytes += count;
        require(bytes <= BYTES_MAX, "with its imports, it needs more than %s MiB", BYTES_MAX >> 20);
    }

    /// Returns the bytes that are held, apart from those of linked imports.
    public long held() {
        return bytes - keptBytes;
    }

    /// @param held an earlier result of [#held]
    public void releaseTo(long held) {
        hold(held - held());
    }

    /// Excludes what was held since from any release.
    void keepSince(long held) {
        keptBytes += held() - held;
    }

    public void step(int count) {
        time.accept(count);
        steps += count;
        require(steps <= STEPS_MAX, "resolving its names takes more than %s steps", STEPS_MAX);
    }

    static void checkName(int chars) {
        require(chars <= NAME_CHARS_MAX, "a name is longer than %s characters", NAME_CHARS_MAX);
    }

    static void checkBlocks(int depth, int blocks) {
        require(depth <= DEPTH_MAX, "it is nested more than %s levels deep", DEPTH_MAX);
        require(blocks <= BLOCKS_MAX, "it has more than %s blocks", BLOCKS_MAX);
    }

    void beforeSearches(int names, int visibleFiles) {
        hold((long) VISIBLE_FILE_BYTES * visibleFiles);
        require(
                (long) names * visibleFiles <= SEARCHES_MAX,
                "it has too many fields for %s imported files",
                visibleFiles);
        step(visibleFiles + names * (1 + visibleFiles / 16));
    }

    void beforeLink(FileDescriptorProto file) {
        require(
                file.getDependencyCount() <= IMPORTS_MAX
                        && file.getPublicDependencyCount() <= IMPORTS_MAX
                        && file.getWeakDependencyCount() <= IMPORTS_MAX,
                "it has more than %s imports",
                IMPORTS_MAX);
        int scope = file.getPackage().length();
        checkName(scope);
        // The linker keeps the name of each parent package.
        hold(
                FILE_BYTES
                        + (long) scope * scope
                        + (long) SERIALIZED_BYTES * file.getSerializedSize());
        members(scope, file.getExtensionCount());
        types(scope, file.getMessageTypeList(), file.getEnumTypeList());
        for (var service : file.getServiceList()) {
            type(scope + service.getName().length(), service.getMethodCount());
        }
    }

    private void types(int scope, List<DescriptorProto> messages, List<EnumDescriptorProto> enums) {
        for (var type : enums) {
            type(scope + type.getName().length(), type.getValueCount());
            ranges(type.getReservedRangeCount() + type.getReservedNameCount());
        }
        for (var type : messages) {
            int name = scope + 1 + type.getName().length();
            type(name, type.getFieldCount() + type.getOneofDeclCount() + type.getExtensionCount());
            ranges(
                    type.getReservedRangeCount()
                            + type.getReservedNameCount()
                            + type.getExtensionRangeCount());
            types(name, type.getNestedTypeList(), type.getEnumTypeList());
        }
    }

    private void type(int nameChars, int members) {
        checkName(nameChars);
        hold(TYPE_BYTES + nameChars);
        members(nameChars, members);
    }

    private void ranges(int count) {
        hold((long) RANGE_BYTES * count);
    }

    private void members(int scopeChars, int count) {
        hold((long) count * (MEMBER_BYTES + scopeChars));
        step(1 + count);
    }

    private static void require(boolean condition, String cause, long figure) {
        if (!condition) {
            throw new IllegalArgumentException(cause.formatted(figure));
        }
    }
}
