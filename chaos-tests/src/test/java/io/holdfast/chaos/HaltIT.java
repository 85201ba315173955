package io.holdfast.chaos;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.HostAndPort;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.Reader;
import io.holdfast.client.ReaderSettings;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.PartitionCheckpoint;
import io.holdfast.storage.state.StateTables;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@link EmbeddedCluster#kill} does to a node in this JVM what {@code kill -9} does to a process. */
@Tag("loss")
class HaltIT {
    private static final String TOPIC = "orders";
    private static final int BEFORE_RESTART = 30;
    private static final int ACKNOWLEDGED = 50;
    private static final int GOAWAY = 7;

    @TempDir
    private Path libraries;

    /**
     * What the end of a node leaves.
     *
     * @param files their paths, without ids and numbers
     * @param checkpointed the records in the partition's checkpoint. The next start replays the others from the log
     * @param checkpointedMetadata whether the checkpoint of the metadata is newer than the orderly restart
     */
    private record Remains(Set<String> files, long checkpointed, boolean checkpointedMetadata, boolean saidGoodbye) {}

    private interface Action {
        void run() throws IOException;
    }

    @ParameterizedTest
    @ValueSource(strings = {"ratis", "shared"})
    void shouldLeaveWhatAKilledProcessLeaves(String engine) throws IOException {
        List<String> yaml = List.of("partitions.engine: " + engine, "partitions.journal-size: 64MiB");
        Remains ofProcess;
        Remains ofHalt;
        Remains ofStop;
        try (TestCluster cluster = TestCluster.start(1, yaml)) {
            ofProcess = remains(
                    cluster, () -> cluster.node(1).stop(PATIENCE), cluster.node(1)::kill, () -> cluster.restart(1));
        }
        try (EmbeddedCluster cluster = EmbeddedCluster.start(1, yaml)) {
            ofHalt = remains(cluster, () -> cluster.stop(1), () -> cluster.kill(1), () -> cluster.start(1));
        }
        try (EmbeddedCluster cluster = EmbeddedCluster.start(1, yaml)) {
            ofStop = remains(cluster, () -> cluster.stop(1), () -> cluster.stop(1), () -> cluster.start(1));
        }

        assertThat(ofHalt).isEqualTo(ofProcess);
        assertThat(ofHalt.checkpointed()).isLessThanOrEqualTo(BEFORE_RESTART);
        assertThat(ofHalt.checkpointedMetadata()).isFalse();
        assertThat(ofHalt.saidGoodbye()).isFalse();
        assertThat(ofStop.checkpointedMetadata()).isTrue();
        assertThat(ofStop.saidGoodbye()).isTrue();
    }

    /** Writes records before and after an orderly restart, and ends the node. Checks that the next start serves all of them. */
    private Remains remains(RunningCluster cluster, Action stop, Action end, Action start) throws IOException {
        Path data = cluster.dataDirectory(1);
        GroupId partition;
        try (HoldfastClient client = cluster.connect()) {
            client.topics().create(TOPIC, 1, 1);
            partition = GroupId.ofPartition(client.topics().get(TOPIC).id(), 0);
            write(client, 0, BEFORE_RESTART);
        }
        stop.run();
        byte[] metadata = checkpoint(data, GroupId.METADATA);
        start.run();
        try (HoldfastClient client = cluster.connect()) {
            client.topics().create("later", 1, 1); // changes the metadata
            client.topics().delete("later");
            write(client, BEFORE_RESTART, ACKNOWLEDGED);
        }

        boolean saidGoodbye = saysGoodbye(cluster.address(1), end);
        Remains remains = new Remains(
                files(data),
                PartitionCheckpoint.parseFrom(checkpoint(data, partition)).getNextOffset(),
                !Arrays.equals(metadata, checkpoint(data, GroupId.METADATA)),
                saidGoodbye);

        start.run();
        List<Integer> served = new ArrayList<>();
        try (HoldfastClient client = cluster.connect();
                Reader reader = client.newReader(ReaderSettings.of(TOPIC))) {
            reader.forEach(record -> served.add((int) record.value()[0]));
        }
        assertThat(served).isEqualTo(IntStream.range(0, ACKNOWLEDGED).boxed().toList());
        cluster.passed();
        return remains;
    }

    private static void write(HoldfastClient client, int from, int until) {
        try (Producer producer = client.newProducer()) {
            for (int i = from; i < until; i++) {
                producer.send(ProducerRecord.of(TOPIC, null, new byte[] {(byte) i}))
                        .join();
            }
        }
    }

    /** Whether a connection of HTTP/2 gets the frame GOAWAY before it ends. */
    private static boolean saysGoodbye(String address, Action end) throws IOException {
        HostAndPort node = HostAndPort.fromString(address);
        try (Socket socket = new Socket(node.getHost(), node.getPort())) {
            socket.setSoTimeout((int) PATIENCE.toMillis());
            socket.getOutputStream().write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0".getBytes(US_ASCII));
            DataInputStream frames = new DataInputStream(socket.getInputStream());
            int type = nextFrameType(frames);
            end.run();
            try {
                while (type != GOAWAY) {
                    type = nextFrameType(frames);
                }
                return true;
            } catch (EOFException | SocketException ended) {
                return false;
            }
        }
    }

    private static int nextFrameType(DataInputStream frames) throws IOException {
        int lengthAndType = frames.readInt();
        frames.skipNBytes(5L + (lengthAndType >>> 8)); // flags, stream and payload
        return lengthAndType & 0xFF;
    }

    /** Without the native libraries, which a JVM unpacks only once. */
    private static Set<String> files(Path data) throws IOException {
        try (Stream<Path> paths = Files.walk(data)) {
            return paths.filter(Files::isRegularFile)
                    .map(data::relativize)
                    .filter(path -> !path.startsWith("native"))
                    .map(path -> path.toString().replaceAll("(?<=members_|vote_).*|[0-9a-f-]{8,}|[0-9]+", "N"))
                    .collect(Collectors.toCollection(TreeSet::new));
        }
    }

    private byte[] checkpoint(Path data, GroupId group) throws IOException {
        try (StateTables tables = StateTables.open(data.resolve("state"), libraries)) {
            return Objects.requireNonNull(tables.get(StateTables.Table.CHECKPOINTS, group.bytes()));
        }
    }

    /** With one replica, no other node can hide an acknowledgement that has left the node after its image was taken. */
    @ParameterizedTest
    @ValueSource(strings = {"ratis", "shared"})
    void shouldKeepEachRecordThatWasAcknowledgedDuringAKill(String engine) throws Exception {
        killUnderLoad(engine, 1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"ratis", "shared"})
    void shouldLoseNothingWhenAllNodesAreKilledAtOnce(String engine) throws Exception {
        killUnderLoad(engine, 1, 2, 3);
    }

    private static void killUnderLoad(String engine, int... nodes) throws Exception {
        List<String> yaml = new ArrayList<>(List.of("partitions.engine: " + engine));
        yaml.addAll(TestCluster.SMALL_LOGS);
        try (EmbeddedCluster cluster = EmbeddedCluster.start(nodes.length, yaml);
                HoldfastClient client = cluster.connect()) {
            client.topics().create(TOPIC, 2, nodes.length);
            try (KeyedLoad load = new KeyedLoad(client, TOPIC, 12, 1_000, 100)) {
                for (int kill = 0; kill < Integer.getInteger("holdfast.kills", 2); kill++) {
                    load.awaitProgress(300, PATIENCE);
                    cluster.kill(nodes);
                    cluster.startKilled();
                }
                load.awaitProgress(300, PATIENCE);
                load.finish();

                assertThat(load.failures()).isEmpty();
                assertThat(LogChecker.check(cluster, client, load, TOPIC, 2)).isEmpty();
            }
            cluster.passed();
        }
    }
}
