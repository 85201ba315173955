package io.holdfast.cli.quickstart;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.cli.Arguments;
import io.holdfast.cli.Output;
import io.holdfast.cli.Progress;
import io.holdfast.cli.local.LocalCluster;
import io.holdfast.cli.local.LocalNode;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.PartitionDescription;
import io.holdfast.client.Position;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.ProducerSettings;
import io.holdfast.client.Reader;
import io.holdfast.client.ReaderSettings;
import io.holdfast.client.ReceivedRecord;
import io.holdfast.client.ReplicaDescription;
import io.holdfast.client.ReplicaRole;
import io.holdfast.text.TextEncoding;
import io.holdfast.text.TextFile;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Demonstrates a failover: see {@link #call}. */
@Command(
        name = "quickstart",
        description = {
            "Demonstrates a failover on this machine: starts three nodes, sends a real file, kills a leader with"
                    + " SIGKILL meanwhile, reads all records back, restarts the node, and prints a report.",
            "",
            "Exit code 0 only if no acknowledged record was lost or duplicated."
        })
public final class QuickstartCommand implements Callable<Integer> {
    private static final String TOPIC = "quickstart";
    private static final Duration PATIENCE = Duration.ofMinutes(5);
    private static final double KILL_AFTER = 0.4;

    @Parameters(
            arity = "0..1",
            paramLabel = "FILE",
            description =
                    "Text file with one record per line; - for standard input. Default: text from this JDK's module"
                            + " image.")
    @Nullable
    String file;

    @Option(
            names = "--records",
            defaultValue = "400000",
            description = "Send at most this many records. Default: ${DEFAULT-VALUE}.")
    int recordsMax;

    @Option(
            names = "--partitions",
            defaultValue = "6",
            converter = Arguments.FromOne.class,
            description = "Number of partitions. Default: ${DEFAULT-VALUE}.")
    int partitions;

    @Option(names = "--keep", description = "Keep the cluster running afterwards.")
    boolean keep;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            description = "Folder of the cluster. Default: a temporary folder, which is deleted afterwards.")
    @Nullable
    Path folder;

    private final Progress progress = new Progress();
    private final Ledger ledger = new Ledger();

    @Override
    public Integer call() throws IOException, InterruptedException {
        Path home = folder == null ? Files.createTempDirectory("holdfast-quickstart-") : folder;
        LocalCluster.checkIsOurs(home, LocalCluster.PORTS_FILE);
        LocalCluster cluster = LocalCluster.createOnFreePorts(home, 3, List.of());
        cluster.preferQuickWarmUp();
        Thread cleanUp = new Thread(cluster::kill);
        Runtime.getRuntime().addShutdownHook(cleanUp);
        boolean good = false;
        try {
            good = run(cluster);
        } finally {
            Runtime.getRuntime().removeShutdownHook(cleanUp);
            if (keep) {
                printHowToTalk(cluster);
            } else {
                cluster.stop();
                if (folder == null && good) {
                    LocalCluster.deleteTree(home);
                } else {
                    Output.error("data and logs are in " + home);
                }
            }
        }
        return good ? 0 : 1;
    }

    private boolean run(LocalCluster cluster) throws IOException, InterruptedException {
        long started = System.nanoTime();
        step("starting three nodes");
        cluster.start(PATIENCE);
        done(String.format(Locale.ROOT, "three nodes are ready after %.1f s", seconds(started)));
        try (HoldfastClient client = HoldfastClient.connect(String.join(",", cluster.addresses()))) {
            client.topics().create(TOPIC, partitions, 3);
            done("created topic '" + TOPIC + "': " + partitions + " partitions with 3 replicas each");
            LocalNode[] victim = new LocalNode[1];
            long producing = System.nanoTime();
            produce(client, cluster, victim);
            double seconds = seconds(producing);
            done(ledger.acknowledgedCount() + " of " + ledger.sentCount() + " records acknowledged");
            consume(client);
            done(ledger.readCount() + " records read back");
            double caughtUp = restart(client, victim[0]);
            Report report = new Report(ledger, seconds, victim[0].id(), caughtUp);
            report.print();
            return report.isGood();
        }
    }

    // ---- produce, and kill in the middle

    private void produce(HoldfastClient client, LocalCluster cluster, LocalNode[] victim)
            throws IOException, InterruptedException {
        Thread killer = new Thread(() -> victim[0] = killALeader(client, cluster));
        ProducerSettings settings =
                ProducerSettings.builder().memoryBytesMax(8L << 20).build();
        int[] number = {0};
        try (Producer producer = client.newProducer(settings)) {
            forEachLine(line -> {
                int n = number[0]++;
                byte[] value = line.getBytes(UTF_8);
                ledger.sent(n, value);
                byte[] key = ByteBuffer.allocate(4).putInt(0, n).array();
                producer.send(ProducerRecord.of(TOPIC, key, value)).whenComplete((position, failure) -> {
                    if (failure == null) {
                        ledger.acknowledged(n, position.partition());
                    } else {
                        ledger.failed();
                    }
                });
                if (n == (int) (recordsMax * KILL_AFTER)) {
                    killer.start();
                }
                if (n % 1000 == 0) {
                    progress.show("sending: " + n + " sent, " + ledger.acknowledgedCount() + " acknowledged");
                }
                return number[0] < recordsMax;
            });
            if (killer.getState() == Thread.State.NEW) { // the file is shorter than expected: kill a leader now
                killer.start();
            }
            producer.flush();
        }
        killer.join();
        awaitCallbacks();
    }

    private void awaitCallbacks() throws InterruptedException {
        long deadline = System.nanoTime() + Duration.ofSeconds(10).toNanos();
        while (ledger.acknowledgedCount() + ledger.failedCount() < ledger.sentCount() && System.nanoTime() < deadline) {
            Thread.sleep(5);
        }
    }

    private LocalNode killALeader(HoldfastClient client, LocalCluster cluster) {
        PartitionDescription busy = client.topics().partitions(TOPIC).stream()
                .filter(route -> route.leaderNode() != 0)
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("no partition has a leader"));
        LocalNode node = cluster.node(busy.leaderNode());
        long pid = node.pid();
        node.kill();
        done("killed node " + node.id() + " (process " + pid + ", SIGKILL), leader of partition "
                + busy.partition().partition() + ", after " + ledger.acknowledgedCount()
                + " acknowledgements; the producer continues");
        return node;
    }

    private void forEachLine(Predicate<String> wantsMore) throws IOException {
        if (file == null) {
            done("sending text from " + JdkText.file());
            JdkText.forEach(wantsMore);
            return;
        }
        try (InputStream in = file.equals("-") ? System.in : TextFile.open(Path.of(file));
                BufferedReader lines =
                        new BufferedReader(new InputStreamReader(TextEncoding.asUtf8(in, file), UTF_8))) {
            String line = lines.readLine();
            while (line != null && wantsMore.test(line)) {
                line = lines.readLine();
            }
        }
    }

    // ---- read back

    private void consume(HoldfastClient client) {
        try (Reader reader = client.newReader(ReaderSettings.of(TOPIC))) {
            for (ReceivedRecord record : reader) {
                byte[] key = record.key();
                byte[] value = record.value();
                if (key == null || key.length != 4 || value == null) {
                    throw new IllegalStateException(
                            "a record that was not sent, at " + record.partition() + "/" + record.offset());
                }
                ledger.read(ByteBuffer.wrap(key).getInt(), value);
                if (record.offset() % 1000 == 0) {
                    progress.show("reading: " + ledger.readCount());
                }
            }
        }
    }

    // ---- restart

    /** Returns the seconds until the node had all records. */
    private double restart(HoldfastClient client, LocalNode node) throws IOException, InterruptedException {
        step("restarting node " + node.id());
        long started = System.nanoTime();
        node.start();
        node.awaitReady(PATIENCE);
        List<Long> ends = client.topics().offsets(TOPIC, Position.latest());
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        while (!hasEverything(client, node, ends)) {
            if (System.nanoTime() > deadline) {
                throw new IOException(
                        "node " + node.id() + " has not caught up after " + PATIENCE + "; see " + node.logFile());
            }
            Thread.sleep(20);
        }
        double seconds = seconds(started);
        done(String.format(Locale.ROOT, "node %d is up and has all records after %.1f s", node.id(), seconds));
        return seconds;
    }

    private boolean hasEverything(HoldfastClient client, LocalNode node, List<Long> ends) {
        try {
            int complete = 0;
            for (ReplicaDescription replica :
                    client.cluster().describe(node.address()).replicas()) {
                boolean member = replica.role() == ReplicaRole.FOLLOWER || replica.role() == ReplicaRole.LEADER;
                if (member
                        && replica.highWatermark()
                                >= ends.get(replica.partition().partition())) {
                    complete++;
                }
            }
            return complete == partitions;
        } catch (HoldfastException e) {
            return false; // not serving yet
        }
    }

    private void printHowToTalk(LocalCluster cluster) {
        String address = cluster.node(1).address();
        Output.line("");
        Output.line("The cluster is still running. Try:");
        Output.line("  ./holdfast cluster status -a " + address);
        Output.line("  ./holdfast consume " + TOPIC + " -a " + address + " -n 5 -o json");
        Output.line("  echo hello | ./holdfast produce " + TOPIC + " -a " + address);
        Output.line("To stop it:");
        Output.line("  ./holdfast down --dir " + cluster.folder() + " --delete");
    }

    private void step(String text) {
        progress.show(text + " ...");
    }

    private void done(String text) {
        progress.done(text);
    }

    private static double seconds(long since) {
        return (System.nanoTime() - since) / 1e9;
    }
}
