package io.holdfast.cli.input;

import com.google.common.base.CharMatcher;
import io.holdfast.cli.input.CsvOptions.DecimalMark;
import io.holdfast.node.schema.format.FieldKind;
import io.holdfast.node.schema.format.JsonText;
import io.holdfast.node.schema.format.SchemaException;
import java.math.BigDecimal;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.BooleanNode;
import tools.jackson.databind.node.DecimalNode;
import tools.jackson.databind.node.NullNode;
import tools.jackson.databind.node.StringNode;

/**
 * Converts cells to the kinds of value that a schema takes. A cell that is none of them stays text, and the schema says what it expects.
 *
 * @param mark null if the user has named none
 * @param separator of the columns. Spreadsheets take the semicolon where the comma is the decimal mark
 * @param hasDecimalPoints for each column whose mark is decided, whether {@code 1.234} is a fraction in it
 */
record CsvCells(@Nullable DecimalMark mark, char separator, Map<String, Boolean> hasDecimalPoints) {
    private static final Pattern WITH_POINT = number(".", ",");
    private static final Pattern WITH_COMMA = number(",", ".");
    private static final CharMatcher DIGITS = CharMatcher.inRange('0', '9');
    private static final Pattern DAY_FIRST = Pattern.compile("(?<d>\\d\\d?)\\.(?<m>\\d\\d?)\\.(?<y>\\d{4})");
    private static final Pattern YEAR_FIRST = Pattern.compile("(?<y>\\d{4})[-/.](?<m>\\d\\d?)[-/.](?<d>\\d\\d?)");

    CsvCells(@Nullable DecimalMark mark, char separator) {
        this(mark, separator, new HashMap<>());
    }

    private static Pattern number(String mark, String otherMark) {
        String grouped = "[1-9]\\d{0,2}(?<group>[" + otherMark + "'’\\h])\\d{3}(?:\\k<group>\\d{3}){0,30}";
        return Pattern.compile("(?<sign>[-+−]?)(?=[" + mark + "]?\\d)(?<whole>" + grouped + "|\\d{0,500})(?:[" + mark
                + "](?<fraction>\\d{0,500}))?(?<exponent>[eE][-+]?\\d{1,3})?");
    }

    /** Notes which decimal mark the cell proves for its column. A comma stays decided. */
    void learn(String column, String cell, Set<FieldKind> kinds) {
        if (takesNumbers(kinds) && CharMatcher.anyOf(".,").matchesAnyOf(cell)) {
            String text = CharMatcher.whitespace().trimFrom(cell);
            boolean fitsPoint = WITH_POINT.matcher(text).matches();
            if (fitsPoint != WITH_COMMA.matcher(text).matches()) {
                hasDecimalPoints.merge(column, fitsPoint, Boolean::logicalAnd);
            }
        }
    }

    /** Whether the cell is like {@code 1.234}, and only a later cell can show what it means. */
    boolean isUndecided(String column, String cell, Set<FieldKind> kinds) {
        if (mark != null || separator == ';' || hasDecimalPoints.containsKey(column) || !takesNumbers(kinds)) {
            return false;
        }
        String text = CharMatcher.whitespace().trimFrom(cell);
        return text.contains(".")
                && WITH_POINT.matcher(text).matches()
                && WITH_COMMA.matcher(text).matches();
    }

    /** Refuses the cells of this column that have two readings. */
    void giveUp(String column) {
        hasDecimalPoints.put(column, false);
    }

    private static boolean takesNumbers(Set<FieldKind> kinds) {
        return !kinds.contains(FieldKind.TEXT)
                && (kinds.contains(FieldKind.NUMBER) || kinds.contains(FieldKind.INTEGER));
    }

    /**
     * Absent if the field must be left out.
     *
     * @throws IllegalArgumentException if the cell has two readings
     */
    Optional<JsonNode> value(String column, String cell, Set<FieldKind> kinds) {
        if (kinds.contains(FieldKind.TEXT)) {
            return Optional.of(StringNode.valueOf(cell));
        }
        String text = CharMatcher.whitespace().trimFrom(cell);
        if (text.isEmpty()) {
            return kinds.contains(FieldKind.NULL) ? Optional.of(NullNode.getInstance()) : Optional.empty();
        }
        return number(column, text, kinds)
                .or(() -> kinds.contains(FieldKind.BOOLEAN) ? truth(text) : Optional.empty())
                .or(() -> kinds.contains(FieldKind.STRUCTURE) ? structure(text) : Optional.empty())
                .or(() -> kinds.contains(FieldKind.DATE) || kinds.contains(FieldKind.TIMESTAMP)
                        ? Optional.of(StringNode.valueOf(time(text)))
                        : Optional.of(StringNode.valueOf(cell)));
    }

    private Optional<JsonNode> number(String column, String text, Set<FieldKind> kinds) {
        boolean takesFractions = kinds.contains(FieldKind.NUMBER);
        if (!takesNumbers(kinds)) {
            return Optional.empty();
        }
        Optional<String> point = mark == DecimalMark.comma ? Optional.empty() : plain(WITH_POINT, text);
        Optional<String> comma = mark == DecimalMark.point ? Optional.empty() : plain(WITH_COMMA, text);
        if (point.isPresent()
                && comma.isPresent()
                && !point.equals(comma)
                && (separator == ';' || text.contains(",") || !hasDecimalPoints.getOrDefault(column, true))) {
            throw new IllegalArgumentException("give --decimal-mark point or comma: '" + text + "' in column '" + column
                    + "' can be " + point.get() + " or " + comma.get());
        }
        return point.or(() -> comma).map(number -> {
            if (takesFractions) {
                return JsonText.fraction(number);
            }
            if (number.contains("E")) {
                throw new IllegalArgumentException(
                        "save column '" + column + "' with all digits: '" + text + "' can be rounded");
            }
            return DecimalNode.valueOf(new BigDecimal(number.replaceFirst("\\.0+$", "")));
        });
    }

    private static Optional<String> plain(Pattern form, String text) {
        Matcher number = form.matcher(text);
        if (!number.matches()) {
            return Optional.empty();
        }
        String whole = DIGITS.retainFrom(number.group("whole"));
        String fraction = number.group("fraction");
        String exponent = number.group("exponent");
        return Optional.of(number.group("sign").replace("+", "").replace('−', '-')
                + (whole.isEmpty() ? "0" : whole)
                + (fraction == null || fraction.isEmpty() ? "" : "." + fraction)
                + (exponent == null ? "" : exponent.replace('e', 'E')));
    }

    private static Optional<JsonNode> truth(String text) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "true", "yes", "1" -> Optional.of(BooleanNode.TRUE);
            case "false", "no", "0" -> Optional.of(BooleanNode.FALSE);
            default -> Optional.empty();
        };
    }

    private static Optional<JsonNode> structure(String text) {
        try {
            return text.startsWith("[") || text.startsWith("{")
                    ? Optional.of(JsonText.readRecord(text))
                    : Optional.empty();
        } catch (SchemaException e) {
            return Optional.empty();
        }
    }

    /** In ISO 8601. With slashes before the year, either number can be the month. */
    private static String time(String text) {
        int blank = text.indexOf(' ');
        String day = blank < 0 ? text : text.substring(0, blank);
        Matcher date = DAY_FIRST.matcher(day);
        if (!date.matches() && !date.usePattern(YEAR_FIRST).reset().matches()) {
            return text;
        }
        return date.group("y") + "-" + twoDigits(date.group("m")) + "-" + twoDigits(date.group("d"))
                + (blank < 0 ? "" : "T" + text.substring(blank + 1));
    }

    private static String twoDigits(String number) {
        return number.length() == 1 ? "0" + number : number;
    }
}
