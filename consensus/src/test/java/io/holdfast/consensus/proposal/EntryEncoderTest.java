package io.holdfast.consensus.proposal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.holdfast.consensus.component.Proposal;
import io.holdfast.consensus.proposal.BatchAppend.Terms;
import io.holdfast.consensus.raft.NewEntry;
import io.holdfast.internal.v1.ComponentCommand;
import io.holdfast.internal.v1.PartitionCommand;
import io.holdfast.record.Compression;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordBatchBuilder;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which bytes go into the Raft log, and which only into the segment. */
class EntryEncoderTest {
    private static final int KEPT_BYTES_MAX = 32 << 10;
    private static final Proposal COMMAND =
            new Proposal(ComponentCommand.newBuilder().setComponent(1).build(), (reply, failure) -> {});

    private final EntryEncoder encoder = new EntryEncoder(() -> 7, () -> KEPT_BYTES_MAX);

    @Test
    void shouldKeepASmallPayloadInTheCommand() throws Exception {
        BatchAppend first = batch("one", Terms.NONE);
        BatchAppend later = batch("kept for later", Terms.NONE.withDueMs(1_000L));
        BatchAppend second = batch("two", Terms.NONE);

        NewEntry entry = encoder.encode(List.of(first, later, second), List.of());

        assertThat(entry.payload()).isEqualTo(NewEntry.IN_COMMAND);
        assertThat(command(entry).getAppend().getPayload())
                .isEqualTo(bytes(first).concat(bytes(second)));
        assertThat(command(entry).getAppend().getBatchesCount()).isEqualTo(3);
        assertThat(command(entry).getNowMs()).isEqualTo(7);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, KEPT_BYTES_MAX})
    void shouldNotReferToLentBytes(int characters) throws Exception {
        ByteString sent = bytes(batch("x".repeat(characters), Terms.NONE));
        ByteBuffer lent =
                ByteBuffer.allocateDirect(sent.size()).put(sent.toByteArray()).flip();

        NewEntry entry = encoder.encode(List.of(new BatchAppend(lent, null, Terms.NONE.withLentBytes())), List.of());
        lent.put(0, new byte[sent.size()]);

        assertThat(command(entry).getAppend().getPayload().concat(ByteString.copyFrom(entry.payload())))
                .isEqualTo(sent);
    }

    @Test
    void shouldKeepOnlySoMuch() throws Exception {
        BatchAppend append = batch("x".repeat(KEPT_BYTES_MAX), Terms.NONE);

        NewEntry entry = encoder.encode(List.of(append), List.of(COMMAND));

        assertThat(entry.payload()).isEqualTo(append.bytes());
        assertThat(command(entry).getAppend().getPayload()).isEqualTo(ByteString.EMPTY);
        assertThat(command(entry).getComponentsList()).containsExactly(COMMAND.command());
    }

    @Test
    void shouldSendNoDataForWhatHasNone() throws Exception {
        NewEntry later = encoder.encode(List.of(batch("kept for later", Terms.NONE.withDueMs(1_000L))), List.of());
        NewEntry command = encoder.encode(List.of(), List.of(COMMAND));

        assertThat(later.payload()).isNull();
        assertThat(command.payload()).isNull();
        assertThat(command(command).hasAppend()).isFalse();
    }

    /** The shared engine has no other place for them. */
    @Test
    void shouldPutAllBatchesIntoTheCommandIfTheLogKeepsThem() throws Exception {
        EntryEncoder keeping = new EntryEncoder(() -> 7, () -> Integer.MAX_VALUE);
        BatchAppend large = batch("x".repeat(2 * KEPT_BYTES_MAX), Terms.NONE);

        NewEntry appended = keeping.encode(List.of(large), List.of());
        NewEntry restored =
                RestoredBatches.entry(keeping, null, 0, 1, List.of(new RestoredBatches.Placed(large.bytes(), 0, 1)));

        for (NewEntry entry : List.of(appended, restored)) {
            assertThat(entry.payload()).isEqualTo(NewEntry.IN_COMMAND);
            assertThat(command(entry).getAppend().getPayload()).isEqualTo(bytes(large));
        }
    }

    private static BatchAppend batch(String value, Terms terms) {
        RecordBatchBuilder builder = new RecordBatchBuilder(Compression.NONE);
        builder.add(new LogRecord(1, null, value.getBytes(UTF_8), List.of()));
        return new BatchAppend(builder.build(), null, terms);
    }

    private static PartitionCommand command(NewEntry entry) throws Exception {
        return PartitionCommand.parseFrom(entry.command());
    }

    private static ByteString bytes(BatchAppend append) {
        return ByteString.copyFrom(append.bytes().duplicate());
    }
}
