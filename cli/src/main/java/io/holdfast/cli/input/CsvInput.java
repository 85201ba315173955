package io.holdfast.cli.input;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.CharMatcher;
import io.holdfast.cli.input.CsvRows.Row;
import io.holdfast.client.ProducerRecord;
import io.holdfast.node.schema.format.FieldKind;
import io.holdfast.text.TextEncoding;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/** CSV. The value of a record is a JSON object with the cells of a row, each as the text that was typed, or with the type of its field in the schema. */
public final class CsvInput implements RecordInput {
    private static final CharMatcher AROUND_NAMES = CharMatcher.whitespace().or(CharMatcher.is('\uFEFF'));
    private static final CharMatcher SEPARATORS = CharMatcher.anyOf(CsvRows.USUAL_SEPARATORS);

    private static final int PREVIEW_ROWS = 20;
    /** How far the input is read to find the decimal mark of a column. */
    private static final int AHEAD_BYTES = 1_000_000;

    private final CsvRows rows;
    private final Consumer<String> warn;
    private final InputDestination to;
    private final @Nullable String key;
    private final boolean hasHeader;
    private final List<String> names;
    /** Negative without one. */
    private final int keyColumn;

    private final CsvCells typed;
    /** Of each column. */
    private final List<String> fields;

    private final List<Set<FieldKind>> kinds;

    private final Deque<Row> ahead = new ArrayDeque<>();
    private long aheadBytes;
    private boolean hasEnded;
    /** Why the input has ended early. It is thrown after the rows before it. */
    private @Nullable IOException failure;

    private boolean hasWarned;

    /**
     * Reads the header.
     *
     * @param name of the input, for messages
     * @param key of every record, if there is no key column
     * @throws IOException if the header is not valid
     */
    public CsvInput(
            InputStream in,
            String name,
            CsvOptions options,
            @Nullable String key,
            InputDestination to,
            Consumer<String> warn)
            throws IOException {
        rows = new CsvRows(TextEncoding.asUtf8(in, name), options.separator, to);
        this.to = to;
        this.warn = warn;
        this.key = key;
        hasHeader = options.columns == null;
        names = options.columns == null ? header(rows, name) : trimmed(options.columns);
        checkUnique(names);
        if (hasHeader) {
            checkHasNoTitle();
        }
        keyColumn = options.keyColumn == null || names.isEmpty() ? -1 : column(names, options.keyColumn);
        typed = new CsvCells(options.decimalMark, rows.separator());
        InputEncoder schema = to.encoders().value();
        fields = schema == null ? names : names.stream().map(schema::field).toList();
        checkUnique(fields);
        kinds = fields.stream()
                .map(field -> schema == null ? Set.of(FieldKind.TEXT) : schema.kinds(field))
                .toList();
    }

    /** Empty if the input has no rows. */
    private static List<String> header(CsvRows rows, String name) throws IOException {
        for (Row row = rows.next(); row != null; row = rows.next()) {
            if (!isBlank(row.cells())) {
                try {
                    return trimmed(decoded(row));
                } catch (IllegalArgumentException e) {
                    throw new IOException(name + ", line " + row.line() + ": " + e.getMessage(), e);
                }
            }
        }
        return List.of();
    }

    /** A title is narrower than the table below it. Without this check, its further lines would become records. */
    private void checkHasNoTitle() throws IOException {
        List<List<String>> first = rows.preview().stream()
                .filter(cells -> !isBlank(cells))
                .limit(PREVIEW_ROWS)
                .toList();
        List<List<String>> table = first.stream()
                .skip(1)
                .dropWhile(cells -> !isWiderThanHeader(cells))
                .toList();
        long wider = table.stream().filter(this::isWiderThanHeader).count();
        if (wider >= 2 && wider >= table.size() - 1) {
            throw new IOException(
                    "remove any title above the header, or name all columns in the first row: later rows have more columns. Nothing was sent");
        }
    }

    private boolean isWiderThanHeader(List<String> cells) {
        return hasUnknownSeparator(cells)
                || IntStream.range(0, cells.size())
                        .anyMatch(i -> !hasName(i) && !cells.get(i).isEmpty());
    }

    private boolean hasName(int column) {
        return column < names.size() && !names.get(column).isEmpty();
    }

    private boolean hasUnknownSeparator(List<String> cells) {
        return !rows.knowsSeparator() && SEPARATORS.and(CharMatcher.isNot(',')).matchesAnyOf(cells.get(0));
    }

    private static List<String> trimmed(List<String> names) {
        return names.stream().map(AROUND_NAMES::trimFrom).toList();
    }

    private static void checkUnique(List<String> names) throws IOException {
        Map<String, Integer> columns = new HashMap<>();
        for (int i = 0; i < names.size(); i++) {
            Integer earlier = columns.put(names.get(i), i);
            if (earlier != null && !names.get(i).isEmpty()) {
                throw new IOException("give each column its own name: the header repeats '" + names.get(i)
                        + "' in columns " + (earlier + 1) + " and " + (i + 1));
            }
        }
    }

    private static int column(List<String> names, String wanted) throws IOException {
        if (names.contains(wanted)) {
            return names.indexOf(wanted);
        }
        int[] alike = IntStream.range(0, names.size())
                .filter(i -> names.get(i).equalsIgnoreCase(wanted))
                .toArray();
        if (alike.length != 1) {
            throw new IOException("choose a --key-column of the header, which is the first row: it has " + names
                    + ", but not '" + wanted + "'");
        }
        return alike[0];
    }

    @Override
    public @Nullable Entry next() throws IOException {
        if (ahead.isEmpty() && !readAhead()) {
            if (failure != null) {
                throw failure;
            }
            return null;
        }
        Row row = ahead.remove();
        aheadBytes -= bytes(row);
        if (row.cells().size() == names.size()) {
            IntStream.range(0, names.size())
                    .forEach(i -> findDecimalMark(i, row.cells().get(i)));
        }
        return Entry.of(row.line(), bytes(row), () -> isBlank(row.cells()) ? List.of() : List.of(record(decoded(row))));
    }

    private void findDecimalMark(int column, String cell) {
        String name = names.get(column);
        while (typed.isUndecided(name, cell, kinds.get(column))) {
            if (aheadBytes >= AHEAD_BYTES || failure != null) {
                typed.giveUp(name);
            } else if (!readAhead() && failure == null) {
                return;
            }
        }
    }

    /** False at the end of the input. */
    private boolean readAhead() {
        Row row = null;
        try {
            row = hasEnded ? null : rows.next();
        } catch (IOException e) {
            failure = e;
        }
        if (row == null) {
            hasEnded = true;
            return false;
        }
        ahead.add(row);
        aheadBytes += bytes(row);
        if (to.encoders().value() != null && row.cells().size() == names.size()) {
            for (int i = 0; i < names.size(); i++) {
                typed.learn(names.get(i), new String(row.cells().get(i).getBytes(ISO_8859_1), UTF_8), kinds.get(i));
            }
        }
        return true;
    }

    /** With the separators, so that no row is empty. */
    private static long bytes(Row row) {
        return row.cells().stream().mapToLong(cell -> cell.length() + 1L).sum();
    }

    private static boolean isBlank(List<String> cells) {
        return cells.stream().allMatch(String::isBlank);
    }

    private static List<String> decoded(Row row) {
        return row.cells().stream()
                .map(cell -> {
                    byte[] bytes = cell.getBytes(ISO_8859_1);
                    InputLines.checkText(bytes);
                    return new String(bytes, UTF_8);
                })
                .toList();
    }

    private ProducerRecord record(List<String> cells) {
        checkShape(cells);
        if (!hasWarned && cells.stream().anyMatch(cell -> cell.startsWith(" ") || cell.endsWith(" "))) {
            hasWarned = true;
            warn.accept(
                    "blanks around cells are kept. To drop those outside of quotes, put a blank after each separator of the first row");
        }
        ObjectNode value = JsonNodeFactory.instance.objectNode();
        for (int i = 0; i < cells.size(); i++) {
            if (hasName(i)) {
                String field = fields.get(i);
                typed.value(names.get(i), cells.get(i), kinds.get(i)).ifPresent(one -> value.set(field, one));
            } else if (!cells.get(i).isEmpty()) {
                throw new IllegalArgumentException(
                        "column " + (i + 1) + " has a value, but its name in the header is empty");
            }
        }
        if (keyColumn >= 0 && cells.get(keyColumn).isEmpty()) {
            throw new IllegalArgumentException("its key column '" + names.get(keyColumn) + "' is empty");
        }
        String recordKey = keyColumn < 0 ? key : key(names.get(keyColumn), cells.get(keyColumn));
        return to.record(
                recordKey == null ? null : recordKey.getBytes(UTF_8),
                value.toString().getBytes(UTF_8));
    }

    /** With a schema, a cell that is no key in JSON is the key itself, or its only field. */
    private String key(String column, String cell) {
        InputEncoder schema = to.encoders().key();
        if (schema == null || isKey(schema, cell)) {
            return cell;
        }
        Set<FieldKind> whole = schema.kinds(null);
        boolean isField =
                whole.contains(FieldKind.STRUCTURE) && !whole.contains(FieldKind.TEXT) && !cell.startsWith("{");
        String field = schema.field(column);
        JsonNode value =
                typed.value(column, cell, isField ? schema.kinds(field) : whole).orElse(StringNode.valueOf(cell));
        return (isField ? JsonNodeFactory.instance.objectNode().set(field, value) : value).toString();
    }

    private static boolean isKey(InputEncoder schema, String json) {
        try {
            schema.encode(json);
            return true;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    private void checkShape(List<String> cells) {
        if (cells.size() != names.size()) {
            throw new IllegalArgumentException("it has " + cells.size() + " columns, but "
                    + (hasHeader ? "the header (the first row) has " : "--columns names ") + names.size());
        }
        if (hasUnknownSeparator(cells)) {
            throw new IllegalArgumentException("it has a separator, but the first row has none: remove any title above"
                    + " the header, or give --csv-separator");
        }
        if (hasHeader && trimmed(cells).equals(names)) {
            throw new IllegalArgumentException("it repeats the header");
        }
    }
}
