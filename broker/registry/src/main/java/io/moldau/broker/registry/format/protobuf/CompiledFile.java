package io.moldau.broker.registry.format.protobuf;

import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.ExtensionRegistry;
import io.moldau.broker.registry.format.protobuf.ProtoPrinter.Style;
import org.jspecify.annotations.NullMarked;

/// A linked `.proto` file, with the facts about its text that the descriptor lacks.
///
/// @param extensions the custom options that the file can use
/// @param declaredImports the linker has added any further ones
/// @param hasAllOptions whether an import defines each custom option
@NullMarked
record CompiledFile(
        FileDescriptor file,
        ExtensionRegistry extensions,
        int declaredImports,
        boolean hasComments,
        boolean hasGroups,
        boolean hasAllOptions) {
    String print(Style style) {
        // The memory for the values of options was counted when they were set.
        return new ProtoPrinter(extensions, _ -> {}, style).print(file, declaredImports);
    }
}
