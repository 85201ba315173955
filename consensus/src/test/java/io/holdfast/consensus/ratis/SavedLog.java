package io.holdfast.consensus.ratis;

import io.holdfast.consensus.raft.ClosedState;
import io.holdfast.consensus.raft.Forgetful;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.raft.NewEntry;
import io.holdfast.consensus.raft.Peer;
import io.holdfast.consensus.raft.ReplicatedGroup;
import io.holdfast.consensus.ratis.files.RaftLogFile;
import io.holdfast.consensus.ratis.files.RaftLogFiles;
import io.holdfast.consensus.ratis.host.RaftSettings;
import io.holdfast.consensus.ratis.host.RatisHost;
import io.holdfast.storage.log.FlushedMark;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedOutputStream;
import org.apache.ratis.util.SizeInBytes;

/** The folder of a group of one, as it is while the process is alive, to be damaged and opened again. */
public final class SavedLog {
    private static final GroupId GROUP = GroupId.METADATA;
    private static final Duration ELECTION_TIMEOUT = Duration.ofMillis(300);
    private static final int HEADER_BYTES = 8;

    private final Path storage;
    private final RaftSettings settings;
    private final Peer self;

    /** @param storage of the Raft host */
    SavedLog(Path storage, long fileBytes) throws IOException {
        this.storage = storage;
        this.settings = RaftTrio.settings(ELECTION_TIMEOUT, fileBytes, 1_000_000);
        this.self = new Peer(1, "i", "127.0.0.1:" + RaftTrio.freePort());
    }

    /** Has a process write entries, each flushed before the next, and keeps the files as they are then. */
    public static SavedLog write(Path folder, long fileBytes, Random random, int... entryBytes) throws Exception {
        SavedLog live = new SavedLog(folder.resolve("live"), fileBytes);
        SavedLog saved = new SavedLog(folder.resolve("saved"), fileBytes);
        try (RatisHost host = live.host()) {
            ReplicatedGroup replica = live.open(host);
            for (int bytes : entryBytes) {
                byte[] payload = new byte[bytes];
                random.nextBytes(payload);
                RaftTrio.get(replica.propose(new NewEntry(ByteBuffer.wrap(payload), null)));
            }
            copy(live.storage, saved.storage);
        }
        return saved;
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> all = Files.walk(from)) {
            for (Path one : all.toList()) {
                Files.copy(one, to.resolve(from.relativize(one).toString()));
            }
        }
    }

    /** The folder of the group. */
    public Path group() {
        return storage.resolve(GROUP.uuid().toString());
    }

    /** Of all entries that can be read. */
    List<Long> indexes() throws IOException {
        List<Long> indexes = new ArrayList<>();
        RaftLogFiles.forEachAfter(group(), -1, entry -> indexes.add(entry.getIndex()));
        return indexes;
    }

    /** The files of the log, the oldest first. */
    List<Path> files() throws IOException {
        try (Stream<Path> all = Files.list(group().resolve("current"))) {
            return all.map(RaftLogFile::of)
                    .filter(file -> file != null)
                    .sorted((a, b) -> Long.compare(a.firstIndex(), b.firstIndex()))
                    .map(RaftLogFile::path)
                    .toList();
        }
    }

    /** The position of each entry of the last file, and of the end. */
    List<Integer> positions() throws IOException {
        List<Path> files = files();
        List<Integer> positions = new ArrayList<>(List.of(HEADER_BYTES));
        RaftLogFile.of(files.get(files.size() - 1))
                .read(entry -> positions.add(positions.get(positions.size() - 1) + bytesOf(entry)));
        return positions;
    }

    private static int bytesOf(LogEntryProto entry) {
        int bytes = entry.getSerializedSize();
        return CodedOutputStream.computeUInt32SizeNoTag(bytes) + bytes + Integer.BYTES;
    }

    /** Gives the mark the value that it had while the last entry was flushed. */
    void markBeforeLastEntry() throws IOException {
        long last = FlushedMark.read(group());
        try (FlushedMark mark = new FlushedMark(group())) {
            mark.set(last - 1);
        }
    }

    /** What a power failure can leave of an earlier version, which has never flushed the mark. */
    void forgetMark() throws IOException {
        Files.deleteIfExists(group().resolve("current/needs-mark"));
        Files.deleteIfExists(group().resolve("flushed"));
    }

    /** Of the group, as Ratis opens it. */
    public RaftStorage storage() throws IOException {
        return storage(group());
    }

    public static RaftStorage storage(Path group) throws IOException {
        RaftStorage storage = RaftStorage.newBuilder()
                .setDirectory(group.toFile())
                .setOption(RaftStorage.StartupOption.RECOVER)
                .setStorageFreeSpaceMin(SizeInBytes.valueOf(0))
                .build();
        storage.initialize();
        return storage;
    }

    RatisHost host() throws IOException {
        String address = self.address();
        int port = Integer.parseInt(address.substring(address.indexOf(':') + 1));
        RatisHost host = new RatisHost(self, "127.0.0.1", port, storage, settings);
        host.start();
        return host;
    }

    /** Opens the group, and waits until it leads. */
    ReplicatedGroup open(RatisHost host) throws Exception {
        return open(host, new Forgetful(null));
    }

    ReplicatedGroup open(RatisHost host, Forgetful machine) throws Exception {
        ReplicatedGroup replica = host.closed(GROUP, ClosedState.neverOpened(List.of(self)));
        replica.open(List.of(self), machine);
        RaftTrio.await(replica::isReadyLeader);
        return replica;
    }
}
