package io.holdfast.cli.input;

import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** How to read CSV. */
public final class CsvOptions {
    @Option(
            names = "--key-column",
            paramLabel = "NAME",
            description = "For csv: the column that has the key. Default: records have no key.")
    @Nullable
    String keyColumn;

    @Option(
            names = "--columns",
            paramLabel = "NAME",
            split = ",",
            description = "For csv without a header: the names of the columns. Default: the first row has them.")
    @Nullable
    List<String> columns;

    @Option(
            names = "--csv-separator",
            paramLabel = "CHARACTER",
            converter = Separator.class,
            description = "For csv: the character between columns, or the word tab. Default: the comma, semicolon, tab"
                    + " or | of the first row.")
    @Nullable
    Character separator;

    @Option(
            names = "--decimal-mark",
            paramLabel = "MARK",
            description = "For csv with a schema: point or comma. Default: either, unless a number has two readings.")
    @Nullable
    DecimalMark decimalMark;

    enum DecimalMark {
        point,
        comma
    }

    public boolean isUsed() {
        return keyColumn != null || columns != null || separator != null || decimalMark != null;
    }

    public boolean hasKeyColumn() {
        return keyColumn != null;
    }

    static final class Separator implements ITypeConverter<Character> {
        @Override
        public Character convert(String text) {
            if (text.equalsIgnoreCase("tab") || text.equals("\\t")) {
                return '\t';
            }
            if (!text.matches(CsvRows.SEPARATOR)) {
                throw new TypeConversionException("'" + text + "' is not a separator such as , or ; or tab");
            }
            return text.charAt(0);
        }
    }
}
