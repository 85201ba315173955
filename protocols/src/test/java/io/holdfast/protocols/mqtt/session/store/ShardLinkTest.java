package io.holdfast.protocols.mqtt.session.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.component.AppliedEntry;
import io.holdfast.consensus.session.SessionTable;
import io.holdfast.consensus.transaction.OpenTransactions;
import io.holdfast.internal.v1.AwaitOutboxResponse;
import io.holdfast.internal.v1.AwaitedMessage;
import io.holdfast.internal.v1.ConfirmSessionsResponse;
import io.holdfast.internal.v1.DeliveryProgress;
import io.holdfast.internal.v1.SessionClaim;
import io.holdfast.internal.v1.SessionCommand;
import io.holdfast.internal.v1.SessionMessage;
import io.holdfast.internal.v1.SessionQuota;
import io.holdfast.internal.v1.SessionRow;
import io.holdfast.internal.v1.SessionStep;
import io.holdfast.internal.v1.SessionStepResult;
import io.holdfast.internal.v1.StoredSubscription;
import io.holdfast.internal.v1.StoredSubscriptions;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.internal.v1.WriteSessionsResponse;
import io.holdfast.node.request.Errors;
import io.holdfast.node.subject.live.LiveMessage;
import io.holdfast.node.subject.router.SteppedTime;
import io.holdfast.protocols.mqtt.session.client.DisconnectReason;
import io.holdfast.protocols.mqtt.session.client.Publication;
import io.holdfast.protocols.mqtt.session.client.Qos;
import io.holdfast.record.LogRecord;
import io.holdfast.subject.Subject;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.ItemError;
import io.holdfast.v1.Record;
import io.holdfast.v1.StoredAt;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** An owner against the real table. The test decides what becomes of the messages in the outbox. */
class ShardLinkTest {
    private static final Publication MESSAGE = new Publication(
            new LiveMessage(Subject.parse("s"), null, new LogRecord(0, null, new byte[0], List.of())),
            Qos.EXACTLY_ONCE,
            false);
    /** A quarter of it holds one message. */
    private static final SessionQuota QUOTA =
            SessionQuota.newBuilder().setBytes(1 << 20).setOutboxBytes(3000).build();

    private final SteppedTime time = new SteppedTime();
    private final Shard shard = new Shard();
    private final ShardLink link =
            new ShardLink(new ShardLink.Settings(1, () -> QUOTA, 1000, new Homes()), shard, time, time);
    private final List<DisconnectReason> endings = new ArrayList<>();

    @Test
    void shouldSendWaitingClaimsInOneBatch() {
        IntStream.range(0, 500).forEach(i -> claim("client" + i));

        time.run();

        assertThat(link.sessionCount()).isEqualTo(500);
        assertThat(shard.steps).as("the join and a batch").hasSize(2);
    }

    @Test
    void shouldRepeatABatchWhoseAnswerIsLost() {
        OwnedSession session = connect();
        shard.isDeaf = true;
        CompletableFuture<Void> received = session.receive(1, MESSAGE);
        time.pass(ShardLink.PATIENCE.minusSeconds(1));
        shard.isDeaf = false;
        time.pass(Duration.ofSeconds(2));
        assertThat(received).as("before the topic has it").isNotDone();

        shard.result = ItemError.getDefaultInstance();
        time.pass(Duration.ofSeconds(2));

        assertThat(received).isCompleted();
        assertThat(shard.table.outboxCount()).isEqualTo(1);
        assertThat(endings).isEmpty();
    }

    @Test
    void shouldEndItsConnectionsIfTheShardStaysUnreachable() {
        OwnedSession session = connect();
        shard.isDeaf = true;
        time.pass(Duration.ofSeconds(2));
        CompletableFuture<Void> saved = session.save(Map.of(), false, DeliveryProgress.getDefaultInstance());

        time.pass(ShardLink.PATIENCE);

        assertThat(endings).containsExactly(DisconnectReason.UNAVAILABLE);
        assertThat(saved).isCompletedExceptionally();
    }

    @Test
    void shouldBecomeANewOwnerIfTheShardHasGivenItUp() {
        connect();
        shard.apply(SessionStep.newBuilder().setLose(1).build());

        OwnedSession again = connect();

        assertThat(endings).containsExactly(DisconnectReason.UNAVAILABLE);
        assertThat(again.isResumed()).isTrue();
        assertThat(link.sessions()).containsExactly(again);
    }

    @Test
    void shouldLearnFromTheShardThatASessionIsGone() {
        connect();
        shard.confirmation =
                ConfirmSessionsResponse.newBuilder().setDiffers(true).build();

        time.pass(Duration.ofSeconds(1));

        assertThat(endings).containsExactly(DisconnectReason.TAKEN_OVER);
    }

    @Test
    void shouldCloseOnlyAfterTheMessagesThatWaitForRoom() {
        OwnedSession session = connect();
        List<CompletableFuture<Void>> received = IntStream.rangeClosed(1, 10)
                .mapToObj(id -> session.receive(id, MESSAGE))
                .toList();
        CompletableFuture<Void> closed = session.close(true, 60);
        time.pass(Duration.ofSeconds(5));
        assertThat(shard.table.outboxCount()).isEqualTo(1);
        assertThat(closed).isNotDone();

        shard.result = ItemError.getDefaultInstance();
        time.pass(Duration.ofSeconds(5));

        assertThat(received.get(1)).isCompleted();
        assertThat(closed).isCompleted();
    }

    @Test
    void shouldFreeThePacketIdOfARefusedMessage() {
        OwnedSession session = connect();
        shard.result = Errors.item(Refusal.of(ErrorReason.ERROR_REASON_TOPIC_FULL, "full"));

        CompletableFuture<Void> received = session.receive(1, MESSAGE);
        time.pass(Duration.ofSeconds(2));

        assertThat(received).isCompletedExceptionally();
        assertThat(session.hasReceived(1)).isFalse();
        assertThat(endings).isEmpty();
    }

    @Test
    void shouldEndTheConnectionIfAMessageStaysInTheOutbox() {
        CompletableFuture<Void> received = connect().receive(1, MESSAGE);

        time.pass(OutboxWatch.PATIENCE.plusSeconds(2));

        assertThat(received).isCompletedExceptionally();
        assertThat(endings).containsExactly(DisconnectReason.UNAVAILABLE);
    }

    @Test
    void shouldNotPublishARepeatedMessageWhoseFirstCopyWasRefused() {
        OwnedSession session = connect();
        session.receive(1, MESSAGE);
        time.run();
        shard.apply(SessionStep.newBuilder().setRefuse(session.epoch() + 1).build());
        shard.result = ItemError.getDefaultInstance();

        CompletableFuture<Void> repeated = session.receive(1, MESSAGE);
        time.pass(Duration.ofSeconds(3));

        assertThat(repeated).isCompletedExceptionally();
        assertThat(shard.table.outboxCount()).isZero();
        assertThat(endings).containsExactly(DisconnectReason.UNAVAILABLE);
    }

    @Test
    void shouldWriteAnEarlyReleaseAfterItsMessage() {
        OwnedSession session = connect();

        session.receive(1, MESSAGE);
        CompletableFuture<Boolean> released = session.release(1);
        time.run();

        assertThat(released).isCompletedWithValue(true);
        assertThat(session.release(1)).isCompletedWithValue(false);
    }

    @Test
    void shouldRefuseWhatDoesNotFitIntoAnEntry() {
        StoredSubscriptions large = StoredSubscriptions.newBuilder()
                .addSubscriptions(StoredSubscription.newBuilder().setName("x".repeat(1000)))
                .build();

        assertThat(connect().save(Map.of(0, large), false, DeliveryProgress.getDefaultInstance()))
                .isCompletedExceptionally();
        assertThat(endings).isEmpty();
    }

    private OwnedSession connect() {
        CompletableFuture<ShardLink.Answer> claimed = claim("a");
        time.run();
        assertThat(claimed).isCompleted();
        return Objects.requireNonNull(claimed.join().session());
    }

    private CompletableFuture<ShardLink.Answer> claim(String clientId) {
        return link.claim(
                clientId, SessionClaim.newBuilder().setExpirySeconds(60).build(), (why, message) -> endings.add(why));
    }

    private final class Shard implements ShardCalls {
        final SessionTable table = new SessionTable();
        final List<SessionStep> steps = new ArrayList<>();
        /** Steps are applied, but no answer arrives. */
        boolean isDeaf;

        ConfirmSessionsResponse confirmation = ConfirmSessionsResponse.getDefaultInstance();
        /** Of every awaited message; null while they stay in the outbox. */
        @Nullable
        ItemError result;

        SessionStepResult apply(SessionStep step) {
            steps.add(step);
            try {
                return table.apply(
                                SessionCommand.newBuilder()
                                        .addSteps(step)
                                        .build()
                                        .toByteString(),
                                new AppliedEntry(1, 1, 1, 0, 0, new OpenTransactions()))
                        .getResults(0);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public CompletableFuture<WriteSessionsResponse> write(SessionStep step) {
            SessionStepResult applied = apply(step);
            WriteSessionsResponse.Builder response =
                    WriteSessionsResponse.newBuilder().addResults(applied);
            applied.getAnswersList()
                    .forEach(answer -> response.putResumed(answer.getEpoch(), SessionRow.getDefaultInstance()));
            return answer(response.build());
        }

        @Override
        public CompletableFuture<ConfirmSessionsResponse> confirm(long owner, int sessionCount) {
            return answer(confirmation);
        }

        @Override
        public CompletableFuture<AwaitOutboxResponse> await(List<AwaitedMessage> messages) {
            CompletableFuture<AwaitOutboxResponse> later = new CompletableFuture<>();
            AwaitOutboxResponse.Builder response = AwaitOutboxResponse.newBuilder();
            ItemError known = result;
            if (known != null) {
                messages.forEach(message -> response.putResults(message.getNumber(), known));
            }
            time.schedule(
                    () -> later.complete(response.build()),
                    Duration.ofMillis(100).toNanos());
            return later;
        }

        private <T> CompletableFuture<T> answer(T response) {
            return isDeaf
                    ? CompletableFuture.failedFuture(Refusal.of(ErrorReason.ERROR_REASON_UNAVAILABLE, "no answer"))
                    : CompletableFuture.completedFuture(response);
        }
    }

    private static final class Homes implements MessageHomes {
        @Override
        public Record record(String clientId, Publication publication) {
            return Record.newBuilder().setSubject("s").build();
        }

        @Override
        public CompletableFuture<@Nullable TopicRow> home(SessionMessage message) {
            throw new AssertionError("only the leader of the shard asks");
        }

        @Override
        public CompletableFuture<Void> published(SessionMessage message, @Nullable StoredAt at) {
            throw new AssertionError("only the leader of the shard calls");
        }
    }
}
