package io.holdfast.consensus.transaction.coordinator;

import static io.holdfast.internal.v1.TransactionVerdict.TRANSACTION_VERDICT_BUSY;
import static io.holdfast.internal.v1.TransactionVerdict.TRANSACTION_VERDICT_DONE;
import static io.holdfast.internal.v1.TransactionVerdict.TRANSACTION_VERDICT_EXPIRED;
import static io.holdfast.internal.v1.TransactionVerdict.TRANSACTION_VERDICT_FENCED;
import static io.holdfast.internal.v1.TransactionVerdict.TRANSACTION_VERDICT_NOT_FOUND;
import static io.holdfast.internal.v1.TransactionVerdict.TRANSACTION_VERDICT_TOO_MANY_IDS;
import static io.holdfast.internal.v1.TransactionVerdict.TRANSACTION_VERDICT_TOO_MANY_PARTICIPANTS;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.build.Seeds;
import io.holdfast.consensus.ProducerIdSpace;
import io.holdfast.consensus.component.Recovery;
import io.holdfast.consensus.partition.TableReplica;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.Participant;
import io.holdfast.internal.v1.ProducerEpoch;
import io.holdfast.internal.v1.TransactionAnswer;
import io.holdfast.internal.v1.TransactionEnlist;
import io.holdfast.internal.v1.TransactionOpen;
import io.holdfast.internal.v1.TransactionOperation;
import io.holdfast.internal.v1.TransactionStamp;
import io.holdfast.internal.v1.TransactionalIdRow;
import io.holdfast.storage.state.StateTables;
import io.holdfast.v1.WriteOutcome;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TransactionTableTest {
    private static final TransactionOpen TERMS = TransactionOpen.newBuilder()
            .setTimeoutMs(60_000)
            .setShard(5)
            .setIdsMax(3)
            .setIdleMs(10_000)
            .setIdleMsIfFull(100)
            .build();

    private StateTables tables;
    private TableReplica<TransactionTable> replica;
    private long nowMs;

    @BeforeEach
    void start(@TempDir Path folder) throws IOException {
        tables = StateTables.open(folder.resolve("state"), folder.resolve("native"));
        replica = new TableReplica<>(tables, GroupId.ofPartition(1, 5), TransactionTable.TYPE);
    }

    @AfterEach
    void stop() throws IOException {
        tables.close();
    }

    @Test
    void shouldCommitMoreOftenThanKafkaHasEpochs() throws IOException {
        ProducerEpoch current = open("a").getNext();
        assertThat(current.getEpoch())
                .as("Flink probes ids until it finds epoch 0")
                .isZero();
        Set<Long> producerIds = new HashSet<>();
        for (int i = 0; i < 70_000; i++) {
            TransactionStamp stamp = enlist(current, 0, 1).getStamp();
            TransactionAnswer answer = apply(by(current).setCommit(true));
            assertThat(apply(by(current).setCommit(true)))
                    .as("the repeated commit")
                    .isEqualTo(answer);
            assertThat(id("a").stamp()).as("what the participants are told").isEqualTo(stamp);
            apply(of("a").setFinish(stamp.getNumber()));
            current = answer.getNext();
            assertThat(current.getEpoch()).isLessThan(Short.MAX_VALUE);
            producerIds.add(current.getProducerId());
        }
        assertThat(producerIds)
                .hasSize(3)
                .allMatch(ProducerIdSpace::isTransactional)
                .allMatch(id -> ProducerIdSpace.shardOf(id) == 5);
    }

    @Test
    void shouldNotRepeatTheIdsOfLostEntriesAfterARecovery() throws IOException {
        ProducerEpoch lost = open("a").getNext();
        long lostNumber = enlist(lost, 0, 1).getStamp().getNumber();
        replica.restart();

        replica.table().recovered(new Recovery(1), nowMs);
        restart();

        ProducerEpoch next = open("a").getNext();
        assertThat(next.getProducerId()).isGreaterThan(lost.getProducerId());
        assertThat(enlist(next, 0, 1).getStamp().getNumber()).isGreaterThan(lostNumber);
        assertThat(apply(by(lost).setCommit(true)).getCommitted()).isEqualTo(WriteOutcome.WRITE_OUTCOME_UNKNOWN);
    }

    @Test
    void shouldContinueFromACheckpoint() throws IOException {
        ProducerEpoch first = open("a").getNext();
        long number = enlist(first, 0, 3).getStamp().getNumber();
        ProducerEpoch second = apply(by(first).setCommit(true)).getNext();
        TransactionalIdRow before = id("a").row();

        restart();

        assertThat(id("a").row()).isEqualTo(before);
        assertThat(before.getActive().getParticipantsCount()).isEqualTo(3);
        assertThat(replica.table().activeCount()).isOne();
        assertThat(enlist(second, 0, 1).getVerdict()).isEqualTo(TRANSACTION_VERDICT_BUSY);
        apply(of("a").setFinish(number));
        assertThat(enlist(second, 0, 1).getStamp().getNumber()).isGreaterThan(number);
        assertThat(open("b").getNext().getProducerId()).isGreaterThan(first.getProducerId());
    }

    @Test
    void shouldRefuseAnExpiredEpochUntilItsProducerAborts() throws IOException {
        ProducerEpoch kept = open("a").getNext();
        long number = enlist(kept, 0, 1).getStamp().getNumber();
        apply(of("a").setExpire(number));
        apply(of("a").setFinish(number));

        assertThat(enlist(kept, 0, 1).getVerdict()).isEqualTo(TRANSACTION_VERDICT_EXPIRED);
        assertThat(apply(by(kept).setKeepsEpoch(true).setCommit(true)).getVerdict())
                .isEqualTo(TRANSACTION_VERDICT_EXPIRED);

        assertThat(apply(by(kept).setKeepsEpoch(true).setCommit(false)).getNext())
                .isEqualTo(kept);
        assertThat(enlist(kept, 0, 1).getStamp().getNumber()).isGreaterThan(number);
    }

    @Test
    void shouldGiveANewEpochOnlyToTheInstanceThatHasTheId() throws IOException {
        ProducerEpoch first = open("a").getNext();
        TransactionAnswer renewed = apply(by(first).setOpen(TERMS));
        assertThat(renewed.getNext().getEpoch()).isOne();
        assertThat(apply(by(first).setOpen(TERMS))).as("the repeated call").isEqualTo(renewed);

        open("a");

        assertThat(apply(by(first).setOpen(TERMS)).getVerdict()).isEqualTo(TRANSACTION_VERDICT_FENCED);
        assertThat(apply(by(renewed.getNext()).setOpen(TERMS)).getVerdict()).isEqualTo(TRANSACTION_VERDICT_FENCED);
        assertThat(apply(by(renewed.getNext()).setCommit(false)).getVerdict()).isEqualTo(TRANSACTION_VERDICT_FENCED);
    }

    @Test
    void shouldLimitTheParticipantsOfATransaction() throws IOException {
        ProducerEpoch current = open("a").getNext();
        assertThat(enlist(current, 0, TransactionalIdState.PARTICIPANTS_MAX).getVerdict())
                .isEqualTo(TRANSACTION_VERDICT_DONE);

        assertThat(enlist(current, 7, 2).getVerdict()).isEqualTo(TRANSACTION_VERDICT_DONE);
        assertThat(enlist(current, TransactionalIdState.PARTICIPANTS_MAX, 1).getVerdict())
                .isEqualTo(TRANSACTION_VERDICT_TOO_MANY_PARTICIPANTS);
    }

    @Test
    void shouldLimitTheNamesOfTheGroupsOfATransaction() throws IOException {
        ProducerEpoch current = open("a").getNext();
        TransactionEnlist.Builder enlist =
                TransactionEnlist.newBuilder().addConsumerGroups("g".repeat(Short.MAX_VALUE));
        assertThat(apply(by(current).setEnlist(enlist)).getVerdict()).isEqualTo(TRANSACTION_VERDICT_DONE);

        assertThat(apply(by(current).setEnlist(enlist.setConsumerGroups(0, "h")))
                        .getVerdict())
                .isEqualTo(TRANSACTION_VERDICT_TOO_MANY_PARTICIPANTS);
    }

    @Test
    void shouldMakeRoomOnlyByRemovingIdsThatAreIdleForLong() throws IOException {
        enlist(open("a").getNext(), 0, 1);
        open("oldest");
        nowMs = 50;
        open("newer");
        assertThat(open("new").getVerdict()).isEqualTo(TRANSACTION_VERDICT_TOO_MANY_IDS);

        nowMs = 5_000;
        assertThat(open("new").getVerdict()).isEqualTo(TRANSACTION_VERDICT_DONE);

        restart();
        assertThat(replica.table().after("", false, 10))
                .extracting(TransactionalIdState::id)
                .containsExactly("a", "new", "newer");
    }

    @Test
    void shouldNotClaimToKnowTheResultOfAnIdThatWasRemoved() throws IOException {
        ProducerEpoch forgotten = open("a").getNext();
        apply(by(forgotten).setCommit(true));
        nowMs = 20_000;
        open("b");

        TransactionAnswer whileAbsent = apply(by(forgotten).setCommit(true));
        open("a");
        TransactionAnswer afterwards = apply(by(forgotten).setCommit(true));

        assertThat(whileAbsent.getVerdict()).isEqualTo(TRANSACTION_VERDICT_NOT_FOUND);
        assertThat(whileAbsent.getCommitted()).isEqualTo(WriteOutcome.WRITE_OUTCOME_UNKNOWN);
        assertThat(afterwards.getVerdict()).isEqualTo(TRANSACTION_VERDICT_FENCED);
        assertThat(afterwards.getCommitted()).isEqualTo(WriteOutcome.WRITE_OUTCOME_UNKNOWN);
    }

    @Test
    void shouldKeepAnIdleIdWithBoundedHeapWhileOthersComeAndGo() throws IOException {
        ProducerEpoch quiet = openAs("anna", "a", 1).getNext();
        for (int i = 0; i < 20_000; i++) {
            nowMs = i / 4;
            assertThat(openAs("bert", "sink-" + i, 20_000).getVerdict()).isEqualTo(TRANSACTION_VERDICT_DONE);
        }
        assertThat(replica.table().changedBytes()).isPositive();
        restart();

        assertThat(replica.table().heapBytes()).isLessThan(1 << 20);
        assertThat(openAs("bert", "more", 20_000).getVerdict()).isEqualTo(TRANSACTION_VERDICT_TOO_MANY_IDS);
        assertThat(openAs("bert", "sink-0", 20_000).getNext().getEpoch()).isOne();
        assertThat(openAs("carl", "other", 20_000).getVerdict()).isEqualTo(TRANSACTION_VERDICT_DONE);
        assertThat(enlist(quiet, 0, 1).getVerdict()).isEqualTo(TRANSACTION_VERDICT_DONE);

        nowMs = 10_001;
        assertThat(openAs("bert", "more", 20_000).getVerdict()).isEqualTo(TRANSACTION_VERDICT_DONE);
        assertThat(id("sink-3")).as("has expired").isNull();
        assertThat(id("sink-4")).isNotNull();
    }

    @Test
    void shouldFenceAnArchivedIdOnceAfterARecovery() throws IOException {
        ProducerEpoch before = openAs("anna", "a", 1).getNext();
        archiveAll();
        replica.table().recovered(new Recovery(1), nowMs);
        restart();

        TransactionAnswer commit = apply(by(before).setCommit(true));
        assertThat(commit.getVerdict()).isEqualTo(TRANSACTION_VERDICT_FENCED);
        assertThat(commit.getCommitted()).isEqualTo(WriteOutcome.WRITE_OUTCOME_UNKNOWN);

        ProducerEpoch after = openAs("anna", "a", 1).getNext();
        archiveAll();
        assertThat(enlist(after, 0, 1).getVerdict()).isEqualTo(TRANSACTION_VERDICT_DONE);
    }

    @Test
    void shouldAnswerAlikeWheneverAReplicaTakesCheckpoints() throws IOException {
        for (long seed : Seeds.many(1)) {
            Random random = new Random(seed);
            TableReplica<TransactionTable> never =
                    new TableReplica<>(tables, GroupId.ofPartition(2 * seed + 2, 5), TransactionTable.TYPE);
            replica = new TableReplica<>(tables, GroupId.ofPartition(2 * seed + 3, 5), TransactionTable.TYPE);
            for (int i = 0; i < 12_000; i++) {
                nowMs += random.nextInt(6);
                String name = List.of("a", "\uFFFD", "\uD83D\uDE00").get(random.nextInt(3)) + random.nextInt(2_000);
                TransactionOperation open = of(name).setOpen(
                                TERMS.toBuilder().setUser("anna").setUserIdsMax(2_700))
                        .build();
                assertThat(replica.table().apply(open, nowMs))
                        .as("seed %d", seed)
                        .isEqualTo(never.table().apply(open, nowMs));
                if (random.nextInt(500) == 0) {
                    restart();
                }
            }
            replica.checkpoint(1, 0);
            TableReplica<TransactionTable> receiver =
                    new TableReplica<>(tables, GroupId.ofPartition(2 * seed + 3, 6), TransactionTable.TYPE);
            TableReplica<TransactionTable>.Copy copy = replica.copyTo(receiver);
            copy.read();
            while (!copy.isSent()) {
                copy.send(1_000);
            }
            copy.adopt();
            assertThat(names(receiver.table()))
                    .hasSizeGreaterThan(2_000)
                    .isSorted()
                    .doesNotHaveDuplicates()
                    .isEqualTo(names(replica.table()))
                    .isEqualTo(names(never.table()));
        }
    }

    private static List<String> names(TransactionTable table) throws IOException {
        List<String> names = new ArrayList<>();
        for (List<TransactionalIdState> page = table.after("", false, 100);
                !page.isEmpty();
                page = table.after(names.get(names.size() - 1), false, 100)) {
            page.forEach(id -> names.add(id.id()));
        }
        return names;
    }

    private void archiveAll() throws IOException {
        nowMs++;
        for (int i = 0; i < TransactionTable.IDLE_IN_MEMORY_MAX; i++) {
            openAs("bert", "sink-" + i, 20_000);
        }
    }

    private TransactionAnswer openAs(String user, String id, int idsMax) throws IOException {
        return apply(of(id).setOpen(TERMS.toBuilder().setUser(user).setUserIdsMax(idsMax)));
    }

    private void restart() throws IOException {
        replica.checkpoint(1, 0);
        replica.restart();
    }

    private TransactionalIdState id(String name) throws IOException {
        return replica.table().get(name);
    }

    private TransactionAnswer open(String id) throws IOException {
        return apply(of(id).setOpen(TERMS));
    }

    private TransactionAnswer enlist(ProducerEpoch caller, int from, int partitions) throws IOException {
        TransactionEnlist.Builder enlist = TransactionEnlist.newBuilder();
        for (int partition = from; partition < from + partitions; partition++) {
            enlist.addParticipants(Participant.newBuilder().setTopicId(9).setPartition(partition));
        }
        return apply(by(caller).setEnlist(enlist));
    }

    private static TransactionOperation.Builder of(String id) {
        return TransactionOperation.newBuilder().setId(id);
    }

    private static TransactionOperation.Builder by(ProducerEpoch caller) {
        return of("a").setCaller(caller);
    }

    private TransactionAnswer apply(TransactionOperation.Builder operation) throws IOException {
        return replica.table().apply(operation.build(), nowMs);
    }
}
