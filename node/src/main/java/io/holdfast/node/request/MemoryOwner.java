package io.holdfast.node.request;

/**
 * The account for a client's memory: its user, or without a user its port.
 *
 * @param user empty for a port
 * @param port 0 for a user
 */
public record MemoryOwner(String user, int port) {
    public static MemoryOwner of(Principal sender, int port) {
        return sender.kind() == Principal.Kind.USER ? new MemoryOwner(sender.name(), 0) : new MemoryOwner("", port);
    }

    boolean isUser() {
        return !user.isEmpty();
    }
}
