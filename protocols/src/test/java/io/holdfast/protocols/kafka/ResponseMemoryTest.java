package io.holdfast.protocols.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import com.codahale.metrics.Counter;
import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.node.gateway.kafka.wire.FetchedRecords;
import io.holdfast.node.gateway.kafka.wire.KafkaApi;
import io.holdfast.node.gateway.kafka.wire.KafkaRequest;
import io.holdfast.node.response.MemoryGrant;
import io.holdfast.storage.log.BufferPool;
import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.Test;

class ResponseMemoryTest {
    private final Counter usedBytes = new Counter();
    private final ResponseBuffers buffers = new ResponseBuffers(
            List.of(new BufferPool(10, 1), new BufferPool(1000, 1)), usedBytes, MemoryShare.of(1 << 20));
    private final ResponseMemory memory = new ResponseMemory(buffers, MemoryGrant.UNLIMITED, true);

    @Test
    void shouldPutSmallReadsIntoOneBuffer() {
        ByteBuffer first = memory.take(2).put(new byte[] {1, 2}).flip();
        ByteBuffer second = memory.take(1).put((byte) 3).flip();

        assertThat(first).isEqualTo(ByteBuffer.wrap(new byte[] {1, 2}));
        assertThat(second).isEqualTo(ByteBuffer.wrap(new byte[] {3}));
        assertThat(usedBytes.getCount()).isEqualTo(10);
    }

    @Test
    void shouldUseTheHeapWhileNoBufferIsFree() {
        ResponseMemory other = new ResponseMemory(buffers, MemoryGrant.UNLIMITED, true);
        assertThat(memory.take(1001).isDirect()).isFalse();
        assertThat(memory.take(11).isDirect()).isTrue();
        assertThat(other.take(11).isDirect()).isFalse();

        memory.close();
        memory.close();

        assertThat(other.take(1000).isDirect()).isTrue();
        assertThat(other.take(1000).isDirect())
                .as("a buffer is given back once")
                .isFalse();
    }

    /** TLS encrypts a response in slices. */
    @Test
    void shouldKeepItsBuffersUntilTheLastSliceOfTheResponseIsReleased() {
        ByteBuf response = memory.asResponse(List.of(memory.take(4), memory.take(4)));
        ByteBuf slice = response.readRetainedSlice(6);

        response.release();
        assertThat(usedBytes.getCount()).isEqualTo(10);
        slice.release();

        assertThat(usedBytes.getCount()).isZero();
    }

    /** Netty copies a response of which any part is in the heap. */
    @Test
    void shouldKeepAFetchOutsideTheHeapInEachVersion() {
        for (short version = KafkaApi.FETCH.oldest; version <= KafkaApi.FETCH.newest; version++) {
            KafkaRequest request = new KafkaRequest(KafkaApi.FETCH, version, 7, "", new FetchResponseData(), true);
            ByteBuffer records = memory.take(100);
            FetchedRecords fetched = new FetchedRecords(memory);
            fetched.responses()
                    .add(new FetchableTopicResponse()
                            .setPartitions(List.of(
                                    new PartitionData().setRecords(MemoryRecords.EMPTY),
                                    new PartitionData().setRecords(MemoryRecords.readableRecords(records)))));

            ByteBuf response = request.response(fetched);

            assertThat(response.isDirect()).as("version %d", version).isTrue();
            assertThat(response).isEqualTo(request.response(new FetchResponseData().setResponses(fetched.responses())));
            response.release();
            assertThat(usedBytes.getCount()).isZero();
        }
    }
}
