package io.holdfast.node.request;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.v1.ErrorReason;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Limits the number of connections, and the heap that they hold without messages, such as for channels, consumers, subscriptions and streams. It does not
 * depend on what other shares have borrowed, because a consumer must be able to connect to free that. Any thread; this object's lock guards
 * all its parts.
 */
public final class ConnectionMemory {
    /** A connection with no more than this besides itself is ordinary. The others must leave memory for ordinary ones. */
    private static final int ORDINARY_BYTES = 32 << 10;

    private static final int FEW_CONNECTIONS = 1_000;

    private static final int TLS_BYTES = 6 << 10;
    /** One user leaves this part of a port's connections to others. */
    private static final int OTHER_USERS_PART = 16;

    private static final Level FOR_CONNECTIONS = new Level(95, 85);
    private static final Level FOR_ORDINARY = new Level(100, 90);
    private static final Level FOR_OTHERS = new Level(60, 45);
    private static final Duration RETRY = Duration.ofSeconds(1);

    /** For what belongs to no connection of a client. */
    public static final Account UNLIMITED = unlimited().port(0, 1, 0, false).accept();

    private final MemoryShare share;
    private final OwnedBytes held;

    /** In percent of the share. */
    private record Level(int ofNode, int ofOwner) {}

    public ConnectionMemory(MemoryShare share) {
        this.share = share;
        this.held = new OwnedBytes(share);
    }

    public MemoryShare share() {
        return share;
    }

    /** For connections that are no clients. */
    public static ConnectionMemory unlimited() {
        return new ConnectionMemory(MemoryShare.of(Long.MAX_VALUE));
    }

    /** @param connectionBytes the heap of one connection without TLS */
    public Port port(int number, int connectionsMax, int connectionBytes, boolean hasTls) {
        return new Port(number, connectionsMax, connectionBytes + (hasTls ? TLS_BYTES : 0));
    }

    /** The share also has the copies of the subscriptions of other nodes. */
    private boolean fits(MemoryOwner owner, long bytes, Level level) {
        long percent = share.bytesMax() / 100;
        return share.used() + bytes <= level.ofNode * percent && held.usedBy(owner) + bytes <= level.ofOwner * percent;
    }

    private static Refusal tooMany(String why) {
        return Refusal.later(
                ErrorReason.ERROR_REASON_QUOTA_EXCEEDED, "close other connections, or use another node: " + why, RETRY);
    }

    /** The connections of one port. */
    public final class Port {
        private final int number;
        private final int connectionsMax;
        private final int connectionBytes;
        private final Map<MemoryOwner, Integer> byUser = new HashMap<>();
        private final AtomicInteger connections = new AtomicInteger();

        private Port(int number, int connectionsMax, int connectionBytes) {
            this.number = number;
            this.connectionsMax = connectionsMax;
            this.connectionBytes = connectionBytes;
        }

        /** The caller closes the result, also if it is surplus. */
        public Account accept() {
            MemoryOwner owner = MemoryOwner.of(Principal.ANONYMOUS, number);
            synchronized (ConnectionMemory.this) {
                boolean hasRoom = connections.get() < connectionsMax && fits(owner, connectionBytes, FOR_CONNECTIONS);
                Account account = new Account(this, owner, !hasRoom);
                if (hasRoom) {
                    connections.incrementAndGet();
                    account.count(connectionBytes);
                }
                return account;
            }
        }

        /** Without surplus ones. */
        public int connections() {
            return connections.get();
        }
    }

    /** What one connection holds. It belongs to the first user who logs in, and until then to its port. */
    public final class Account {
        private final Port port;
        private final boolean isSurplus;
        private volatile MemoryOwner owner;
        private volatile @Nullable Runnable onRefused;
        private long bytes;
        private boolean isClosed;

        private Account(Port port, MemoryOwner owner, boolean isSurplus) {
            this.port = port;
            this.owner = owner;
            this.isSurplus = isSurplus;
        }

        /** Whether the node had no room for it. It only gets health checks and refusals, and must be closed soon. */
        public boolean isSurplus() {
            return isSurplus;
        }

        /** Whether its port has so many connections that each should have small buffers. */
        public boolean isOneOfMany() {
            return port.connections() > FEW_CONNECTIONS;
        }

        /** The task runs when a user is refused, whose connection would otherwise keep a place that is meant for others. */
        public void onRefused(Runnable task) {
            onRefused = task;
        }

        /** @throws Refusal QUOTA_EXCEEDED if the node has no room for the connection, or the rest is for other users */
        public void admit(Principal sender) {
            if (isSurplus) {
                throw tooMany("the node has as many as limits.connections and its heap permit");
            }
            if (sender.kind() == Principal.Kind.USER && !owner.isUser() && !giveTo(MemoryOwner.of(sender, 0))) {
                Runnable task = onRefused;
                onRefused = null;
                if (task != null) {
                    task.run();
                }
                throw tooMany("user '" + sender.name() + "' has most of the connections that the node permits");
            }
        }

        private boolean giveTo(MemoryOwner user) {
            synchronized (ConnectionMemory.this) {
                if (isClosed || owner.isUser()) {
                    return true;
                }
                int countMax = port.connectionsMax - port.connectionsMax / OTHER_USERS_PART;
                held.add(owner, -bytes);
                if (port.byUser.getOrDefault(user, 0) < countMax && fits(user, bytes, FOR_CONNECTIONS)) {
                    port.byUser.merge(user, 1, Integer::sum);
                    owner = user;
                }
                held.add(owner, bytes);
                return owner.isUser();
            }
        }

        /**
         * Takes memory for a channel, a consumer or the like. A connection can always have one.
         *
         * @throws Refusal OVERLOADED if there is none
         */
        public void take(long more) {
            synchronized (ConnectionMemory.this) {
                long own = isSurplus ? bytes : bytes - port.connectionBytes;
                boolean isOrdinary = own + more <= ORDINARY_BYTES;
                if (!(isOrdinary && own == 0) && !fits(owner, more, isOrdinary ? FOR_ORDINARY : FOR_OTHERS)) {
                    throw Refusal.later(
                            ErrorReason.ERROR_REASON_OVERLOADED,
                            "use fewer channels, consumers, subscriptions, calls or headers at a time: the node has no memory for more",
                            RETRY);
                }
                count(more);
            }
        }

        /** It has no effect after the close. */
        private void count(long more) {
            synchronized (ConnectionMemory.this) {
                if (!isClosed) {
                    bytes += more;
                    held.add(owner, more);
                }
            }
        }

        public void release(long less) {
            count(-less);
        }

        /** Releases everything. Call it once. */
        public void close() {
            synchronized (ConnectionMemory.this) {
                release(bytes);
                isClosed = true;
                port.byUser.computeIfPresent(owner, (user, count) -> count == 1 ? null : count - 1);
                if (!isSurplus) {
                    port.connections.decrementAndGet();
                }
            }
        }
    }
}
