package io.holdfast.node.queue.letters;

import io.holdfast.consensus.Refusal;
import io.holdfast.v1.DeadLetterRange;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The start of a page of dead letters. The client keeps it as a token, so any node can answer for the next page.
 *
 * @param range fixed by the first page, so that new dead letters cannot make the pages endless
 * @param taken how many letters the pages before have redriven, or have planned to
 */
record DeadLetterCursor(DeadLetterRange range, long offset, long taken) {
    private static final Pattern TOKEN = Pattern.compile("(\\d{1,19})" + "-(\\d{1,18})".repeat(4));

    static DeadLetterCursor first(DeadLetterRange range) {
        return new DeadLetterCursor(range, range.getFromOffset(), 0);
    }

    static DeadLetterCursor parse(String token) {
        Matcher parts = TOKEN.matcher(token);
        if (!parts.matches()) {
            throw Refusal.invalid("use the page_token of the previous page: this one is invalid");
        }
        return new DeadLetterCursor(
                DeadLetterRange.newBuilder()
                        .setTopicId(Long.parseUnsignedLong(parts.group(1)))
                        .setFromOffset(Long.parseLong(parts.group(2)))
                        .setBeforeOffset(Long.parseLong(parts.group(3)))
                        .build(),
                Long.parseLong(parts.group(4)),
                Long.parseLong(parts.group(5)));
    }

    DeadLetterCursor at(long nextOffset) {
        return new DeadLetterCursor(range, nextOffset, taken);
    }

    boolean isAtEnd() {
        return offset >= range.getBeforeOffset();
    }

    /** Empty at the end. */
    String token() {
        return isAtEnd()
                ? ""
                : range.getTopicId() + "-" + range.getFromOffset() + "-" + range.getBeforeOffset() + "-" + offset + "-"
                        + taken;
    }
}
