package io.holdfast.cli.input;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedReader;
import java.io.FilterReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.dataformat.csv.CsvFactory;
import tools.jackson.dataformat.csv.CsvMapper;
import tools.jackson.dataformat.csv.CsvReadFeature;
import tools.jackson.dataformat.csv.CsvSchema;

/** Splits CSV into rows and cells. Each character of a cell stands for one byte, so a row in a wrong encoding does not affect others. */
final class CsvRows {
    /** Pattern of a character that can separate columns. */
    static final String SEPARATOR = "[\\t -~&&[^\"\\p{Alnum}]]";

    /** The separators that are found without an option. */
    static final String USUAL_SEPARATORS = ",;\t|";

    private static final Pattern EXCEL_LINE =
            Pattern.compile("\"?sep=(" + SEPARATOR + ")\"?[,;\\t]*", Pattern.CASE_INSENSITIVE);
    private static final Pattern LINE_END = Pattern.compile("\r\n|\r|\n");
    private static final int COLUMNS_MAX = 16_384;
    private static final int PREVIEW_CHARACTERS = 8_192;

    private final InputDestination to;
    private final JsonParser parser;
    private final boolean knowsSeparator;
    private final char columnSeparator;
    /** Whether the first row has a blank after each separator, as in typed files. Blanks around cells are then not part of them. */
    private final boolean isPadded;

    private final String start;

    private long line = 1;
    private long bytesOfRow;

    /** @param line at which the row starts */
    record Row(long line, List<String> cells) {}

    /** @param given the separator; null to take it from Excel's {@code sep=} line or from the first row */
    CsvRows(InputStream utf8, @Nullable Character given, InputDestination to) throws IOException {
        this.to = to;
        BufferedReader in = new BufferedReader(new InputStreamReader(utf8, ISO_8859_1));
        Character separator = given;
        String first = peekRow(in);
        Matcher excel = EXCEL_LINE.matcher(first);
        if (excel.matches()) {
            in.readLine();
            line++;
            separator = given == null ? Character.valueOf(excel.group(1).charAt(0)) : given;
            first = peekRow(in);
        } else if (given == null) {
            separator = separatorOf(first);
        }
        knowsSeparator = separator != null;
        columnSeparator = separator == null ? ',' : separator;
        isPadded = hasBlankAfterEach(columnSeparator, first);
        start = peekAvailable(in);
        parser = newParser(new RowLimit(in));
    }

    private JsonParser newParser(Reader in) {
        CsvFactory factory = CsvFactory.builder()
                .streamReadConstraints(StreamReadConstraints.builder()
                        .maxStringLength(Integer.MAX_VALUE)
                        .build())
                .configure(CsvReadFeature.TRIM_SPACES, isPadded)
                .build();
        return new CsvMapper(factory)
                .reader(CsvSchema.emptySchema().withColumnSeparator(columnSeparator))
                .createParser(in);
    }

    private static boolean hasBlankAfterEach(char separator, String row) {
        Quotes quotes = new Quotes();
        boolean hasAny = false;
        for (int i = 0; i < row.length() - 1; i++) {
            if (!quotes.contain(row.charAt(i)) && row.charAt(i) == separator) {
                if (row.charAt(i + 1) != ' ') {
                    return false;
                }
                hasAny = true;
            }
        }
        return hasAny;
    }

    /** Does not wait for more input, because it may come from a program that is still running. */
    private static String peekAvailable(BufferedReader in) throws IOException {
        char[] characters = new char[PREVIEW_CHARACTERS];
        in.mark(PREVIEW_CHARACTERS + 1);
        int count = in.ready() ? in.read(characters) : 0;
        in.reset();
        return new String(characters, 0, Math.max(0, count));
    }

    /** The cells of the first rows, as far as they have arrived and are valid. The last row may be incomplete. */
    List<List<String>> preview() throws IOException {
        List<List<String>> rows = new ArrayList<>();
        try (JsonParser early = newParser(new StringReader(start))) {
            while (early.nextToken() != null) {
                rows.add(cells(early));
            }
        } catch (JacksonException e) {
            // reported when its row is read
        }
        return rows;
    }

    /** Skips blank lines, and returns the start of the next row. */
    private String peekRow(BufferedReader in) throws IOException {
        while (true) {
            in.mark(InputDestination.SMALL_BYTES + 1);
            StringBuilder row = new StringBuilder();
            Quotes quotes = new Quotes();
            int next = in.read();
            while (next >= 0
                    && row.length() < InputDestination.SMALL_BYTES - 1
                    && (quotes.contain((char) next) || (next != '\r' && next != '\n'))) {
                row.append((char) next);
                next = in.read();
            }
            in.reset();
            if ((next != '\r' && next != '\n') || !row.toString().isBlank()) {
                return row.toString();
            }
            in.readLine();
            line++;
        }
    }

    /** Null if the row has one column. */
    private @Nullable Character separatorOf(String row) throws IOException {
        Character found = null;
        Quotes quotes = new Quotes();
        for (int i = 0; i < row.length(); i++) {
            char next = row.charAt(i);
            if (!quotes.contain(next) && USUAL_SEPARATORS.indexOf(next) >= 0) {
                if (found != null && found != next) {
                    throw new IOException("choose the separator with --csv-separator: line " + line + " has both '"
                            + found + "' and '" + next + "'");
                }
                found = next;
            }
        }
        return found;
    }

    /** Follows the quotes of a row whose separator is not known yet. */
    private static final class Quotes {
        private boolean isOpen;
        private boolean canOpen = true;

        /** Whether the next character of the row is in quotes. */
        boolean contain(char next) {
            if (next == '"' && (isOpen || canOpen)) {
                isOpen = !isOpen;
                canOpen = true;
            } else {
                canOpen = USUAL_SEPARATORS.indexOf(next) >= 0 || (canOpen && next == ' ');
            }
            return isOpen;
        }
    }

    char separator() {
        return columnSeparator;
    }

    /** False if no separator was given, and the first row has none. */
    boolean knowsSeparator() {
        return knowsSeparator;
    }

    /**
     * The next row; null at the end.
     *
     * @throws IOException if the end of the row cannot be found
     */
    @Nullable
    Row next() throws IOException {
        bytesOfRow = 0;
        List<String> cells;
        try {
            if (parser.nextToken() == null) {
                return null;
            }
            cells = cells(parser);
        } catch (JacksonIOException e) {
            throw e.getCause();
        } catch (JacksonException e) {
            throw stopped("close each quote at the end of its column, and write a quote inside of quotes twice: "
                    + e.getOriginalMessage());
        }
        Row row = new Row(line++, cells);
        cells.forEach(cell -> line += LINE_END.matcher(cell).results().count());
        return row;
    }

    private List<String> cells(JsonParser from) throws IOException {
        List<String> cells = new ArrayList<>();
        while (from.nextToken() == JsonToken.VALUE_STRING) {
            if (cells.size() == COLUMNS_MAX) {
                throw stopped("a row has at most " + COLUMNS_MAX + " columns");
            }
            cells.add(from.getString());
        }
        return cells;
    }

    private IOException stopped(String cause) {
        return new IOException("line " + line + " and later lines were not sent: " + cause);
    }

    /** Ends the input before the parser holds a row that cannot be a record. */
    private final class RowLimit extends FilterReader {
        RowLimit(Reader in) {
            super(in);
        }

        @Override
        public int read(char[] into, int from, int length) throws IOException {
            // The parser reads ahead, and quotes around cells are not part of the record.
            long beyondSmall = bytesOfRow - InputDestination.SMALL_BYTES;
            if (beyondSmall > 0 && beyondSmall > to.recordBytesMax().getAsInt()) {
                throw stopped(to.tooLarge("the row has more than " + beyondSmall + " bytes") + "; or close its quote");
            }
            int count = super.read(into, from, length);
            bytesOfRow += Math.max(0, count);
            return count;
        }
    }
}
