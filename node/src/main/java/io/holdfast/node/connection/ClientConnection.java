package io.holdfast.node.connection;

import com.google.protobuf.util.Durations;
import com.google.protobuf.util.Timestamps;
import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.record.Truncation;
import io.holdfast.record.WallClock;
import io.holdfast.v1.ClientIdentity;
import io.holdfast.v1.ConnectionStatus;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.AttributeKey;
import java.util.IntSummaryStatistics;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/** A client's connection in the registry. Any thread; no method blocks. */
public final class ClientConnection {
    /** Longer names and libraries of clients are cut. */
    public static final int NAME_CHARACTERS_MAX = 200;
    /** For requests that come from no client. It lists nothing. */
    public static final ClientConnection NONE = new ClientConnection();

    static final AttributeKey<ClientConnection> OF_CHANNEL = AttributeKey.valueOf("holdfast.client");
    /** A client that hangs never confirms the notice of its protocol. */
    private static final int NOTICE_MS = 1_000;

    private final @Nullable ConnectionRegistry registry;
    private final @Nullable Channel channel;
    private final long connectMs = WallClock.millis();
    private final Traffic traffic = new Traffic();
    private final ClientConsumers consumers;
    private final AtomicInteger blockingHandlers = new AtomicInteger();

    private volatile ClientIdentity identity;
    /** Null if the protocol has no notice. */
    private volatile @Nullable Consumer<String> closeNotice;

    private volatile IntSupplier channelCount = () -> 0;
    private volatile OptionalInt headerBytesMax = OptionalInt.empty();
    private volatile boolean callsApi = true;
    /** Since when bytes have waited for the client without progress; 0 if none do. */
    private volatile long unreadSinceMs;
    // Guarded by this object.
    private long takenBytes;
    private boolean isClosed;

    private ClientConnection() {
        registry = null;
        channel = null;
        identity = ClientIdentity.getDefaultInstance();
        callsApi = false;
        consumers = new ClientConsumers(this, MemoryShare.of(0));
        consumers.close();
    }

    ClientConnection(ConnectionRegistry registry, Channel channel, ClientIdentity identity, MemoryShare memory) {
        this.registry = registry;
        this.channel = channel;
        this.identity = identity;
        consumers = new ClientConsumers(this, memory);
        channel.pipeline().addFirst(traffic.byteCounter());
    }

    public static ClientConnection of(Channel channel) {
        return Objects.requireNonNullElse(channel.attr(OF_CHANNEL).get(), NONE);
    }

    /** A name as the registry keeps it. */
    public static String shortened(String name) {
        return Truncation.cut(name, NAME_CHARACTERS_MAX);
    }

    public String id() {
        return identity.getConnectionId();
    }

    public ClientIdentity identity() {
        return identity;
    }

    public ClientConsumers consumers() {
        return consumers;
    }

    /** The size of the largest list of headers that the client takes, if it has announced one in HTTP/2. */
    public OptionalInt headerBytesMax() {
        return headerBytesMax;
    }

    // ---- what protocols report

    /** For a port that serves several protocols. */
    public void setProtocol(String protocol) {
        if (registry != null && !protocol.equals(identity.getProtocol())) {
            synchronized (this) {
                if (!isClosed) {
                    registry.totals(identity.getProtocol()).connections().decrementAndGet();
                    registry.totals(protocol).connections().incrementAndGet();
                    identity = identity.toBuilder().setProtocol(protocol).build();
                }
            }
        }
    }

    public void setUser(String user) {
        set(identity.getUser(), user, ClientIdentity.Builder::setUser);
    }

    public void setName(String name) {
        set(identity.getName(), shortened(name), ClientIdentity.Builder::setName);
    }

    public void setLibrary(String library) {
        set(identity.getLibrary(), shortened(library.strip()), ClientIdentity.Builder::setLibrary);
    }

    public void setHeaderBytesMax(int bytes) {
        if (registry != null) {
            headerBytesMax = OptionalInt.of(bytes);
        }
    }

    /** For AMQP and STOMP. */
    public void setSession(String namespace, IntSupplier channels) {
        if (registry != null) {
            channelCount = channels;
        }
        set(identity.getNamespace(), namespace, ClientIdentity.Builder::setNamespace);
    }

    private void set(
            String known, String value, BiFunction<ClientIdentity.Builder, String, ClientIdentity.Builder> field) {
        if (registry != null && !value.isEmpty() && !value.equals(known)) {
            synchronized (this) {
                identity = field.apply(identity.toBuilder(), value).build();
            }
        }
    }

    /**
     * A gateway has taken over the connection, and counts its messages.
     *
     * @param notice tells the client why an operator closes the connection; null if the protocol cannot
     */
    public void servedByGateway(@Nullable Consumer<String> notice) {
        if (registry != null) {
            callsApi = false;
            closeNotice = notice;
        }
    }

    /** Whether each request of the client is a call of the API, which it could as well send on another connection. */
    public boolean callsApi() {
        return callsApi;
    }

    /** Counts the consumers that have records, and whose handlers can keep the client from answering a ping. They have timeouts of their own. */
    public void countBlockingHandlers(int change) {
        blockingHandlers.addAndGet(change);
    }

    public boolean mayBeSilent() {
        return blockingHandlers.get() > 0;
    }

    public void countPublished(long messages) {
        traffic.published().add(messages);
    }

    public void countDelivered(long messages) {
        traffic.delivered().add(messages);
    }

    // ---- for the registry

    void sample(long nowMs, double seconds) {
        sampleTraffic(nowMs, seconds);
        consumers.all().forEach(consumer -> consumer.sample(nowMs, seconds));
    }

    private synchronized void sampleTraffic(long nowMs, double seconds) {
        ChannelOutboundBuffer waiting = Objects.requireNonNull(channel).unsafe().outboundBuffer();
        long unread = waiting == null ? 0 : waiting.totalPendingWriteBytes();
        long taken = traffic.sentBytes().total() - unread; // further writes, such as pings, are no progress
        if (unread == 0 || taken > takenBytes) {
            unreadSinceMs = 0;
        } else if (unreadSinceMs == 0) {
            unreadSinceMs = nowMs - (long) (1_000 * seconds);
        }
        takenBytes = taken;
        traffic.sampleInto(totals().traffic(), seconds);
    }

    private ConnectionRegistry.Totals totals() {
        return Objects.requireNonNull(registry).totals(identity.getProtocol());
    }

    void closed() {
        synchronized (this) {
            isClosed = true;
            traffic.sampleInto(totals().traffic(), 1);
            totals().connections().decrementAndGet();
        }
        consumers.close();
    }

    // ---- for operators

    /** For how long a consumer has made no progress, or the client has not read; -1 if nothing waits for it. */
    public long stalledMs(long nowMs) {
        long sinceMs = unreadSinceMs;
        long longest = sinceMs == 0 ? -1 : Math.max(0, nowMs - sinceMs);
        for (ClientConsumer consumer : consumers.all()) {
            longest = Math.max(longest, consumer.stalledMs(nowMs));
        }
        return longest;
    }

    public ConnectionStatus status(long nowMs) {
        IntSummaryStatistics held =
                consumers.all().stream().mapToInt(ClientConsumer::heldCount).summaryStatistics();
        ConnectionStatus.Builder status = ConnectionStatus.newBuilder()
                .setClient(identity)
                .setConnectTime(Timestamps.fromMillis(connectMs))
                .setEncrypted(Objects.requireNonNull(channel).pipeline().get(SslHandler.class) != null)
                .setReceivedBytes(traffic.receivedBytes().status())
                .setSentBytes(traffic.sentBytes().status())
                .setPublished(traffic.published().status())
                .setDelivered(traffic.delivered().status())
                .setConsumerCount((int) held.getCount())
                .setSubscriptionCount(consumers.subscriptionCount())
                .setChannelCount(channelCount.getAsInt())
                .setMoreConsumers(consumers.isIncomplete(nowMs));
        if (held.getMin() != HeldRecords.UNKNOWN && !status.getMoreConsumers()) {
            status.setHeld(held.getSum());
        }
        long stalledMs = stalledMs(nowMs);
        return (stalledMs < 0 ? status : status.setStalledFor(Durations.fromMillis(stalledMs))).build();
    }

    /** Takes from the consumers what they hold, and closes the connection. Completes when it has closed. */
    public CompletableFuture<Void> close(String reason) {
        Channel socket = Objects.requireNonNull(channel);
        Consumer<String> notice = closeNotice;
        CompletableFuture<Void> closed = new CompletableFuture<>();
        socket.closeFuture().addListener(done -> closed.complete(null));
        try {
            consumers.all().forEach(ClientConsumer::evict);
            if (notice != null) {
                notice.accept(reason);
            }
        } finally {
            // Without the handlers: those of gRPC and TLS would wait for the client.
            socket.eventLoop()
                    .schedule(
                            () -> socket.unsafe().close(socket.voidPromise()),
                            notice == null ? 0 : NOTICE_MS,
                            TimeUnit.MILLISECONDS);
        }
        return closed;
    }
}
