package io.holdfast.node.request;

import io.holdfast.consensus.Refusal;
import io.holdfast.v1.ErrorReason;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ToIntFunction;

/** Counts the connections of each user to this node, in all protocols, and refuses those above the user's limit. Any thread. */
public final class UserConnections {
    private static final Duration RETRY = Duration.ofSeconds(1);

    private final Map<String, Integer> open = new ConcurrentHashMap<>();
    private volatile ToIntFunction<String> limitOf = user -> 0;

    /**
     * Sets the limits. Until then, there are none.
     *
     * @param limit of a user, by its name; 0 for no limit
     */
    public void limitBy(ToIntFunction<String> limit) {
        limitOf = limit;
    }

    public Connection opened() {
        return new Connection();
    }

    /** The connections of a user; for tests and messages. */
    int of(String user) {
        return open.getOrDefault(user, 0);
    }

    private static int oneMore(String user, int count, int limit) {
        if (limit > 0 && count >= limit) {
            throw Refusal.later(
                    ErrorReason.ERROR_REASON_QUOTA_EXCEEDED,
                    "close other connections, or ask an administrator for a higher limit: user '" + user + "' may have "
                            + limit + " connections to a node",
                    RETRY);
        }
        return count + 1;
    }

    /** A connection of a client. It counts for each user whose credentials arrive on it. */
    public final class Connection {
        private final Set<String> users = ConcurrentHashMap.newKeySet();
        private volatile Principal last = Principal.ANONYMOUS;
        /** Guarded by {@link #users}. */
        private boolean isClosed;

        /** Whose credentials arrived last. */
        public Principal lastUser() {
            return last;
        }

        /**
         * Counts the connection for a user, once.
         *
         * @throws Refusal QUOTA_EXCEEDED if the user has reached the limit
         */
        public void usedBy(Principal principal) {
            last = principal;
            String user = principal.name();
            if (principal.kind() != Principal.Kind.USER || users.contains(user)) {
                return;
            }
            int limit = limitOf.applyAsInt(user);
            synchronized (users) {
                // A user is added only once it is admitted: other calls on this connection pass as soon as they find
                // it.
                if (!isClosed && !users.contains(user)) {
                    open.compute(user, (name, count) -> oneMore(name, count == null ? 0 : count, limit));
                    users.add(user);
                }
            }
        }

        public void closed() {
            synchronized (users) {
                isClosed = true;
                users.forEach(user -> open.computeIfPresent(user, (name, count) -> count == 1 ? null : count - 1));
                users.clear();
            }
        }
    }
}
