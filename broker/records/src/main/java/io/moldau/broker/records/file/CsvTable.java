package io.moldau.broker.records.file;

import static io.moldau.broker.records.value.CodecException.quote;

import de.siegmar.fastcsv.reader.CsvParseException;
import de.siegmar.fastcsv.reader.CsvReader;
import de.siegmar.fastcsv.reader.CsvRecord;
import de.siegmar.fastcsv.reader.CsvRecordHandler;
import de.siegmar.fastcsv.reader.FieldMismatchStrategy;
import io.moldau.broker.records.value.CodecException;
import io.moldau.broker.records.value.UntypedText;
import io.moldau.env.TextFile;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Reads the rows of a CSV file whose first row names the columns. It skips rows without content.
final class CsvTable {
    private static final int HEAD_CHARS_MAX = 64 << 10;
    private static final String DELIMITERS = ",;\t|";

    /// Excel's declaration of the delimiter.
    private static final Pattern DECLARATION = Pattern.compile("(?i)sep=(.)");

    private final BufferedReader text;
    private final @Nullable Character delimiter;
    private @Nullable Iterator<CsvRecord> rows;
    private List<String> columns = List.of();
    private char separator;

    /// Whether a space follows each delimiter of the first row, and so belongs to the delimiter.
    private boolean hasSpaces;

    private boolean isMalformed;
    private long line = 1;

    /// @param delimiter null to detect it
    CsvTable(InputStream in, @Nullable Character delimiter) throws IOException {
        this.text = TextFile.markingMalformed(in);
        this.delimiter = delimiter;
    }

    long line() {
        return line;
    }

    /// Spreadsheets separate cells with semicolons where the comma is the decimal mark.
    UntypedText cell(String content) {
        return new UntypedText(content, separator == ';');
    }

    boolean canContinue() {
        return !isMalformed;
    }

    /// Returns no names if the file is empty.
    List<String> columns() throws IOException {
        if (rows == null) {
            readHeader();
        }
        return columns;
    }

    private void readHeader() throws IOException {
        var first = firstLine();
        InputFields.requireNoZeroBytes(first);
        var declaration = DECLARATION.matcher(first.strip());
        separator =
                delimiter != null
                        ? delimiter
                        : declaration.matches() ? declaration.group(1).charAt(0) : detect(first);
        rows =
                CsvReader.builder()
                        .fieldSeparator(separator)
                        .extraFieldStrategy(FieldMismatchStrategy.IGNORE)
                        .missingFieldStrategy(FieldMismatchStrategy.IGNORE)
                        .allowUnclosedQuote(false)
                        .maxBufferSize(InputFields.RECORD_CHARS_MAX)
                        .build(
                                CsvRecordHandler.of(limits ->
                                        limits.maxFieldSize(InputFields.RECORD_CHARS_MAX)
                                                .maxRecordSize(InputFields.RECORD_CHARS_MAX)),
                                text)
                        .iterator();
        if (declaration.matches()) {
            nextCells();
        }
        var cells = nextCells();
        hasSpaces = cells != null && cells.stream().skip(1).allMatch(name -> name.startsWith(" "));
        columns = cells == null ? List.of() : cells.stream().map(String::strip).toList();
        while (!columns.isEmpty() && columns.getLast().isEmpty()) {
            columns = columns.subList(0, columns.size() - 1);
        }
        var seen = new HashSet<String>();
        for (var name : columns) {
            if (name.isEmpty() || !seen.add(name)) {
                throw new CodecException(
                        "The first row must name each column once, but %s."
                                .formatted(
                                        name.isEmpty()
                                                ? "a name is empty"
                                                : "repeats " + quote(name)));
            }
        }
    }

    /// Returns the first line that is not empty, without consuming it.
    private String firstLine() throws IOException {
        text.mark(HEAD_CHARS_MAX);
        var first = new StringBuilder();
        for (int count = 1, c = text.read();
                c >= 0 && count < HEAD_CHARS_MAX;
                count++, c = text.read()) {
            if (c != '\n' && c != '\r') {
                first.append((char) c);
            } else if (!first.toString().isBlank()) {
                break;
            }
        }
        text.reset();
        return first.toString();
    }

    private static char detect(String header) {
        var unquoted = header.replaceAll("\"[^\"]*\"", "");
        var found = DELIMITERS.chars().filter(c -> unquoted.indexOf(c) >= 0).toArray();
        if (found.length > 1) {
            throw new CodecException(
                    "The first row has several possible delimiters. Select one with --csv-delimiter.");
        }
        return found.length == 0 ? ',' : (char) found[0];
    }

    /// Returns the cells of the next row by column, or null at the end.
    @Nullable Map<String, String> next() throws IOException {
        int count = columns().size();
        var cells = nextCells();
        if (cells == null) {
            return null;
        }
        if (cells.size() < count || !cells.stream().skip(count).allMatch(String::isBlank)) {
            throw new CodecException(
                    "The row has %s cells, but the first row names %s columns. Remove titles and totals, and quote cells that contain the delimiter."
                            .formatted(cells.size(), count));
        }
        var row = new LinkedHashMap<String, String>();
        for (var name : columns) {
            var cell = cells.get(row.size());
            row.put(
                    name,
                    hasSpaces && !row.isEmpty() && cell.startsWith(" ") ? cell.substring(1) : cell);
        }
        if (row.entrySet().stream()
                .allMatch(cell -> cell.getKey().equals(cell.getValue().strip()))) {
            throw new CodecException("The row repeats the names of the columns. Remove it.");
        }
        return row;
    }

    private @Nullable List<String> nextCells() {
        try {
            while (rows.hasNext()) {
                var row = rows.next();
                line = row.getStartingLineNumber();
                if (!row.getFields().stream().allMatch(String::isBlank)) {
                    row.getFields().forEach(InputFields::requireDecodable);
                    return row.getFields();
                }
            }
            return null;
        } catch (CsvParseException malformed) {
            line++;
            isMalformed = true;
            throw CodecException.of(
                    "The CSV is malformed",
                    malformed.getCause() == null ? malformed : malformed.getCause());
        }
    }
}
