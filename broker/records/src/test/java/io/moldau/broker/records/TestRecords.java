package io.moldau.broker.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.broker.admin.model.RecordModel.DataFormat;
import io.moldau.broker.records.codec.CodecOptions;
import io.moldau.broker.records.codec.Decoder;
import io.moldau.broker.records.codec.Encoder;
import io.moldau.broker.records.codec.RecordView;
import io.moldau.broker.records.file.InputRecord;
import io.moldau.broker.records.value.RecordPart;
import java.nio.ByteBuffer;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/// Records and codecs without a registry.
public final class TestRecords {
    private TestRecords() {}

    public static Decoder decoder(DataFormat format) {
        return new Decoder(CodecOptions.of(RecordPart.VALUE, format), null);
    }

    public static Encoder encoder(DataFormat format) {
        return Encoder.of(CodecOptions.of(RecordPart.VALUE, format), null);
    }

    public static InputRecord.Encoders encoders(DataFormat valueFormat) {
        return new InputRecord.Encoders(encoder(DataFormat.AUTO), encoder(valueFormat));
    }

    public static RecordView view(
            long timestampMs, byte @Nullable [] key, byte @Nullable [] value, Header... headers) {
        return new RecordView(
                new RecordView.Position("orders", 2, 7, timestampMs),
                Utils.wrapNullable(key),
                Utils.wrapNullable(value),
                headers,
                new RecordView.Decoders(decoder(DataFormat.AUTO), decoder(DataFormat.AUTO)));
    }

    public static byte[] utf8(String text) {
        return text.getBytes(UTF_8);
    }

    public static byte[] int64(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
    }
}
