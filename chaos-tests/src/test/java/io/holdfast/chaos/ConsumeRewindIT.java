package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.util.Durations;
import io.grpc.stub.StreamObserver;
import io.holdfast.build.Seeds;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.node.request.Errors;
import io.holdfast.v1.ConsumeOpen;
import io.holdfast.v1.ConsumeRequest;
import io.holdfast.v1.ConsumeResponse;
import io.holdfast.v1.ConsumerGroupConfig;
import io.holdfast.v1.Paused;
import io.holdfast.v1.RecordServiceGrpc;
import io.holdfast.v1.Rewind;
import io.holdfast.v1.Rewound;
import io.holdfast.v1.SeekTarget;
import io.holdfast.v1.Start;
import io.holdfast.v1.StoredRecord;
import io.holdfast.v1.TopicPartition;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Assignments and rewinds of the call Consume. */
class ConsumeRewindIT extends HealthyCluster {
    private static final int EACH = 60;

    @BeforeAll
    static void start() throws IOException {
        share(1, List.of());
    }

    /** Reads its responses only while the test waits for something. */
    private static final class Member implements StreamObserver<ConsumeResponse> {
        final BlockingQueue<Object> responses = new LinkedBlockingQueue<>();
        final StreamObserver<ConsumeRequest> requests;
        final Deque<StoredRecord> buffer = new ArrayDeque<>();
        final List<Long> deletedFrom = new ArrayList<>();
        List<Integer> partitions = List.of();
        Paused paused = Paused.getDefaultInstance();
        Rewound rewound = Rewound.getDefaultInstance();
        long assignments;
        long answered;
        long taken;
        long committed;

        Member(String name) {
            this(name, ConsumeOpen.newBuilder());
        }

        Member(String name, ConsumeOpen.Builder open) {
            requests = RecordServiceGrpc.newStub(cluster.channel(1)).consume(this);
            requests.onNext(ConsumeRequest.newBuilder()
                    .setOpen(open.setGroup(name)
                            .addTopics(name)
                            .setAssignments(true)
                            .setWindowRecords(1_000)
                            .setCreateWith(
                                    ConsumerGroupConfig.newBuilder().setSessionTimeout(Durations.fromMinutes(10))))
                    .build());
            await(() -> assignments > 0);
        }

        @Override
        public void onNext(ConsumeResponse response) {
            responses.add(response);
        }

        @Override
        public void onError(Throwable failure) {
            responses.add(Errors.refusal(failure));
        }

        @Override
        public void onCompleted() {}

        void await(BooleanSupplier condition) {
            long deadline = System.nanoTime() + RunningCluster.PATIENCE.toNanos();
            while (!condition.getAsBoolean()) {
                assertThat(deadline - System.nanoTime()).as("time left").isPositive();
                receive();
            }
        }

        void receive() {
            Object next;
            try {
                next = responses.poll(10, TimeUnit.MILLISECONDS);
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            }
            if (next instanceof RuntimeException failure) {
                throw failure;
            }
            if (next instanceof ConsumeResponse response) {
                if (response.hasAssignment()) {
                    assignments++;
                    partitions = response.getAssignment().getPartitionsList().stream()
                            .map(TopicPartition::getPartition)
                            .toList();
                }
                committed = Math.max(committed, response.getCommitted());
                if (response.hasRewound()) {
                    rewound = response.getRewound();
                } else if (rewound != null) {
                    buffer.addAll(response.getRecordsList());
                    if (response.hasDeleted()) {
                        deletedFrom.add(response.getDeleted().getFromOffset());
                    }
                }
            }
        }

        Rewound rewind(SeekTarget... seeks) {
            buffer.clear();
            rewound = null;
            answered = assignments;
            send(Rewind.newBuilder()
                    .setKept(taken)
                    .setAssignments(answered)
                    .setPaused(paused)
                    .addAllSeeks(List.of(seeks)));
            await(() -> rewound != null);
            return rewound;
        }

        void send(Rewind.Builder rewind) {
            requests.onNext(ConsumeRequest.newBuilder().setRewind(rewind).build());
        }

        StoredRecord take() {
            await(() -> {
                if (answered < assignments) {
                    rewind();
                }
                return !buffer.isEmpty();
            });
            taken++;
            return buffer.remove();
        }

        void acknowledge() {
            requests.onNext(ConsumeRequest.newBuilder().setProcessed(taken).build());
        }
    }

    private static void fill(String topic, int partitions) {
        client.topics().create(topic, partitions, 1);
        try (Producer producer = client.newProducer()) {
            for (int i = 0; i < partitions * EACH; i++) {
                producer.send(ProducerRecord.of(topic, i % partitions, null, new byte[1]));
            }
        }
    }

    private static Paused pausing(String topic, int partition) {
        return Paused.newBuilder()
                .addPartitions(TopicPartition.newBuilder().setTopic(topic).setPartition(partition))
                .build();
    }

    private static SeekTarget seekTo(String topic, long offset) {
        return SeekTarget.newBuilder()
                .setTopic(topic)
                .setPartition(0)
                .setTo(Start.newBuilder().setOffset(offset))
                .build();
    }

    @Test
    void shouldDeliverEachRecordOnceThroughRandomRewinds() {
        fill("random", 3);
        Random random = new Random(Seeds.first());
        Member member = new Member("random");
        Map<Integer, List<Long>> offsets = new TreeMap<>();

        for (int i = 0; i < 3 * EACH; i++) {
            StoredRecord record = member.take();
            offsets.computeIfAbsent(record.getPartition(), p -> new ArrayList<>())
                    .add(record.getOffset());
            if (random.nextBoolean()) {
                member.acknowledge();
            }
            if (random.nextInt(4) == 0) {
                member.paused = pausing("random", random.nextInt(3));
                member.rewind();
                member.paused = Paused.getDefaultInstance();
                member.rewind();
            }
        }

        assertThat(offsets.values())
                .as("seed %s", Seeds.first())
                .hasSize(3)
                .containsOnly(LongStream.range(0, EACH).boxed().toList());
    }

    @Test
    void shouldRemoveAMemberThatDoesNotAnswerItsAssignment() {
        fill("unanswered", 1);

        assertThatThrownBy(() -> new Member(
                                "unanswered", ConsumeOpen.newBuilder().setProcessingTimeout(Durations.fromSeconds(1)))
                        .await(() -> false))
                .hasMessageContaining("has not answered its assignment for 1 s");

        assertThat(new Member("unanswered").take().getOffset()).isZero();
    }

    @Test
    void shouldDeliverNothingOfAPausedPartition() {
        fill("paused", 2);
        Member member = new Member("paused");
        member.paused = pausing("paused", 0);

        for (int i = 0; i < EACH; i++) {
            assertThat(member.take().getPartition()).isOne();
        }
        member.paused = Paused.getDefaultInstance();
        member.rewind();

        assertThat(member.take())
                .extracting(StoredRecord::getPartition, StoredRecord::getOffset)
                .containsExactly(0, 0L);
    }

    @Test
    void shouldHandOverAPartitionAfterTheAnswerAndTheKeptRecords() {
        fill("handed", 2);
        Member first = new Member("handed");
        StoredRecord begun = first.take();
        Member second = new Member("handed");
        first.await(() -> first.partitions.size() == 1);
        assertThat(second.partitions).isEmpty();

        first.rewind();
        first.acknowledge();

        StoredRecord next = second.take();
        assertThat(first.partitions).doesNotContain(next.getPartition());
        assertThat(next.getOffset()).isEqualTo(next.getPartition() == begun.getPartition() ? 1 : 0);
    }

    @Test
    void shouldContinueAtTheOffsetOfASeek() {
        fill("seeking", 1);
        Member member = new Member("seeking");
        member.take();

        for (long offset : List.of(40L, 3L, 3L, 50L)) {
            assertThat(member.rewind(seekTo("seeking", offset)).hasError()).isFalse();
            member.acknowledge();
            assertThat(member.take().getOffset()).isEqualTo(offset);
            member.acknowledge();
            assertThat(member.take().getOffset()).isEqualTo(offset + 1);
        }

        assertThat(member.rewind(seekTo("seeking", 1_000))
                        .getError()
                        .getReason()
                        .name())
                .endsWith("OFFSET_OUT_OF_RANGE");
        assertThat(member.take().getOffset()).isEqualTo(52);
        assertThat(member.partitions).containsExactly(0);
    }

    @Test
    void shouldReportAReturnedDeletionAgain() {
        fill("returned", 1);
        Member member = new Member("returned");
        member.take();
        member.acknowledge();
        client.topics().trim(new io.holdfast.client.TopicPartition("returned", 0, 0), 10);

        for (int reports = 1; reports <= 2; reports++) {
            member.rewind();
            member.await(() -> !member.buffer.isEmpty());
            assertThat(member.deletedFrom).hasSize(reports).containsOnly(1L);
            assertThat(member.buffer.element().getOffset()).isEqualTo(10);
        }
    }

    @Test
    void shouldRefuseToKeepMoreThanItHasSent() {
        fill("greedy", 1);
        Member member = new Member("greedy");

        member.send(Rewind.newBuilder().setKept(1));

        assertThatThrownBy(() -> member.await(() -> false)).hasMessageContaining("keep 0 to 0 records");
    }

    @Test
    void shouldCountRecordsFromBeforeASeekAsCommitted() {
        fill("superseded", 1);
        Member member = new Member("superseded");
        member.take();

        member.rewind(seekTo("superseded", EACH));
        member.acknowledge();

        member.await(() -> member.committed == 1);
    }
}
