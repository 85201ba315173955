package io.holdfast.node.queue;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.util.Durations;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.internal.v1.GroupRow;
import io.holdfast.node.request.FakeClient;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.ConsumerStatus;
import io.holdfast.v1.Credit;
import io.holdfast.v1.Delivery;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.Outcome;
import io.holdfast.v1.PollRequest;
import io.holdfast.v1.PollResponse;
import io.holdfast.v1.ReceiveRequest;
import io.holdfast.v1.ReceiveResponse;
import io.holdfast.v1.SettleRequest;
import io.holdfast.v1.SettleResponse;
import io.holdfast.v1.Settlement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The stream of a member of a queue group. */
class ReceiveCallTest {
    private static final Delivery RECORD =
            Delivery.newBuilder().setDeliveryCount(1).build();

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final FakeClient<ReceiveResponse> client = new FakeClient<>();
    private final OneGroup queues = new OneGroup();

    @AfterEach
    void stop() {
        timer.shutdownNow();
    }

    /** Otherwise the lease would end by itself much later, and count as a failure of the record. */
    @Test
    void shouldReleaseRecordsThatItCannotSend() {
        callWithOneRecord();

        client.onCancel.run();
        queues.answer();

        assertThat(client.received).hasSize(1);
        assertThat(queues.released).containsExactly(RECORD);
    }

    private ReceiveCall callWithOneRecord() {
        ReceiveCall call = new ReceiveCall(RequestContext.ofNode(1), client, queues, Runnable::run, timer);
        call.receive(ReceiveRequest.newBuilder()
                .setOpen(PollRequest.newBuilder().setTopic("t").setGroup("g").setMember("m"))
                .build());
        call.receive(ReceiveRequest.newBuilder()
                .setCredit(Credit.newBuilder().setRecords(2))
                .build());
        queues.answer();
        assertThat(client.received).hasSize(1);
        assertThat(queues.released).isEmpty();
        return call;
    }

    /** The client still waits for the answer to a settlement. */
    @Test
    void shouldLeaseNothingAfterTheClientHasEndedItsSide() {
        queues.settled = new CompletableFuture<>();
        ReceiveCall call = callWithOneRecord();
        call.receive(ReceiveRequest.newBuilder()
                .setSettle(SettleRequest.getDefaultInstance())
                .build());

        call.halfClose();
        queues.answer();

        assertThat(queues.released).containsExactly(RECORD);
        assertThat(client.received).hasSize(1);
        assertThat(client.ended).isEmpty();
        queues.settled.complete(SettleResponse.getDefaultInstance());
        assertThat(client.received)
                .hasSize(2)
                .last()
                .satisfies(last -> assertThat(last.hasSettled()).isTrue());
        assertThat(client.ended).containsExactly("completed");
    }

    @Test
    void shouldSendWhatItHasLeasedBeforeTheNodeStops() {
        queues.settled = new CompletableFuture<>();
        ReceiveCall call = callWithOneRecord();
        call.receive(ReceiveRequest.newBuilder()
                .setSettle(SettleRequest.getDefaultInstance())
                .build());

        call.stop(Refusal.of(ErrorReason.ERROR_REASON_UNAVAILABLE, "connect to another node"));
        assertThat(client.ended).isEmpty();
        queues.settled.complete(SettleResponse.getDefaultInstance());

        assertThat(client.received).hasSize(2);
        assertThat(client.ended).hasSize(1).first().asString().contains("UNAVAILABLE");
        assertThat(call.closed()).isCompleted();
    }

    @Test
    void shouldKeepTheLeaseOfAnInvalidSettlement() {
        Settlement.Builder tooLate =
                Settlement.newBuilder().setOutcome(Outcome.OUTCOME_RETRY).setDelay(Durations.fromDays(366_001));

        callWithOneRecord()
                .receive(ReceiveRequest.newBuilder()
                        .setSettle(SettleRequest.newBuilder().addSettlements(tooLate))
                        .build());

        assertThat(queues.leases.tokens()).hasSize(1);
    }

    @Test
    void shouldRefuseAWindowBesideCredit() {
        callWithOneRecord()
                .receive(ReceiveRequest.newBuilder()
                        .setWindow(Credit.getDefaultInstance())
                        .build());

        assertThat(client.ended).singleElement().asString().contains("INVALID_REQUEST");
    }

    /** A group whose records the test hands out. */
    private static final class OneGroup implements ReceiveCall.Queues {
        private CompletableFuture<PollResponse> poll = new CompletableFuture<>();
        private final List<Delivery> released = new ArrayList<>();
        private final ClientLeases leases = new ClientLeases(MemoryShare.of(1 << 20), System::nanoTime);
        private CompletableFuture<SettleResponse> settled =
                CompletableFuture.completedFuture(SettleResponse.getDefaultInstance());

        void answer() {
            CompletableFuture<PollResponse> answered = poll;
            poll = new CompletableFuture<>();
            answered.complete(PollResponse.newBuilder().addDeliveries(RECORD).build());
        }

        @Override
        public CompletableFuture<GroupRow> group(RequestContext context, PollRequest request) {
            return CompletableFuture.completedFuture(GroupRow.getDefaultInstance());
        }

        @Override
        public CompletableFuture<PollResponse> poll(
                RequestContext context, PollRequest request, GroupRow group, long until) {
            return poll;
        }

        @Override
        public CompletableFuture<SettleResponse> settle(RequestContext context, GroupRow group, SettleRequest request) {
            return settled;
        }

        @Override
        public ByteString registerWindow(ReceiveCall call) {
            return ByteString.copyFromUtf8("mark");
        }

        @Override
        public void release(GroupRow group, List<Delivery> deliveries) {
            released.addAll(deliveries);
        }

        @Override
        public ClientLeases newLeases() {
            return leases;
        }

        @Override
        public ConsumerStatus.Builder describe(GroupRow group, PollRequest request) {
            return ConsumerStatus.newBuilder();
        }

        @Override
        public PollResponse signOfLife() {
            return PollResponse.getDefaultInstance();
        }
    }
}
