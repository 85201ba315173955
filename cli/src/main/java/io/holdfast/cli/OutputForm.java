package io.holdfast.cli;

/** The values of {@code --output} for commands that print a table. */
public enum OutputForm {
    table,
    json
}
