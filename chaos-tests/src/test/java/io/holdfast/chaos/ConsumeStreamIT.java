package io.holdfast.chaos;

import static io.holdfast.chaos.RecordProducer.byKey;
import static io.holdfast.chaos.RecordProducer.numbered;
import static io.holdfast.chaos.RecordProducer.records;
import static io.holdfast.chaos.RecordProducer.texts;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.util.Durations;
import io.grpc.stub.StreamObserver;
import io.holdfast.client.Partitioner;
import io.holdfast.client.Position;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.SeekTarget;
import io.holdfast.client.TopicConfig;
import io.holdfast.client.TopicPartition;
import io.holdfast.client.Transaction;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.request.Errors;
import io.holdfast.v1.ConsumeOpen;
import io.holdfast.v1.ConsumeRequest;
import io.holdfast.v1.ConsumeResponse;
import io.holdfast.v1.ConsumerGroupConfig;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.RecordServiceGrpc;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Consume of RecordService. The sessions are long, so each change of an owner is the work of a stream. */
@Tag("both-engines")
class ConsumeStreamIT extends HealthyCluster {
    @BeforeAll
    static void start() throws IOException {
        share(3, List.of());
    }

    private static final class Member implements StreamObserver<ConsumeResponse> {
        final List<String> got = new CopyOnWriteArrayList<>();
        final CompletableFuture<String> id = new CompletableFuture<>();
        final CompletableFuture<Void> ended = new CompletableFuture<>();
        final StreamObserver<ConsumeRequest> requests;
        final CompletableFuture<Long> deletedFrom = new CompletableFuture<>();
        volatile long committed;

        Member(int node, ConsumeOpen.Builder open) {
            requests = RecordServiceGrpc.newStub(cluster.channel(node)).consume(this);
            requests.onNext(ConsumeRequest.newBuilder().setOpen(open).build());
        }

        @Override
        public void onNext(ConsumeResponse response) {
            id.complete(response.getMemberId());
            committed = response.getCommitted();
            if (response.hasDeleted()) {
                deletedFrom.complete(response.getDeleted().getFromOffset());
            }
            got.addAll(texts(response.getRecordsList()));
        }

        @Override
        public void onError(Throwable failure) {
            ended.completeExceptionally(failure);
            id.complete("");
        }

        @Override
        public void onCompleted() {
            ended.complete(null);
        }

        void acknowledge(int count) {
            requests.onNext(ConsumeRequest.newBuilder().setProcessed(count).build());
        }

        List<String> await(int count) {
            RunningCluster.await(
                    count + " records", RunningCluster.PATIENCE, () -> got.size() >= count || ended.isDone());
            return got;
        }

        void leave() {
            requests.onCompleted();
            assertThat(ended).succeedsWithin(RunningCluster.PATIENCE);
        }

        Refusal failure() {
            assertThat(ended).failsWithin(RunningCluster.PATIENCE);
            assertThat(ended).isDone();
            return ended.handle((ok, failure) -> Errors.refusal(failure)).join();
        }
    }

    private static Member join(int node, ConsumeOpen.Builder open) {
        Member member = new Member(node, open);
        return member.id.join().isEmpty() && member.failure().retryAfter() != null ? join(node, open) : member;
    }

    private static ConsumeOpen.Builder open(String name) {
        return ConsumeOpen.newBuilder()
                .setGroup(name)
                .addTopics(name)
                .setWindowRecords(1_000)
                .setCreateWith(ConsumerGroupConfig.newBuilder()
                        .setSessionTimeout(Durations.fromMinutes(10))
                        .setRebalanceTimeout(Durations.fromMinutes(10)));
    }

    private static RecordProducer fill(String topic, int partitions, int count) {
        client.topics().create(topic, partitions, 3);
        RecordProducer producer = new RecordProducer(cluster, topic);
        producer.store(records(numbered(0, count)));
        return producer;
    }

    @Test
    void shouldCommitExactlyWhatWasAcknowledged() {
        fill("exact", 1, 20);
        Member first = join(1, open("exact").setWindowRecords(10));
        assertThat(first.await(10)).isEqualTo(numbered(0, 10));

        first.acknowledge(4);
        first.await(14);
        first.acknowledge(6);
        first.leave();

        assertThat(first.committed).isEqualTo(6);
        assertThat(join(2, open("exact")).await(14)).isEqualTo(numbered(6, 20));
    }

    @Test
    void shouldHandOverAPartitionWithoutDuplicates() {
        RecordProducer producer = fill("shared", 2, 100);
        Member first = join(1, open("shared"));
        first.await(100);
        Member second = join(2, open("shared"));

        int sent = 100;
        for (; second.got.isEmpty(); sent += 50) {
            first.acknowledge(first.got.size());
            producer.store(records(numbered(sent, sent + 50)));
        }
        int all = sent;
        RunningCluster.await("all records", RunningCluster.PATIENCE, () -> {
            first.acknowledge(first.got.size());
            second.acknowledge(second.got.size());
            return first.committed + second.committed >= all;
        });

        assertThat(byKey(Stream.concat(first.got.stream(), second.got.stream()).toList()))
                .isEqualTo(byKey(numbered(0, all)));
    }

    @Test
    void shouldKeepEachKeyInOrderOverSplitsAndAbortedRecords() {
        client.topics()
                .create(
                        "grown",
                        TopicConfig.builder().partitioner(Partitioner.RANGES).build());
        RecordProducer producer = new RecordProducer(cluster, "grown");
        producer.store(records(numbered(0, 200)));
        try (Producer other = client.newTransactionalProducer("aborts");
                Transaction transaction = other.beginTransaction()) {
            transaction
                    .send(ProducerRecord.of("grown", null, "k:aborted".getBytes(UTF_8)))
                    .join();
            transaction.abort();
        }
        client.topics().update("grown", config -> config.partitions(3));
        producer.store(records(numbered(200, 400)));

        Member member = join(3, open("grown").clearWindowRecords());
        RunningCluster.await("all records", RunningCluster.PATIENCE, () -> {
            member.acknowledge(member.got.size());
            return member.committed >= 400;
        });

        assertThat(byKey(member.got)).isEqualTo(byKey(numbered(0, 400)));
    }

    @Test
    void shouldReplaceThePreviousMemberAndNotConfirmItsAcknowledgements() {
        fill("moved", 1, 5);
        Member cutOff = join(1, open("moved"));
        cutOff.await(5);

        Member back = join(2, open("moved").setPreviousMemberId(cutOff.id.join()));

        assertThat(back.await(5)).isEqualTo(numbered(0, 5));
        cutOff.acknowledge(5);
        assertThat(cutOff.failure().retryAfter()).isNotNull();
        assertThat(cutOff.committed).isZero();
    }

    @Test
    void shouldSkipNothingThatAMemberFromLatestHasGot() {
        RecordProducer producer = fill("latest", 1, 5);
        ConsumeOpen.Builder open = open("latest");
        open.getCreateWithBuilder().getStartBuilder().setLatest(true);
        Member crashing = join(1, open);
        for (int i = 5; crashing.got.isEmpty(); i++) {
            producer.store(records(numbered(i, i + 1)));
        }

        crashing.requests.onError(new CancellationException());

        assertThat(join(2, open).await(1).get(0)).isEqualTo(crashing.got.get(0)).isNotIn(numbered(0, 5));
    }

    @Test
    void shouldRemoveAMemberThatHangs() {
        fill("hanging", 1, 5);

        Member hanging = join(1, open("hanging").setProcessingTimeout(Durations.fromSeconds(1)));

        assertThat(hanging.failure()).hasMessageContaining("acknowledged no record for 1 s");
        assertThat(join(2, open("hanging")).await(5)).isEqualTo(numbered(0, 5));
    }

    @Test
    void shouldReportADeletionUntilAMemberAcknowledgesIt() {
        RecordProducer producer = fill("trimmed", 1, 3);
        Member first = join(1, open("trimmed"));
        first.await(3);
        first.acknowledge(1);
        first.leave();
        client.topics().trim(new TopicPartition("trimmed", 0, 0), 3);
        int leader = cluster.leaderOf(client, "trimmed", 0); // a follower may still have the records

        for (int acknowledged = 0; acknowledged <= 1; acknowledged++) {
            Member member = join(leader, open("trimmed"));
            assertThat(member.deletedFrom)
                    .succeedsWithin(RunningCluster.PATIENCE)
                    .isEqualTo(1L);
            member.requests.onNext(ConsumeRequest.newBuilder()
                    .setProcessedDeletions(acknowledged)
                    .build());
            member.leave();
        }

        producer.store(records(List.of("k:later")));
        Member last = join(leader, open("trimmed"));
        assertThat(last.await(1)).containsExactly("k:later");
        assertThat(last.deletedFrom).isNotDone();
        last.leave();
    }

    @Test
    void shouldFollowASeek() {
        fill("sought", 1, 5);
        Member member = join(1, open("sought"));
        member.acknowledge(member.await(5).size());
        RunningCluster.await("the commit", RunningCluster.PATIENCE, () -> member.committed == 5);

        client.consumerGroups().seek("sought", List.of(new SeekTarget("sought", null, Position.earliest(), "")));

        assertThat(member.await(10).subList(5, 10)).isEqualTo(numbered(0, 5));
    }

    @Test
    void shouldRefuseWrongRequests() {
        fill("wrong", 1, 0);

        assertThat(join(1, open("missing")).failure().reason()).isEqualTo(ErrorReason.ERROR_REASON_TOPIC_NOT_FOUND);
        assertThat(join(1, open("wrong").clearCreateWith()).failure().reason())
                .isEqualTo(ErrorReason.ERROR_REASON_GROUP_NOT_FOUND);
        assertThat(join(1, open("wrong").setWindowRecords(10_001)).failure()).hasMessageContaining("at most 10000");
        Member eager = join(1, open("wrong"));
        eager.acknowledge(1);
        assertThat(eager.failure()).hasMessageContaining("acknowledge at most 0 records");
        Member twice = join(1, open("wrong"));
        twice.requests.onNext(ConsumeRequest.newBuilder().setOpen(open("wrong")).build());
        assertThat(twice.failure()).hasMessageContaining("`open` in the first message");
    }
}
