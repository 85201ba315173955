package io.holdfast.bench.peer;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Sets;
import com.google.common.collect.Table;
import com.google.common.collect.TreeBasedTable;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** What the clients of bench/client-pauses.sh have sent and received, and how long each made no progress. Any thread. */
final class PauseTable {
    enum Role {
        SENDS,
        /** Each of these clients must get all messages. */
        READS,
        /** The clients of one name must get all messages together. */
        SHARES
    }

    /** By name, and by the node to which the client has connected first. */
    private final Table<String, Integer, Client> clients = TreeBasedTable.create();
    /** By destination. */
    private final SetMultimap<String, String> acknowledged = HashMultimap.create();
    /** By audience. */
    private final SetMultimap<String, String> received = HashMultimap.create();

    private boolean isMeasuring;
    private boolean hasEnded;

    private static final class Client {
        final String destination;
        final String audience;
        final Role role;
        long messages;
        long duplicates;
        long lastNanos;
        long pauseNanos;

        Client(String destination, String audience, Role role) {
            this.destination = destination;
            this.audience = audience;
            this.role = role;
        }

        void endPause() {
            long now = System.nanoTime();
            pauseNanos = Math.max(pauseNanos, now - lastNanos);
            lastNanos = now;
        }
    }

    /** The result takes the id of each message that was acknowledged to the client, or that it has received. */
    synchronized Consumer<String> add(String name, int node, Role role, String destination) {
        Client client = new Client(destination, role == Role.READS ? name + node : name, role);
        clients.put(name, node, client);
        return id -> note(client, id);
    }

    private synchronized void note(Client client, String id) {
        client.messages++;
        if (client.role == Role.SENDS) {
            if (!hasEnded) {
                acknowledged.put(client.destination, id);
            }
        } else if (!received.put(client.audience, id)) {
            client.duplicates++;
        }
        if (isMeasuring) {
            client.endPause();
        }
    }

    synchronized boolean haveAllBegun() {
        return clients.values().stream().allMatch(client -> client.messages > 0);
    }

    synchronized void begin() {
        isMeasuring = true;
        clients.values().forEach(client -> client.lastNanos = System.nanoTime());
    }

    /** Only the messages that were acknowledged until now must arrive. Pauses go on counting. */
    synchronized void end() {
        hasEnded = true;
    }

    synchronized boolean isComplete() {
        return clients.values().stream().allMatch(client -> missing(client).isEmpty());
    }

    private Set<String> missing(Client client) {
        return client.role == Role.SENDS
                ? Set.of()
                : Sets.difference(acknowledged.get(client.destination), received.get(client.audience));
    }

    synchronized void print(int killed) {
        if (isMeasuring) {
            clients.values().forEach(Client::endPause);
        }
        System.out.println(
                "| client | longest pause on the killed node, s | on the others | messages | lost | duplicates |");
        System.out.println("|---|--:|--:|--:|--:|--:|");
        clients.rowMap().forEach((name, byNode) -> {
            Map<Boolean, Double> seconds = new HashMap<>();
            byNode.forEach((node, client) ->
                    seconds.merge(node == killed, (double) client.pauseNanos / TimeUnit.SECONDS.toNanos(1), Math::max));
            System.out.printf(
                    Locale.ROOT,
                    "| %s | %.1f | %.1f | %d | %d | %d |%n",
                    name,
                    seconds.get(true),
                    seconds.get(false),
                    byNode.values().stream()
                            .mapToLong(client -> client.messages)
                            .sum(),
                    byNode.values().stream()
                            .flatMap(client -> missing(client).stream())
                            .distinct()
                            .count(),
                    byNode.values().stream()
                            .mapToLong(client -> client.duplicates)
                            .sum());
        });
    }
}
