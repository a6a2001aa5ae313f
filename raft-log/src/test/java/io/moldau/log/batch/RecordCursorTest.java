package io.moldau.log.batch;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.CompressionType;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class RecordCursorTest {
    @ParameterizedTest
    @EnumSource
    void readsTheFieldsOfAnyRecordWhileItSkipsOthers(CompressionType codec) {
        var random = new Random(1);
        var builder = TestBatches.batch().compressed(Compression.of(codec).build());
        var expected = new ArrayList<List<String>>();
        for (int i = 0; i < 60; i++) {
            var key = i % 4 == 0 ? null : "k".repeat(random.nextInt(200));
            var value = i % 5 == 0 ? null : Integer.toString(i).repeat(random.nextInt(20_000));
            var header = i % 7 == 0 ? null : "h" + i;
            builder.record(
                    1_000L + random.nextInt(1 << 30),
                    key,
                    value,
                    new RecordHeader("id", "earlier".getBytes(UTF_8)),
                    new RecordHeader("id", header == null ? null : header.getBytes(UTF_8)),
                    new RecordHeader("ix", new byte[1]));
            if (i % 3 != 0) {
                expected.add(Arrays.asList(key, value, header, null));
            }
        }
        var batch = builder.buildDirect();

        assertThat(read(batch, null)).isEqualTo(expected);
        assertThat(read(batch, new BufferDecoder(2 << 20))).isEqualTo(expected);
    }

    private static List<List<String>> read(ByteBuffer batch, BufferDecoder decoder) {
        var records = new ArrayList<List<String>>();
        try (var cursor = RecordCursor.open(batch, decoder)) {
            while (cursor.next()) {
                if (cursor.index() % 3 != 0) {
                    cursor.read();
                    records.add(
                            Arrays.asList(
                                    text(cursor.key()),
                                    text(cursor.value()),
                                    text(cursor.lastHeader("id".getBytes(UTF_8))),
                                    text(cursor.lastHeader("i".getBytes(UTF_8)))));
                }
            }
        }
        return records;
    }

    private static String text(ByteBuffer bytes) {
        return bytes == null ? null : UTF_8.decode(bytes).toString();
    }
}
