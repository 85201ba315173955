package io.holdfast.consensus.partition;

import static com.google.common.base.Preconditions.checkState;

import com.google.common.primitives.Ints;
import io.holdfast.consensus.dedup.DedupTable;
import io.holdfast.consensus.dedup.KnownId;
import io.holdfast.consensus.dedup.MessageId;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.PartitionCheckpoint;
import io.holdfast.storage.log.LogIdentity;
import io.holdfast.storage.state.StateTables;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;

/**
 * A program that fills one dedup window, and takes it through checkpoints, a restart, a copy to a new replica, an export and its expiry.
 * Its last line is the most heap that was in use after a collection. A topic with a dedup window cannot grow, so no split has ids.
 */
final class FullWindow {
    private static final long WINDOW_MS = 3_600_000;
    private static final int IDS_PER_ENTRY = 2_000;
    private static final int CHECKPOINTS = 10;
    private static final GroupId GROUP = GroupId.ofPartition(5, 0);
    private static final GroupId RECEIVER = GroupId.ofPartition(5, 1);

    private final StateTables tables;
    private final TableReplica<DedupTable> replica;
    private final int ids;
    private long heapBytes;
    private long heapBytesMost;

    private FullWindow(StateTables tables, int ids) throws IOException {
        this.tables = tables;
        this.ids = ids;
        replica = new TableReplica<>(tables, GROUP, DedupTable.TYPE);
    }

    /** @param arguments a new folder, and the number of ids */
    public static void main(String[] arguments) throws IOException {
        Path folder = Path.of(arguments[0]);
        try (StateTables tables = StateTables.open(folder.resolve("state"), folder.resolve("native"))) {
            FullWindow window = new FullWindow(tables, Integer.parseInt(arguments[1]));
            window.fill();
            window.restart();
            window.copy(Files.createDirectory(folder.resolve("copy")));
            window.export();
            window.expire();
            System.out.println(window.heapBytesMost);
        }
    }

    private void fill() throws IOException {
        replica.table().keepAll();
        for (int added = 1; added <= ids; added++) {
            replica.table().add(id(added - 1), 0, added - 1, null);
            if (added % IDS_PER_ENTRY == 0) {
                replica.table().flush(0, WINDOW_MS);
            }
            if (added % (ids / CHECKPOINTS) == 0) {
                replica.checkpoint(added, added, this::measure);
            }
        }
        report("filling");
    }

    private void restart() throws IOException {
        replica.restart();
        checkKnown(replica.table());
        report("restart");
    }

    private void copy(Path folder) throws IOException {
        CheckpointRows sender = new CheckpointRows(tables, GROUP);
        CheckpointRows receiver = new CheckpointRows(tables, RECEIVER);
        PartitionCheckpoint checkpoint = Objects.requireNonNull(sender.checkpoint());
        int[] parts = {0};
        try (CheckpointCopy copy = new CheckpointCopy(GROUP, folder, receiver);
                CheckpointTransfers.Outgoing outgoing = new CheckpointTransfers(System::nanoTime)
                        .open(copy.begin(0), new StoredCheckpoint(checkpoint, folder, new LogIdentity(5, 0), sender))) {
            outgoing.send(part -> {
                try {
                    copy.take(part);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
                if (Integer.bitCount(++parts[0]) == 1) {
                    measure();
                }
            });
            checkState(!copy.end(), "the copy does not end");
            checkKnown(DedupTable.TYPE.loader().load(receiver.of(DedupTable.TYPE, copy.rowsGeneration())));
        }
        CheckpointRows.delete(tables, RECEIVER);
        report("copy");
    }

    private void export() throws IOException {
        long count = 0;
        long next = 0;
        do {
            DedupTable.Page page = replica.table().page(next, id -> true);
            count += page.ids().size();
            next = page.next();
        } while (next != 0);
        checkState(count == ids, "%s ids are exported", count);
        report("export");
    }

    /** All ids expire between two checkpoints. */
    private void expire() throws IOException {
        int later = ids / IDS_PER_ENTRY;
        for (int i = ids; i < ids + later; i++) {
            replica.table().add(id(i), WINDOW_MS, i, null);
            replica.table().flush(WINDOW_MS, WINDOW_MS);
        }
        for (int i = 0; i <= ids / 100_000; i++) {
            replica.checkpoint(ids + later, ids + later, this::measure);
        }
        long[] rows = {0};
        replica.rows().readAll((key, value) -> rows[0]++);
        checkState(rows[0] == 2L * later, "%s rows are left", rows[0]);
        report("expiry");
    }

    private void checkKnown(DedupTable table) throws IOException {
        for (int i = 0; i < ids; i += ids / 1_000) {
            KnownId known = table.find(id(i), WINDOW_MS - 1, WINDOW_MS);
            checkState(known != null && known.offset() == i, "id %s is forgotten", i);
        }
    }

    private static MessageId id(int number) {
        return MessageId.of(Ints.toByteArray(number));
    }

    private void measure() {
        System.gc();
        heapBytes = Math.max(
                heapBytes,
                ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed());
    }

    private void report(String step) {
        measure();
        System.out.println(step + ": " + (heapBytes >> 10) + " KiB");
        heapBytesMost = Math.max(heapBytesMost, heapBytes);
        heapBytes = 0;
    }
}
