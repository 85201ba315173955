package io.holdfast.chaos.memory;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static io.holdfast.chaos.RunningCluster.await;
import static io.holdfast.chaos.memory.ProtocolClients.NODE;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Joiner;
import com.google.common.base.Splitter;
import com.google.common.base.Stopwatch;
import com.google.common.collect.Lists;
import io.holdfast.chaos.TestCluster;
import io.holdfast.client.HoldfastClient;
import io.holdfast.node.ProtocolPlugin;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.ServiceLoader;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowingConsumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Slow clients neither end a node with default settings nor stall a well-behaved client. System properties that begin with
 * {@code holdfast.slow.} set the number of {@code clients} and the least {@code seconds} for which they stay. {@code protocols},
 * {@code behaviours} and {@code sizes} select a part of the matrix, and {@code patience} limits the seconds of each wait. With several
 * {@code nodes}, the first one forwards for all clients. Those of Kafka are then left out, because they need the leader.
 */
@EnabledOnOs(OS.LINUX)
@Tag("alone") // a thousand clients fill both processors, and the node has time limits for them
class SlowClientsIT {
    private static final int CLIENTS = Integer.getInteger("holdfast.slow.clients", 1_000);
    private static final int NODES = Integer.getInteger("holdfast.slow.nodes", 1);
    private static final int STAY_SECONDS = Integer.getInteger("holdfast.slow.seconds", 2);
    private static final Duration WAIT_MAX =
            Duration.ofSeconds(Long.getLong("holdfast.slow.patience", PATIENCE.toSeconds()));
    private static final String ALL = "ALL";
    private static final int LOG_LINES = 25;
    private static final long MIXED_PRESSURE_BYTES_MIN = 64 << 20;

    /** Less than the timeouts after which a node closes slow connections. */
    private static final long ROUND_TRIP_MS_MAX = 20_000;

    /** Null after a failure, so that the next test gets a new node. */
    private static TestCluster cluster;

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<ProtocolLoad> loads = new ArrayList<>();
    private final Stopwatch time = Stopwatch.createStarted();
    private String name;
    private MemoryWatch memory;
    private boolean keepsReconnecting = true;

    @AfterEach
    void stopThreads() {
        threads.shutdownNow();
    }

    @AfterAll
    static void stopNode() {
        if (cluster != null) {
            cluster.passed();
            cluster.close();
            cluster = null;
        }
    }

    @Test
    void shouldHaveClientsForEachGateway() {
        List<String> served = new ArrayList<>(List.of("http"));
        for (ProtocolPlugin plugin : ServiceLoader.load(ProtocolPlugin.class)) {
            plugin.ports().forEach(port -> served.add(port.gateway()));
            plugin.grpcPackages().forEach(name -> served.add(name.replaceAll("^google\\.|\\.v1$", "")));
        }

        assertThat(served)
                .contains("kafka", "pubsub")
                .isSubsetOf(Stream.of(ServedProtocol.values())
                        .flatMap(ServedProtocol::gateways)
                        .toList());
    }

    @ParameterizedTest
    @MethodSource("sizes")
    void shouldServeBesideAllKindsOfSlowClients(MessageSize size) throws IOException {
        // Only a few of the largest messages fit. A client that happens to connect amid a crowd waits with it.
        keepsReconnecting = size == MessageSize.SMALL;
        run(List.of(ServedProtocol.values()), List.of(Behaviour.values()), size);

        assertThat(memory.highestClientBytes()).as("the pressure").isGreaterThan(MIXED_PRESSURE_BYTES_MIN);
    }

    @ParameterizedTest
    @Tag("slow")
    @MethodSource("matrix")
    void shouldServeSoonBesideOneKindOfSlowClients(String protocol, Behaviour behaviour, MessageSize size)
            throws IOException {
        run(
                protocol.equals(ALL) ? List.of(ServedProtocol.values()) : List.of(ServedProtocol.valueOf(protocol)),
                List.of(behaviour),
                size);

        assertThat(loads).allMatch(load -> load.longestSmallMs() < ROUND_TRIP_MS_MAX, "served soon");
    }

    @Test
    @Tag("slow")
    void shouldServeTheLargestMessagesBesideAllKindsThatReconnect() throws IOException {
        run(List.of(ServedProtocol.values()), List.of(Behaviour.values()), MessageSize.LARGEST);
    }

    static Stream<Arguments> matrix() {
        List<String> protocols =
                selected("protocols", Stream.concat(Stream.of(ServedProtocol.values()), Stream.of(ALL)));
        return Lists.cartesianProduct(protocols, selected("behaviours", Stream.of(Behaviour.values())), sizes())
                .stream()
                .map(cell -> Arguments.of(cell.toArray()));
    }

    static List<String> sizes() {
        return selected("sizes", Stream.of(MessageSize.values()));
    }

    private static List<String> selected(String property, Stream<?> all) {
        String names = System.getProperty("holdfast.slow." + property);
        return names == null
                ? all.map(Object::toString).toList()
                : Splitter.on(',').splitToList(names.toUpperCase(Locale.ROOT));
    }

    private void run(List<ServedProtocol> protocols, List<Behaviour> behaviours, MessageSize size) throws IOException {
        startNode();
        name = protocols + " " + behaviours + " " + size;
        try (HoldfastClient client = cluster.connect()) {
            protocols.stream()
                    .filter(protocol -> NODES == 1 || protocol != ServedProtocol.KAFKA)
                    .forEach(protocol -> loads.add(new ProtocolLoad(cluster, client, protocol, size)));
            memory = new MemoryWatch(cluster);
            for (ProtocolLoad load : loads) {
                load.prepare(CLIENTS / loads.size(), behaviours);
            }

            serveBesideSlowClients(size);

            watchUntil("the gauges to return to idle", () -> memory.clientBytes() == 0);
            loads.forEach(ProtocolLoad::assertNothingLost);
            loads.forEach(load -> load.topics().forEach(client.topics()::delete));
            assertThat(log()).noneMatch(line -> line.matches(".*(OutOf\\w*MemoryError|LEAK:).*"));
        } catch (Exception | AssertionError e) {
            List<String> log = log();
            System.out.println(report(name + " failed: " + e));
            log.subList(Math.max(0, log.size() - LOG_LINES), log.size()).forEach(System.out::println);
            cluster.close();
            cluster = null;
            throw new AssertionError(name + ": " + e, e);
        }
    }

    private static void startNode() throws IOException {
        if (cluster == null) {
            // The collector of production: with it, a large array takes more than its size.
            cluster = TestCluster.startWithAllPorts(NODES, List.of("-Xmx512m", "-XX:-UseSerialGC", "-XX:+UseG1GC"));
        }
    }

    private void serveBesideSlowClients(MessageSize size) {
        try (SlowConnections connections = new SlowConnections()) {
            loads.forEach(load -> load.plans().forEach(connections::connect));
            sendUntil("all slow clients to ask", () -> all(ProtocolLoad::haveAllAsked));
            if (!keepsReconnecting) {
                connections.stopReconnecting();
            }
            Stopwatch stay = Stopwatch.createStarted();
            sendUntil("the slow clients to stay", () -> stay.elapsed(SECONDS) >= STAY_SECONDS);
            loads.forEach(load -> load.beginBulk(threads));
            sendUntil("the slow clients to take memory", () -> memory.highestClientBytes() >= size.pressureBytesMin);
            sendUntil("the many or largest messages", () -> all(ProtocolLoad::isBulkDone));
            if (size == MessageSize.SMALL) {
                sendUntil("messages for all kinds of readers", () -> all(ProtocolLoad::haveReadersReceived));
            }
            System.out.println(report(name));
        }
    }

    private boolean all(Predicate<ProtocolLoad> condition) {
        return loads.stream().allMatch(condition);
    }

    private void sendUntil(String what, BooleanSupplier condition) {
        await(what, WAIT_MAX.plusSeconds(STAY_SECONDS), () -> {
            boolean isLast = condition.getAsBoolean();
            inEachProtocol(ProtocolLoad::sendSmall);
            return isLast;
        });
    }

    /** Runs the well-behaved clients side by side. */
    private void inEachProtocol(ThrowingConsumer<ProtocolLoad> action) {
        List<CompletableFuture<Void>> running = loads.stream()
                .map(load -> CompletableFuture.runAsync(() -> action.accept(load), threads))
                .toList();
        watchUntil("the well-behaved clients", () -> {
            List<CompletableFuture<Void>> done =
                    running.stream().filter(CompletableFuture::isDone).toList();
            done.forEach(CompletableFuture::join);
            return done.size() == running.size();
        });
    }

    private void watchUntil(String what, BooleanSupplier condition) {
        await(what, WAIT_MAX, () -> {
            memory.check();
            return condition.getAsBoolean();
        });
    }

    private String report(String title) {
        return title + " after " + time + "\n" + Joiner.on('\n').join(loads) + "\n" + memory;
    }

    private static List<String> log() throws IOException {
        return Files.readAllLines(cluster.node(NODE).logFile(), ISO_8859_1);
    }
}
