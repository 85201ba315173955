package io.holdfast.node;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.node.health.FileSystemFolder;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.metadata.NodeDisk;
import io.holdfast.node.replica.RoomRules;
import io.holdfast.node.request.RepeatedTask;
import java.io.Closeable;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the report on this node's disk current, and adjusts the {@link DiskReserve} of each file system. The free space has a thread of
 * its own, because writes can be waiting for the reserve.
 */
final class DiskReporter implements Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(DiskReporter.class);
    private static final long SPACE_MS = 100;
    private static final long REPLICAS_MS = 1_000;
    /** Limits the size of a report. Each further replica has less than a thousandth of the disk. */
    private static final int REPLICAS_MAX = 1_000;

    private final DiskSpace space;
    private final long freeBytesMin;
    private final ClusterState state;
    private final RoomRules room;
    private final Map<FileSystemFolder, DiskReserve> reserves = new HashMap<>();
    private final RepeatedTask spaceRounds;
    private final RepeatedTask replicaRounds;
    private volatile Map<GroupId, Long> replicaBytes = Map.of();

    /** Makes the first report before it returns. */
    DiskReporter(NodeFoundation base, ClusterState state, RoomRules room) throws IOException {
        this.space = base.disk;
        this.freeBytesMin = base.config.diskFreeBytesMin();
        this.state = state;
        this.room = room;
        for (FileSystemFolder one : space.fileSystems()) {
            reserves.put(one, new DiskReserve(one.path(), freeBytesMin));
        }
        report();
        NodeThreads threads = base.threads;
        spaceRounds = new RepeatedTask(this::report, SPACE_MS, Runnable::run, threads.space);
        replicaRounds = new RepeatedTask(this::measureReplicas, REPLICAS_MS, threads.blocking, threads.timer);
    }

    private void report() {
        reserves.forEach((fileSystem, reserve) -> {
            try {
                reserve.adjustTo(fileSystem.freeBytes());
            } catch (IOException e) {
                LOG.debug("the next round adjusts the reserve: {}", e.getMessage());
            }
        });
        space.look();
        NodeDisk disk =
                new NodeDisk(space.totalBytes(), space.freeBytes(), freeBytesMin, replicaBytes, room.refusedCopies());
        if (disk.isNearlyFull() && !state.space().isNearlyFull(state.nodeId())) {
            LOG.warn(
                    "the disk is nearly full, so this node stores no new records: {} MiB are free in {}",
                    disk.freeBytes() >> 20,
                    space.folder());
        }
        state.space().reported(state.nodeId(), disk);
    }

    private void measureReplicas() {
        Map<GroupId, Long> all = new HashMap<>();
        state.replicas().forEach((group, replica) -> {
            try {
                all.put(group, replica.log().bytesOnDisk());
            } catch (Refusal e) {
                LOG.debug("the size of {} is unknown: {}", group, e.message());
            }
        });
        replicaBytes = all.entrySet().stream()
                .filter(one -> one.getValue() > 0)
                .sorted(Map.Entry.<GroupId, Long>comparingByValue().reversed())
                .limit(REPLICAS_MAX)
                .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    @Override
    public void close() throws IOException {
        spaceRounds.close();
        replicaRounds.close();
        for (DiskReserve reserve : reserves.values()) {
            reserve.close();
        }
    }
}
