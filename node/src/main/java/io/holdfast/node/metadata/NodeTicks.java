package io.holdfast.node.metadata;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.consensus.raft.Peer;
import io.holdfast.internal.v1.NodeTick;
import io.holdfast.internal.v1.TicksRow;
import io.holdfast.storage.state.StateTables;
import io.holdfast.storage.state.StateTables.Table;
import io.holdfast.storage.state.StateTables.Update;
import java.io.IOException;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BinaryOperator;

/**
 * The tick of this node, and the highest one that it has heard from each other node. A node flushes a tick before it tells anyone, so no
 * crash leaves it with a lower one than the others know. Only old files do. Stored in the state tables. One thread changes it; any thread
 * may read it.
 */
final class NodeTicks {
    private static final byte[] KEY = "ticks".getBytes(UTF_8);

    private final StateTables tables;
    private final NodeIdentity identity;
    private volatile TicksRow row;

    /** The node must have its cluster. A recovery gives it another cluster id, and all ticks then begin again. */
    NodeTicks(StateTables tables, NodeIdentity identity) throws IOException {
        this.tables = tables;
        this.identity = identity;
        byte[] bytes = tables.get(Table.NODE, KEY);
        TicksRow stored = bytes == null ? TicksRow.getDefaultInstance() : TicksRow.parseFrom(bytes);
        TicksRow.Builder now = stored.getClusterId().equals(identity.clusterId())
                ? stored.toBuilder()
                : TicksRow.newBuilder().setClusterId(identity.clusterId());
        now.getOwnBuilder()
                .setNodeId(identity.self().getNodeId())
                .setIncarnation(identity.self().getIncarnation())
                .setNodeAddress(identity.self().getNodeAddress());
        row = now.build();
    }

    TicksRow row() {
        return row;
    }

    /** Whether another node has ever named a higher tick of this node than its files have. */
    boolean isBehind() {
        return row.getReached() > row.getOwn().getTick();
    }

    /** Whether a node now has a lower tick than this one has heard from it. */
    boolean findsBehind(NodeTick other) {
        return other.getTick() < known(row, other);
    }

    /** Stores it if these nodes know a higher tick of this node. So a restart does not make the node forget that. */
    void compare(List<TicksRow> others) throws IOException {
        long reached = others.stream()
                .mapToLong(other -> known(other, row.getOwn()))
                .max()
                .orElse(0);
        if (reached > Math.max(row.getReached(), row.getOwn().getTick())) {
            store(row.toBuilder().setReached(reached));
        }
    }

    /** Stores the ticks of these nodes, and raises the tick of this one. */
    void advance(List<TicksRow> others) throws IOException {
        Map<String, NodeTick> highest = new LinkedHashMap<>();
        row.getOthersList().forEach(node -> highest.put(name(node), node));
        for (TicksRow other : others) {
            highest.merge(
                    name(other.getOwn()),
                    other.getOwn(),
                    BinaryOperator.maxBy(Comparator.comparingLong(NodeTick::getTick)));
        }
        highest.keySet().removeIf(identity::isRemoved);
        TicksRow.Builder next = row.toBuilder().clearOthers().addAllOthers(highest.values());
        next.getOwnBuilder().setTick(row.getOwn().getTick() + 1);
        store(next);
    }

    /** Declares the files to be current. */
    void accept() throws IOException {
        TicksRow.Builder next = row.toBuilder().clearReached();
        next.getOwnBuilder().setTick(row.getReached());
        store(next);
    }

    private void store(TicksRow.Builder next) throws IOException {
        TicksRow built = next.build();
        tables.write(new Update().put(Table.NODE, KEY, built.toByteArray()));
        row = built;
    }

    private static long known(TicksRow by, NodeTick of) {
        return by.getOthersList().stream()
                .filter(node -> name(node).equals(name(of)))
                .mapToLong(NodeTick::getTick)
                .findAny()
                .orElse(0);
    }

    private static String name(NodeTick node) {
        return new Peer(node.getNodeId(), node.getIncarnation(), "").name();
    }
}
