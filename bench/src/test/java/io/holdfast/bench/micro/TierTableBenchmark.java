package io.holdfast.bench.micro;

import io.holdfast.consensus.component.ComponentRows;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.tier.TierTable;
import io.holdfast.internal.v1.OffloadCommand;
import io.holdfast.internal.v1.TierCommand;
import io.holdfast.internal.v1.TierObject;
import io.holdfast.storage.log.DurableDirectory;
import io.holdfast.storage.state.StateTables;
import io.holdfast.storage.state.StateTables.Update;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/** What the list of a partition's objects adds to a start and to a checkpoint. */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Warmup(iterations = 2, time = 1)
@Measurement(iterations = 3, time = 1)
@Fork(1)
public class TierTableBenchmark {
    @Param({"10", "100000"})
    public int objects;

    private Path folder;
    private StateTables tables;
    private ComponentRows rows;
    private TierTable table;
    private long end;

    @Setup
    public void fill() throws IOException {
        folder = Files.createTempDirectory("holdfast-tier-table-");
        tables = StateTables.open(folder.resolve("state"), folder.resolve("native"));
        rows = new ComponentRows(tables, GroupId.ofPartition(1, 0), 0, TierTable.TYPE);
        table = start();
        for (int i = 1; i < objects; i++) {
            add();
        }
        checkpoint();
    }

    private void add() throws IOException {
        String name = UUID.randomUUID().toString();
        TierObject.Builder object =
                TierObject.newBuilder().setName(name).setFromOffset(end).setUntilOffset(end + 1);
        table.apply(TierCommand.newBuilder().setIntent(name).build(), end, 0, 0);
        end = table.apply(
                TierCommand.newBuilder()
                        .setOffload(OffloadCommand.newBuilder().setObject(object))
                        .build(),
                end,
                end + 1,
                0);
    }

    @Benchmark
    public TierTable start() throws IOException {
        return TierTable.TYPE.loader().load(rows);
    }

    /** With one new object. */
    @Benchmark
    public void checkpoint() throws IOException {
        add();
        Update update = new Update();
        table.store(rows, update);
        tables.write(update);
        table.checkpointStored();
    }

    @TearDown
    public void delete() throws IOException {
        tables.close();
        DurableDirectory.deleteTree(folder);
    }
}
