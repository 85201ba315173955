package io.holdfast.node.config;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads numbers as people type them. Throws an {@link IllegalArgumentException} that names the text and the cause. */
public final class Numbers {
    /** An amount of a unit. */
    static final String AMOUNT = "\\d[\\d_]*(?:\\.\\d+)?";

    private static final Pattern WHOLE =
            Pattern.compile("([+-]?)(?:0x(\\p{XDigit}[\\p{XDigit}_]*)|0b([01][01_]*)|(\\d[\\d_]*))");
    private static final Pattern GROUPED = Pattern.compile("[1-9]\\d{0,2}([.,' ]\\d{3})+");

    private Numbers() {}

    /** Reads 1000, 1_000 and 0x3e8. Zeros in front have no meaning. */
    public static long whole(String text, long min, long max) {
        String clean = ValueParsing.clean(text);
        String wanted = "is not a whole number from " + min + " to " + max;
        Matcher parts = WHOLE.matcher(clean);
        if (!parts.matches()) {
            throw ValueParsing.wrong(text, wanted + (GROUPED.matcher(clean).matches() ? ": write only digits" : ""));
        }
        BigInteger number = parts.group(2) != null
                ? number(parts, 2, 16)
                : parts.group(3) != null ? number(parts, 3, 2) : number(parts, 4, 10);
        if (number.bitLength() >= Long.SIZE || number.longValue() < min || number.longValue() > max) {
            throw ValueParsing.wrong(text, wanted);
        }
        return number.longValue();
    }

    private static BigInteger number(Matcher parts, int digits, int radix) {
        return new BigInteger(parts.group(1) + parts.group(digits).replace("_", ""), radix);
    }

    static boolean isWhole(String clean) {
        return WHOLE.matcher(clean).matches();
    }

    /** @param amount matches {@link #AMOUNT} */
    static BigDecimal amount(String amount) {
        return new BigDecimal(amount.replace("_", ""));
    }

    /** Refuses an amount such as 1.500, which is a thousand times more in many countries. */
    static void checkNotGrouped(String amount, String text) {
        if (GROUPED.matcher(amount).matches()) {
            throw ValueParsing.wrong(
                    text, "is ambiguous: write " + amount.replace(".", "") + ", or " + amount + "0 for a fraction");
        }
    }
}
