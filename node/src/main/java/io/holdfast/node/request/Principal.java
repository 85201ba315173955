package io.holdfast.node.request;

/**
 * The sender of a request.
 *
 * @param name name of the user, or number of the node; empty for a client without credentials
 */
public record Principal(Kind kind, String name) {
    /** The kinds of senders. */
    public enum Kind {
        ANONYMOUS,
        USER,
        NODE
    }

    /** A client without credentials. */
    public static final Principal ANONYMOUS = new Principal(Kind.ANONYMOUS, "");

    public static Principal ofUser(String name) {
        return new Principal(Kind.USER, name);
    }

    /** A node of this cluster that makes a request on its own behalf. */
    public static Principal ofNode(int nodeId) {
        return new Principal(Kind.NODE, Integer.toString(nodeId));
    }

    /**
     * Parses the text that {@link #toString} returns.
     *
     * @throws IllegalArgumentException if the text is invalid
     */
    public static Principal parse(String text) {
        int colon = text.indexOf(':');
        return new Principal(Kind.valueOf(text.substring(0, Math.max(0, colon))), text.substring(colon + 1));
    }

    public boolean isNode() {
        return kind == Kind.NODE;
    }

    @Override
    public String toString() {
        return kind + ":" + name;
    }
}
