package io.holdfast.text;

import java.util.HexFormat;

/**
 * Escapes each character that a terminal or a reader of logs would obey or hide instead of showing it: line ends, escape sequences, C1
 * controls, bidirectional controls and other invisible characters. The escapes are those of JSON, and a backslash stays as it is. So a line
 * of JSON keeps its meaning, and escaping twice changes nothing.
 */
public final class Printable {
    private static final int NON_JOINER = 0x200c;
    private static final int JOINER = 0x200d;
    private static final int DELETE = 0x7f;

    private Printable() {}

    /** The text on one line. */
    public static String of(String text) {
        if (isPlainAscii(text)) {
            return text;
        }
        StringBuilder shown = new StringBuilder(text.length());
        text.codePoints().forEach(point -> {
            if (isHidden(point) && !joins(shown, point)) {
                escape(point, shown);
            } else {
                shown.appendCodePoint(point);
            }
        });
        return shown.toString();
    }

    private static boolean isPlainAscii(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) < ' ' || text.charAt(i) >= DELETE) {
                return false;
            }
        }
        return true;
    }

    private static boolean isHidden(int point) {
        return switch (Character.getType(point)) {
            case Character.CONTROL,
                    Character.FORMAT,
                    Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR,
                    Character.SURROGATE -> true;
            default -> false;
        };
    }

    /** Joiners belong to the spelling of Persian, of Indic scripts and of emoji. After ASCII they only hide a difference. */
    private static boolean joins(StringBuilder before, int point) {
        return (point == JOINER || point == NON_JOINER)
                && !before.isEmpty()
                && before.charAt(before.length() - 1) > DELETE;
    }

    private static void escape(int point, StringBuilder shown) {
        for (char unit : Character.toChars(point)) {
            shown.append('\\')
                    .append(
                            switch (unit) {
                                case '\n' -> "n";
                                case '\r' -> "r";
                                case '\t' -> "t";
                                default -> "u" + HexFormat.of().toHexDigits(unit);
                            });
        }
    }
}
