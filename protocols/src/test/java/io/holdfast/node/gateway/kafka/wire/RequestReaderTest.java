package io.holdfast.node.gateway.kafka.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.junit.jupiter.api.Test;

class RequestReaderTest {
    private static final short VERSION = 3;

    @Test
    void shouldAllocateNoListForMillionsOfElements() {
        ByteBuffer emptyNames = ByteBuffer.allocate(8 << 20).putInt(0, 4_000_000);
        assertThatThrownBy(() -> new MetadataRequestData(new RequestReader(emptyNames, false), VERSION))
                .hasMessageContaining("Tried to allocate a collection of size 4000000");
    }

    @Test
    void shouldLimitTheFieldsOfAllListsTogether() {
        ByteBuffer request = ByteBuffer.allocate(8 << 20);
        request.putShort((short) -1).putShort((short) 1).putInt(0); // no transaction, acks, timeout
        request.putInt(1).putShort((short) 0).putInt(RequestReader.FIELDS_MAX / 2); // a topic and its partitions
        assertThatThrownBy(() -> new ProduceRequestData(new RequestReader(request.clear(), true), VERSION))
                .hasMessageContaining("besides records");
    }

    @Test
    void shouldLimitTextButNotRecords() {
        int bytes = RequestReader.FIELD_BYTES_MAX + 1;
        ByteBuffer request = ByteBuffer.allocate(bytes);
        assertThatThrownBy(() -> new RequestReader(request.duplicate(), false).readArray(bytes))
                .hasMessageContaining("besides records");

        ByteBuffer records = new RequestReader(request, false).readByteBuffer(bytes);
        assertThat(records.remaining()).isEqualTo(bytes);
        assertThat(records.array() != request.array()).as("a copy").isTrue();
        ByteBuffer lent = new RequestReader(request.clear(), true).readByteBuffer(bytes);
        assertThat(lent.array() == request.array()).as("the same bytes").isTrue();
    }
}
