package io.holdfast.chaos;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static io.holdfast.chaos.RunningCluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.BiMap;
import com.google.common.collect.HashBiMap;
import com.google.common.collect.Iterables;
import com.google.common.collect.Sets;
import com.google.common.collect.Streams;
import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.holdfast.client.Position;
import io.holdfast.v1.LogServiceGrpc;
import io.holdfast.v1.PublishRequest;
import io.holdfast.v1.PublishResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Two sites of three nodes each, under load: kills, a cut link, and both kinds of promotion with their ways back. */
@Timeout(1200)
class MirrorChaosIT {
    private static final String TOPIC = "orders";
    private static final int PARTITIONS = 4;

    private final Map<String, String> acknowledged = new ConcurrentHashMap<>();
    private final AtomicLong numbers = new AtomicLong();
    private final List<CuttableLink> links = new ArrayList<>();

    @TempDir
    Path folder;

    @AfterEach
    void closeLinks() throws IOException {
        for (CuttableLink link : links) {
            link.close();
        }
    }

    @Test
    void shouldContinueAfterTheKillOfTheMirror() throws Exception {
        try (MirrorSite first = new MirrorSite(EmbeddedCluster.start(3, List.of()));
                MirrorSite second = new MirrorSite(EmbeddedCluster.start(3, List.of()));
                DocumentedShell shell = new DocumentedShell(folder)) {
            first.client().topics().create(TOPIC, PARTITIONS, 3);
            try (var load = load(first)) {
                DocumentedShell.Job mirror = shell.start(
                        "exec holdfast mirror run orders -a " + second.address() + " --from " + first.address());
                awaitGrowth(second);
                mirror.process().destroyForcibly().waitFor();
                second.promote(first, TOPIC);
            }
            compare(first, second, List.of());
        }
    }

    @ParameterizedTest
    @Tag("slow")
    @ValueSource(strings = {"ratis", "shared"})
    void shouldKeepEachRecordAtItsOffset(String engine) throws Exception {
        List<String> settings = List.of("partitions:", "  engine: " + engine);
        try (MirrorSite first = new MirrorSite(TestCluster.start(3, settings));
                MirrorSite second = new MirrorSite(TestCluster.start(3, settings));
                DocumentedShell shell = new DocumentedShell(folder)) {
            putBehindLinks((TestCluster) first.cluster());
            String line = "exec holdfast mirror run orders -a " + second.address() + " --from "
                    + links.stream().map(CuttableLink::address).collect(Collectors.joining(","));
            first.client().topics().create(TOPIC, PARTITIONS, 3);
            DocumentedShell.Job mirror = shell.start(line);
            try (var load = load(first)) {
                for (int partition = 0; partition < 2; partition++) {
                    awaitGrowth(second);
                    mirror.process().destroyForcibly().waitFor();
                    mirror = shell.start(line);
                    killLeader(first, partition, second);
                    killLeader(second, partition, second);
                }
                links.forEach(CuttableLink::cut);
                second.awaitProgress(TOPIC, one -> one.problem().contains("cannot read the source"));
                mendLinks();
                awaitGrowth(second);
                second.promote(first, TOPIC);
            }
            compare(first, second, List.of());
            try (var load = load(second)) {
                awaitGrowth(second);
                first.promote(second, TOPIC);
            }
            compare(first, second, List.of());

            failOverAndBack(first, second);
            mirror.checkRuns();
            System.out.println(engine + ": " + acknowledged.size() + " records acknowledged. The last mirror said:\n"
                    + mirror.printed());
        }
    }

    /** The nodes advertise the links, or the mirror would learn their own addresses. */
    private void putBehindLinks(TestCluster nodes) throws IOException {
        for (int id = 1; id <= 3; id++) {
            links.add(new CuttableLink(nodes.address(id)));
            nodes.node(id).kill();
            nodes.node(id)
                    .setLauncher(
                            List.of(),
                            Map.of("HOLDFAST_ADVERTISE_API", links.get(id - 1).address()));
        }
        nodes.startAll();
    }

    private void failOverAndBack(MirrorSite first, MirrorSite second) throws Exception {
        Path saved = folder.resolve("saved.json");
        try (var load = load(first)) {
            awaitGrowth(second);
            links.forEach(CuttableLink::cut);
            int before = acknowledged.size();
            await("records behind the cut", PATIENCE, () -> acknowledged.size() > before + 500);
            second.run(0, "mirror promote orders --force");
            mendLinks();
            try (var other = load(second)) {
                killLeader(second, 0, second);
                first.run(0, "mirror demote orders --save " + saved + " --from " + second.address());
                killLeader(first, 0, second);
                first.promote(second, TOPIC);
            }
        }
        try (var mirror = second.mirror(first, TOPIC)) {
            second.awaitEqual(first, TOPIC);
        }
        assertThat(Files.readAllLines(saved)).isNotEmpty();
        compare(first, second, Files.readAllLines(saved));
    }

    private void mendLinks() throws IOException {
        for (CuttableLink link : links) {
            link.mend();
        }
    }

    private static void killLeader(MirrorSite site, int partition, MirrorSite watched) throws IOException {
        awaitGrowth(watched);
        TestCluster nodes = (TestCluster) site.cluster();
        int leader = nodes.leaderOf(site.client(), TOPIC, partition);
        nodes.node(leader).kill();
        awaitGrowth(watched);
        nodes.restart(leader);
    }

    private static void awaitGrowth(MirrorSite site) {
        await("the topic", PATIENCE, () -> !site.client().mirrors().list().isEmpty());
        List<Long> before = site.client().topics().offsets(TOPIC, Position.latest());
        await(
                "records in all partitions",
                PATIENCE,
                () -> Streams.zip(
                                before.stream(),
                                site.client().topics().offsets(TOPIC, Position.latest()).stream(),
                                (old, now) -> now - old)
                        .allMatch(more -> more > 100));
    }

    /** It bypasses the links. */
    private AutoCloseable load(MirrorSite site) {
        ScheduledExecutorService timer = Executors.newScheduledThreadPool(PARTITIONS);
        IntStream.range(0, PARTITIONS)
                .forEach(p -> timer.scheduleWithFixedDelay(() -> publish(site, p), 0, 100, TimeUnit.MILLISECONDS));
        return () -> {
            timer.shutdown();
            timer.awaitTermination(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        };
    }

    private void publish(MirrorSite site, int partition) {
        long call = numbers.incrementAndGet();
        PublishRequest.Builder request =
                PublishRequest.newBuilder().setTopic(TOPIC).setPartition(partition);
        IntStream.range(0, 20)
                .forEach(i -> request.addRecordsBuilder().setValue(ByteString.copyFromUtf8(call + "." + i)));
        try {
            List<PublishResult> results = LogServiceGrpc.newBlockingStub(
                            site.cluster().channel(1 + (int) (call % 3)))
                    .withDeadlineAfter(5, TimeUnit.SECONDS)
                    .publish(request.build())
                    .getResultsList();
            IntStream.range(0, results.size())
                    .filter(i -> !results.get(i).hasError())
                    .forEach(i -> acknowledged.put(
                            call + "." + i, partition + "@" + results.get(i).getOffset()));
        } catch (StatusRuntimeException e) {
            // These records are not acknowledged, so both outcomes are right.
        }
    }

    private void compare(MirrorSite first, MirrorSite second, List<String> saved) throws IOException {
        List<String> log = first.log(TOPIC);
        assertThat(second.log(TOPIC)).isEqualTo(log);
        BiMap<String, String> places = HashBiMap.create(); // it refuses a second value for an offset
        ObjectMapper json = new ObjectMapper();
        for (String line : Iterables.concat(log, saved)) {
            JsonNode record = json.readTree(line);
            assertThat(places.put(record.get("value").asString(), record.get("partition") + "@" + record.get("offset")))
                    .as("an earlier copy")
                    .isNull();
        }
        assertThat(Sets.difference(acknowledged.entrySet(), places.entrySet()))
                .as("lost or moved")
                .isEmpty();
    }
}
