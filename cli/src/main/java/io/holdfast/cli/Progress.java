package io.holdfast.cli;

import io.holdfast.text.Printable;

/** One line on standard error that is rewritten as work proceeds. Without a terminal, prints a new line for each change. */
public final class Progress {
    private static final long EVERY_NANOS = 200_000_000L;
    private static final long EVERY_NANOS_PLAIN = 2_000_000_000L;

    private final boolean terminal = System.console() != null;
    private long shownAt;
    private int width;
    private String printed = "";

    public synchronized void show(String text) {
        long now = System.nanoTime();
        if (now - shownAt < (terminal ? EVERY_NANOS : EVERY_NANOS_PLAIN)) {
            return;
        }
        shownAt = now;
        if (terminal) {
            String shown = Printable.of(text);
            Output.errorText("\r" + shown + " ".repeat(Math.max(0, width - shown.length())));
            width = shown.length();
        } else if (!text.equals(printed)) {
            printed = text;
            Output.error(text);
        }
    }

    /** Ends the line with this text. */
    public synchronized void done(String text) {
        clear();
        Output.error(text);
    }

    /** Removes the line from a terminal, to make room for other output. */
    public synchronized void clear() {
        if (terminal) {
            Output.errorText("\r" + " ".repeat(width) + "\r");
            width = 0;
        }
    }
}
