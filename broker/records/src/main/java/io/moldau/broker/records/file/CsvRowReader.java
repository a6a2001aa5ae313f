package io.moldau.broker.records.file;

import static io.moldau.broker.records.file.InputFields.in;

import io.moldau.broker.records.value.CodecException;
import java.io.IOException;
import java.io.InputStream;
import java.util.LinkedHashMap;
import org.jspecify.annotations.Nullable;

/// Reads any CSV table: each row is a value whose fields are the columns.
public final class CsvRowReader implements RecordReader {
    private final CsvTable table;
    private final @Nullable String keyColumn;
    private final InputRecord.Encoders encoders;
    private boolean hasColumns;

    /// @param delimiter null to detect it
    /// @param keyColumn null for records without keys
    public CsvRowReader(
            InputStream in,
            @Nullable Character delimiter,
            @Nullable String keyColumn,
            InputRecord.Encoders encoders)
            throws IOException {
        this.table = new CsvTable(in, delimiter);
        this.keyColumn = keyColumn;
        this.encoders = encoders;
    }

    @Override
    public long line() {
        return table.line();
    }

    @Override
    public @Nullable InputRecord next() throws IOException {
        var columns = table.columns();
        if (keyColumn != null && !columns.isEmpty() && !columns.contains(keyColumn)) {
            throw new CodecException(
                    "There is no column %s; the columns are %s."
                            .formatted(
                                    CodecException.quote(keyColumn),
                                    CodecException.quote(columns)));
        }
        hasColumns = true;
        var row = table.next();
        if (row == null) {
            return null;
        }
        var fields = new LinkedHashMap<String, Object>();
        row.forEach((name, cell) -> fields.put(name, table.cell(cell)));
        var key = keyColumn == null ? "" : row.get(keyColumn);
        var values = encoders.value().forText();
        return InputRecord.of(
                key.isEmpty() ? null : in("key", () -> encodeKey(key)),
                values.explaining(() -> values.encodeValue(fields)));
    }

    private byte[] encodeKey(String cell) {
        var keys = encoders.key().forText();
        return keys.explaining(() -> keys.encodeCell(table.cell(cell)));
    }

    @Override
    public boolean canContinue() {
        return hasColumns && table.canContinue();
    }
}
