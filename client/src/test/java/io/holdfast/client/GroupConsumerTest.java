package io.holdfast.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import com.google.rpc.Code;
import com.google.rpc.ErrorInfo;
import com.google.rpc.Status;
import io.grpc.protobuf.StatusProto;
import io.holdfast.record.Compression;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordBatchBuilder;
import io.holdfast.v1.HeartbeatResponse;
import io.holdfast.v1.ReadResponse;
import io.holdfast.v1.ReadStreamResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class GroupConsumerTest {
    /** A partition that was split off from this one waits for the commit. */
    @Test
    void shouldCommitThatItHasPassedDeletedRecords() throws Exception {
        try (ScriptedNode node = new ScriptedNode();
                HoldfastClient client = HoldfastClient.connect(node.address())) {
            node.heartbeat = (request, to) -> {
                to.onNext(node.assignment());
                to.onCompleted();
            };
            node.read = (request, to) -> {
                if (request.hasOpen()) {
                    to.onNext(ReadStreamResponse.newBuilder()
                            .setResponse(ReadResponse.newBuilder().setNextOffset(7))
                            .build());
                }
            };
            try (GroupConsumer consumer = client.newGroupConsumer(GroupConsumerSettings.of("g", "t"))) {
                while (node.committed.isEmpty()) {
                    assertThat(consumer.poll(Duration.ofMillis(100))).isEmpty();
                    consumer.commit();
                }
            }
            assertThat(node.committed.element().getOffsets(0).getOffset()).isEqualTo(7);
        }
    }

    @Test
    void shouldStopAtDeletedRecordsUnlessTheListenerTakesThem() throws Exception {
        try (ScriptedNode node = new ScriptedNode();
                HoldfastClient client = HoldfastClient.connect(node.address())) {
            node.heartbeat = (request, to) -> {
                HeartbeatResponse.Builder response = node.assignment().toBuilder();
                response.getAssignedBuilder(0).getStartBuilder().setOffset(10);
                to.onNext(response.build());
                to.onCompleted();
            };
            node.read = (request, to) -> {
                if (request.hasOpen() && request.getOpen().getStart().getOffset() < 60) {
                    to.onError(startsAt(60));
                }
            };
            try (GroupConsumer consumer = client.newGroupConsumer(GroupConsumerSettings.of("g", "t"))) {
                for (int i = 0; i < 2; i++) {
                    assertThatThrownBy(() -> consumer.poll(Duration.ofSeconds(20)))
                            .hasMessageContaining("10 to 59")
                            .extracting("reason")
                            .isEqualTo(ErrorReason.RECORDS_DELETED);
                }
                consumer.commit();
            }
            assertThat(node.committed).isEmpty();

            List<Long> gap = new ArrayList<>();
            try (GroupConsumer consumer =
                    client.newGroupConsumer(GroupConsumerSettings.of("g", "t"), new RebalanceListener() {
                        @Override
                        public void onDeleted(TopicPartition partition, long fromOffset, long untilOffset) {
                            gap.addAll(List.of(fromOffset, untilOffset));
                        }
                    })) {
                while (gap.isEmpty()) {
                    consumer.poll(Duration.ofMillis(100));
                }
                consumer.commit();
            }
            assertThat(gap).containsExactly(10L, 60L);
            assertThat(node.committed.element().getOffsets(0).getOffset()).isEqualTo(60);
        }
    }

    private static RuntimeException startsAt(long offset) {
        return StatusProto.toStatusRuntimeException(Status.newBuilder()
                .setCode(Code.OUT_OF_RANGE_VALUE)
                .addDetails(Any.pack(ErrorInfo.newBuilder()
                        .setReason("OFFSET_OUT_OF_RANGE")
                        .putMetadata("log_start_offset", Long.toString(offset))
                        .build()))
                .build());
    }

    @Test
    void shouldCatchUpWithRecordsThatArriveOneByOne() throws Exception {
        int count = 500;
        try (ScriptedNode node = new ScriptedNode();
                HoldfastClient client = HoldfastClient.connect(node.address())) {
            node.heartbeat = (request, to) -> {
                to.onNext(node.assignment());
                to.onCompleted();
            };
            node.read = (request, to) -> {
                for (long offset = 0; request.hasOpen() && offset < count; offset++) {
                    to.onNext(ReadStreamResponse.newBuilder()
                            .setResponse(recordAt(offset))
                            .build());
                }
            };
            List<Long> offsets = new ArrayList<>();
            List<Integer> sizes = new ArrayList<>();
            try (GroupConsumer consumer = client.newGroupConsumer(GroupConsumerSettings.of("g", "t"))) {
                while (offsets.size() < count) {
                    List<ReceivedRecord> records = consumer.poll(Duration.ofSeconds(20));
                    assertThat(records).isNotEmpty();
                    records.forEach(record -> offsets.add(record.offset()));
                    sizes.add(records.size());
                    consumer.commit();
                }
            }
            assertThat(offsets).isEqualTo(LongStream.range(0, count).boxed().toList());
            assertThat(sizes).hasSizeLessThan(count).allMatch(size -> size <= 100);
        }
    }

    private static ReadResponse recordAt(long offset) {
        RecordBatchBuilder batch = new RecordBatchBuilder(Compression.NONE);
        batch.add(new LogRecord(0, null, new byte[1], List.of()));
        return ReadResponse.newBuilder()
                .setBatches(ByteString.copyFrom(batch.build().putLong(0, offset)))
                .addBatchAppendTimesMs(0)
                .setNextOffset(offset + 1)
                .build();
    }

    /** Its heartbeats keep the partition: no other member would read it. */
    @Test
    void shouldReadAPartitionAgainAfterItHasReportedAFailure() throws Exception {
        AtomicInteger streams = new AtomicInteger();
        try (ScriptedNode node = new ScriptedNode();
                HoldfastClient client = HoldfastClient.connect(node.address())) {
            node.heartbeat = (request, to) -> {
                to.onNext(node.assignment());
                to.onCompleted();
            };
            node.read = (request, to) -> {
                if (request.hasOpen()) {
                    streams.incrementAndGet();
                    to.onNext(ReadStreamResponse.newBuilder()
                            .setResponse(ReadResponse.newBuilder().setBatches(ByteString.copyFromUtf8("damaged")))
                            .build());
                }
            };
            try (GroupConsumer consumer = client.newGroupConsumer(GroupConsumerSettings.of("g", "t"))) {
                for (int i = 0; i < 3; i++) {
                    assertThatThrownBy(() -> consumer.poll(Duration.ofSeconds(20)))
                            .isInstanceOf(HoldfastException.class)
                            .hasMessageContaining("damaged");
                }
                assertThat(streams).hasValueGreaterThanOrEqualTo(3);
            }
        }
    }
}
