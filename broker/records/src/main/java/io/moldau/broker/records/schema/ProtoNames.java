package io.moldau.broker.records.schema;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import java.util.List;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Finds the types that a file declares, and those that it uses. Full names start with a dot.
@NullMarked
public final class ProtoNames {
    private ProtoNames() {}

    static void forEachDeclared(FileDescriptorProto file, Consumer<String> action) {
        forEachDeclared(
                scopeOf(file.getPackage()),
                file.getMessageTypeList(),
                file.getEnumTypeList(),
                action);
    }

    private static void forEachDeclared(
            String scope,
            List<DescriptorProto> messages,
            List<EnumDescriptorProto> enums,
            Consumer<String> action) {
        enums.forEach(type -> action.accept(scope + "." + type.getName()));
        for (var type : messages) {
            var name = scope + "." + type.getName();
            action.accept(name);
            forEachDeclared(name, type.getNestedTypeList(), type.getEnumTypeList(), action);
        }
    }

    /// @param replacement gets the scope and the name of each type that the file uses
    static void replaceUsed(FileDescriptorProto.Builder file, BinaryOperator<String> replacement) {
        var scope = scopeOf(file.getPackage());
        file.getMessageTypeBuilderList().forEach(type -> replaceUsed(scope, type, replacement));
        file.getExtensionBuilderList().forEach(field -> replaceUsed(scope, field, replacement));
        for (var service : file.getServiceBuilderList()) {
            for (var method : service.getMethodBuilderList()) {
                method.setInputType(replacement.apply(scope, method.getInputType()))
                        .setOutputType(replacement.apply(scope, method.getOutputType()));
            }
        }
    }

    private static void replaceUsed(
            String outer, DescriptorProto.Builder type, BinaryOperator<String> replacement) {
        var scope = outer + "." + type.getName();
        type.getNestedTypeBuilderList().forEach(each -> replaceUsed(scope, each, replacement));
        type.getFieldBuilderList().forEach(field -> replaceUsed(scope, field, replacement));
        type.getExtensionBuilderList().forEach(field -> replaceUsed(scope, field, replacement));
    }

    private static void replaceUsed(
            String scope, FieldDescriptorProto.Builder field, BinaryOperator<String> replacement) {
        if (field.hasTypeName()) {
            field.setTypeName(replacement.apply(scope, field.getTypeName()));
        }
        if (field.hasExtendee()) {
            field.setExtendee(replacement.apply(scope, field.getExtendee()));
        }
    }

    /// Returns the full name in the innermost scope that has the type, or null.
    public static @Nullable String resolve(String scope, String name, Predicate<String> exists) {
        if (name.startsWith(".")) {
            return exists.test(name) ? name : null;
        }
        for (int end = scope.length(); end >= 0; end = scope.lastIndexOf('.', end - 1)) {
            var fullName = scope.substring(0, end) + "." + name;
            if (exists.test(fullName)) {
                return fullName;
            }
        }
        return null;
    }

    public static String scopeOf(String packageName) {
        return packageName.isEmpty() ? "" : "." + packageName;
    }
}
