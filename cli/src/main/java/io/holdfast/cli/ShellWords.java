package io.holdfast.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.text.Printable;
import java.util.HexFormat;
import java.util.regex.Pattern;

/** Puts users' text into a suggested command. */
public final class ShellWords {
    private static final Pattern PLAIN = Pattern.compile("[\\w.,:/@+-]+");

    private ShellWords() {}

    /** One printable word that a shell reads as exactly this text. */
    public static String quote(String text) {
        if (PLAIN.matcher(text).matches()) {
            return text;
        }
        if (Printable.of(text).equals(text)) {
            return "'" + text.replace("'", "'\\''") + "'";
        }
        StringBuilder word = new StringBuilder("$'");
        for (byte one : text.getBytes(UTF_8)) {
            if (one >= ' ' && one <= '~' && one != '\'' && one != '\\' && one != '!') {
                word.append((char) one);
            } else {
                word.append("\\x").append(HexFormat.of().toHexDigits(one));
            }
        }
        return word.append('\'').toString();
    }
}
