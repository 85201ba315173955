package io.holdfast.subject;

/** A text is not a subject, or not a filter. The message begins with what to do, and has no control characters. */
public final class InvalidSubjectException extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    InvalidSubjectException(String message) {
        super(message);
    }
}
