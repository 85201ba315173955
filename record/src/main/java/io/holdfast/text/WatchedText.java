package io.holdfast.text;

/** A text that reports each read of a character, so that its owner can end the match of a regular expression that takes too long. */
public final class WatchedText implements CharSequence {
    private final String text;
    private final Runnable beforeRead;

    /** @param beforeRead ends the match if it throws */
    public WatchedText(String text, Runnable beforeRead) {
        this.text = text;
        this.beforeRead = beforeRead;
    }

    @Override
    public char charAt(int index) {
        beforeRead.run();
        return text.charAt(index);
    }

    @Override
    public int length() {
        return text.length();
    }

    @Override
    public CharSequence subSequence(int start, int end) {
        return text.subSequence(start, end);
    }

    @Override
    public String toString() {
        return text;
    }
}
