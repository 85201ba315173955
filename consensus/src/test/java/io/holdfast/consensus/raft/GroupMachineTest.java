package io.holdfast.consensus.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.storage.log.DamagedLogException;
import io.holdfast.storage.log.FailedWriteException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** How a replica takes a checkpoint, and what it does when the leader has it copy one. */
class GroupMachineTest {
    @Test
    void aReplicaThatHasNothingCopies() {
        Machine machine = new Machine(500);
        assertThat(ask(machine, 0)).isEqualTo(new EntryId(3, 500));
        assertThat(machine.steps).containsExactly("fetch from 2 at least -1", "adopt 500");
        assertThat(machine.lastApplied().index()).isEqualTo(500);
    }

    @Test
    void aReplicaThatIsBehindCopies() {
        Machine machine = new Machine(500);
        machine.hasApplied(100);
        machine.duringFetch = () -> assertThat(machine.isCopying()).isTrue();
        assertThat(ask(machine, 200)).isEqualTo(new EntryId(3, 500));
        assertThat(machine.isCopying()).isFalse();
        assertThat(machine.steps).containsExactly("fetch from 2 at least 199", "adopt 500");
    }

    /** A former member is added again. It may have more entries than the last checkpoint of the leader. */
    @Test
    void aReplicaNeverGoesBack() {
        Machine machine = new Machine(500);
        machine.hasApplied(505);
        assertThat(ask(machine, 450)).as("nothing is installed").isNull();
        assertThat(machine.steps).isEmpty();
        assertThat(machine.lastApplied().index()).isEqualTo(505);
    }

    @Test
    void aReplicaThatGoesOnWhileItCopiesDoesNotGoBackEither() {
        Machine machine = new Machine(500);
        machine.hasApplied(100);
        machine.duringFetch = () -> machine.hasApplied(505);
        assertThat(ask(machine, 200)).as("nothing is installed").isNull();
        assertThat(machine.steps).containsExactly("fetch from 2 at least 199");
        assertThat(machine.lastApplied().index()).isEqualTo(505);
    }

    /** The files then belong to the replica that was opened next. */
    @Test
    void aReplicaThatIsClosedWhileItCopiesTouchesNothing() {
        Machine machine = new Machine(500);
        machine.duringFetch = () -> {
            try {
                machine.close();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        };
        assertThatThrownBy(() -> ask(machine, 200)).hasMessageContaining("was closed while it copied a checkpoint");
        assertThatThrownBy(() -> machine.whileOpen(() -> machine.steps.add("write")))
                .hasMessageContaining("was closed while it copied a checkpoint");
        assertThat(machine.steps).containsExactly("fetch from 2 at least 199", "release");
    }

    @Test
    void aFailedWriteStopsTheProcessAndDamageOnlyTheReplica() {
        List<Throwable> fatal = new ArrayList<>();
        GroupListener node = new GroupListener() {
            @Override
            public void onDiskFailure(GroupId group, Throwable cause) {
                fatal.add(cause);
            }
        };
        IOException full = new FailedWriteException("No space left on device", new IOException());
        for (IOException failure : List.of(new DamagedLogException("a wrong byte"), full)) {
            Machine applying = new Machine(0, node);
            applying.failure = failure;
            assertThatThrownBy(() -> applying.apply(new EntryId(1, 1), ByteBuffer.allocate(1)))
                    .hasCause(failure);
            Machine storing = new Machine(0, node);
            storing.hasApplied(1);
            storing.failure = failure;
            assertThatThrownBy(storing::checkpoint).isSameAs(failure);
            assertThat(List.of(applying, storing)).allMatch(machine -> machine.damage() != null);
        }
        assertThat(fatal).containsExactly(full, full);
    }

    @Test
    void entriesAreAppliedWhileACheckpointIsFlushed() throws IOException {
        Machine machine = new Machine(0);
        machine.hasApplied(1);
        machine.duringCapture = () -> assertThat(tryOnAnotherThread(machine, 2)).isNull();
        machine.duringStore = () -> {
            assertThat(tryOnAnotherThread(machine, 2)).isNotNull();
            assertThat(machine.checkpointed()).isNull();
        };

        assertThat(machine.checkpoint()).isEqualTo(new EntryId(3, 1));

        assertThat(machine.steps).containsExactly("execute 2", "store 1");
        assertThat(machine.checkpointed()).isEqualTo(new EntryId(3, 1));
        assertThat(machine.lastApplied()).isEqualTo(new EntryId(3, 2));
    }

    private static @Nullable ByteBuffer tryOnAnotherThread(Machine machine, long index) {
        return CompletableFuture.supplyAsync(
                        () -> machine.tryApply(new EntryId(3, index), ByteBuffer.allocate(1)),
                        task -> new Thread(task).start())
                .join();
    }

    private static @Nullable EntryId ask(Machine machine, long firstInLog) {
        return machine.install(2, new EntryId(4, firstInLog)).join();
    }

    private static final class Machine extends GroupMachine {
        final List<String> steps = new ArrayList<>();
        final long leadersCheckpoint;
        Runnable duringFetch = () -> {};
        Runnable duringCapture = () -> {};
        Runnable duringStore = () -> {};
        /** Of commands and checkpoints. */
        @Nullable
        IOException failure;

        Machine(long leadersCheckpoint) {
            this(leadersCheckpoint, new GroupListener() {});
        }

        Machine(long leadersCheckpoint, GroupListener listener) {
            super(GroupId.METADATA, listener, Runnable::run);
            this.leadersCheckpoint = leadersCheckpoint;
        }

        void hasApplied(long index) {
            skip(new EntryId(3, index), null);
        }

        @Override
        protected EntryId load(EntryLog log) {
            throw new UnsupportedOperationException();
        }

        @Override
        protected ByteBuffer execute(EntryId id, ByteBuffer command) throws IOException {
            throw Objects.requireNonNull(failure);
        }

        @Override
        protected ByteBuffer tryExecute(EntryId id, ByteBuffer command) {
            steps.add("execute " + id.index());
            return command;
        }

        @Override
        protected Step capture(EntryId appliedUpTo) {
            duringCapture.run();
            return () -> {
                if (failure != null) {
                    throw failure;
                }
                duringStore.run();
                steps.add("store " + appliedUpTo.index());
            };
        }

        @Override
        protected Object fetch(int leaderNode, long minIndex) {
            steps.add("fetch from " + leaderNode + " at least " + minIndex);
            duringFetch.run();
            return leadersCheckpoint;
        }

        @Override
        protected EntryId endOf(Object fetched) {
            return new EntryId(3, (Long) fetched);
        }

        @Override
        protected EntryId adopt(Object fetched) {
            steps.add("adopt " + fetched);
            return endOf(fetched);
        }

        @Override
        protected void release() {
            steps.add("release");
        }
    }
}
