package io.moldau.broker.registry.format.protobuf;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import io.moldau.broker.registry.format.TestSchemas;
import io.moldau.proto.registry.SchemaType;
import java.util.Base64;

/// Parses `.proto` files in which `'` stands for `"`.
final class TestProtos {
    private TestProtos() {}

    /// @param references names and texts in turn
    static ParsedProtobufSchema schema(String text, String... references) {
        return (ParsedProtobufSchema) TestSchemas.parse(SchemaType.PROTOBUF, text, references);
    }

    static String descriptorOf(String text, String fileName) {
        return base64(ProtoCompiler.resolved(schema(text).file()).toBuilder().setName(fileName));
    }

    static String base64(FileDescriptorProto.Builder file) {
        return Base64.getEncoder().encodeToString(file.build().toByteArray());
    }
}
