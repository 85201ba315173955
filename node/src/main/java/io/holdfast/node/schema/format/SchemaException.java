package io.holdfast.node.schema.format;

/** A schema is invalid or exceeds a limit, or a record does not match its schema. The message is for the user. */
public final class SchemaException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public SchemaException(String message) {
        super(message);
    }

    public SchemaException(String message, Throwable cause) {
        super(message, cause);
    }
}
