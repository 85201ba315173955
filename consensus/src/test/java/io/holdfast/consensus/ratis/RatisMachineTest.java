package io.holdfast.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.consensus.raft.EntryId;
import io.holdfast.consensus.raft.EntryLog;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.raft.GroupListener;
import io.holdfast.consensus.raft.GroupMachine;
import io.holdfast.storage.log.PayloadGoneException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** What a replica does when Ratis' log fails. */
class RatisMachineTest {
    private final List<String> steps = new ArrayList<>();
    private final Machine machine = new Machine(steps);
    private final RatisMachine ratis =
            new RatisMachine(machine, new UnappliedEntries(MemoryShare.of(1), new AtomicLong()), null);

    /** An appender can read a segment while it is rewritten. That is no reason to stop. */
    @Test
    void aPayloadThatIsGoneIsNotDamage() {
        ratis.notifyLogFailed(new CompletionException(new PayloadGoneException("compacted")), null);
        assertThat(machine.damage()).isNull();
        assertThat(steps).isEmpty();

        ratis.notifyLogFailed(new CompletionException(new IOException("No space left")), null);
        assertThat(machine.damage()).isEqualTo("No space left");
        assertThat(steps).containsExactly("stop");
    }

    /** Ratis closes its log after the machine; the node was stopped for that, in the chaos scenario bit-flips. */
    @Test
    void aWriteThatAReplicaWasClosedUnderIsNoFailingDisk() throws IOException {
        ClosedChannelException failure = new ClosedChannelException();
        ratis.close();
        ratis.notifyLogFailed(failure, null);
        ratis.notifyLogFailed(new IOException("the log stopped at an earlier I/O error", failure), null);
        assertThat(steps).containsExactly("release");

        ratis.notifyLogFailed(new IOException("Input/output error"), null);
        assertThat(steps).as("whatever else happens then").containsExactly("release", "stop");
    }

    @Test
    void aClosedFileThatNobodyHasClosedIsAFailingDisk() {
        ratis.notifyLogFailed(new ClosedChannelException(), null);
        assertThat(steps).containsExactly("stop");
    }

    /** Has no state. */
    private static final class Machine extends GroupMachine {
        private final List<String> steps;

        Machine(List<String> steps) {
            super(
                    GroupId.METADATA,
                    new GroupListener() {
                        @Override
                        public void onDiskFailure(GroupId group, Throwable cause) {
                            steps.add("stop");
                        }
                    },
                    Runnable::run);
            this.steps = steps;
        }

        @Override
        protected @Nullable EntryId load(EntryLog log) {
            return null;
        }

        @Override
        protected ByteBuffer execute(EntryId id, ByteBuffer command) {
            return command;
        }

        @Override
        protected Step capture(EntryId appliedUpTo) {
            return () -> {};
        }

        @Override
        protected Object fetch(int leaderNode, long minIndex) {
            throw new UnsupportedOperationException();
        }

        @Override
        protected EntryId endOf(Object fetched) {
            throw new UnsupportedOperationException();
        }

        @Override
        protected EntryId adopt(Object fetched) {
            throw new UnsupportedOperationException();
        }

        @Override
        protected void release() {
            steps.add("release");
        }
    }
}
