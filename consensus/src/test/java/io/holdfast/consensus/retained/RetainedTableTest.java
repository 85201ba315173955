package io.holdfast.consensus.retained;

import static io.holdfast.internal.v1.RetainResult.RETAIN_RESULT_CHANGED;
import static io.holdfast.internal.v1.RetainResult.RETAIN_RESULT_FULL;
import static io.holdfast.internal.v1.RetainResult.RETAIN_RESULT_UNCHANGED;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.holdfast.build.Seeds;
import io.holdfast.consensus.component.AppliedEntry;
import io.holdfast.consensus.partition.TableReplica;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.ReadRetainedRequest;
import io.holdfast.internal.v1.ReadRetainedResponse;
import io.holdfast.internal.v1.RetainAttempt;
import io.holdfast.internal.v1.RetainChange;
import io.holdfast.internal.v1.RetainCommand;
import io.holdfast.internal.v1.RetainResult;
import io.holdfast.internal.v1.RetainWriter;
import io.holdfast.storage.state.StateTables;
import io.holdfast.v1.Record;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RetainedTableTest {
    private StateTables tables;
    private TableReplica<RetainedTable> replica;
    private long index;
    private long nowMs = 1_000;
    private long bytesMax = Long.MAX_VALUE;
    private RetainAttempt attempt = RetainAttempt.getDefaultInstance();
    private int pages;

    @BeforeEach
    void open(@TempDir Path folder) throws IOException {
        tables = StateTables.open(folder.resolve("state"), folder.resolve("native"));
        replica = newReplica(1);
    }

    @AfterEach
    void close() {
        tables.close();
    }

    @Test
    void shouldFindTheLastValuesThatMatchInTheOrderOfTheirSubjects() throws IOException {
        apply(put("a.b.c", "1"), put("a", "2"), put("a-x.b", "3"), put("a.b", "old"), put("b.b", "4"), put("a.c", "5"));
        apply(put("a.b", "6"), put("a.c", ""));

        assertThat(find("a.>", "a")).containsExactly("a=2", "a.b=6", "a.b.c=1");
        assertThat(find("*.b")).containsExactly("a.b=6", "a-x.b=3", "b.b=4");
        assertThat(find("a.c")).isEmpty();
    }

    @Test
    void shouldJumpOverOtherSubjectsAndEndALongSearchWithAPage() throws IOException {
        List<RetainChange.Builder> many = new ArrayList<>();
        for (int i = 0; i < 2 * RetainedSearch.ROWS_MAX; i++) {
            many.add(put("devices." + i + ".temp", "x"));
        }
        many.add(put("devices.z.door", "open"));
        apply(many.toArray(RetainChange.Builder[]::new));

        assertThat(find("devices.z.>")).containsExactly("devices.z.door=open");
        assertThat(pages).isEqualTo(1);
        assertThat(find("devices.*.door")).containsExactly("devices.z.door=open");
        assertThat(pages).isGreaterThan(1);
        assertThat(find(">")).hasSize(many.size()).doesNotHaveDuplicates();
    }

    @Test
    void shouldIgnoreALateChangeOfTheSameClientEvenAfterADeletion() throws IOException {
        apply(by(put("a", "new"), 7, 2, 1), by(put("b", ""), 7, 2, 2));

        assertThat(apply(by(put("a", "old"), 7, 1, 9), by(put("b", "old"), 7, 2, 1)))
                .containsOnly(RETAIN_RESULT_UNCHANGED);
        assertThat(find(">")).containsExactly("a=new");

        apply(by(put("a", "other"), 8, 1, 1));
        assertThat(find(">")).containsExactly("a=other");
    }

    @Test
    void shouldIgnoreAWillThatHasWaitedForLongBehindANewerConnection() throws IOException {
        RetainChange.Builder will = by(put("a", "offline"), 7, 1, Long.MAX_VALUE);
        will.getRowBuilder().setRetainMs(nowMs);
        apply(by(put("a", "online"), 7, 2, 1));
        nowMs += 10 * RetainedTable.ORDERED_MS;

        assertThat(apply(will)).containsExactly(RETAIN_RESULT_UNCHANGED);
        assertThat(find(">")).containsExactly("a=online");
    }

    @Test
    void shouldIgnoreAWillThatIsRepeatedAfterTheMessageOfAnotherClient() throws IOException {
        RetainChange.Builder will = by(put("a", "offline"), 7, 1, Long.MAX_VALUE);
        will.getRowBuilder().setRetainMs(nowMs);
        nowMs += 1_000; // the clocks of nodes differ
        apply(by(put("a", "earlier"), 8, 1, 1));
        assertThat(apply(will)).containsExactly(RETAIN_RESULT_CHANGED);
        nowMs += 10_000;
        apply(by(put("a", "replaced"), 8, 1, 2));

        assertThat(apply(will)).containsExactly(RETAIN_RESULT_UNCHANGED);
        assertThat(find(">")).containsExactly("a=replaced");
    }

    @Test
    void shouldIgnoreAnAttemptThatItsNodeHasGivenUp() throws IOException {
        attempt = attempt(1, 50, 2);
        apply(by(put("a", "first"), 7, 1, 1));
        attempt = attempt(2, 60, 1);
        apply(by(put("a", "second"), 8, 1, 1));

        attempt = attempt(1, 50, 1);
        apply(by(put("a", "first"), 7, 1, 1));
        assertThat(find(">")).containsExactly("a=second");

        attempt = attempt(1, 51, 1);
        apply(by(put("a", "restarted"), 7, 2, 1));
        assertThat(find(">")).containsExactly("a=restarted");
    }

    private static RetainAttempt attempt(int node, long run, long number) {
        return RetainAttempt.newBuilder()
                .setNode(node)
                .setRun(run)
                .setNumber(number)
                .build();
    }

    @Test
    void shouldHideAnExpiredMessageAndFreeItsRoom() throws IOException {
        bytesMax = 2 * (RetainedTable.ROW_BYTES + 10);
        apply(until(put("a", "1"), 2_000), until(put("b", "2"), 2_000));
        apply(put("b", "3"));
        assertThat(apply(put("c", "4"), put("b", "5"))).containsExactly(RETAIN_RESULT_FULL, RETAIN_RESULT_CHANGED);

        nowMs = 2_000;

        assertThat(find(">")).containsExactly("b=5");
        assertThat(apply(put("c", "6"))).containsExactly(RETAIN_RESULT_CHANGED);
        assertThat(find(">")).containsExactly("b=5", "c=6");
    }

    @Test
    void shouldKeepNothingOfDeletedMessagesInTheEnd() throws IOException {
        apply(by(put("a", "1"), 7, 1, 1), by(put("a", ""), 7, 1, 2));
        nowMs += RetainedTable.ORDERED_MS;
        apply();

        assertThat(replica.table().bytes()).isZero();
        assertThat(rows(replica)).isEmpty();
    }

    @Test
    void shouldRestoreOnlyWhereNoMessageIs() throws IOException {
        apply(put("a", "new"), by(put("b", ""), 7, 1, 1));
        apply(put("a", "old").setIfAbsent(true), put("b", "old").setIfAbsent(true));

        assertThat(find(">")).containsExactly("a=new", "b=old");
    }

    @Test
    void shouldHaveTheSameRowsAfterRestartsAndCopies() throws IOException {
        long seed = Seeds.first();
        Random random = new Random(seed);
        bytesMax = 500;
        TableReplica<RetainedTable> other = newReplica(2);
        List<List<RetainCommand>> log = new ArrayList<>();
        for (int entry = 1; entry <= 200; entry++) {
            log.add(List.of(command(any(random), any(random)), command(any(random))));
            replay(replica, log, entry - 1);
            replay(other, log, entry - 1);
            switch (random.nextInt(12)) {
                case 0 -> replica.checkpoint(entry, 0);
                case 1 -> other.checkpoint(entry, 0);
                case 2 -> {
                    other.restart();
                    replay(other, log, other.appliedIndex());
                }
                case 3 -> {
                    if (replica.appliedIndex() > other.appliedIndex()) {
                        TableReplica<RetainedTable>.Copy copy = replica.copyTo(other);
                        copy.read();
                        copy.send(Integer.MAX_VALUE);
                        copy.adopt();
                        replay(other, log, other.appliedIndex());
                    }
                }
                default -> {}
            }
            assertThat(rows(other)).as("seed %d", seed).isEqualTo(rows(replica));
            assertThat(other.table().bytes())
                    .as("seed %d", seed)
                    .isEqualTo(replica.table().bytes());
        }
    }

    private static RetainChange.Builder any(Random random) {
        RetainChange.Builder change = put("s." + random.nextInt(10), "x".repeat(random.nextInt(3) * 20))
                .setIfAbsent(random.nextInt(3) == 0);
        return until(change, random.nextBoolean() ? 0 : 1 + random.nextInt(250));
    }

    /** The time of an entry is its index. */
    private static void replay(TableReplica<RetainedTable> to, List<List<RetainCommand>> log, int after)
            throws IOException {
        for (int entry = after + 1; entry <= log.size(); entry++) {
            for (RetainCommand command : log.get(entry - 1)) {
                to.table().apply(command.toByteString(), new AppliedEntry(entry, 1 + entry / 50, entry, 0, 0, null));
            }
        }
    }

    private static List<ByteString> rows(TableReplica<RetainedTable> of) throws IOException {
        List<ByteString> rows = new ArrayList<>();
        of.rows().readAll((key, value) -> rows.add(ByteString.copyFrom(key).concat(ByteString.copyFrom(value))));
        return rows;
    }

    private TableReplica<RetainedTable> newReplica(long topicId) throws IOException {
        return new TableReplica<>(tables, GroupId.ofPartition(topicId, 0), RetainedTable.TYPE);
    }

    private static RetainChange.Builder put(String subject, String value) {
        RetainChange.Builder change = RetainChange.newBuilder().setSubject(subject);
        if (!value.isEmpty()) {
            change.getRowBuilder()
                    .setRecord(Record.newBuilder()
                            .setValue(ByteString.copyFromUtf8(value))
                            .build()
                            .toByteString());
        }
        return change;
    }

    private static RetainChange.Builder by(RetainChange.Builder change, long client, long epoch, long sequence) {
        change.getRowBuilder()
                .setWriter(RetainWriter.newBuilder()
                        .setClient(client)
                        .setEpoch(epoch)
                        .setSequence(sequence));
        return change;
    }

    private static RetainChange.Builder until(RetainChange.Builder change, long expireMs) {
        change.getRowBuilder().setExpireMs(expireMs);
        return change;
    }

    private RetainCommand command(RetainChange.Builder... changes) {
        RetainCommand.Builder command =
                RetainCommand.newBuilder().setBytesMax(bytesMax).setAttempt(attempt);
        List.of(changes).forEach(command::addChanges);
        return command.build();
    }

    private List<RetainResult> apply(RetainChange.Builder... changes) throws IOException {
        return replica.table()
                .apply(command(changes).toByteString(), new AppliedEntry(++index, 1, nowMs, 0, 0, null))
                .getResultsList();
    }

    private List<String> find(String... filters) throws IOException {
        List<String> found = new ArrayList<>();
        ReadRetainedRequest.Builder request =
                ReadRetainedRequest.newBuilder().addAllFilters(List.of(filters)).setMessagesMax(2);
        pages = 0;
        do {
            ReadRetainedResponse page = RetainedSearch.of(replica.rows(), request.build(), nowMs);
            page.getMessagesList()
                    .forEach(one -> found.add(
                            one.getSubject() + "=" + one.getRecord().getValue().toStringUtf8()));
            request.setAfter(page.getNext());
            pages++;
        } while (!request.getAfter().isEmpty());
        return found;
    }
}
