package io.holdfast.chaos.scenario;

import io.holdfast.chaos.environment.Environment;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.NodeDescription;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.ReplicaDescription;
import io.holdfast.client.ReplicaRole;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** What a cluster must do while disks hang or are slow. It writes to topics of its own, with a partition for each node that runs. One thread. */
final class SickDiskChecks implements AutoCloseable {
    private static final Duration WRITES_CONTINUE = Duration.ofSeconds(15);
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    /** Several times as long as a node needs to become sick. */
    private static final Duration CALM = Duration.ofSeconds(20);
    /** A busy machine can cause an election, and the leadership then returns with a second one. */
    private static final int ELECTIONS_PER_PARTITION_MAX = 2;

    private final Environment environment;
    private final FaultLog log;
    private final HoldfastClient client;
    private final Producer producer;
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private List<Integer> running;
    private int topics;
    private String active = "";
    private String hibernated = "";

    SickDiskChecks(Environment environment, FaultLog log) {
        this.environment = environment;
        this.log = log;
        this.client = HoldfastClient.connect(environment.clients());
        this.producer = client.newProducer();
        this.running = environment.nodes();
    }

    /** A node that the metadata can do without, together with any other one. Needs four or five nodes. */
    int spareNode() {
        int voters = running.size() == 4 ? 3 : 5;
        List<NodeDescription> nodes = new ArrayList<>();
        ClusterView.await(voters + " voters on the metadata", PATIENCE, () -> {
            nodes.clear();
            nodes.addAll(client.cluster().describe().nodes());
            return nodes.stream().filter(NodeDescription::votesOnMetadata).count() == voters;
        });
        return Collections.min(nodes, Comparator.comparing(NodeDescription::votesOnMetadata))
                .id();
    }

    /** Waits until all others miss the node, so that new topics get no replica on it. */
    void awaitDead(int dead) {
        running = running.stream().filter(node -> node != dead).toList();
        ClusterView.await(
                "all nodes to miss node " + dead,
                PATIENCE,
                () -> running.stream()
                        .flatMap(node -> client.cluster().describe(environment.address(node)).nodes().stream())
                        .noneMatch(node -> node.id() == dead && node.reachable()));
    }

    List<Integer> running() {
        return running;
    }

    /** Creates a topic that has leaders, and one that has never been written to. */
    void prepare() throws ExecutionException, InterruptedException, TimeoutException {
        active = newTopic();
        hibernated = newTopic();
        write(PATIENCE, List.of(active));
    }

    /** Fails unless both topics and a new one take records in time. The fault has just begun. */
    void checkWritesContinue(int sick) throws ExecutionException, InterruptedException {
        long began = System.nanoTime();
        try {
            write(WRITES_CONTINUE, List.of(active, hibernated));
            String created = newTopic();
            write(WRITES_CONTINUE.minusNanos(System.nanoTime() - began), List.of(created));
        } catch (TimeoutException e) {
            throw new IllegalStateException(
                    "writes did not continue within " + WRITES_CONTINUE.toSeconds() + " s without node " + sick, e);
        }
        log.note(sick, "written-after-ms", TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began));
    }

    /**
     * Waits until the node and all others name its disk. It must lead no partition that can do without it, and its other pages must answer
     * too.
     */
    void awaitSick(int sick) throws IOException, InterruptedException {
        ClusterView.await(
                "all nodes to name the disk of node " + sick,
                PATIENCE,
                () -> running.stream()
                        .filter(node -> node != sick)
                        .map(node -> client.cluster().health(environment.address(node)))
                        .allMatch(health -> health.diskTroubles().containsKey(sick)
                                && health.notReady().containsKey(sick)));
        expect(sick, "/health/ready", 503, "the disk of ");
        expect(sick, "/health/live", 200, "live");
        expect(sick, "/metrics", 200, "holdfast_disk_sick 1");
        if (running.equals(environment.nodes())) {
            expect(sick, "/metrics", 200, "holdfast_partitions_leading 0");
        }
        ClusterView.await(
                "other leaders of " + active,
                WRITES_CONTINUE,
                () -> client.topics().partitions(active).stream().noneMatch(one -> one.leaderNode() == sick));
    }

    void awaitReady(int node) throws IOException {
        environment.awaitReady(node, PATIENCE);
    }

    /** Fails unless all nodes stay ready, and the partitions keep their leaders and take records. */
    void checkCalm() throws IOException, ExecutionException, InterruptedException, TimeoutException {
        long before = terms();
        long end = System.nanoTime() + CALM.toNanos();
        while (System.nanoTime() < end) {
            write(PATIENCE, List.of(active));
            for (int node : running) {
                expect(node, "/health/ready", 200, "ready");
            }
        }
        long elections = terms() - before;
        log.note(0, "elections", elections);
        if (elections > (long) ELECTIONS_PER_PARTITION_MAX * running.size()) {
            throw new IllegalStateException(elections + " elections in " + active + " while all disks were slow");
        }
    }

    /** The sum of the terms of the active topic's partitions. Waits until each has a leader. */
    private long terms() {
        List<ReplicaDescription> leaders = new ArrayList<>();
        ClusterView.await("the leaders of " + active, PATIENCE, () -> {
            leaders.clear();
            running.stream()
                    .flatMap(node -> client.cluster().describe(environment.address(node)).replicas().stream())
                    .filter(replica ->
                            replica.partition().topic().equals(active) && replica.role() == ReplicaRole.LEADER)
                    .forEach(leaders::add);
            return leaders.size() == running.size();
        });
        return leaders.stream().mapToLong(ReplicaDescription::term).sum();
    }

    /** Each attempt has another name, because one that fails may have created its topic. */
    private String newTopic() {
        ClusterView.await("a new topic", PATIENCE, () -> {
            client.topics().create("sick-disk-" + ++topics, running.size(), Scenario.NODES);
            return true;
        });
        return "sick-disk-" + topics;
    }

    private void write(Duration limit, List<String> to)
            throws ExecutionException, InterruptedException, TimeoutException {
        long end = System.nanoTime() + limit.toNanos();
        List<CompletableFuture<?>> sent = new ArrayList<>();
        for (String topic : to) {
            for (int partition = 0; partition < running.size(); partition++) {
                sent.add(producer.send(ProducerRecord.of(topic, partition, null, new byte[1])));
            }
        }
        CompletableFuture.allOf(sent.toArray(CompletableFuture[]::new))
                .get(end - System.nanoTime(), TimeUnit.NANOSECONDS);
    }

    private void expect(int node, String path, int status, String text) throws IOException, InterruptedException {
        HttpResponse<String> answer = http.send(
                HttpRequest.newBuilder(URI.create(environment.httpUrl(node) + path))
                        .timeout(WRITES_CONTINUE)
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        if (answer.statusCode() != status || !answer.body().contains(text)) {
            throw new IllegalStateException(path + " of node " + node + " must answer " + status + " with '" + text
                    + "', but answers " + answer.statusCode() + ": "
                    + answer.body().lines().findFirst().orElse(""));
        }
    }

    @Override
    public void close() {
        producer.close(Duration.ZERO);
        client.close();
    }
}
