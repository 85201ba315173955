package io.holdfast.cli.reference;

/** The generated part of a page. */
final class Markdown {
    private final StringBuilder text = new StringBuilder();

    Markdown paragraph(String paragraph) {
        text.append('\n').append(paragraph).append('\n');
        return this;
    }

    Markdown table(String... columns) {
        text.append('\n');
        row(columns);
        text.append("|---".repeat(columns.length)).append("|\n");
        return this;
    }

    void row(String... cells) {
        for (String cell : cells) {
            text.append("| ").append(cell.replace("|", "\\|")).append(' ');
        }
        text.append("|\n");
    }

    static String code(String text) {
        return text.isEmpty() ? "" : "`" + text + "`";
    }

    /** For text that was not written as Markdown. */
    static String escape(String text) {
        return text.replaceAll("[*<$]|__", "\\\\$0");
    }

    @Override
    public String toString() {
        return text.toString();
    }
}
