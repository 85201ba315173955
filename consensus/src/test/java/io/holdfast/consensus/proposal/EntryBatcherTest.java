package io.holdfast.consensus.proposal;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.holdfast.consensus.LoopThread;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.component.CommandSource;
import io.holdfast.consensus.component.Proposal;
import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.consensus.schedule.ScheduleTable;
import io.holdfast.internal.v1.BatchHeader;
import io.holdfast.internal.v1.BatchReply;
import io.holdfast.internal.v1.BatchResult;
import io.holdfast.internal.v1.CancelCommand;
import io.holdfast.internal.v1.CancelReply;
import io.holdfast.internal.v1.ComponentCommand;
import io.holdfast.internal.v1.PartitionCommand;
import io.holdfast.internal.v1.PartitionReply;
import io.holdfast.record.Compression;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordBatchBuilder;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.WriteOutcome;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Which appends and commands share an entry, and what becomes of those that wait. */
class EntryBatcherTest {
    private static final long ENTRY_NANOS = WindowRefill.WAIT_NANOS_MAX / 2;

    private final List<PartitionCommand> proposed = new ArrayList<>();
    private final List<CompletableFuture<PartitionReply>> replies = new ArrayList<>();
    private final MemoryShare budget = MemoryShare.of(1 << 20);
    private long now;
    private final List<Runnable> timed = new ArrayList<>();
    private boolean hasNoThreads;
    private final EntryBatcher batcher = new EntryBatcher(
            entry -> {
                if (hasNoThreads) {
                    throw new OutOfMemoryError("unable to create native thread");
                }
                proposed.add(parse(entry.command()));
                replies.add(new CompletableFuture<>());
                return replies.get(replies.size() - 1);
            },
            () -> now,
            (task, delay) -> schedule(task),
            1 << 20,
            budget,
            MemoryShare.of(1 << 20),
            new EntryEncoder(() -> 0, () -> Integer.MAX_VALUE));
    private final Commands commands = new Commands();

    EntryBatcherTest() {
        batcher.register(commands);
    }

    private void schedule(Runnable task) {
        if (hasNoThreads) {
            throw new IllegalStateException("the timer has no thread");
        }
        timed.add(task);
    }

    /** A component with a command that a test may set. */
    private static final class Commands implements CommandSource {
        final List<Object> outcomes = new ArrayList<>();

        @Nullable
        ByteString next;

        boolean awaitsAppends;
        boolean delaysAppends;
        boolean isStopped;

        @Override
        public @Nullable Proposal next(boolean mayBlock) {
            if (isStopped) {
                throw new RejectedExecutionException();
            }
            ByteString command = next;
            next = null;
            return command == null
                    ? null
                    : new Proposal(
                            ComponentCommand.newBuilder().setCommand(command).build(),
                            (reply, failure) -> outcomes.add(reply == null ? failure : reply));
        }

        @Override
        public boolean hasRequests() {
            return next != null;
        }

        @Override
        public boolean delaysAppends() {
            return delaysAppends;
        }

        @Override
        public boolean awaitsAppends() {
            return awaitsAppends;
        }
    }

    private void propose(ByteString command) {
        commands.next = command;
        batcher.proposeCommands();
    }

    private List<ByteString> commandsOf(int entry) {
        return proposed.get(entry).getComponentsList().stream()
                .map(ComponentCommand::getCommand)
                .toList();
    }

    private static final ByteString COMMAND = ByteString.copyFromUtf8("command");
    private static final ByteString REPLY = ByteString.copyFromUtf8("reply");

    private static PartitionCommand parse(ByteBuffer bytes) {
        try {
            return PartitionCommand.parseFrom(bytes);
        } catch (com.google.protobuf.InvalidProtocolBufferException e) {
            throw new AssertionError(e);
        }
    }

    private static BatchAppend batch(long sequence) {
        return batch(sequence, 10);
    }

    private static BatchAppend batch(long sequence, int bytes) {
        RecordBatchBuilder builder = new RecordBatchBuilder(Compression.NONE);
        builder.add(new LogRecord(1, null, new byte[bytes], List.of()));
        return new BatchAppend(builder.build(), new BatchAppend.Sequence(7, 0, sequence), BatchAppend.Terms.NONE);
    }

    @Test
    void shouldDelayAppendsUntilTheirEntryCanHaveACommand() {
        batcher.release();
        commands.delaysAppends = true;
        batcher.append(batch(0));
        assertThat(proposed).isEmpty();

        commands.delaysAppends = false;
        commands.next = COMMAND;
        batcher.proposeAppends();

        assertThat(commandsOf(0)).containsExactly(COMMAND);
    }

    @Test
    void shouldBeBehindWhileAppendsWaitForASlowEntry() throws Exception {
        batcher.release();
        batcher.append(batch(0));
        batcher.append(batch(1));
        assertThat(batcher.isBehind()).isFalse();

        now += EntryBatcher.SLOW_NANOS + 1;

        assertThat(batcher.isBehind()).isTrue();
    }

    /** A decision can read from disk, and wait for the state lock. */
    @Test
    void shouldLeaveTheDecisionOfACommandToTheWorkersOfALoop() throws Exception {
        List<Runnable> workers = new ArrayList<>();
        batcher.release();
        batcher.append(batch(0));
        batcher.append(batch(1));
        completeOnALoop(0, workers);
        assertThat(proposed).as("without a command, the loop continues").hasSize(2);
        assertThat(workers).isEmpty();

        batcher.append(batch(2));
        commands.next = COMMAND;
        completeOnALoop(1, workers);
        assertThat(commands.hasRequests()).isTrue();

        workers.forEach(Runnable::run);
        assertThat(proposed).hasSize(3);
        assertThat(commandsOf(2)).containsExactly(COMMAND);
    }

    private void completeOnALoop(int entry, List<Runnable> workers) throws InterruptedException {
        PartitionReply reply = PartitionReply.newBuilder()
                .addBatches(BatchReply.getDefaultInstance())
                .build();
        Thread loop = new LoopThread("loop", () -> replies.get(entry).complete(reply), workers::add);
        loop.start();
        loop.join();
    }

    @Test
    void shouldKeepWritesWhileThePartitionIsHibernatedAndProposeThemInOrder() {
        for (int i = 0; i < 5; i++) {
            assertThat(batcher.append(batch(i))).isNotDone();
        }
        assertThat(proposed).isEmpty();

        batcher.release();
        batcher.proposeAppends();

        assertThat(proposed).hasSize(1);
        assertThat(proposed.get(0).getAppend().getBatchesList())
                .extracting(header -> header.getFirstSequence())
                .containsExactly(0L, 1L, 2L, 3L, 4L);
    }

    @Test
    void shouldGiveWritesBackAsNotAppliedIfActivationFails() {
        CompletableFuture<AppendResult> result = batcher.append(batch(0));

        batcher.refuseWaiting(
                Refusal.later(ErrorReason.ERROR_REASON_UNAVAILABLE, "try again: nobody leads", Duration.ofMillis(1)));

        assertThat(result).isCompletedExceptionally();
        Refusal refusal = (Refusal)
                result.handle((ok, failure) -> failure instanceof CompletionException ? failure.getCause() : failure)
                        .join();
        assertThat(refusal.outcome()).isEqualTo(WriteOutcome.WRITE_OUTCOME_NOT_APPLIED);
        assertThat(budget.used()).isZero();
        assertThat(batcher.isIdle()).isTrue();
        batcher.release();
        batcher.proposeAppends();
        assertThat(proposed).isEmpty();
    }

    @Test
    void shouldContinueAfterTheSystemHadNoThreads() {
        batcher.release();
        hasNoThreads = true;
        assertThat(batcher.append(batch(0))).isCompletedExceptionally();
        hasNoThreads = false;
        batcher.append(batch(0));
        assertThat(proposed).hasSize(1);
    }

    @Test
    void shouldAnswerAppendsAndContinueIfAComponentFails() {
        batcher.release();
        commands.isStopped = true;

        assertThat(batcher.append(batch(0))).isCompletedExceptionally();

        commands.isStopped = false;
        batcher.append(batch(0));
        assertThat(batchesPerEntry()).containsExactly(1);
    }

    @Test
    void shouldKeepNoBatchWhoseCallerGotAFailure() {
        batcher.append(batch(0, 70_000, true));
        batcher.append(batch(1, 70_000, true));
        batcher.release();
        batcher.proposeAppends();
        now += ENTRY_NANOS;
        replies.get(0).complete(appended(0, 1));
        hasNoThreads = true; // the next batch needs the timer, because it waits for the rest of its window

        assertThat(batcher.append(batch(2, 70_000, true))).isCompletedExceptionally();

        assertThat(batcher.isIdle()).isTrue();
        assertThat(budget.used()).isZero();
    }

    @Test
    void shouldNotOnlyQueueAnAppendThatDecidesACommand() {
        assertThat(batcher.onlyQueues()).isTrue();

        commands.awaitsAppends = true;
        assertThat(batcher.onlyQueues()).isFalse();

        commands.awaitsAppends = false;
        commands.next = COMMAND;
        assertThat(batcher.onlyQueues()).isFalse();
    }

    @Test
    void shouldLetAppendsThatWaitShareTheEntryOfACommand() {
        batcher.release();
        batcher.append(batch(0));
        CompletableFuture<AppendResult> first = batcher.append(batch(1));
        CompletableFuture<AppendResult> second = batcher.append(batch(2));
        assertThat(proposed).as("one is under way, and two small ones wait").hasSize(1);

        propose(COMMAND);

        assertThat(proposed).hasSize(2);
        assertThat(commandsOf(1)).containsExactly(COMMAND);
        assertThat(sequences(1)).containsExactly(1L, 2L);
        replies.get(1).complete(withReply(REPLY, 11, 12));
        assertThat(first.join().firstOffset()).isEqualTo(11);
        assertThat(second.join().firstOffset()).isEqualTo(12);
        assertThat(commands.outcomes).containsExactly(REPLY);
        assertThat(batcher.isIdle()).as("the first is under way still").isFalse();
    }

    @Test
    void shouldTakeCommandsAlongWithSmallAppendsOnlyAndReportTheirOutcome() {
        batcher.release();
        commands.next = COMMAND;
        CompletableFuture<AppendResult> append = batcher.append(batch(0));
        assertThat(commandsOf(0)).containsExactly(COMMAND);
        assertThat(sequences(0)).containsExactly(0L);
        replies.get(0).complete(withReply(REPLY, 10));
        assertThat(append.join().firstOffset()).isEqualTo(10);
        assertThat(commands.outcomes).containsExactly(REPLY);

        commands.next = COMMAND;
        batcher.append(batch(1));
        Refusal refusal = Refusal.later(ErrorReason.ERROR_REASON_UNAVAILABLE, "try again", Duration.ofMillis(1));
        replies.get(1).completeExceptionally(refusal);
        assertThat(commands.outcomes).containsExactly(REPLY, refusal);

        commands.next = COMMAND;
        batcher.append(batch(2, 300 << 10));
        assertThat(commandsOf(2)).isEmpty();
    }

    @Test
    void shouldPutTheCommandsOfSeveralSourcesIntoOneEntry() {
        ByteString other = ByteString.copyFromUtf8("other");
        ByteString otherReply = ByteString.copyFromUtf8("other reply");
        Commands more = new Commands();
        batcher.register(more);
        batcher.release();
        batcher.append(batch(0));
        batcher.append(batch(1));

        more.next = other;
        propose(COMMAND);

        assertThat(proposed).hasSize(2);
        assertThat(sequences(1)).containsExactly(1L);
        assertThat(commandsOf(1)).containsExactly(COMMAND, other);
        replies.get(1)
                .complete(withReply(REPLY, 11).toBuilder()
                        .addComponents(otherReply)
                        .build());
        assertThat(commands.outcomes).containsExactly(REPLY);
        assertThat(more.outcomes).containsExactly(otherReply);
    }

    @Test
    void shouldReportAnUnknownOutcomeIfTheReplicaWasReplaced() {
        batcher.release();
        commands.next = COMMAND;
        CompletableFuture<AppendResult> append = batcher.append(batch(0));

        replies.get(0).complete(PartitionReply.getDefaultInstance());

        assertThat(append)
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .havingCause()
                .isInstanceOfSatisfying(
                        Refusal.class,
                        refusal -> assertThat(refusal.outcome()).isEqualTo(WriteOutcome.WRITE_OUTCOME_UNKNOWN));
        assertThat(commands.outcomes)
                .singleElement()
                .isInstanceOfSatisfying(
                        Refusal.class,
                        refusal -> assertThat(refusal.outcome()).isEqualTo(WriteOutcome.WRITE_OUTCOME_UNKNOWN));
    }

    @Test
    void shouldShareTheEntryOfACommandThatNeedsNoDecision() {
        batcher.release();
        batcher.append(batch(0));
        batcher.append(batch(1));

        CompletableFuture<CancelReply> reply =
                batcher.propose(ScheduleTable.TYPE, CancelCommand.getDefaultInstance(), CancelReply.parser());
        batcher.append(batch(2));

        assertThat(sequences(1)).containsExactly(1L);
        CancelReply cancelled = CancelReply.newBuilder().addCancelled(true).build();
        replies.get(0).complete(appended(10));
        replies.get(1).complete(withReply(cancelled.toByteString(), 11));
        assertThat(reply).isCompletedWithValue(cancelled);
        assertThat(sequences(2)).as("no command follows").containsExactly(2L);
    }

    @Test
    void shouldProposeWhatCameWhileACommandWasUnderWay() {
        batcher.release();
        batcher.append(batch(0));
        batcher.append(batch(1));
        propose(COMMAND);
        batcher.append(batch(2));
        assertThat(proposed).hasSize(2);

        replies.get(0).complete(appended(10));
        assertThat(proposed).as("what went along counts as under way").hasSize(2);
        replies.get(1).complete(appended(11));
        assertThat(proposed).as("it may go along with the next command").hasSize(2);
        batcher.proposeAppends(); // there is none

        assertThat(proposed).hasSize(3);
        assertThat(sequences(2)).containsExactly(2L);
        assertThat(commandsOf(2)).isEmpty();
    }

    @Test
    void shouldGatherSmallAppendsWhileACommandIsUnderWay() {
        batcher.release();
        propose(COMMAND);
        batcher.append(batch(0));
        batcher.append(batch(1));
        assertThat(proposed).hasSize(1);
        assertThat(batcher.isIdle()).isFalse();

        replies.get(0).complete(appended());
        batcher.proposeAppends();

        assertThat(proposed).hasSize(2);
        assertThat(sequences(1)).containsExactly(0L, 1L);
        replies.get(1).complete(appended(10, 11));
        assertThat(batcher.isIdle()).isTrue();
    }

    @Test
    void shouldProposeLargeAppendsWhileACommandIsUnderWay() {
        batcher.release();
        propose(COMMAND);

        batcher.append(batch(0, 300 << 10));

        assertThat(sequences(1)).containsExactly(0L);
    }

    @Test
    void shouldGiveAppendsTooLargeToShareAnEntryOfTheirOwn() {
        batcher.release();
        propose(COMMAND);
        batcher.append(
                batch(0, (256 << 10) - 200)); // not worth an entry beside another, and too large for one with others
        assertThat(proposed).hasSize(1);

        propose(ByteString.copyFrom(new byte[300]));

        assertThat(sequences(2)).containsExactly(0L);
    }

    @Test
    void shouldRefuseAppendsAndCommandsOfAnEntryTogether() {
        batcher.release();
        batcher.append(batch(0));
        CompletableFuture<AppendResult> along = batcher.append(batch(1));
        propose(COMMAND);

        replies.get(1)
                .completeExceptionally(Refusal.later(
                        ErrorReason.ERROR_REASON_UNAVAILABLE, "try again: nobody leads", Duration.ofMillis(1)));

        assertThat(along).isCompletedExceptionally();
        assertThat(commands.outcomes).singleElement().isInstanceOf(Refusal.class);
        assertThat(budget.used()).isEqualTo(batch(0).bytes().remaining());
    }

    @Test
    void shouldLeaveWritesAloneThatWaitForActivation() {
        batcher.append(batch(0));

        propose(COMMAND);

        assertThat(proposed).hasSize(1);
        assertThat(proposed.get(0).hasAppend()).isFalse();
        batcher.release();
        replies.get(0).complete(appended());
        batcher.proposeAppends();
        assertThat(sequences(1)).containsExactly(0L);
    }

    @Test
    void shouldNotLetAppendsMakeTheEntryOfACommandTooLarge() {
        batcher.release();
        batcher.append(batch(0));
        batcher.append(batch(1, 200 << 10));

        propose(ByteString.copyFrom(new byte[100 << 10]));
        assertThat(proposed.get(1).hasAppend()).isFalse();

        propose(COMMAND);
        assertThat(sequences(2)).containsExactly(1L);
    }

    private List<Long> sequences(int entry) {
        return proposed.get(entry).getAppend().getBatchesList().stream()
                .map(BatchHeader::getFirstSequence)
                .toList();
    }

    private static PartitionReply withReply(ByteString reply, long... offsets) {
        return appended(offsets).toBuilder().addComponents(reply).build();
    }

    private static PartitionReply appended(long... offsets) {
        PartitionReply.Builder reply = PartitionReply.newBuilder();
        for (long offset : offsets) {
            reply.addBatches(BatchReply.newBuilder()
                    .setResult(BatchResult.BATCH_RESULT_APPENDED)
                    .setFirstOffset(offset));
        }
        return reply.build();
    }

    @Test
    void shouldNotBeIdleWhileAnEntryIsUnderWay() {
        batcher.release();
        batcher.append(batch(0));
        batcher.hold();

        assertThat(batcher.isIdle())
                .as("a partition with a write under way may not rest")
                .isFalse();
        assertThat(proposed).hasSize(1);
    }

    @Test
    void shouldWriteASmallWindowAsOneEntry() {
        sendWindowAndAnswerItsFirstBatch(true, 60_000);
        assertThat(batchesPerEntry()).containsExactly(1);

        batcher.append(batch(5, 60_000, true));

        assertThat(batchesPerEntry()).containsExactly(1, 5);
    }

    @Test
    void shouldNotWaitLongerForAWindowThanTheLastEntryHasTaken() {
        sendWindowAndAnswerItsFirstBatch(true, 60_000);

        now += ENTRY_NANOS - 1;
        timed.remove(0).run();
        assertThat(batchesPerEntry()).containsExactly(1);
        now += 1;
        timed.remove(0).run();

        assertThat(batchesPerEntry()).containsExactly(1, 4);
    }

    @Test
    void shouldNotWaitForAWindowOfSmallBatches() {
        sendWindowAndAnswerItsFirstBatch(true, 1_000);
        assertThat(batchesPerEntry()).containsExactly(1, 4);
    }

    @Test
    void shouldWaitForAWindowOfDefaultBatchesOnlyWhileItsProducerIsFasterThanAnEntry() {
        batcher.release();
        for (int i = 0; i < 5; i++) {
            batcher.append(batch(i, 16_000, true));
        }

        assertThat(lastEntriesOfAProducer(ENTRY_NANOS / 20)).containsExactly(5, 5);
        assertThat(lastEntriesOfAProducer(ENTRY_NANOS * 9 / 10)).doesNotContain(5);
        assertThat(lastEntriesOfAProducer(ENTRY_NANOS / 20)).containsExactly(5, 5);
    }

    /** Completes 40 entries, and returns the numbers of batches in the last two. The producer replaces each answered batch after a delay. */
    private List<Integer> lastEntriesOfAProducer(long delayNanos) {
        long proposedNanos = now;
        for (int round = 0; round < 40; round++) {
            int entry = replies.size() - 1;
            now = proposedNanos + ENTRY_NANOS;
            replies.get(entry).complete(PartitionReply.getDefaultInstance());
            proposedNanos = replies.size() > entry + 1 ? now : now + delayNanos;
            now += delayNanos;
            for (int i = batchesPerEntry().get(entry); i > 0; i--) {
                batcher.append(batch(i, 16_000, true));
            }
        }
        return batchesPerEntry().subList(replies.size() - 2, replies.size());
    }

    @Test
    void shouldNotWaitForTheWindowsOfOtherProducers() {
        sendWindowAndAnswerItsFirstBatch(false, 60_000);
        assertThat(batchesPerEntry()).containsExactly(1, 4);
    }

    private void sendWindowAndAnswerItsFirstBatch(boolean hasSmallWindow, int batchBytes) {
        batcher.release();
        for (int i = 0; i < 5; i++) {
            batcher.append(batch(i, batchBytes, hasSmallWindow));
        }
        now += ENTRY_NANOS;
        replies.get(0).complete(PartitionReply.getDefaultInstance());
    }

    private static BatchAppend batch(long sequence, int bytes, boolean hasSmallWindow) {
        BatchAppend batch = batch(sequence, bytes);
        return new BatchAppend(
                batch.bytes(),
                batch.sequence(),
                batch.terms().withAdmitted(true).withSmallWindow(hasSmallWindow));
    }

    private List<Integer> batchesPerEntry() {
        return proposed.stream()
                .map(entry -> entry.getAppend().getBatchesCount())
                .toList();
    }
}
