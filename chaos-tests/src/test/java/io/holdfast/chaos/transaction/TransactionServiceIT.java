package io.holdfast.chaos.transaction;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static io.holdfast.chaos.RunningCluster.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.util.Durations;
import com.google.protobuf.util.Timestamps;
import com.google.rpc.ErrorInfo;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import io.holdfast.chaos.EmbeddedCluster;
import io.holdfast.client.HoldfastClient;
import io.holdfast.v1.AbortTransactionRequest;
import io.holdfast.v1.AddParticipantsRequest;
import io.holdfast.v1.CommitTransactionRequest;
import io.holdfast.v1.DescribeTransactionRequest;
import io.holdfast.v1.DescribeTransactionResponse;
import io.holdfast.v1.ExpireTransactionRequest;
import io.holdfast.v1.ListTransactionsRequest;
import io.holdfast.v1.ListTransactionsResponse;
import io.holdfast.v1.LogServiceGrpc;
import io.holdfast.v1.OpenTransactionalIdRequest;
import io.holdfast.v1.PublishRequest;
import io.holdfast.v1.ReadRequest;
import io.holdfast.v1.Record;
import io.holdfast.v1.Sequence;
import io.holdfast.v1.Start;
import io.holdfast.v1.TopicPartition;
import io.holdfast.v1.TransactionRef;
import io.holdfast.v1.TransactionResult;
import io.holdfast.v1.TransactionServiceGrpc;
import io.holdfast.v1.TransactionState;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** TransactionService as a program without the Java client calls it. */
@Tag("both-engines")
class TransactionServiceIT {
    private static EmbeddedCluster cluster;
    private static HoldfastClient client;

    @BeforeAll
    static void start() throws IOException {
        cluster = EmbeddedCluster.start(3, List.of());
        client = cluster.connect();
    }

    @AfterAll
    static void stop() {
        client.close();
        cluster.passed();
        cluster.close();
    }

    @Test
    void shouldShowTheRecordsOfAllPartitionsOnlyAfterTheCommit() {
        client.topics().create("whole", 3, 3);
        TransactionRef transaction = open("whole");
        for (int partition = 0; partition < 3; partition++) {
            publish(record("whole", partition, "yes").setTransaction(transaction));
        }
        DescribeTransactionResponse open = describe("whole");
        assertThat(open.getTransaction().getState()).isEqualTo(TransactionState.TRANSACTION_STATE_OPEN);
        assertThat(open.getPartitionsList())
                .extracting(TopicPartition::getPartition)
                .containsExactly(0, 1, 2);
        assertThat(values("whole", 1)).isEmpty();

        TransactionRef next = commit(transaction);

        for (int partition = 0; partition < 3; partition++) {
            awaitValues("whole", partition, "yes");
        }
        assertThat(commit(transaction)).as("a repeated commit").isEqualTo(next);
        assertThat(refusal(() -> abort(transaction))).isEqualTo("TRANSACTION_NOT_OPEN APPLIED");
    }

    @Test
    void shouldKeepLateRequestsOutOfTheNextTransaction() {
        client.topics().create("late", 1, 3);
        TransactionRef first = open("late");
        publish(record("late", 0, "aborted").setTransaction(first));
        TransactionRef second = abort(first);
        publish(record("late", 0, "committed").setTransaction(second));

        assertThat(refusal(() -> publish(record("late", 0, "late").setTransaction(first))))
                .isEqualTo("TRANSACTION_NOT_OPEN NOT_APPLIED");
        assertThat(refusal(() -> commit(first))).isEqualTo("TRANSACTION_NOT_OPEN NOT_APPLIED");
        assertThat(abort(first)).isEqualTo(second);

        commit(second);
        awaitValues("late", 0, "committed");
    }

    @Test
    void shouldFenceTheInstanceBeforeAndSayWhatBecameOfItsTransactions() {
        client.topics().create("fenced", 1, 3);
        TransactionRef committed = open("fenced");
        publish(record("fenced", 0, "kept").setTransaction(committed));
        TransactionRef unfinished = commit(committed);
        publish(record("fenced", 0, "lost").setTransaction(unfinished));

        open("fenced");

        assertThat(refusal(() -> commit(committed))).isEqualTo("PRODUCER_FENCED APPLIED");
        assertThat(refusal(() -> commit(unfinished))).isEqualTo("PRODUCER_FENCED NOT_APPLIED");
        assertThat(refusal(() -> publish(record("fenced", 0, "zombie").setTransaction(unfinished))))
                .isEqualTo("PRODUCER_FENCED NOT_APPLIED");
        publish(record("fenced", 0, "plain"));
        awaitValues("fenced", 0, "kept", "plain");
    }

    @Test
    void shouldEndATransactionAtItsTimeoutAndLetItsProducerContinue() {
        client.topics().create("slow", 1, 3);
        publish(record("slow", 0, "before"));
        TransactionRef transaction = open("slow", Duration.ofMillis(500));
        transactions().addParticipants(add(transaction, "slow"));

        await(
                "the timeout",
                PATIENCE,
                () -> describe("slow").getTransaction().getLastResult()
                        == TransactionResult.TRANSACTION_RESULT_EXPIRED);

        assertThat(refusal(() -> publish(record("slow", 0, "late").setTransaction(transaction))))
                .isEqualTo("TRANSACTION_EXPIRED NOT_APPLIED");
        assertThat(refusal(() -> commit(transaction))).isEqualTo("TRANSACTION_EXPIRED NOT_APPLIED");
        assertThat(abort(transaction).getEpoch()).isEqualTo(transaction.getEpoch() + 1);
    }

    @Test
    void shouldLetAnOperatorFreeTheReadersBehindATransaction() {
        client.topics().create("stuck", 1, 3);
        TransactionRef transaction = open("stuck");
        publish(record("stuck", 0, "open").setTransaction(transaction));
        publish(record("stuck", 0, "behind"));
        long number = describe("stuck").getTransaction().getNumber();
        assertThat(values("stuck", 0)).isEmpty();

        assertThat(expire("stuck", number + 1)).isFalse();
        assertThat(expire("stuck", number)).isTrue();

        awaitValues("stuck", 0, "behind");
    }

    @Test
    void shouldCommitAlthoughATopicOfTheTransactionWasDeleted() {
        client.topics().create("stays", 1, 3);
        client.topics().create("goes", 1, 3);
        TransactionRef transaction = open("deleted");
        publish(record("stays", 0, "yes").setTransaction(transaction));
        publish(record("goes", 0, "gone").setTransaction(transaction));
        client.topics().delete("goes");

        commit(transaction);

        awaitValues("stays", 0, "yes");
        await(
                "the end",
                PATIENCE,
                () -> describe("deleted").getTransaction().getState() == TransactionState.TRANSACTION_STATE_IDLE);
    }

    @Test
    void shouldTakeWritesThatKeepTheirEpochOnlyForAnnouncedPartitions() {
        client.topics().create("older", 1, 3);
        TransactionRef transaction =
                open("older").toBuilder().setKeepsEpoch(true).build();
        for (String value : List.of("first", "second")) {
            assertThat(refusal(() -> publish(record("older", 0, "early").setTransaction(transaction))))
                    .isEqualTo("TRANSACTION_NOT_OPEN NOT_APPLIED");
            transactions().addParticipants(add(transaction, "older"));
            publish(record("older", 0, value).setTransaction(transaction));
            assertThat(commit(transaction)).isEqualTo(transaction);
        }
        awaitValues("older", 0, "first", "second");
    }

    @Test
    void shouldListTheIdsOfAllShardsInPages() {
        List<String> ids = new ArrayList<>();
        for (int i = 10; i < 22; i++) {
            ids.add(open("page-" + i).getId());
        }

        List<String> listed = new ArrayList<>();
        String token = "";
        do {
            ListTransactionsResponse page = transactions()
                    .listTransactions(ListTransactionsRequest.newBuilder()
                            .setPageSize(5)
                            .setPageToken(token)
                            .build());
            assertThat(page.getTransactionsCount()).isBetween(1, 5);
            page.getTransactionsList().forEach(transaction -> listed.add(transaction.getId()));
            token = page.getNextPageToken();
        } while (!token.isEmpty());

        assertThat(listed).isSorted().doesNotHaveDuplicates().containsAll(ids);
    }

    @Test
    void shouldRefuseBadInputWithoutBeginningATransaction() {
        client.topics().create("bad", 1, 3);
        TransactionRef transaction = open("bad");
        Sequence.Builder own = Sequence.newBuilder().setProducerId(transaction.getProducerId());
        Record scheduled =
                Record.newBuilder().setDeliverAt(Timestamps.fromMillis(1)).build();

        List<ThrowingCallable> invalid = List.of(
                () -> open(""),
                () -> transactions()
                        .addParticipants(add(transaction, "bad").toBuilder()
                                .addConsumerGroups("")
                                .build()),
                () -> open("x".repeat(251)),
                () -> open("bad", Duration.ZERO),
                () -> open("bad", Duration.ofMinutes(16)),
                () -> commit(transaction.toBuilder().clearProducerId().build()),
                () -> publish(record("bad", 0, "outside").setSequence(own)),
                () -> publish(record("bad", 0, "other")
                        .setTransaction(transaction)
                        .setSequence(own.clone().setEpoch(7))),
                () -> publish(record("bad", 0, "now").addRecords(scheduled).setTransaction(transaction)));

        assertThat(invalid).allSatisfy(call -> assertThat(refusal(call)).isEqualTo("INVALID_REQUEST NOT_APPLIED"));
        assertThat(refusal(() -> describe("never"))).isEqualTo("TRANSACTION_NOT_FOUND NOT_APPLIED");
        assertThat(refusal(() -> commit(TransactionRef.newBuilder()
                        .setId("never")
                        .setProducerId(1)
                        .build())))
                .isEqualTo("TRANSACTION_NOT_FOUND NOT_APPLIED");
        assertThat(describe("bad").getTransaction().getState()).isEqualTo(TransactionState.TRANSACTION_STATE_IDLE);
    }

    // ---- calls

    private static TransactionServiceGrpc.TransactionServiceBlockingStub transactions() {
        return TransactionServiceGrpc.newBlockingStub(cluster.channel(1));
    }

    private static TransactionRef open(String id) {
        return open(id, Duration.ofMinutes(10));
    }

    private static TransactionRef open(String id, Duration timeout) {
        return repeated(() -> transactions()
                .openTransactionalId(OpenTransactionalIdRequest.newBuilder()
                        .setId(id)
                        .setTimeout(Durations.fromMillis(timeout.toMillis()))
                        .build())
                .getTransaction());
    }

    private static AddParticipantsRequest add(TransactionRef transaction, String topic) {
        return AddParticipantsRequest.newBuilder()
                .setTransaction(transaction)
                .addPartitions(TopicPartition.newBuilder().setTopic(topic))
                .build();
    }

    private static TransactionRef commit(TransactionRef transaction) {
        return repeated(() -> transactions()
                .commitTransaction(CommitTransactionRequest.newBuilder()
                        .setTransaction(transaction)
                        .build())
                .getNext());
    }

    private static TransactionRef abort(TransactionRef transaction) {
        return repeated(() -> transactions()
                .abortTransaction(AbortTransactionRequest.newBuilder()
                        .setTransaction(transaction)
                        .build())
                .getNext());
    }

    private static boolean expire(String id, long number) {
        return transactions()
                .expireTransaction(ExpireTransactionRequest.newBuilder()
                        .setId(id)
                        .setNumber(number)
                        .build())
                .getAborted();
    }

    private static DescribeTransactionResponse describe(String id) {
        return repeated(() -> transactions()
                .describeTransaction(
                        DescribeTransactionRequest.newBuilder().setId(id).build()));
    }

    private static PublishRequest.Builder record(String topic, int partition, String value) {
        return PublishRequest.newBuilder()
                .setTopic(topic)
                .setPartition(partition)
                .addRecords(Record.newBuilder().setValue(ByteString.copyFromUtf8(value)));
    }

    private static void publish(PublishRequest.Builder request) {
        LogServiceGrpc.newBlockingStub(cluster.channel(2)).publish(request.build());
    }

    private static List<String> values(String topic, int partition) {
        ReadRequest read = ReadRequest.newBuilder()
                .setPartition(TopicPartition.newBuilder().setTopic(topic).setPartition(partition))
                .setStart(Start.newBuilder().setEarliest(true))
                .build();
        return repeated(() -> LogServiceGrpc.newBlockingStub(cluster.channel(3)).read(read)).getRecordsList().stream()
                .map(stored -> stored.getRecord().getValue().toStringUtf8())
                .toList();
    }

    private static void awaitValues(String topic, int partition, String... expected) {
        await("the records", PATIENCE, () -> values(topic, partition).size() >= expected.length);
        assertThat(values(topic, partition)).containsExactly(expected);
    }

    /** Repeats a call that a change of leader has interrupted, as the API asks of its users. */
    private static <T> T repeated(Supplier<T> call) {
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        while (true) {
            try {
                return call.get();
            } catch (StatusRuntimeException e) {
                if (!reason(e).matches("(NOT_LEADER|UNAVAILABLE) .*") || System.nanoTime() - deadline > 0) {
                    throw e;
                }
            }
        }
    }

    /** The reason and the outcome with which a call fails. */
    private static String refusal(ThrowingCallable call) {
        StatusRuntimeException failure = catchThrowableOfType(StatusRuntimeException.class, call);
        assertThat(failure).as("the refusal").isNotNull();
        return reason(failure);
    }

    private static String reason(StatusRuntimeException failure) {
        try {
            ErrorInfo info = StatusProto.fromThrowable(failure).getDetails(0).unpack(ErrorInfo.class);
            return info.getReason() + " " + info.getMetadataOrThrow("outcome");
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError(e);
        }
    }
}
