package io.moldau.broker.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.broker.admin.model.RecordModel.DataFormat;
import io.moldau.broker.records.codec.CodecOptions;
import io.moldau.broker.records.codec.Decoder;
import io.moldau.broker.records.codec.Encoder;
import io.moldau.broker.records.codec.RecordView;
import io.moldau.broker.records.file.CsvRecordReader;
import io.moldau.broker.records.file.InputRecord;
import io.moldau.broker.records.file.JsonRecordReader;
import io.moldau.broker.records.file.RecordCsv;
import io.moldau.broker.records.file.RecordJson;
import io.moldau.broker.records.file.RecordReader;
import io.moldau.broker.records.registry.CachingRegistryClient;
import io.moldau.broker.records.registry.RegistryConfig;
import io.moldau.broker.records.registry.TopicRegistry;
import io.moldau.broker.records.registry.TopicSchemas;
import io.moldau.broker.records.registry.TopicSchemas.Permissions;
import io.moldau.broker.records.value.RecordPart;
import io.moldau.testing.StandInRegistry;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/// Exports and imports the values of a topic with a registry, as the commands do.
public record TestTopic(String name, CachingRegistryClient registry) {
    public static CachingRegistryClient clientOf(StandInRegistry server) {
        return new CachingRegistryClient(
                RegistryConfig.of(Map.of(RegistryConfig.URL, server.url())).orElseThrow());
    }

    /// Returns a payload with the prefix of a schema id.
    public static byte[] framed(int id, byte[] payload) {
        return ByteBuffer.allocate(5 + payload.length)
                .put((byte) 0)
                .putInt(id)
                .put(payload)
                .array();
    }

    public TopicSchemas schemas() {
        return new TopicSchemas(
                new TopicRegistry(registry, name, false, Optional::empty),
                RecordPart.VALUE,
                () -> true,
                Permissions.ALL);
    }

    public List<RecordView> consume(DataFormat format, List<byte[]> values, Header... headers) {
        var decoders =
                new RecordView.Decoders(
                        TestRecords.decoder(DataFormat.AUTO),
                        new Decoder(CodecOptions.of(RecordPart.VALUE, format), schemas()));
        var position = new RecordView.Position(name, 0, 0, 0);
        values.forEach(value -> decoders.addToSample(null, ByteBuffer.wrap(value), headers));
        return values.stream()
                .map(value ->
                        new RecordView(position, null, ByteBuffer.wrap(value), headers, decoders))
                .toList();
    }

    public String exportJson(DataFormat format, List<byte[]> values, Header... headers)
            throws IOException {
        var out = new ByteArrayOutputStream();
        for (var record : consume(format, values, headers)) {
            RecordJson.write(record, null, out);
        }
        return out.toString(UTF_8);
    }

    public String exportCsv(DataFormat format, List<byte[]> values) {
        return consume(format, values).stream()
                .map(record -> RecordCsv.row(record, null))
                .collect(Collectors.joining("", RecordCsv.HEADER, ""));
    }

    /// Removes the fields that the exports of version 0.3.0 lack.
    public static String ofEarlierVersion(String json) {
        return json.replaceAll(",\"value(Type|Checksum)\":\"[^\"]*\"", "");
    }

    public Encoder encoder(DataFormat format, @Nullable Integer schemaId) {
        return Encoder.ofRegistry(
                CodecOptions.of(RecordPart.VALUE, format), schemas(), schemaId, null);
    }

    public List<byte[]> importJson(DataFormat format, String json) throws IOException {
        return importJson(encoder(format, null), json).stream().map(InputRecord::value).toList();
    }

    public List<InputRecord> importJson(Encoder encoder, String json) throws IOException {
        return readAll(
                new JsonRecordReader(
                        new ByteArrayInputStream(json.getBytes(UTF_8)), encoders(encoder)));
    }

    public List<byte[]> importCsv(DataFormat format, String csv) throws IOException {
        var in = new ByteArrayInputStream(csv.getBytes(UTF_8));
        return readAll(new CsvRecordReader(in, null, encoders(encoder(format, null)))).stream()
                .map(InputRecord::value)
                .toList();
    }

    private static InputRecord.Encoders encoders(Encoder values) {
        return new InputRecord.Encoders(TestRecords.encoder(DataFormat.AUTO), values);
    }

    private static List<InputRecord> readAll(RecordReader reader) throws IOException {
        var records = new ArrayList<InputRecord>();
        for (var record = reader.next(); record != null; record = reader.next()) {
            records.add(record);
        }
        return records;
    }
}
