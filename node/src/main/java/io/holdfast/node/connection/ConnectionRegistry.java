package io.holdfast.node.connection;

import com.google.common.collect.Maps;
import com.google.common.collect.Streams;
import com.google.common.net.InetAddresses;
import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.record.WallClock;
import io.holdfast.v1.ClientIdentity;
import io.netty.channel.Channel;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The open connections of a node's clients, in the order of their ids. Any thread. */
public final class ConnectionRegistry {
    public static final long SAMPLE_MS = 5_000;

    private static final int IDS_PER_MS = 16;
    private static final Pattern ID = Pattern.compile("[0-9a-z]{1,13}-([1-9][0-9]{0,9})");

    private final int nodeId;
    private final MemoryShare memory;
    private final NavigableMap<String, ClientConnection> open = new ConcurrentSkipListMap<>();
    private final Map<String, Totals> byProtocol = new ConcurrentHashMap<>();
    private final AtomicLong lastNumber = new AtomicLong();
    private long sampledNanos = System.nanoTime();

    /** @param traffic as of the last sample, with that of closed connections */
    record Totals(AtomicInteger connections, Traffic traffic) {}

    public ConnectionRegistry(int nodeId, MemoryShare memory) {
        this.nodeId = nodeId;
        this.memory = memory;
    }

    /** The node of a connection; 0 if the text is no id. */
    public static int nodeOf(String id) {
        Matcher parts = ID.matcher(id);
        return parts.matches() ? (int) Long.parseLong(parts.group(1)) : 0;
    }

    /** Lists a connection until it closes. One that is listed only changes its protocol. */
    public void add(Channel channel, String protocol) {
        if (channel.attr(ClientConnection.OF_CHANNEL).get() != null) {
            ClientConnection.of(channel).setProtocol(protocol);
            return;
        }
        ClientIdentity identity = ClientIdentity.newBuilder()
                .setConnectionId(nextId())
                .setNodeId(nodeId)
                .setProtocol(protocol)
                .setAddress(text(channel.remoteAddress()))
                .setLocalAddress(text(channel.localAddress()))
                .build();
        ClientConnection connection = new ClientConnection(this, channel, identity, memory);
        channel.attr(ClientConnection.OF_CHANNEL).set(connection);
        totals(protocol).connections.incrementAndGet();
        open.put(connection.id(), connection);
        channel.closeFuture().addListener(done -> {
            open.remove(connection.id());
            connection.closed();
        });
    }

    /** It begins with the time. So ids sort by age, and an id from before a restart names no other client. */
    private String nextId() {
        long number =
                lastNumber.accumulateAndGet(WallClock.millis() * IDS_PER_MS, (last, now) -> Math.max(last + 1, now));
        return Long.toString(number, Character.MAX_RADIX) + "-" + Integer.toUnsignedString(nodeId);
    }

    private static String text(@Nullable SocketAddress address) {
        return address instanceof InetSocketAddress socket
                ? InetAddresses.toUriString(socket.getAddress()) + ":" + socket.getPort()
                : "";
    }

    /** The metrics have this protocol before its first client connects. */
    public void addProtocol(String protocol) {
        totals(protocol);
    }

    Totals totals(String protocol) {
        return byProtocol.computeIfAbsent(protocol, name -> new Totals(new AtomicInteger(), new Traffic()));
    }

    public @Nullable ClientConnection get(String id) {
        return open.get(id);
    }

    /** Those with this id or a later one. It reads only as many as its caller takes. */
    public Stream<ClientConnection> from(String id) {
        // The stream of the collection would count its elements first.
        return Streams.stream(open.tailMap(id, true).values().iterator());
    }

    /** Connections by protocol. */
    public Map<String, Integer> counts() {
        return new TreeMap<>(Maps.transformValues(byProtocol, totals -> totals.connections.get()));
    }

    public int count() {
        return counts().values().stream().mapToInt(Integer::intValue).sum();
    }

    /** Measures rates and progress. Call it every {@link #SAMPLE_MS}. */
    public synchronized void sample() {
        long nowNanos = System.nanoTime();
        double seconds = Math.max(0.001, (nowNanos - sampledNanos) / 1e9);
        sampledNanos = nowNanos;
        long nowMs = WallClock.millis();
        open.values().forEach(connection -> connection.sample(nowMs, seconds));
    }
}
